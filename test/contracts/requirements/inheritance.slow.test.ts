/** Which of a bank's scenarios for details a system file inherits. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { resolveSystemArgument } from '../../../src/app/system-argument.js';
import { openConformanceScenarios } from '../../../src/conform/select-scenarios.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-inheritance-'));
afterAll(() => rmSync(folder, { recursive: true }));

function listScenarios(name: string, keys: object): string[] {
  const file = join(folder, `${name}.yaml`);
  writeFileSync(file, JSON.stringify({ name, ...keys }));
  return openConformanceScenarios(resolveSystemArgument(file)).map((scenario) => basename(scenario.file, '.yaml'));
}

test('a bank with other default accounts has the edge cases', () => {
  const keys = { extends: 'bank', config: { accounts: ['alice', 'bob'] } };
  expect(listScenarios('accounts', keys)).toContain('reference-edge-invalid');
});

test('a bank that redefines an operation inherits only the general scenarios, and has its own edge cases', () => {
  const names = listScenarios('redefined', {
    extends: 'bank',
    operations: { balance: { request: 'GET', args: { account: 'account' } } },
  });
  expect(names).toContain('reference-contention');
  expect(names).not.toContain('reference-must-accounts');
  expect(names).toContain('reference-edge-invalid');
});

test('a bank that adds a check inherits no scenario for a detail, which might do too little for it', () => {
  const names = listScenarios('serial', { extends: 'mutex-ledger', checks: ['default', 'serializability'] });
  expect(names).toContain('reference-contention');
  expect(names).not.toContain('reference-must-replies');
});

test("inherited scenarios stay beside those in the file's own folder", () => {
  mkdirSync(join(folder, 'mine'));
  writeFileSync(join(folder, 'mine', 'own.yaml'), 'system: ../beside.yaml\nworkload: {operations: 9}');
  const names = listScenarios('beside', { extends: 'bank', scenarios: 'mine' });
  expect(names).toEqual(expect.arrayContaining(['own', 'reference-contention']));
});

test('a check that a flag adds does not make an edge case undecided', async () => {
  const args = ['conform', 'mutex-ledger', '--sim', '--jobs', '1', '--checker', 'serializability', '--out', folder];
  expect((await runCli([...args, '--only', 'a single node', '--only', 'three clients contend'])).code).toBe(0);
  // Otherwise the check would run nowhere.
  expect((await runCli([...args, '--only', 'a single node'])).code).toBe(3);
});

test('a bank with checks of its own inherits no scenario that they could not decide', () => {
  const names = listScenarios('checked', { extends: 'shard-bank', checks: ['default'] });
  expect(names).toContain('reference-must-replies');
  expect(names).not.toContain('reference-must-votes');
});
