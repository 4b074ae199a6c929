import type { CheckRequest, PromiseSpec } from '../../../src/history/header.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import type { Verdict } from '../../base/verdict.js';
import { measureExercise } from '../../evidence/exercise/exercise.js';
import { concludeRun } from './conclude.js';

const COVERAGE = { counts: { violations: 0 }, warnings: [], unjudged: [] };

function verdict(checker: string, outcome: 'pass' | 'fail' | 'vacuous'): Verdict {
  const base = { checker, options: {}, violations: [], coverage: COVERAGE };
  if (outcome === 'pass') return { ...base, verdict: 'pass' };
  if (outcome === 'vacuous') return { ...base, verdict: 'unknown', reason: 'vacuous' };
  return { ...base, verdict: 'fail', violations: [violation('overlap', checker), violation('overlap', 'another')] };
}

function violation(rule: string, source: string): Verdict['violations'][number] {
  return { rule, summary: `a bug in ${source}.`, vantage: 'node', events: [1], steps: [] };
}

/** Returns a history with `ok` successful transfers, followed by `failed` failed ones. */
function runOf(failed: number, ok = 1) {
  const lines = Array.from({ length: ok + failed }, (_, n) => [
    { v: 'client' as const, k: 'invoke', node: 'c1', body: '{"do":"transfer","at":"n1"}' },
    { v: 'client' as const, k: n < ok ? 'ok' : 'fail', node: 'c1' },
  ]);
  return historyFromEvents({ host: 'sim', nodes: ['n1'], clients: ['c1'] }, lines.flat());
}

const RUN = runOf(0);
const NO_WARNINGS = { obligations: expect.any(Array), remarks: [], onTrust: [], exercise: measureExercise(RUN) };

const request = (name: string, named: boolean): CheckRequest => ({ name, options: {}, named });

test('a failed check fails the run, even if other checks are unknown', () => {
  const verdicts = [verdict('mutual-exclusion', 'fail'), verdict('hash-chain', 'vacuous'), verdict('protocol', 'fail')];
  const requests = [request('mutual-exclusion', true), request('hash-chain', false), request('protocol', true)];
  expect(concludeRun(verdicts, requests, RUN)).toEqual({
    verdict: 'fail',
    because: 'protocol/overlap: a bug in protocol. 2 checks failed: protocol, mutual-exclusion.',
    notExercised: ['hash-chain'],
    ...NO_WARNINGS,
  });
});

test('a node that misreports its event order is named first, because it may explain the other violations', () => {
  const misreported = { ...verdict('protocol', 'fail'), violations: [violation('sequence-gap', 'n1')] };
  const because = (...verdicts: Verdict[]) =>
    concludeRun(
      verdicts,
      verdicts.map(({ checker }) => request(checker, false)),
      RUN,
    ).because;
  expect(because(misreported)).toBe('protocol/sequence-gap: a bug in n1.');
  expect(because(verdict('mutual-exclusion', 'fail'), misreported)).toBe(
    'protocol/sequence-gap: a bug in n1. 2 checks failed: protocol, mutual-exclusion. The other violations may be consequences of this one.',
  );
});

test('names every requested check that is unknown', () => {
  const because = (...names: string[]) =>
    concludeRun(
      names.map((name) => verdict(name, 'vacuous')),
      names.map((name) => request(name, true)),
      RUN,
    ).because;
  expect(because('hash-chain', 'protocol')).toBe(
    'the verdict of hash-chain is unknown (vacuous). Also unknown: protocol (vacuous)',
  );
  expect(because('hash-chain', 'protocol', 'progress')).toBe(
    'the verdict of hash-chain is unknown (vacuous). Also unknown: protocol (vacuous), progress (vacuous)',
  );
});

test('an unknown check that was requested by name makes the run unknown', () => {
  const verdicts = [verdict('mutual-exclusion', 'pass'), verdict('hash-chain', 'vacuous')];
  expect(concludeRun(verdicts, [request('mutual-exclusion', true), request('hash-chain', true)], RUN)).toEqual({
    verdict: 'unknown',
    because: 'the verdict of hash-chain is unknown (vacuous)',
    notExercised: [],
    ...NO_WARNINGS,
  });
});

