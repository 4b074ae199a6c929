/**
 * A mistake in a system file never accuses a correct node: the run is undecided, and its first line names the key to fix.
 * With the right file, the correct node passes and its bug fails.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

const root = mkdtempSync(join(tmpdir(), 'wrong-mappings-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Runs a system of testdata/wrong-mappings. `edit` is a statement that changes its document `s`. */
function runSystem(name: string, edit: string) {
  const folder = mkdtempSync(join(root, name));
  const source = JSON.stringify(join(PACKAGE_ROOT, `test/contracts/own-words/testdata/wrong-mappings/${name}.cjs`));
  writeFileSync(join(folder, 'system.cjs'), `const s = require(${source})(); ${edit}; module.exports = s;`);
  const workload = { clients: 4, operations: 60 };
  const scenario = { scenario: name, system: './system.cjs', workload, network: { delay: { exponential: '10ms' } } };
  writeFileSync(join(folder, 'scenario.yaml'), JSON.stringify(scenario));
  return runInSimulation(openScenario(join(folder, 'scenario.yaml')));
}

function summarizeFirstViolation(name: string, edit: string): string | undefined {
  return runSystem(name, edit).checks.flatMap(({ violations }) => violations)[0]?.summary;
}

function simulate(name: string, edit: string) {
  const { verdict, checks } = runSystem(name, edit);
  return { verdict: verdict.verdict, because: verdict.because, rules: violatedRules(checks) };
}

test.each(['cranes', 'gifts', 'depots', 'boards', 'rumors', 'clubs'])('%s passes with the right file', (name) => {
  expect(simulate(name, '')).toMatchObject({ verdict: 'pass' });
});

test.each([
  ['cranes', 'overlap', 'mutual-exclusion/overlap'],
  ['cranes', 'old-token', 'mutual-exclusion/token'],
  ['cranes', 'omits-field-once', 'protocol/malformed'],
  ['gifts', 'no-credit', 'money-conservation/balance'],
  ['depots', 'empty-channels', 'snapshot-consistency/channel'],
  ['boards', 'ignores-token', 'read-your-writes/stale-read'],
  ['rumors', 'unordered', 'causal-delivery/fifo'],
])('%s fails with the bug %s', (name, bug, rule) => {
  expect(simulate(name, `s.config.bug = '${bug}'`).rules).toContain(rule);
});

const UNNAMED_SNAPSHOTS = 'for (const one of [s.messages.flag, ...Object.values(s.events)]) delete one.rename.snapshot';
const REVERSED = "Object.assign(s.operations.gift.rename, {from: 'taker', to: 'giver'})";

const MISSPELLED_LEAVE = "s.events = ['entered', 'cleard']; s.mutualExclusion.leave = 'cleard'";
const BOTH_LEAVE_NAMES = /"cleard", which mutualExclusion.leave names, but nodes report "cleared"/;

test.each([
  ['cranes', MISSPELLED_LEAVE, BOTH_LEAVE_NAMES],
  ['cranes', `${MISSPELLED_LEAVE}; s.mutualExclusion.lease = '1ms'`, BOTH_LEAVE_NAMES],
  ['cranes', `${MISSPELLED_LEAVE}; s.mutualExclusion.lease = '2s'`, BOTH_LEAVE_NAMES],
  [
    'cranes',
    "s.mutualExclusion.guards = {messages: ['frees']}",
    /no node sent "frees", so mutualExclusion.guards.messages checked nothing.* Did you mean "free"/,
  ],
  [
    'cranes',
    "s.events.push('lifting'); s.mutualExclusion.guards = {events: ['lifting']}",
    /no node reported "lifting"/,
  ],
  ['cranes', "s.mutualExclusion.key = 'place.isle'", /"place.isle".* has place.aisle.* in mutualExclusion.key/],
  ['cranes', "s.mutualExclusion.token = 'turn'", /"turn".* in mutualExclusion.token/],
  ['cranes', "s.operations.lift.replyType = 'done'", /set operations.lift.replyType to lifted/],
  [
    'cranes',
    "s.mutualExclusion = {enter: 'cleared', leave: 'entered', key: 'place.aisle'}",
    /exchange mutualExclusion.enter and mutualExclusion.leave/,
  ],
  ['gifts', "s.operations.purse.rename.balance = 'wallet'", /has wallet.gold.* operations.purse.rename.balance/],
  ['gifts', 'delete s.operations.purse.rename.balance', /operations.purse.rename.balance/],
  ['gifts', 'delete s.operations.gift.rename.result; delete s.operations.gift.results', /result: delivered/],
  ['gifts', REVERSED, /exchange "from" and "to" in operations.gift.rename/],
  ['depots', "s.messages.van.rename.amount = 'load.bike'", /has load.bikes.* messages.van.rename.amount/],
  ['depots', UNNAMED_SNAPSHOTS, /events.yard.rename.snapshot: round/],
  ['boards', "s.session = 'revv'", /no reply has the field "revv".* in "session"/],
])('%s is undecided after %s', (name, edit, hint) => {
  expect(simulate(name, edit)).toEqual({ verdict: 'unknown', because: expect.stringMatching(hint), rules: [] });
});

