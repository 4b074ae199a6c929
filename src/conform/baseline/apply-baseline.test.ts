import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { obligate } from '../../../checkers/base/obligation.js';
import { checkModelTrial } from '../../../test/support/history/trial-histories.js';
import { sampleReport, sampleVerdict } from '../../../test/support/report/sample-report.js';
import type { ConformanceRun } from '../../app/run/conformance-run.js';
import type { Report } from '../../report/report.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { SuiteSearch } from '../suite-search.js';
import { compareWithBaseline, type SuiteEvidence, type SuiteScope, updateBaseline } from './apply-baseline.js';
import { formatBaseline, parseBaseline, readBaseline } from './baseline-file.js';
import { formatGap, listGapLines, listRunGaps } from './gaps.js';
import { LEGACY_TITLES } from './legacy-titles.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-baseline-'));
afterAll(() => rmSync(folder, { recursive: true }));

const FAILED = { ...sampleReport(), file: 'scenarios/mutex-ledger/reference-who-comes-first.yaml', unmet: [] };
const LINE = 'reference-who-comes-first: mutual-exclusion/safety';
const UNDECIDED = { verdict: 'unknown' as const, checks: [sampleVerdict('unknown')] };
const SCOPE: SuiteScope = {
  scenarios: ['reference-who-comes-first'],
  notRun: [],
  interrupted: false,
  hasStopped: false,
};
const runOf = (changes: Partial<Report> = {}): ConformanceRun => ({ number: 1, report: { ...FAILED, ...changes } });
const parse = (text: string) => parseBaseline(text, 'mutex-ledger');
const compare = (text: string, ...runs: ConformanceRun[]) => compareWithBaseline(parse(text), { runs });

function update(text: string, evidence: SuiteEvidence, scope: Partial<SuiteScope> = {}) {
  const file = join(mkdtempSync(join(folder, 'update-')), 'known.txt');
  const result = updateBaseline(file, parse(text), evidence, { ...SCOPE, ...scope });
  return { ...result, written: existsSync(file) ? readFileSync(file, 'utf8') : undefined };
}

/** Returns a run of the scenario `a` that violates one rule under each of the names. */
function violate(finding: string, ...names: string[]): ConformanceRun {
  const [checker, rule] = finding.split('/');
  const check = FAILED.checks.find(({ violations }) => violations.length > 0)!;
  const violations = names.map((name) => ({ ...check.violations[0], rule, name }));
  return runOf({ file: 'a.yaml', checks: [{ ...check, checker, violations }] });
}

test("identifies a gap by the scenario's file name and the rule or outcome", () => {
  const gaps = [runOf(), runOf(), runOf(UNDECIDED)].flatMap(({ report }) => listRunGaps(report));
  expect(listGapLines(gaps)).toEqual([LINE, 'reference-who-comes-first: unknown']);
});

test.each([
  ['a listed failure', runOf(), 0],
  ['a listed problem in a newer scenario', runOf({ file: 'reference-edge-new.yaml' }), 1],
  ['a listed problem in a derived scenario', runOf({ file: 'derived-pay.yaml' }), 1],
  ['an undecided run that is not listed', runOf(UNDECIDED), 3],
  ['a broken run that is listed', runOf({ ...UNDECIDED, broken: 'no broker' }), 4],
  ['a listed failure in a run that then broke', runOf({ broken: 'the broker died' }), 4],
  ['a listed failure in an interrupted run', { ...runOf({ broken: 'interrupted' }), interrupted: true }, 130],
])('compares %s with a baseline that has titles', (_, run, code) => {
  expect(compare('two at once: broken\ntwo at once: mutual-exclusion/safety\n', run).code).toBe(code);
});

test.each(['invariants/assert', 'protocol/died'])('a line for %s excuses one name', (rule) => {
  const named = formatGap('a', `${rule} "known"`);
  const codesOf = (line: string) =>
    [[['known']], [['new']], [['known', 'new']], [['known'], ['new']]].map(
      (runs) => compare(line, ...runs.map((names) => violate(rule, ...names))).code,
    );
  expect(codesOf(named)).toEqual([0, 1, 1, 1]);
  // An old line does not say which name it means.
  expect(codesOf(`a: ${rule}`)).toEqual([0, 0, 1, 1]);
});

test('a gap does not quote the exception of a crash', () => {
  expect(formatGap('a', 'protocol/died "Error: bad password"')).toMatch(/^a: protocol\/died "[\da-f]{8}"$/);
});