test('an unknown default check is listed as not exercised, and the run still passes', () => {
  const verdicts = [verdict('mutual-exclusion', 'pass'), verdict('hash-chain', 'vacuous')];
  expect(concludeRun(verdicts, [request('mutual-exclusion', false), request('hash-chain', false)], RUN)).toEqual({
    verdict: 'pass',
    because: 'mutual-exclusion passed; not exercised: hash-chain',
    notExercised: ['hash-chain'],
    ...NO_WARNINGS,
  });
});

test('a run does not pass unless a safety check passes', () => {
  const because = 'no safety check passed, so the run does not show that the system is correct';
  expect(concludeRun([verdict('progress', 'pass')], [request('progress', true)], RUN)).toEqual({
    verdict: 'unknown',
    because,
    notExercised: [],
    ...NO_WARNINGS,
  });
  expect(concludeRun([], [], RUN)).toEqual({
    verdict: 'unknown',
    because,
    notExercised: [],
    ...NO_WARNINGS,
  });
});

const PROPERTY: PromiseSpec = {
  says: 'at most one node is in the critical section',
  rules: ['mutual-exclusion/overlap'],
  by: ['transfer'],
  evidence: 'every node reports when it enters',
};

const silent: Verdict = {
  checker: 'mutual-exclusion',
  options: {},
  violations: [],
  verdict: 'unknown',
  reason: 'unsupported',
  coverage: { counts: {}, warnings: [], unjudged: [{ rule: 'overlap', reason: 'unsupported', why: 'n1 is silent' }] },
};

const both = [silent, verdict('protocol', 'pass')];
const defaultRequests = [request('mutual-exclusion', false), request('protocol', false)];

test('a property that was exercised but could not be checked makes the run unknown', () => {
  const result = concludeRun(both, defaultRequests, RUN, { promises: [PROPERTY] });
  expect([result.verdict, result.because]).toEqual([
    'unknown',
    'could not check that at most one node is in the critical section: n1 is silent. This could be checked if every node reports when it enters',
  ]);
});

test('names every property that could not be checked', () => {
  const promises = [PROPERTY, { ...PROPERTY, says: 'all is well' }, { ...PROPERTY, says: 'nothing is lost' }];
  expect(concludeRun(both, defaultRequests, RUN, { promises }).because).toMatch(
    /when it enters\. Also not checked: all is well; nothing is lost$/,
  );
});

test('in black-box mode, a property that needs local events is assumed to hold', () => {
  const { verdict: found, onTrust } = concludeRun(both, defaultRequests, RUN, {
    promises: [PROPERTY],
    blackBox: true,
  });
  expect([found, onTrust]).toEqual(['pass', [PROPERTY.says]]);
});

test.each([
  [false, 'unknown'],
  [true, 'pass'],
])('in black-box mode with manual set to %s, money that is in no account gives %s', (manual, outcome) => {
  const unjudged = [{ rule: 'grand-total', reason: 'ambiguous' as const, why: '12 of 30 is in no account' }];
  const checks = [{ ...silent, checker: 'money-conservation', coverage: { ...COVERAGE, unjudged } }, both[1]];
  const promises = [{ ...PROPERTY, rules: ['money-conservation/grand-total'] }];
  const run = { ...RUN, header: { ...RUN.header, config: { manual } } };
  const requests = checks.map(({ checker }) => request(checker, false));
  expect(concludeRun(checks, requests, run, { promises, blackBox: true }).verdict).toBe(outcome);
});

test.each([
  ['vacuous', 'pass', [`not exercised: ${PROPERTY.says}`]],
  ['pass', 'pass', [`only partly exercised, because no snapshot request succeeded: ${PROPERTY.says}`]],
  ['fail', 'fail', []],
] as const)('the warning about a property without operations agrees with its check (%s)', (check, outcome, remarks) => {
  const verdicts = [verdict('mutual-exclusion', check), verdict('protocol', 'pass')];
  const requests = verdicts.map(({ checker }) => request(checker, false));
  const result = concludeRun(verdicts, requests, RUN, { promises: [{ ...PROPERTY, by: ['snapshot'] }] });
  expect([result.verdict, result.remarks]).toEqual([outcome, remarks]);
});

