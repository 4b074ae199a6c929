/** Leases, snapshots and locks of designs that are not ours get the right verdicts. */

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { probeLanguages } from '../../support/examples/languages.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';
import { MISSING_NATS_SERVER } from '../../support/nats/jetstream.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';

skipConfirmations();

const folder = mkdtempSync(join(tmpdir(), 'locks-'));
cpSync(join(PACKAGE_ROOT, 'test/contracts/own-words/testdata'), folder, { recursive: true });
mkdirSync(join(folder, 'node_modules'));
symlinkSync(PACKAGE_ROOT, join(folder, 'node_modules/touchstone'));
afterAll(() => rmSync(folder, { recursive: true }));

function touchstone(command: string, file: string, ...flags: string[]) {
  return runCli([command, join(folder, file), '--sim', ...flags, '--out', join(folder, 'runs')]);
}

let copies = 0;

/** Simulates a scenario in a copy of its folder, in which one file is edited. */
function simulateWith(scenario: string, file: string, ...edits: [string, string][]) {
  const copy = `copy-${++copies}`;
  cpSync(join(folder, dirname(scenario)), join(folder, copy), { recursive: true });
  const path = join(folder, copy, file);
  writeFileSync(
    path,
    edits.reduce((text, [from, to]) => text.replace(from, to), readFileSync(path, 'utf8')),
  );
  return touchstone('run', join(copy, basename(scenario)));
}

test('a leader lease passes a failover, and fails if restarted followers forget it', async () => {
  expect(await touchstone('run', 'lease-leader/failover.yaml')).toMatchObject({ code: 0 });
  expect((await touchstone('run', 'lease-leader/aimed.yaml')).out).toMatch(/^FAIL +mutual-exclusion\/physical-overlap/);
});

test('a lease that is declared as a lock fails with advice', async () => {
  const { out } = await simulateWith('lease-leader/failover.yaml', 'system.yaml', [', lease: true', '']);
  expect(out).toMatch(/^FAIL +mutual-exclusion\/overlap.*add "lease: true"/s);
});

test('only a lease with a duration may lack the event for leaving', async () => {
  const { code, err } = await simulateWith('lease-leader/failover.yaml', 'system.yaml', ['leave: resign, ', '']);
  expect(err).toContain('"leave" is missing');
  expect(code).toBe(2);
});

test("Chandy-Lamport in a team's own words passes, and fails if it misses money in transit", async () => {
  const { code, out } = await touchstone('run', 'treasury/scenario.yaml');
  expect(out).toMatch(/pass +snapshot-consistency.*pass +money-conservation/s);
  expect(code).toBe(0);
  const broken = await touchstone('run', 'treasury/scenario.yaml', '--config', 'bug=true');
  expect(broken.out).toMatch(/^FAIL +snapshot-consistency\/channel/);
});

test('a transfer needs no ID', async () => {
  const withoutId: [string, string] = ["type: 'cash', ref,", "type: 'cash',"];
  expect(await simulateWith('treasury/scenario.yaml', 'site.mjs', withoutId)).toMatchObject({ code: 0 });
  const { out } = await simulateWith('treasury/scenario.yaml', 'site.mjs', withoutId, ['+= cents', '+= cents - 1']);
  expect(out).toMatch(/money-conservation\/(read-total|balance)/);
});

const testWithBroker = testUnlessMissing(probeNativeLink(), MISSING_NATS_SERVER, ...probeLanguages('python'));

testWithBroker('the member that served a request in a queue group comes from the traffic', async () => {
  const scenario = 'queue-group-lock/two-requests.yaml';
  const guards: [string, string] = ['leave: unlocked}', 'leave: unlocked, guards: {answers: [renew_ok]}}'];
  const { code, out } = await simulateWith(scenario, 'system.yaml', guards);
  expect(out).not.toContain('is unknown');
  expect(code).toBe(0);
});

testWithBroker('a lock in a queue group conforms', async () => {
  const flags = ['--jobs', '1', '--first', '1', '--seeds', '1'];
  expect(await touchstone('conform', 'queue-group-lock/system.yaml', ...flags)).toMatchObject({ code: 0 });
});
