import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'first-guess-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('a scenario guessed from the README runs, and the report names what a bank cannot show', async () => {
  const file = join(PACKAGE_ROOT, 'src/scenario/testdata/first-guess.yaml');
  const { out } = await runCli(['run', file, '--sim', '--out', folder]);
  expect(out).toMatch(/^UNKNOWN.*first-guess\.yaml:12.*1 of 1 fault hit/s);
  expect(out).toMatch(/unknown +mutual-exclusion/);
  expect(out).toMatch(/pass +money-conservation.*not exercised: causal-order.*not exercised: read-your-writes/s);
});

test.each([
  ['bank', '{transfer: {from: a1, to: a2, amount: 500}, expect: fail}', [], 'write "expect: refused"'],
  ['snapshot-bank', '{snapshot: {}, expect: {total: 150}}', [], 'has no field "total"'],
  ['mutex-ledger', 'transfer: {to: n2, amount: 1}', ['--mutant', 'queue-ignored'], 'did not catch the mutant'],
  ['lin-kv', 'read: 1', [], 'without a node of your own, use bank'],
])('a run of %s with the step %s says what to change', async (system, step, flags, hint) => {
  const file = join(folder, `${system}.yaml`);
  writeFileSync(file, `system: ${system}\nsteps: [${step}]`);
  const { out, err } = await runCli(['run', file, '--sim', '--out', folder, ...flags]);
  expect((out + err).replace(/\s+/g, ' ')).toContain(hint);
});