test('a property with `after` is exercised only once the session has completed such an operation', () => {
  const promises = [{ ...PROPERTY, after: ['pay'] }];
  const historyWith = (...operations: string[]) =>
    historyFromEvents(
      { host: 'sim', nodes: ['n1'], clients: ['c1'] },
      operations.flatMap((name) => [
        { v: 'client', k: 'invoke', node: 'c1', body: JSON.stringify({ do: name }) },
        { v: 'client', k: 'ok', node: 'c1', body: '{"result":"applied"}' },
      ]),
    );
  const after = (...operations: string[]) =>
    concludeRun(both, defaultRequests, historyWith(...operations), { promises }).verdict;
  expect([after('pay', 'transfer'), after('transfer', 'pay'), after('transfer')]).toEqual(['unknown', 'pass', 'pass']);
});

test('a run is unknown if no operation succeeded, and gets a warning if fewer than half did', () => {
  const verdicts = [verdict('protocol', 'pass')];
  const requests = [request('protocol', false)];
  expect(concludeRun(verdicts, requests, runOf(3, 0))).toMatchObject({
    verdict: 'unknown',
    because: 'nothing was tested, because no operation succeeded',
  });
  expect(concludeRun(verdicts, requests, runOf(3))).toMatchObject({
    verdict: 'pass',
    remarks: ['only 1 of 4 operations succeeded'],
  });
  expect(concludeRun(verdicts, requests, runOf(1)).remarks).toEqual([]);
});

test.each([
  [['too much'], ': too much'],
  [['too much', 'too much'], ': too much'],
  [['timeout', 'too much', 'too much'], ': too much (2 of 3)'],
  [['x'.repeat(1000)], `: ${'x'.repeat(597)}...`],
])('if no operation succeeded, gives the most frequent error (case %#)', (reasons, detail) => {
  const lines = reasons.flatMap((why) => [
    { v: 'client' as const, k: 'invoke', node: 'c1', body: '{"do":"transfer","at":"n1"}' },
    { v: 'client' as const, k: 'fail', node: 'c1', why },
  ]);
  const history = historyFromEvents({ host: 'sim', nodes: ['n1'], clients: ['c1'] }, lines);
  const { because } = concludeRun([verdict('protocol', 'pass')], [request('protocol', false)], history);
  expect(because).toBe(`nothing was tested, because no operation succeeded${detail}`);
});

/** Returns a history with two clusters and the given operations. */
function twoGroupRun(...operations: [args: object, end: string][]) {
  const groups = { g1: { nodes: ['n1'], accounts: ['a', 'b'] }, g2: { nodes: ['n2'], accounts: ['x'] } };
  return historyFromEvents(
    { format: 2, host: 'sim', nodes: ['n1', 'n2'], groups, scenario: {} },
    operations.flatMap(([body, k]) => [
      { v: 'client', k: 'invoke', node: 'c1', body: JSON.stringify(body) },
      { v: 'client', k, node: 'c1', body: '{}' },
    ]),
  );
}

const [WITHIN, BETWEEN] = ['b', 'x'].map((to) => ({ do: 'transfer', from: 'a', to }));

test.each([
  [{ do: 'balance' }, '"balance"'],
  [BETWEEN, '"transfer" between clusters'],
])(
  'in a shipped scenario, an operation that never succeeds gives a note, and makes the run unknown after ten attempts: %j',
  (body, kind) => {
    const verdictAfter = (times: number, last: object) =>
      concludeRun(both, defaultRequests, twoGroupRun(...Array(times).fill([body, 'fail']), [last, 'ok']), {
        author: 'touchstone',
      });
    expect(
      [verdictAfter(9, WITHIN), verdictAfter(10, WITHIN), verdictAfter(10, body)].map((one) => one.verdict),
    ).toEqual(['pass', 'unknown', 'pass']);
    expect(verdictAfter(9, WITHIN).remarks).toContain(`${kind} was requested 9 times and never succeeded`);
    expect(verdictAfter(10, WITHIN).because).toContain(`${kind} was requested 10 times and never succeeded`);
  },
);

