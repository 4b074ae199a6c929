import type { CheckRequest, PromiseSpec } from '../../src/history/header.js';
import { historyFromEvents } from '../../src/history/io/hand-written.js';
import { computeRunVerdict } from './run-verdict.js';
import type { Verdict } from './verdict.js';

const COVERAGE = { counts: { violations: 0 }, warnings: [], unjudged: [] };

function verdict(checker: string, outcome: 'pass' | 'fail' | 'vacuous'): Verdict {
  const base = { checker, options: {}, violations: [], coverage: COVERAGE };
  if (outcome === 'pass') return { ...base, verdict: 'pass' };
  if (outcome === 'vacuous') return { ...base, verdict: 'unknown', reason: 'vacuous' };
  return { ...base, verdict: 'fail', violations: [violation('overlap', checker), violation('overlap', 'another')] };
}

function violation(rule: string, source: string): Verdict['violations'][number] {
  return { rule, summary: `a mistake of ${source}`, vantage: 'node', events: [1], steps: [] };
}

/** One transfer that was answered, and how many that failed. */
function runOf(failed: number, ok = 1) {
  const lines = Array.from({ length: ok + failed }, (_, n) => [
    { v: 'client' as const, k: 'invoke', node: 'c1', body: '{"do":"transfer","at":"n1"}' },
    { v: 'client' as const, k: n < ok ? 'ok' : 'fail', node: 'c1' },
  ]);
  return historyFromEvents({ host: 'sim', nodes: ['n1'], clients: ['c1'] }, lines.flat());
}

const RUN = runOf(0);
const NO_WARNINGS = { remarks: [], onTrust: [] };

const request = (name: string, named: boolean): CheckRequest => ({ name, options: {}, named });

test('a failed check fails the run, whatever is unknown', () => {
  const verdicts = [verdict('mutual-exclusion', 'fail'), verdict('hash-chain', 'vacuous'), verdict('protocol', 'fail')];
  const requests = [request('mutual-exclusion', true), request('hash-chain', false), request('protocol', true)];
  expect(computeRunVerdict(verdicts, requests, RUN)).toEqual({
    verdict: 'fail',
    because: 'mutual-exclusion/overlap: a mistake of mutual-exclusion (2 checks failed: mutual-exclusion, protocol)',
    notExercised: ['hash-chain'],
    ...NO_WARNINGS,
  });
});

test('nodes that tell wrongly what they did in which order are named first, for the rest may follow from that', () => {
  const misreported = { ...verdict('protocol', 'fail'), violations: [violation('sequence-gap', 'n1')] };
  const because = (...verdicts: Verdict[]) =>
    computeRunVerdict(
      verdicts,
      verdicts.map(({ checker }) => request(checker, false)),
      RUN,
    ).because;
  expect(because(misreported)).toBe('protocol/sequence-gap: a mistake of n1');
  expect(because(verdict('mutual-exclusion', 'fail'), misreported)).toBe(
    'protocol/sequence-gap: a mistake of n1; the rest may only follow from that (2 checks failed: mutual-exclusion, protocol)',
  );
});

test('all checks that are undecided are named', () => {
  const because = (...names: string[]) =>
    computeRunVerdict(
      names.map((name) => verdict(name, 'vacuous')),
      names.map((name) => request(name, true)),
      RUN,
    ).because;
  expect(because('hash-chain', 'protocol')).toBe('hash-chain is undecided (vacuous); so is protocol (vacuous)');
  expect(because('hash-chain', 'protocol', 'progress')).toBe(
    'hash-chain is undecided (vacuous); so are protocol (vacuous), progress (vacuous)',
  );
});

test('a check that was asked for by name and is unknown leaves the run undecided', () => {
  const verdicts = [verdict('mutual-exclusion', 'pass'), verdict('hash-chain', 'vacuous')];
  expect(computeRunVerdict(verdicts, [request('mutual-exclusion', true), request('hash-chain', true)], RUN)).toEqual({
    verdict: 'unknown',
    because: 'hash-chain is undecided (vacuous)',
    notExercised: [],
    ...NO_WARNINGS,
  });
});

