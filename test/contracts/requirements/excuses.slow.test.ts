/** What `conform` excuses: the expectation of a `should`, and the lines of a baseline. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SYSTEMS } from '../../../src/banks/registry.js';
import { requirementsOf } from '../../../src/system/requirements.js';
import { runCli } from '../../support/cli/run-cli.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';
import { selectBuggyExample } from '../../support/systems/requirement-bugs.js';
import { BANK_REQUIREMENT_BUGS } from '../bank/requirement-bugs.js';

skipConfirmations();

const folder = mkdtempSync(join(tmpdir(), 'touchstone-excuses-'));
afterAll(() => rmSync(folder, { recursive: true }));
const pathOf = (name: string) => join(folder, name);
const read = (name: string) => readFileSync(pathOf(name), 'utf8');
const SCOPE = ['--sim', '--seeds', '1', '--jobs', '1', '--no-shrink', '--out', folder];

/** Tests the JavaScript example of `bank` with a change. */
function conform(diff: string, only: string, ...flags: string[]) {
  const node = ['--node', `node ${selectBuggyExample('bank', diff, folder)}`, '--transport', 'stdio'];
  const args = ['conform', 'bank', ...node, ...SCOPE, '--only', only, ...flags];
  return runCli(args, { env: { GITHUB_ACTIONS: 'true' } });
}

const changeBank = (from: string, to: string) => `\nbank/javascript/node.mjs\n-${from}\n+${to}`;
const NO_SUCH_ACCOUNT = "return { type: 'error', code: 20, text: 'no such account' };";

test.each([
  ['bank', 'any-size'],
  ['paxos-bank', 'forward-once'],
  ['shard-bank', 'torn-log'],
])('in %s, %s is a must', (system, name) => {
  expect(requirementsOf(SYSTEMS[system])).toContainEqual(expect.objectContaining({ name, level: 'must' }));
});

test('a node that breaks a must fails', async () => {
  const { code, out } = await conform(Object(BANK_REQUIREMENT_BUGS['overdraft-allowed']).diff, 'overdraft-allowed');
  expect([code, out]).toEqual([1, expect.not.stringMatching(/gave a warning|no run completed/i)]);
});

test('the starter of a bank allows an overdraft with negativeBalances', async () => {
  expect((await conform(changeBank(NO_SUCH_ACCOUNT, NO_SUCH_ACCOUNT), 'overdraft-allowed')).code).toBe(0);
});

describe('in the scenario of a should', () => {
  test('a violation fails in every format, and the missed expectation beside it only warns', async () => {
    const diff = changeBank(NO_SUCH_ACCOUNT, "return balances.a1--, { type: 'error', code: 12 };");
    const files = ['--junit', pathOf('a.xml'), '--badge', pathOf('a.svg')];
    const { code, out, err } = await conform(diff, 'invalid-request-code', '--json', ...files);
    const { runs, conformance } = JSON.parse(out);
    expect([code, runs[0].verdict, conformance.scenarios.warned]).toEqual([1, 'fail', undefined]);
    expect(conformance.requirements).toContainEqual(expect.objectContaining({ name: 'atomic-read', status: 'broken' }));
    expect(err).toMatch(/^::error .*money-conservation.*^::warning title=requirement invalid-request-code::/ms);
    expect(read('a.xml')).toContain('<failure type="money-conservation/');
    expect(read('a.xml')).toMatch(/name="invalid-request-code".*\n.*<skipped message="a warning/);
    expect(read('a.svg')).toMatch(/0 of 1.*#b3261e/s);
  });

  test('an undecided run stays undecided', async () => {
    const unavailable = "{ type: 'error', code: 11 }";
    const diff = changeBank('function execute(request) {', `function execute(request) { return ${unavailable};`);
    const { code, out } = await conform(diff, 'invalid-request-code');
    expect([code, out]).toEqual([3, expect.stringMatching(/1 {2}unknown/)]);
  });
});

describe('a baseline', () => {
  const diff = Object(BANK_REQUIREMENT_BUGS['invalid-request']).diff;
  const withBaseline = (name: string, ...flags: string[]) =>
    conform(diff, 'reference-must-accounts', '--baseline', pathOf(name), ...flags);

  test('is not written unless that is requested', async () => {
    const { code, out } = await withBaseline('missing.txt');
    expect([code, out, existsSync(pathOf('missing.txt'))]).toEqual([2, '', false]);
  });

  test('excuses nothing in another scenario, until it is updated', async () => {
    writeFileSync(pathOf('one.txt'), 'reference-contention: linearizability/no-order\n');
    expect((await withBaseline('one.txt')).code).toBe(1);
    expect((await withBaseline('one.txt', '--update-baseline')).code).toBe(0);
    expect(read('one.txt')).toMatch(/^reference-contention: .*\nreference-must-accounts: missed "invalid-request"$/m);
    writeFileSync(pathOf('one.txt'), read('one.txt').replaceAll('\n', '\r'));
    expect((await withBaseline('one.txt')).code).toBe(0);
  });

  test('never replaces another kind of file', async () => {
    writeFileSync(pathOf('scenario.yaml'), 'system: bank\n');
    const { code } = await withBaseline('scenario.yaml', '--update-baseline');
    expect([code, read('scenario.yaml')]).toEqual([2, 'system: bank\n']);
  });

  test('needs a line for each finding of the generated search', async () => {
    const checker = `module.exports = {
      name: 'seeds',
      says: 'no seed is unlucky',
      rules: { early: { says: 'it is not 2', kind: 'safety' }, late: { says: 'it is not 7', kind: 'safety' } },
      needs: { events: 'an event' },
      check({ header, length }) {
        const rule = { 2: 'early', 7: 'late' }[header.seed];
        return { violations: rule ? [{ rule, summary: 'it is.', events: [0] }] : [], counts: { events: length } };
      },
    };`;
    writeFileSync(pathOf('seeds.cjs'), checker);
    const system = `module.exports = {
      name: 'own', operations: {ping: {}}, nodeCounts: [1], tolerates: {}, checks: ['./seeds.cjs'],
      program: (node) => ({ping: (request) => node.reply(request, {type: 'ping_ok'})}),
    };`;
    writeFileSync(pathOf('system.cjs'), system);
    const flags = [...SCOPE, '--baseline', pathOf('search.txt'), '--junit', pathOf('b.xml')];
    const search = (...more: string[]) => runCli(['conform', pathOf('system.cjs'), ...flags, ...more]);
    expect((await search('--update-baseline')).code).toBe(0);
    expect([(await search()).code, read('b.xml')]).toEqual([0, expect.stringContaining('failures="0" errors="0"')]);
    const line = 'generated search: seeds/late\n';
    writeFileSync(pathOf('search.txt'), read('search.txt').replace(line, ''));
    expect(await search()).toMatchObject({ code: 1, out: expect.stringContaining(`not in the baseline: ${line}`) });
  });
});