test('a property of transfers between clusters is not exercised by a transfer within one', () => {
  const promises = [{ ...PROPERTY, betweenGroups: true }];
  const [within, between] = [WITHIN, BETWEEN].map((body) =>
    concludeRun(both, defaultRequests, twoGroupRun([body, 'ok']), { promises }),
  );
  expect([within.verdict, within.remarks, between.verdict]).toEqual(['pass', [], 'unknown']);
});

test('a scenario run without operations is unknown, but other histories need no operations', () => {
  const verdictFor = (header: object) =>
    concludeRun(both, defaultRequests, historyFromEvents({ nodes: ['n1'], ...header }, []));
  expect(verdictFor({ host: 'sim', scenario: {} })).toMatchObject({
    verdict: 'unknown',
    because: 'nothing was tested, because no client started an operation',
  });
  expect([verdictFor({ host: 'import', scenario: {} }).verdict, verdictFor({ host: 'sim' }).verdict]).toEqual([
    'pass',
    'pass',
  ]);
});

test('suggests "expect: unknown" if a scenario expects all its steps to fail', () => {
  const run = runOf(1, 0);
  const history = {
    ...run,
    header: { ...run.header, scenario: { steps: [{ together: [{ client: 'c1', expect: 'fail' }] }] } },
  };
  expect(concludeRun(both, defaultRequests, history).because).toMatch(
    /add a step that succeeds or set "expect: unknown"$/,
  );
});

test.each([
  [
    ['refused'],
    'the only operation that exercises it was refused for insufficient funds. This could be checked if an account had enough',
  ],
  [['refused', 'refused'], 'the 2 operations that exercise it were refused for insufficient funds'],
  [
    ['refused', 'fail'],
    'the 2 operations that exercise it were not applied. This could be checked if such an operation succeeded',
  ],
])('explains an unchecked property whose operations ended as %j', (ends, why) => {
  const lines = ends.flatMap((end) => [
    { v: 'client' as const, k: 'invoke', node: 'c1', body: '{"do":"transfer"}' },
    { v: 'client' as const, k: end === 'fail' ? end : 'ok', node: 'c1', body: JSON.stringify({ result: end }) },
  ]);
  const history = historyFromEvents({ host: 'sim', nodes: ['n1'], clients: ['c1'], scenario: {} }, lines);
  expect(concludeRun(both, defaultRequests, history, { promises: [PROPERTY] }).because).toContain(why);
});

describe('an exception that a member printed', () => {
  const exceptions = [
    { member: 'n1', message: 'BrokenPipeError', location: 'peer.py:9', isLostConnection: true },
    ...['n2', 'n3'].map((member) => ({ member, message: "KeyError: '2'", location: 'peer.py:83' })),
  ];
  const history = historyFromEvents({ host: 'sim', nodes: ['n1'], clients: ['c1'], scenario: {} }, [
    { v: 'client', k: 'invoke', node: 'c1', body: '{"do":"transfer","at":"n1"}' },
    { v: 'client', k: 'ok', node: 'c1' },
    { v: 'run', k: 'member-output', body: JSON.stringify({ exceptions }) },
  ]);
  const promises = [{ says: 'it holds', rules: ['mutual-exclusion/overlap'], by: ['transfer'], evidence: '' }];
  const decide = (one: Verdict) => concludeRun([one], [request(one.checker, false)], history, { promises });
  const quote = "n2 and n3 printed an exception at peer.py:83: KeyError: '2'";

  test('leads an unknown verdict, which then does not advise waiting longer', () => {
    const { because } = decide({ ...verdict('mutual-exclusion', 'vacuous'), reason: 'incomplete-history' });
    expect(because).toContain(`${quote}. That may be why the run is undecided: could not check that it holds`);
    expect(because).not.toContain('limits.settle');
  });

  test('is the first note of a failure', () => {
    expect(decide(verdict('mutual-exclusion', 'fail')).remarks[0]).toBe(quote);
  });

  test('does not affect a pass', () => {
    expect(decide(verdict('mutual-exclusion', 'pass'))).toMatchObject({ verdict: 'pass', remarks: [] });
  });
});
