import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { historyFromEvents } from '../../src/history/io/hand-written.js';
import { parseHistory } from '../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { CHECKERS } from '../registry.js';
import { createFindings, step, truncateMessage } from './findings.js';
import { runChecker } from './run-checker.js';
import type { Verdict } from './verdict.js';

test('of many violations the first 20 are listed, all are counted, and it says so', () => {
  const history = historyFromEvents({}, []);
  const findings = createFindings(history);
  for (let k = 0; k < 21; k++) findings.violation('late', `answer ${k} came late`, step('it came'));
  findings.violation('lost', 'an answer was lost', step('it never came'));
  const { violations, counts, warnings } = findings.done({});
  expect(violations.map(({ rule }) => rule)).toEqual([...Array(20).fill('late'), 'lost']);
  expect(counts.violations).toBe(22);
  expect(warnings).toEqual(['late: 21 violations, of which the first 20 are listed']);
});

test('of exactly 20 none is left out, and nothing is said of that', () => {
  const findings = createFindings(historyFromEvents({}, []));
  for (let k = 0; k < 20; k++) findings.violation('late', `answer ${k} came late`, step('it came'));
  expect(findings.done({}).warnings).toEqual([]);
});

test('a sentence of 400 characters is told as it is, a longer one is cut to that', () => {
  expect(truncateMessage('a'.repeat(400))).toBe('a'.repeat(400));
  expect(truncateMessage('a'.repeat(401))).toBe(`${'a'.repeat(397)}...`);
});

test('the same remark is told once, and so is why a rule is not judged for the same reason', () => {
  const findings = createFindings(historyFromEvents({}, []));
  for (const warning of ['one', 'two', 'one']) findings.warn(warning);
  findings.unjudged('late', 'ambiguous', 'first');
  findings.unjudged('late', 'ambiguous', 'second');
  findings.unjudged('late', 'budget', 'third');
  findings.unjudged('lost', 'budget', 'fourth');
  const { warnings, unjudged } = findings.done({});
  expect(warnings).toEqual(['one', 'two']);
  expect(unjudged!.map(({ why }) => why)).toEqual(['first', 'third', 'fourth']);
});

test('a proof is as good as the weakest word that it rests on', () => {
  const history = historyFromEvents({ nodes: ['n1'], clients: ['c1'] }, [
    { v: 'run', k: 'start', node: 'n1' },
    { v: 'fault', k: 'begin', fault: 1 },
    { v: 'client', k: 'invoke', node: 'c1' },
    { v: 'relay', k: 'send', node: 'n1', to: 'c1', type: 'answer' },
    { v: 'disk', k: 'sync', node: 'n1' },
    { v: 'node', k: 'post', node: 'n1' },
  ]);
  const findings = createFindings(history);
  for (let row = 0; row < 6; row++) findings.violation('lost', 'it was lost', step('shown', row), step('and', 0));
  expect(findings.done({}).violations.map(({ vantage }) => vantage)).toEqual([
    'run',
    'fault',
    'client',
    'relay',
    'disk',
    'node',
  ]);
});

function verdictFor(checker: string, name: string): Verdict {
  const bytes = readFileSync(join(PACKAGE_ROOT, 'checkers', checker, 'testdata', `${name}.jsonl`));
  return runChecker(CHECKERS[checker]!, parseHistory(bytes, name));
}

test.each([
  ['mutual-exclusion', 'pass-one-after-the-other', /^no contention/],
  ['lamport-clock', 'pass-clock-jumps', /^at one receive the clock goes up further .* event 2$/],
  ['lamport-clock', 'pass-no-order-evidence', /^not always told what was consumed by n2/],
  ['monotonic-writes', 'pass-answer-of-old', /^no session moved to another node/],
  ['hash-chain', 'pass-at-blocks', /reported no block: n2$/],
  ['money-conservation', 'pass-overdrawn-replica-not-strict', /^n1 holds -200 in bank: .*\(event 5\)$/],
  ['snapshot-consistency', 'unknown-precondition-lost', /^no transfer was in flight across any cut/],
  ['serializability', 'fail-long-fork', /rules out prefix, snapshot-isolation .* causal still holds$/],
  ['causal-delivery', 'pass-of-unknown-messages', /^1 deliveries are of messages that nobody had sent$/],
])('%s warns of what it could not put to the test: %s', (checker, name, warning) => {
  expect(verdictFor(checker, name).coverage.warnings).toEqual([expect.stringMatching(warning)]);
});