test('a check that ran by default and is unknown is listed, and hides nothing', () => {
  const verdicts = [verdict('mutual-exclusion', 'pass'), verdict('hash-chain', 'vacuous')];
  expect(computeRunVerdict(verdicts, [request('mutual-exclusion', false), request('hash-chain', false)], RUN)).toEqual({
    verdict: 'pass',
    because: 'mutual-exclusion passed; not exercised: hash-chain',
    notExercised: ['hash-chain'],
    ...NO_WARNINGS,
  });
});

test('progress alone shows nothing to be safe: that is no pass', () => {
  const because = 'no safety check passed: nothing was shown to be right';
  expect(computeRunVerdict([verdict('progress', 'pass')], [request('progress', true)], RUN)).toEqual({
    verdict: 'unknown',
    because: because,
    notExercised: [],
    ...NO_WARNINGS,
  });
  expect(computeRunVerdict([], [], RUN)).toEqual({
    verdict: 'unknown',
    because: because,
    notExercised: [],
    ...NO_WARNINGS,
  });
});

const PROPERTY: PromiseSpec = {
  says: 'one node at a time is inside',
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

test('a promise that was put to the test and could not be judged leaves the run undecided', () => {
  const result = computeRunVerdict(both, defaultRequests, RUN, { promises: [PROPERTY] });
  expect([result.verdict, result.because]).toEqual([
    'unknown',
    'nobody can say whether one node at a time is inside: n1 is silent; it would show if every node reports when it enters',
  ]);
});

test('all promises that could not be judged are named', () => {
  const promises = [PROPERTY, { ...PROPERTY, says: 'all is well' }, { ...PROPERTY, says: 'nothing is lost' }];
  expect(computeRunVerdict(both, defaultRequests, RUN, { promises }).because).toMatch(
    /when it enters; nor whether all is well, and whether nothing is lost$/,
  );
});

test('a promise that only events can show is taken on trust where the nodes are black boxes', () => {
  const { verdict: found, onTrust } = computeRunVerdict(both, defaultRequests, RUN, {
    promises: [PROPERTY],
    blackBox: true,
  });
  expect([found, onTrust]).toEqual(['pass', ['one node at a time is inside']]);
});

test.each([
  [false, 'unknown'],
  [true, 'pass'],
])('money in no account of black boxes that let messages wait (%s): %s', (manual, outcome) => {
  const unjudged = [{ rule: 'grand-total', reason: 'ambiguous' as const, why: '12 of 30 is in no account' }];
  const checks = [{ ...silent, checker: 'money-conservation', coverage: { ...COVERAGE, unjudged } }, both[1]];
  const promises = [{ ...PROPERTY, rules: ['money-conservation/grand-total'] }];
  const run = { ...RUN, header: { ...RUN.header, config: { manual } } };
  const requests = checks.map(({ checker }) => request(checker, false));
  expect(computeRunVerdict(checks, requests, run, { promises, blackBox: true }).verdict).toBe(outcome);
});

test('a promise that nothing put to the test is a remark', () => {
  const result = computeRunVerdict(both, defaultRequests, RUN, { promises: [{ ...PROPERTY, by: ['snapshot'] }] });
  expect([result.verdict, result.remarks]).toEqual(['pass', ['not put to the test: one node at a time is inside']]);
});

test('a promise to those who have paid is put to the test by nobody else', () => {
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
    computeRunVerdict(both, defaultRequests, historyWith(...operations), { promises }).verdict;
  expect([after('pay', 'transfer'), after('transfer', 'pay'), after('transfer')]).toEqual(['unknown', 'pass', 'pass']);
});

test('a run in which nothing succeeded shows nothing, and one in which little did is a remark', () => {
  const verdicts = [verdict('protocol', 'pass')];
  const requests = [request('protocol', false)];
  expect(computeRunVerdict(verdicts, requests, runOf(3, 0))).toMatchObject({
    verdict: 'unknown',
    because: 'nothing was put to the test, as no operation succeeded',
  });
  expect(computeRunVerdict(verdicts, requests, runOf(3))).toMatchObject({
    verdict: 'pass',
    remarks: ['only 1 of 4 operations succeeded'],
  });
  expect(computeRunVerdict(verdicts, requests, runOf(1)).remarks).toEqual([]);
});

test.each([
  [['too much'], ': too much'],
  [['too much', 'too much'], ': too much'],
  [['timeout', 'too much', 'too much'], ': too much (2 of 3)'],
  [['x'.repeat(1000)], `: ${'x'.repeat(397)}...`],
])('where nothing succeeded, it says what most operations were told', (reasons, detail) => {
  const lines = reasons.flatMap((why) => [
    { v: 'client' as const, k: 'invoke', node: 'c1', body: '{"do":"transfer","at":"n1"}' },
    { v: 'client' as const, k: 'fail', node: 'c1', why },
  ]);
  const history = historyFromEvents({ host: 'sim', nodes: ['n1'], clients: ['c1'] }, lines);
  const { because } = computeRunVerdict([verdict('protocol', 'pass')], [request('protocol', false)], history);
  expect(because).toBe(`nothing was put to the test, as no operation succeeded${detail}`);
});

/** A run of two groups, with operations and how each ended. */
function twoGroupRun(...operations: [asked: object, end: string][]) {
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
  [BETWEEN, '"transfer" between groups'],
])('an operation that never succeeds is told, and ten of them leave the run undecided: %j', (body, kind) => {
  const verdictAfter = (times: number, last: object) =>
    computeRunVerdict(both, defaultRequests, twoGroupRun(...Array(times).fill([body, 'fail']), [last, 'ok']));
  expect([verdictAfter(9, WITHIN), verdictAfter(10, WITHIN), verdictAfter(10, body)].map((one) => one.verdict)).toEqual(
    ['pass', 'unknown', 'pass'],
  );
  expect(verdictAfter(9, WITHIN).remarks).toContain(`${kind} was asked for 9 times, and never succeeded`);
  expect(verdictAfter(10, WITHIN).because).toContain(`${kind} was asked for 10 times, and never succeeded`);
});

