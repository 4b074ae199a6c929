import { checkModelTrial, type ModelOutcome } from '../../../../test/support/history/trial-histories.js';
import { sampleReport, sampleVerdict } from '../../../../test/support/report/sample-report.js';
import type { ConformanceRun } from '../../../app/run/conformance-run.js';
import { compareWithBaseline } from '../../../conform/baseline/apply-baseline.js';
import { parseBaseline } from '../../../conform/baseline/baseline-file.js';
import { listGapLines, listKnownFindings, listRunGaps } from '../../../conform/baseline/gaps.js';
import { renderJunit } from '../../../report/ci/junit.js';
import type { RunResult } from '../../../run/result.js';
import { findComparisonFinding } from '../compare/findings/explain-finding.js';
import { chooseFindingToConfirm, findNewFinding, mergeDataFindings } from '../perform/sessions/confirm-finding.js';
import { toSymptom } from './causes.js';
import { nameDataFindings } from './data-findings.js';
import { createFindingSection } from './finding-section.js';

const FILE = 'derived-compare-pay-pay.yaml';
const OLD_LINE = 'derived-compare-pay-pay: compare/no-serial-order "pay + pay"';
const CLICKS_LINE = `${OLD_LINE} in users.clicks`;

/** Each request adds 1 to both columns. The trials lose an update of the given ones. */
function loseUpdates(columns: string[], earlier?: string[], watchesEarlier = false): RunResult {
  const add = (count: number, lost: string[] = []): ModelOutcome => {
    const row = (value: (name: string) => number) => [{ id: 1, clicks: value('clicks'), total: value('total') }];
    const added = row((name) => count - Number(lost.includes(name)));
    return { changes: [{ kind: 'table', name: 'users', primaryKey: ['id'], removed: row(() => 0), added }] };
  };
  const toTrial = (lost: string[]) => ({ order: ['pay', 'pay'], ...add(2, lost) });
  const { history, check } = checkModelTrial(
    (order) => add(order.filter((name) => name === 'pay').length),
    toTrial(columns),
    earlier && { earlier: toTrial(earlier), watchesEarlier },
  );
  return { checks: [check], log: history, host: 'sim', scenario: {} } as RunResult;
}

function toRun(result: RunResult, screened?: RunResult): ConformanceRun {
  const sections = [createFindingSection(mergeDataFindings(result, screened))];
  return { number: 1, report: { ...sampleReport(), file: FILE, unmet: [], checks: result.checks, sections } };
}

const listGaps = ([{ report }]: ConformanceRun[]) => listGapLines(listRunGaps(report));

function apply(text: string, run: ConformanceRun) {
  const baseline = parseBaseline(`# derived suite 3\n${text}\n`, 'shop');
  const { code, newGaps, notes, isExcused } = compareWithBaseline(baseline, { runs: [run] });
  const output = newGaps.map((line) => `not in the baseline: ${line}\n`).join('') + notes;
  const junit = renderJunit([run.report], [], undefined, isExcused);
  return { code, output, failures: junit.match(/(?<=<(?:failure|error) type=")[^"]+/g) ?? [] };
}

test('a line names the data, and excuses nothing else', () => {
  const known = toRun(loseUpdates(['clicks']));
  expect(listGaps([known])).toEqual([CLICKS_LINE]);
  expect(apply(CLICKS_LINE, known)).toEqual({
    code: 0,
    output: 'The baseline excuses 1 known failure.\n',
    failures: [],
  });
  expect(apply(CLICKS_LINE, toRun(loseUpdates(['clicks', 'total'])))).toEqual({
    code: 1,
    output: expect.stringContaining(`not in the baseline: ${OLD_LINE} in users.total\n`),
    failures: ['compare/no-serial-order'],
  });
});