test.each([
  [
    'vector-clock',
    'fail-too-little-only-neighbours',
    ['2: the M of n3 to n2 tells of 1', '4: what it claims: 0 of n1'],
  ],
  ['snapshot-consistency', 'fail-first-marker-none', ['0: the request to begin', '2: its record']],
  ['snapshot-consistency', 'fail-initiator', ['2: it was asked to begin', '4: it recorded']],
  ['exactly-once', 'fail-twice', ['1: applied as block 1', '3: applied again as block 2']],
  ['mutual-exclusion', 'fail-overlap', ['10: n1 enters', '11: n1 leaves']],
  ['money-conservation', 'fail-credit-twice', ['5: the first time', '6: the second time']],
  ['replica-agreement', 'fail-missing-blocks', ['2: n1 applied it as block 2']],
])('%s argues about %s step by step', (checker, name, first) => {
  const { steps } = verdictFor(checker, name).violations[0]!;
  expect(steps.map(({ why, events }) => `${events}: ${why}`).slice(0, first.length)).toEqual(first);
});

test('what cannot be judged comes with what would help, unless the check is out of place', () => {
  expect(verdictFor('mutual-exclusion', 'unknown-unsupported-silent-node').remedy).toMatch(/^it would show if /);
  expect(verdictFor('hash-chain', 'unknown-unsupported').remedy).toBeUndefined();
});

test('one operation is spoken of as one', () => {
  const reasons = verdictFor('monotonic-writes', 'unknown-ambiguous').coverage.unjudged.map(({ why }) => why);
  expect(reasons).toEqual([
    expect.stringContaining('one operation told'),
    expect.stringContaining('3 operations told'),
  ]);
});

test.each([
  ['mutual-exclusion', 'fail-overlap', 'stuck incomplete-history'],
  ['mutual-exclusion', 'fail-overlap-died-inside', 'stuck precondition'],
  ['mutual-exclusion', 'unknown-ambiguous', 'overlap ambiguous, stale-reply ambiguous, stuck incomplete-history'],
  ['read-your-writes', 'unknown-unsupported', 'stale-read unsupported, stale-refusal unsupported'],
  ['replica-agreement', 'pass-at-comparisons', 'missing-blocks incomplete-history, final-balances incomplete-history'],
  ['replica-agreement', 'fail-missing-blocks', 'final-balances unsupported'],
  ['replica-agreement', 'pass-entry-without-version', 'missing-writes unsupported, final-balances unsupported'],
  ['money-conservation', 'unknown-precondition-transit-crash', 'balance precondition, grand-total precondition'],
  ['exactly-once', 'fail-ghost-refused', 'everywhere incomplete-history'],
  ['snapshot-consistency', 'fail-marker-none-but-a-transfer', 'complete incomplete-history'],
  ['snapshot-consistency', 'fail-total', 'state ambiguous, channel ambiguous'],
  ['snapshot-consistency', 'pass-complete-not-judged-after-crash', 'complete precondition'],
  [
    'snapshot-consistency',
    'fail-total-told',
    'cut unsupported, state unsupported, channel unsupported, closing unsupported, once unsupported, ' +
      'initiation unsupported, initiator unsupported, first-marker unsupported, told unsupported',
  ],
  ['serializability', 'fail-internal', 'G2-item vacuous'],
])('%s says of %s which rules it could not judge, and why: %s', (checker, name, unjudged) => {
  const found = verdictFor(checker, name).coverage.unjudged.map(({ rule, reason }) => `${rule} ${reason}`);
  expect(found.join(', ')).toBe(unjudged);
});