test.each([
  ['depots', UNNAMED_SNAPSHOTS, 'empty-channels'],
  ['gifts', REVERSED, 'no-credit'],
])('%s still fails after %s, which does not explain the bug %s', (name, edit, bug) => {
  expect(simulate(name, `${edit}; s.config.bug = '${bug}'`).verdict).toBe('fail');
});

test.each([
  ['no other event', false],
  ['an undeclared event that lacks the key', true],
])('a holder that never leaves fails if it reports %s', (_, logs) => {
  const { rules } = simulate(
    'cranes',
    `s.mutualExclusion.lease = '2s'; s.config = {bug: 'never-leaves', logs: ${logs}}`,
  );
  expect(rules).toContain('mutual-exclusion/physical-overlap');
});

test('a guard with the right name is checked', () => {
  const { rules } = simulate('cranes', "s.mutualExclusion.guards = {messages: ['free']}");
  expect(rules).toEqual(['mutual-exclusion/outside']);
});

describe('final reads', () => {
  const AGREEMENT = "s.checks.push('replica-agreement')";

  test('of a set agree in any order', () => {
    expect(simulate('clubs', AGREEMENT)).toMatchObject({ verdict: 'pass' });
  });

  test('agree although each node returns a session token of its own', () => {
    expect(simulate('clubs', `${AGREEMENT}; s.session = 'token'; s.config.hasTokens = true`).rules).not.toContain(
      'replica-agreement/final-reads',
    );
  });

  test.each([
    ['of a list must have the same order', "s.operations.enroll = {means: 'append'}"],
    ['of a set must have the same elements', "s.config.bug = 'stays-local'"],
  ])("%s, and the report has the user's names", (_, edit) => {
    const summary = summarizeFirstViolation('clubs', `s.checks = ['replica-agreement']; ${edit}`);
    expect(summary).toMatch(/did not converge: the final "roster" returned {"members":/);
  });
});

test.each([
  ['clubs', "s.operations.enroll.rename.element = 'membr'", /"rename" sends the "element" of "enroll" as "membr"/],
  [
    'gifts',
    "s.operations.gift.results = {true: 'refused', false: 'applied'}; s.checks = ['serializability']",
    /"applied" and "refused" are exchanged in operations.gift.results/,
  ],
])('%s fails after %s, with a note that names the key', (name, edit, note) => {
  expect(summarizeFirstViolation(name, edit)).toMatch(note);
});

test('a bug that exchanged results do not explain gets no such note', () => {
  expect(summarizeFirstViolation('gifts', "s.config.bug = 'no-credit'")).not.toContain('exchanged');
});

test('a check of operations does not ask for local events', () => {
  const { verdict, because } = simulate('boards', "s.operations.peek.rename.value = 'note'");
  expect(verdict).toBe('unknown');
  expect(because).toContain('has no result "note"');
  expect(because).not.toMatch(/local events|Ts-Seen/);
});

/** Runs a store whose operation means `txn`. It rejects all but the shortest transactions, and `convert` gives its steps. */
function simulateTransactions(name: string, convert: string) {
  const reply = `m.body.ops.length > 1 ? {type: 'error', code: 30} : {type: '${name}_ok', ops: m.body.ops.flatMap(${convert})}`;
  const edit = `s.operations = {${name}: {means: 'txn'}}; s.checks = ['serializability'];
    s.program = (node) => ({${name}: (m) => node.reply(m, ${reply})})`;
  return simulate('boards', edit);
}

test.each(['txn', 'visit'])('a store whose %s appends when it is sent writes is pointed to args', (name) => {
  const { because } = simulateTransactions(
    name,
    "([f, key, value]) => [f === 'r' ? [f, key, []] : ['append', key, value]]",
  );
  expect(because).toMatch(/It sends "w" unless "args" has a generator for "ops"/);
});

test('a transaction under another name does not pass if its reply omits a step', () => {
  const { because } = simulateTransactions('visit', "(step) => step[0] === 'r' ? [] : [step]");
  expect(because).toContain('the reply has 0 steps, but the request has 1');
});