describe('an old line without data', () => {
  test('excuses the finding that is reported', () => {
    expect(apply(OLD_LINE, toRun(loseUpdates(['clicks', 'total'])))).toMatchObject({ code: 0, failures: [] });
  });

  test('does not excuse the data of another trial', () => {
    expect(apply(OLD_LINE, toRun(loseUpdates(['clicks']), loseUpdates(['total']))).output).toContain(
      `not in the baseline: ${OLD_LINE} in users.total\n`,
    );
  });

  test('does not excuse another rule of the same pair', () => {
    const run = toRun(loseUpdates(['clicks']));
    const [section] = run.report.sections!;
    section.findings = [...section.findings!, 'compare/both-succeeded "pay + pay" in the replies'];
    expect(apply(OLD_LINE, run).code).toBe(1);
  });
});

test('what only the screening has seen counts, and it does not matter which trial was confirmed', () => {
  const [clicks, total, both] = [['clicks'], ['total'], ['clicks', 'total']].map((lost) => loseUpdates(lost));
  expect(apply(CLICKS_LINE, toRun(clicks, both)).code).toBe(1);
  expect(apply(listGaps([toRun(clicks, both)]).join('\n'), toRun(total, both)).code).toBe(0);
});

test('the trial with new data is the one to confirm', () => {
  const known = listKnownFindings(parseBaseline(CLICKS_LINE, 'shop'), FILE);
  const screened = loseUpdates(['clicks'], ['total']);
  // The model gives only its last trial a long wait.
  expect(findNewFinding(screened, known)).toBeUndefined();
  expect(findNewFinding(loseUpdates(['total'], ['clicks']), known)?.details.paths).toEqual(['users.total']);
});

test('a line has no ID, and is one line', () => {
  expect(nameDataFindings('x', ['cart.17', 'seen.order-5', 'users.line2', 'a\nb'])).toEqual(
    ['cart.*', 'seen.order-*', 'users.line2', '"a\\nb"'].map((name) => `x in ${name}`),
  );
});

test.each([
  ['unknown', { verdict: 'unknown' as const, checks: [sampleVerdict('unknown')] }, 0, []],
  ['unknown', { verdict: 'unknown' as const, checks: [], broken: 'no broker' }, 4, ['broken']],
  ['mutual-exclusion/safety', {}, 0, []],
  ['unknown', {}, 1, ['mutual-exclusion/safety']],
])('JUnit agrees with the exit code under a baseline with %s', (problem, changes, code, failures) => {
  const run = { number: 1, report: { ...sampleReport(), file: 'a.yaml', unmet: [], ...changes } };
  expect(apply(`a: ${problem}`, run)).toMatchObject({ code, failures });
});

describe('after another pair has confirmed a cause', () => {
  const confirmedFindings = [
    { name: 'compare/no-serial-order "tip + tip"', subject: 'tip + tip', paths: ['users.total'] },
  ];
  const choose = (screened: RunResult, knownFindings?: string[]) =>
    chooseFindingToConfirm(screened, findComparisonFinding(screened.checks)!, { confirmedFindings, knownFindings })
      ?.details.paths;

  test('only a trial with another cause is confirmed', () => {
    expect(choose(loseUpdates(['total']))).toBeUndefined();
    expect(choose(loseUpdates(['total'], ['clicks'], true))).toEqual(['users.clicks']);
    expect(choose(loseUpdates(['clicks'], ['total'], true))).toEqual(['users.clicks']);
  });

  test('a finding that the baseline does not list is still confirmed', () => {
    expect(choose(loseUpdates(['total']), [])).toEqual(['users.total']);
    expect(choose(loseUpdates(['total']), ['compare/no-serial-order "pay + pay" in users.total'])).toBeUndefined();
  });

  test('so is one that differs in more data than the same pair did in another state', () => {
    const screened = loseUpdates(['clicks', 'total']);
    const finding = findComparisonFinding(screened.checks)!;
    const isChosenAfter = (paths: string[]) =>
      chooseFindingToConfirm(screened, finding, {
        confirmedFindings: [{ ...toSymptom(finding), paths }],
        knownFindings: [],
      }) !== undefined;
    expect([isChosenAfter(['users.total']), isChosenAfter(['users.clicks', 'users.total'])]).toEqual([true, false]);
  });
});
