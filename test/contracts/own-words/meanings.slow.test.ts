/** A system file says what its operations mean, and every command then works in the user's words. */

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { casStore, REGISTER, simulateWithServer } from '../../support/own-system-server.js';

const folder = mkdtempSync(join(tmpdir(), 'meanings-'));
cpSync(join(PACKAGE_ROOT, 'test/contracts/own-words/testdata'), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true }));

const simulate = (file: string) => runCli(['run', join(folder, file), '--sim', '--out', join(folder, 'runs')]);
const historyIn = (out: string) => /history +(\S+history\.jsonl)/.exec(out)![1]!;

test('steps, expect, finally and emits work with meanings, and a client carries its session', async () => {
  const { code, out } = await simulate('payments/scenario.yaml');
  expect(out).toMatch(/pass +money-conservation/);
  expect(out).not.toContain('Note:');
  expect(code).toBe(0);
});

test("a failure is reported in the user's words, and its history is checked without the system file", async () => {
  const scenario = { system: './system.yaml', nodes: 1, config: { bug: true }, workload: { operations: 30 } };
  writeFileSync(join(folder, 'payments/bug.yaml'), JSON.stringify(scenario));
  const { code, out } = await simulate('payments/bug.yaml');
  expect(out).toMatch(/pay ref c1-\d+, payer \w+, payee \w+/);
  expect(code).toBe(1);
  expect(await runCli(['check', historyIn(out)])).toMatchObject({
    code: 1,
    out: expect.stringContaining('a total of 61'),
  });
});

