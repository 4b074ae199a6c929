import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { copyTemplate } from '../../../support/examples/copy-example.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { MISSING_NATS_SERVER } from '../../../support/nats/jetstream.js';

const parent = mkdtempSync(join(tmpdir(), 'nats-service-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(parent, { recursive: true, force: true }));

// ../service.slow.test.ts runs the example without a bug, and with the one of causal order.
const CASES: [bug: string, flags: string[], verdict: RegExp][] = [
  ['CACHE_BALANCES', ['--sim'], /^FAIL .* checks failed: linearizability, read-your-writes\./],
  ['READ_ONE_BY_ONE', ['--sim'], /^FAIL +snapshot-consistency\//],
  ['LOCK_WITHOUT_REVISION', ['--sim'], /^FAIL +mutual-exclusion\//],
  ['SKIP_REVISION_CHECK', ['--sim'], /^FAIL +serializability\//],
  ['LOSE_FEE', ['--sim'], /^FAIL +money-conservation\//],
  ['no bug', [], /^UNKNOWN .*Run with --sim/],
];

const testLedger = testUnlessMissing(probeNativeLink(), MISSING_NATS_SERVER);

async function runLedger(bug: string, command: string, path: string, flags: string[]): Promise<string> {
  const folder = copyTemplate(parent, 'nats-service', bug);
  const { out, err } = await runCli([command, join(folder, path), '--out', join(folder, 'runs'), ...flags]);
  return (out + err).replace(/\s+/g, ' ');
}

for (const [bug, flags, verdict] of CASES)
  testLedger(`the ledger's example gets its verdict with ${[bug, ...flags].join(' ')}`, async () => {
    expect(await runLedger(bug, 'run', 'failures', flags)).toMatch(verdict);
  });

const COMPARISONS = { 'no bug': 'PASS Ran', SKIP_REVISION_CHECK: 'compare/no-serial-order' };

for (const [bug, report] of Object.entries(COMPARISONS))
  testLedger(`the comparison needs no code with ${bug}`, async () => {
    expect(await runLedger(bug, 'conform', 'system.yaml', ['--sim'])).toContain(report);
  });
