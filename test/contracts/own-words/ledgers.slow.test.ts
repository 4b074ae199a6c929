/** A system file with `accounts` gets the money checks, for transactions of any number of legs and for sagas. */

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'own-ledgers-'));
cpSync(join(PACKAGE_ROOT, 'test/contracts/own-words/testdata'), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true }));

async function simulate(name: string, ...settings: string[]) {
  const flags = settings.flatMap((setting) => ['--config', setting]);
  const scenario = join(folder, name, 'scenario.yaml');
  const { code, out, err } = await runCli(['run', scenario, '--sim', ...flags, '--out', join(folder, 'runs')]);
  return { code, text: `${out}${err}`.replace(/\s+/g, ' ') };
}

/** Copies `books`, with another list of checks. */
function listChecks(name: string, line: string): string {
  cpSync(join(folder, 'books'), join(folder, name), { recursive: true });
  const file = join(folder, name, 'system.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^checks: .*$/m, line));
  return name;
}

test('a bank with an added operation that means post passes', async () => {
  expect(await simulate('third-leg')).toMatchObject({ code: 0 });
});

describe('a ledger with read replicas', () => {
  test('passes its four checks', async () => {
    expect(await simulate('books')).toEqual({ code: 0, text: expect.stringContaining('6 checks passed') });
  });

  test.each([
    ['ignores-session', /^FAIL read-your-writes\/stale-read: .*(top_up|cash_out|pay|book) c\d/],
    ['drops-third-leg', /money-conservation\/(read-total|balance)/],
    ['doubles-deposit', /money-conservation\/(read-total|balance)/],
  ])('fails with the bug %s, in its own words', async (bug, finding) => {
    const { code, text } = await simulate('books', `bug=${bug}`);
    expect({ code, text }).toEqual({ code: 1, text: expect.stringMatching(finding) });
    expect(text).not.toMatch(/\btransfer/);
  });

  test('does not pass with a torn read that its deposits hide, and fails once it names its level', async () => {
    const advice = expect.stringContaining('set "config: {consistency: serializable}"');
    expect(await simulate('books', 'bug=publishes-first-leg')).toEqual({ code: 3, text: advice });
    expect(await simulate('books', 'bug=publishes-first-leg', 'consistency=serializable')).toEqual({
      code: 1,
      text: expect.stringContaining('snapshot-consistency/torn-read'),
    });
  });

  test('may return stale balances until a level forbids that', async () => {
    const name = listChecks('by-level', '');
    expect(await simulate(name, 'bug=ignores-session')).toMatchObject({ code: 0 });
    expect(await simulate(name, 'consistency=sequential')).toMatchObject({ code: 0 });
    expect(await simulate(name, 'consistency=linearizable')).toEqual({
      code: 1,
      text: expect.stringContaining('linearizability/no-order'),
    });
  });

  test('cannot have an unknown level', async () => {
    expect(await simulate('books', 'consistency=sagas')).toEqual({ code: 2, text: expect.stringContaining('saga') });
  });
});

describe('a saga whose debit is read before its refund', () => {
  test('passes at the level saga, with a final read of single accounts', async () => {
    const text = expect.stringContaining('5 of 5 accounts read at the end');
    expect(await simulate('saga-refund')).toEqual({ code: 0, text });
  });

  test.each([
    ['bug=lost-refund', 'the debit of a1 by transfer c1-2 (amount 7, a1 → a5) was never refunded'],
    ['bug=doubled-refund', 'the debit of a1 by transfer c1-2 (amount 7, a1 → a5) was refunded twice'],
    ['consistency=eventual', 'set "config: {consistency: saga}"'],
  ])('fails with %s', async (setting, sentence) => {
    expect(await simulate('saga-refund', setting)).toEqual({ code: 1, text: expect.stringContaining(sentence) });
  });
});
