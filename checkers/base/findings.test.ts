import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { historyFromEvents } from '../../src/history/io/hand-written.js';
import { parseHistory } from '../../src/history/io/read.js';
import { testdataOf } from '../../test/support/checkers/checker-folder.js';
import { CHECKERS } from '../registry.js';
import { runChecker } from '../verdict/run-checker.js';
import { createFindings, step, truncateMessage, withCause } from './findings.js';
import type { Verdict } from './verdict.js';

test('lists the first 20 violations of a rule, counts all of them, and warns about the rest', () => {
  const history = historyFromEvents({}, []);
  const findings = createFindings(history);
  for (let k = 0; k < 21; k++) findings.violation('late', `answer ${k} came late`, step('it came'));
  findings.violation('lost', 'an answer was lost', step('it never came'));
  const { violations, counts, warnings } = findings.done({});
  expect(violations.map(({ rule }) => rule)).toEqual([...Array(20).fill('late'), 'lost']);
  expect(counts.violations).toBe(22);
  expect(warnings).toEqual(['late: 21 violations, only the first 20 are listed']);
});

test('does not warn if there are exactly 20 violations', () => {
  const findings = createFindings(historyFromEvents({}, []));
  for (let k = 0; k < 20; k++) findings.violation('late', `answer ${k} came late`, step('it came'));
  expect(findings.done({}).warnings).toEqual([]);
});

test('truncates a message to 600 characters', () => {
  expect(truncateMessage('a'.repeat(600))).toBe('a'.repeat(600));
  expect(truncateMessage('a'.repeat(601))).toBe(`${'a'.repeat(597)}...`);
});

test('appends a cause as its own sentence, and puts its steps before the last step', () => {
  const request = step('c1 requests t', 0);
  const crash = step('n1 crashes', 1);
  const reply = step('n2 replies', 2);
  expect(withCause(['n1 crashed', crash], 't was lost.', request, reply)).toEqual([
    { text: 't was lost. Cause: n1 crashed.', cause: { text: 'n1 crashed', isLikely: false, offset: 12 } },
    request,
    crash,
    reply,
  ]);
  expect(withCause(undefined, 't was lost.', request, reply)).toEqual(['t was lost.', request, reply]);
});

test('ignores a repeated warning, and a repeated unchecked rule with the same reason', () => {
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

test("a violation's vantage is the least trusted source among its events", () => {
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
  const bytes = readFileSync(join(testdataOf(checker), `${name}.jsonl`));
  return runChecker(CHECKERS[checker]!, parseHistory(bytes, name));
}

test.each([
  ['mutual-exclusion', 'pass-one-after-the-other', /^no contention/],
  ['lamport-clock', 'pass-clock-jumps', /^the clock advances beyond .* at one receive, first at event 2$/],
  ['lamport-clock', 'pass-no-order-evidence', /^order evidence from n2 is incomplete/],
  ['monotonic-writes', 'pass-retry', /^no session switched nodes/],
  ['hash-chain', 'pass-at-blocks', /reported no blocks were not checked: n2$/],
  [
    'money-conservation',
    'pass-overdrawn-replica-not-strict',
    /^n1's replica of account bank fell to -200 \(event 5\): /,
  ],
  ['snapshot-consistency', 'unknown-precondition-lost', /^no transfer was in flight across any cut/],
  ['serializability', 'fail-long-fork', /rules out prefix, snapshot-isolation .* causal still holds$/],
])('%s gives a warning for %s', (checker, name, warning) => {
  expect(verdictFor(checker, name).coverage.warnings).toEqual([expect.stringMatching(warning)]);
});

test.each([
  [
    'vector-clock',
    'fail-too-little-only-neighbours',
    ["2: n3's M to n2 has n1 = 1", `4: n2's "step" event has n1 = 0`],
  ],
  ['snapshot-consistency', 'fail-first-marker-none', ['0: a client requests snapshot s1', '2: n2 records its state']],
  ['snapshot-consistency', 'fail-initiator', ['2: n1 receives the request to begin', '4: n1 records its state']],
  ['exactly-once', 'fail-twice', ['1: n1 applies c1-1 as block 1', '3: n1 applies c1-1 again as block 2']],
  [
    'mutual-exclusion',
    'fail-overlap',
    [
      '0: n1 requests the critical section at clock 1',
      '2: n2 requests the critical section at clock 1, the same timestamp',
    ],
  ],
  ['money-conservation', 'fail-credit-twice', ['5: n2 credits t1', '6: n2 credits t1 again']],
  ['replica-agreement', 'fail-missing-blocks', ['2: n1 applies c2-1 as block 2']],
])('%s explains %s step by step', (checker, name, first) => {
  const { steps } = verdictFor(checker, name).violations[0]!;
  expect(steps.map(({ why, events }) => `${events}: ${why}`).slice(0, first.length)).toEqual(first);
});

test('an unknown verdict has a remedy, unless the checker does not apply to the imported history', () => {
  expect(verdictFor('mutual-exclusion', 'unknown-unsupported-silent-node').remedy).toMatch(
    /^this could be checked if /,
  );
  expect(verdictFor('hash-chain', 'unknown-unsupported').remedy).toBeUndefined();
});

test('uses the singular for one operation and the plural for several', () => {
  const reasons = verdictFor('monotonic-writes', 'unknown-ambiguous').coverage.unjudged.map(({ why }) => why);
  expect(reasons).toEqual([
    expect.stringContaining('which writes 1 operation observed'),
    expect.stringContaining('which writes 3 operations observed'),
  ]);
});

test.each([
  ['mutual-exclusion', 'fail-overlap', 'stuck incomplete-history'],
  ['mutual-exclusion', 'fail-overlap-died-inside', 'stuck precondition'],
  ['mutual-exclusion', 'unknown-ambiguous', 'overlap ambiguous, stale-reply ambiguous, stuck incomplete-history'],
  ['read-your-writes', 'unknown-unsupported', 'stale-read unsupported, stale-refusal unsupported'],
  ['replica-agreement', 'pass-at-comparisons', 'missing-blocks incomplete-history, final-balances incomplete-history'],
  ['replica-agreement', 'fail-missing-blocks', 'final-balances unsupported'],
  ['exactly-once', 'fail-ghost-refused', 'everywhere incomplete-history'],
  ['snapshot-consistency', 'fail-marker-none-but-a-transfer', 'complete incomplete-history'],
  ['snapshot-consistency', 'fail-total', 'state ambiguous, channel ambiguous'],
  ['snapshot-consistency', 'pass-complete-not-judged-after-crash', 'complete precondition'],
  [
    'snapshot-consistency',
    'fail-total-collected',
    'cut unsupported, state unsupported, channel unsupported, closing unsupported, once unsupported, ' +
      'initiation unsupported, initiator unsupported, first-marker unsupported, told unsupported',
  ],
  ['serializability', 'fail-internal', 'G2-item vacuous'],
])('%s lists the unchecked rules of %s with their reasons: %s', (checker, name, unjudged) => {
  const found = verdictFor(checker, name).coverage.unjudged.map(({ rule, reason }) => `${rule} ${reason}`);
  expect(found.join(', ')).toBe(unjudged);
});