test('a promise about payments between groups is put to the test by no other ones', () => {
  const promises = [{ ...PROPERTY, betweenGroups: true }];
  const [within, between] = [WITHIN, BETWEEN].map((body) =>
    computeRunVerdict(both, defaultRequests, twoGroupRun([body, 'ok']), { promises }),
  );
  expect([within.verdict, within.remarks, between.verdict]).toEqual(['pass', [], 'unknown']);
});

test('a run whose clients never began shows nothing; a record that no scenario made may have no clients', () => {
  const verdictFor = (header: object) =>
    computeRunVerdict(both, defaultRequests, historyFromEvents({ nodes: ['n1'], ...header }, []));
  expect(verdictFor({ host: 'sim', scenario: {} })).toMatchObject({
    verdict: 'unknown',
    because: 'nothing was put to the test, as no client began an operation',
  });
  expect([verdictFor({ host: 'import', scenario: {} }).verdict, verdictFor({ host: 'sim' }).verdict]).toEqual([
    'pass',
    'pass',
  ]);
});

test('who expects all steps to fail is told how to say so', () => {
  const run = runOf(1, 0);
  const history = { ...run, header: { ...run.header, scenario: { steps: [{ together: [{ expect: 'fail' }] }] } } };
  expect(computeRunVerdict(both, defaultRequests, history).because).toMatch(
    /add a step that succeeds, or "expect: unknown"$/,
  );
});

test.each([
  [['refused'], 'the only operation that would show it was refused for want of money; it would show if an amount were'],
  [['refused', 'refused'], 'the 2 operations that would show it were refused for want of money'],
  [['refused', 'fail'], 'the 2 operations that would show it were not carried out; it would show if one succeeded'],
])('a promise that only %j put to the test is open, and that is the reason', (ends, why) => {
  const lines = ends.flatMap((end) => [
    { v: 'client' as const, k: 'invoke', node: 'c1', body: '{"do":"transfer"}' },
    { v: 'client' as const, k: end === 'fail' ? end : 'ok', node: 'c1', body: JSON.stringify({ result: end }) },
  ]);
  const history = historyFromEvents({ host: 'sim', nodes: ['n1'], clients: ['c1'], scenario: {} }, lines);
  expect(computeRunVerdict(both, defaultRequests, history, { promises: [PROPERTY] }).because).toContain(why);
});
