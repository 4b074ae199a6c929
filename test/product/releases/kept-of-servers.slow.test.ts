/** The release a497b90c, of revision 7, kept these failures of servers and services. Never regenerate or edit them. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { probeProgram, testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';

const testServers = testUnlessMissing(probeNativeLink(), probeProgram('Redis', '.', 'redis-server', '--version'));

const STORED = join(PACKAGE_ROOT, 'test/product/testdata/kept-by-a497b90c');
skipConfirmations();
const folder = mkdtempSync(join(tmpdir(), 'kept-of-servers-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

for (const [name, system, rule] of [
  ['invariants-agree-6e7953-f4d7e951', 'test/features/clusters/simulated/testdata/raft', 'invariants/agree'],
  ['compare-not-atomic-deposit-fault', 'bench/comparing/kinds/redelivery', 'compare/not-atomic'],
  ['compare-no-serial-order-register-register', 'bench/comparing/kinds/check-then-insert', 'compare/no-serial-order'],
])
  testServers(`${name} still shows its bug`, async () => {
    // The stored path is relative to where the file was written.
    const text = readFileSync(join(STORED, `${name}.yaml`), 'utf8');
    const file = join(folder, `${name}.yaml`);
    writeFileSync(file, text.replace(/^system: .*/m, `system: ${join(PACKAGE_ROOT, system, 'system.yaml')}`));
    const { code, out } = await runCli(['run', file, '--out', folder]);
    expect([code, out]).toEqual([1, expect.stringMatching(new RegExp(`^FAIL +${rule}`, 'm'))]);
  });