test('an unknown word in a result leaves the run undecided, until the system file explains it', async () => {
  const { code, out } = await simulate('unknown-result-word/scenario.yaml');
  expect(out.replace(/\s+/g, ' ')).toMatch(/^UNKNOWN .*result: "insufficient".*must be applied or refused.*"results: /);
  expect(code).toBe(3);
  const [before, after] = ['system', 'explained'].map((name) => join(folder, `unknown-result-word/${name}.yaml`));
  const results = 'results: {booked: applied, insufficient: refused}';
  writeFileSync(after!, readFileSync(before!, 'utf8').replace('transfer: {', `transfer: {${results}, `));
  const checked = await runCli(['check', historyIn(out), '--system', after!]);
  expect(checked.out).not.toContain('must be applied or refused');
  expect(checked.code).not.toBe(1);
});

test('an update without a meaning leaves the checks of a ledger undecided', async () => {
  const { code, out } = await simulate('third-leg-fails-correct-ledger/scenario.yaml');
  expect(out.replace(/\s+/g, ' ')).toMatch(/^UNKNOWN .*no check knows the operation "split".*"means"/);
  expect(code).toBe(3);
});

test.each(['program-loses-tx', 'request-function-type'])('%s blames no node', async (name) => {
  const { code, out } = await simulate(`${name}/scenario.yaml`);
  // These systems have no safety check, so nothing else is open.
  expect(out).toMatch(/^UNKNOWN +no safety check other than protocol passed/);
  expect(code).toBe(3);
});

describe('a register in its own words', () => {
  const operations = [
    "read: {rename: {value: 'now.is'}}",
    "write: {means: 'put'}",
    "cas: {rename: {result: 'status'}, results: {swapped: 'applied', conflict: 'refused'}}",
  ];
  const serve = (isSwapped?: string) =>
    casStore("{status: done ? 'swapped' : 'conflict'}", '0', isSwapped).replace('{value: old}', '{now: {is: old}}');

  test('needs no arguments, and a refused cas is a failed comparison', () => {
    expect(simulateWithServer(operations, REGISTER, serve())).toMatchObject({ verdict: 'pass', warnings: [] });
    const steps = [{ write: { value: 1 } }, { cas: { from: 1, to: 2 } }];
    expect(simulateWithServer(operations, REGISTER, serve('false'), [], steps).verdict).toBe('fail');
  });
});

describe('a ledger', () => {
  const ACCOUNTS = "accounts: {a: 9, b: 9, c: 9}, config: {consistency: 'linearizable'}";
  /** `reply` may use `done`. With `isLossy`, the fourth update that it acknowledges has no effect. */
  const serve = (reply = "{result: done ? 'applied' : 'refused'}", isLossy = false) => `(b, data) => {
    const book = data.get(0) ?? data.set(0, {a: 9, b: 9, c: 9}).get(0);
    if (b.title) return {result: 'published'};
    if (!b.legs && !b.amount) return b.account ? {balance: book[b.account]} : {balances: {...book}};
    const legs = b.legs ?? [{account: b.from, change: -b.amount}, {account: b.to, change: b.amount}];
    const done = legs.every(({account, change}) => book[account] + change >= 0);
    if (done) data.set(1, (data.get(1) ?? 0) + 1);
    if (done && !(${isLossy} && data.get(1) === 4)) for (const {account, change} of legs) book[account] += change;
    return ${reply};
  }`;
  const PAY = "pay: {means: 'transfer'}";

  test.each([
    ["transfer: {means: 'post'}", "balance: {means: 'balances'}"],
    [PAY, "balances: {means: 'balance'}"],
    [PAY, "balances: {}, post: {args: {title: {const: 'hi'}}, readOnly: true}"],
  ])('may use the names of the vocabulary for other things: %s, %s', (...operations) => {
    expect(simulateWithServer(operations, ACCOUNTS, serve())).toMatchObject({ verdict: 'pass' });
    expect(simulateWithServer(operations, ACCOUNTS, serve(undefined, true))).toMatchObject({ verdict: 'fail' });
  });

  test('is not blamed for a status that its file does not map, unless that explains nothing', () => {
    const run = (isLossy: boolean) =>
      simulateWithServer([PAY, 'balances: {}'], ACCOUNTS, serve("{status: done ? 'booked' : 'declined'}", isLossy));
    const advice = expect.stringContaining('status: "declined" means a refusal. Write "rename: {result: status}"');
    expect(run(false)).toMatchObject({ verdict: 'unknown', because: advice });
    expect(run(true)).toMatchObject({ verdict: 'fail' });
  });
});

test('a shared reply type answers only the operations that share it', () => {
  const operations = ["a: {replyType: 'done'}", "b: {replyType: 'done'}"];
  const run = (...others: string[]) =>
    simulateWithServer([...operations, ...others], "checks: ['progress']", "() => ({type: 'done'})");
  expect(run().rules).toEqual([]);
  expect(run('c: {}').rules).toContain('protocol/reply');
});

test("the user's rules see the user's words", () => {
  const pay = "pay: {means: 'deposit', rename: {amount: 'cents'}, results: {booked: 'applied'}}";
  const rule =
    "({type, args, result}) => type !== 'pay' || args.cents > 0 && !('amount' in args) && result.result === 'booked'";
  const rest = `accounts: {ann: 0}, checks: [{always: {'is booked': (one) => require('node:assert')((${rule})(one))}}]`;
  const { verdict, because } = simulateWithServer(
    [pay, "all: {means: 'balances', weight: 0}"],
    rest,
    "() => ({result: 'booked', balances: {ann: 0}})",
  );
  expect(`${verdict}: ${because}`).toMatch(/^pass/);
});

test.each([
  [false, 0],
  [true, 1],
])('an HTTP service in its own words, with the bug %s, gives the exit code %d', async (bug, expected) => {
  const scenario = { system: './system.yaml', config: { bug }, workload: { clients: 5, operations: 100 } };
  const file = join(folder, `wallets/${bug}.yaml`);
  writeFileSync(file, JSON.stringify(scenario));
  const { code, out } = await runCli(['run', file, '--out', join(folder, 'runs')]);
  expect(out).toMatch(bug ? /money-conservation\/read-total/ : /pass +linearizability/);
  expect(code).toBe(expected);
});
