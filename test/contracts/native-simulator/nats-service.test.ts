import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../src/runtime/hosts/sim/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';
import { MISSING_NATS_SERVER } from '../../support/nats/jetstream.js';
import { sample } from '../../support/sample.js';

const parent = mkdtempSync(join(tmpdir(), 'nats-service-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(parent, { recursive: true, force: true }));

const CASES: [bug: string, flags: string[], verdict: RegExp][] = [
  ['no bug', ['--sim'], /^PASS +9 checks passed/],
  ['NOTIFY_CONCURRENTLY', ['--sim'], /^FAIL +causal-order\/.*publishes ledger\.posted/s],
  ['CACHE_BALANCES', ['--sim'], /^FAIL +read-your-writes\//],
  ['READ_ONE_BY_ONE', ['--sim'], /^FAIL +snapshot-consistency\//],
  ['LOCK_WITHOUT_REVISION', ['--sim'], /^FAIL +mutual-exclusion\//],
  ['SKIP_REVISION_CHECK', ['--sim'], /^FAIL +serializability\//],
  ['LOSE_FEE', ['--sim'], /^FAIL +money-conservation\//],
  ['no bug', [], /^UNKNOWN .*Run with --sim/],
];

const testLedger = testUnlessMissing(probeNativeLink(), MISSING_NATS_SERVER);

async function runLedger(bug: string, command: string, path: string, flags: string[]): Promise<string> {
  const folder = mkdtempSync(join(parent, 'ledger-'));
  cpSync(join(PACKAGE_ROOT, 'examples/templates/nats-service'), folder, { recursive: true });
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
  const switches = join(folder, 'src/bugs.ts');
  writeFileSync(switches, readFileSync(switches, 'utf8').replace(`${bug} = false`, `${bug} = true`));
  const { out, err } = await runCli([command, join(folder, path), '--out', join(folder, 'runs'), ...flags]);
  return (out + err).replace(/\s+/g, ' ');
}

for (const [bug, flags, verdict] of sample(CASES.slice(0, 2), CASES))
  testLedger(`the ledger's example gets its verdict with ${[bug, ...flags].join(' ')}`, async () => {
    expect(await runLedger(bug, 'run', 'failures', flags)).toMatch(verdict);
  });

const COMPARISONS = { 'no bug': 'All scenarios passed', SKIP_REVISION_CHECK: 'compare/no-serial-order' };

for (const [bug, report] of sample([], Object.entries(COMPARISONS)))
  testLedger(`the comparison needs no code with ${bug}`, async () => {
    expect(await runLedger(bug, 'conform', 'system.yaml', ['--sim'])).toContain(report);
  });