describe('an unmet expectation', () => {
  const unmetOf = (requirement: string) => ({ where: '7:5', summary: 'wrong', events: [], requirement });
  const miss = (...names: string[]) => runOf({ verdict: 'pass', checks: [], unmet: names.map(unmetOf) });
  const missAndViolate = runOf({ unmet: [unmetOf('retry')] });

  test('has a line of its own', () => {
    const { written } = update('', { runs: [miss('retry')] });
    expect(written).toBe(formatBaseline(['reference-who-comes-first: missed "retry"']));
    expect([miss('retry'), miss('retry', 'refusal')].map((run) => compare(written!, run).code)).toEqual([0, 1]);
    expect(compare(formatBaseline([LINE]), missAndViolate).code).toBe(1);
  });

  test('is part of the outcome or the violation that an old file lists', () => {
    expect(compare('reference-who-comes-first: missed', miss('retry')).code).toBe(0);
    expect([missAndViolate, miss('retry')].map((run) => compare(LINE, run).code)).toEqual([0, 1]);
  });
});

test('what the whole suite leaves open needs a line too', () => {
  const evidence = { runs: [], obligations: [obligate('search', 'the steps are known', 'operations').open('no')] };
  expect(compareWithBaseline(parse(LINE), evidence).obligations).toEqual(evidence.obligations);
  expect(compareWithBaseline(parse(update('', evidence).written!), evidence).obligations).toEqual([]);
});

test('a failure of "given" is neither excused nor written', () => {
  const obligations = [obligate('completion', 'the requests of "given" succeed', 'given').open('401')];
  const run = runOf({ ...UNDECIDED, obligations });
  expect(compare('reference-who-comes-first: unknown', run)).toMatchObject({
    code: 3,
    notes: 'A baseline never excuses that a request of "given" failed.\n',
  });
  expect(update('', { runs: [run] })).toMatchObject({ code: 3, written: undefined });
});

test('trials that compare nothing are neither excused nor written', () => {
  const { verdict, obligations, check } = checkModelTrial(() => ({ changes: [] }), { order: ['pay'], changes: [] });
  const run = runOf({ verdict, obligations, checks: [check] });
  expect(compare('reference-who-comes-first: unknown', run).code).toBe(3);
  expect(update('', { runs: [run] })).toMatchObject({ code: 3, written: undefined });
});

test('an update replaces the lines of the scenarios that ran, and keeps comments and all other lines', () => {
  const kept = ['# See ticket 7.', 'skipped: unknown', 'gone: progress/silent', 'generated search: progress/silent'];
  const old = ['# includes reference-edge-*', 'two at once: progress/silent', 'fixed: unknown', ...kept].join('\n');
  const scope: Partial<SuiteScope> = {
    scenarios: [...SCOPE.scenarios, 'fixed', 'skipped'],
    notRun: [{ scenario: 'skipped', reason: 'only', runs: 1 }],
  };
  expect(update(old, { runs: [runOf()] }, scope)).toMatchObject({ code: 0, written: formatBaseline([...kept, LINE]) });
});

describe('the file', () => {
  const file = join(folder, 'known.txt');

  test('may name a scenario by any old title', () => {
    for (const [system, titles] of Object.entries(LEGACY_TITLES))
      for (const [name, title] of Object.entries(titles)) {
        expect(parseBaseline(`${title}: protocol/died`, system).lines).toEqual(new Set([`${name}: protocol/died`]));
        expect([name, existsSync(join(PACKAGE_ROOT, 'scenarios', system, `${name}.yaml`))]).toEqual([name, true]);
      }
  });

  test.each([
    ['\n', 'utf8'],
    ['\r\n', 'utf16le'],
    ['\r', 'utf8'],
  ] as const)('may have lines that end in %j, in %s', (end, encoding) => {
    writeFileSync(file, `\ufeff${formatBaseline([LINE, 'a: unknown']).replaceAll('\n', end)}`, encoding);
    const lines = new Set([LINE, 'a: unknown']);
    expect(readBaseline({ baseline: file }, 'bank')).toEqual({ lines, listsExpectations: true });
  });

  test.each([undefined, true])('must be a baseline (update: %s)', (updateBaseline) => {
    writeFileSync(file, '# A scenario\nsystem: bank\n');
    expect(() => readBaseline({ baseline: file, updateBaseline }, 'bank')).toThrow('line 2 is not a known failure');
  });
});

test('an empty baseline does not excuse a failed search, even one whose failure has no line', () => {
  function compareSearch(text: string, problems: string[]) {
    const search = { code: 1, problems, failures: [], isIncomplete: false } as unknown as SuiteSearch;
    const { code, isSearchExcused } = compareWithBaseline(parse(text), { runs: [], search });
    return [code, isSearchExcused];
  }
  expect(compareSearch('', ['progress/silent'])).toEqual([1, false]);
  expect(compareSearch('', [])).toEqual([1, false]);
  expect(compareSearch('generated search: progress/silent', ['progress/silent'])).toEqual([0, true]);
});
