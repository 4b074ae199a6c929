/** The first lines of the short report of `conform`: the verdict, the warnings, and counts of what was not tested. */

import { EXIT, outcomeOfExitCode } from '../../app/exit-code.js';
import { type ConformanceRun, isInconclusive } from '../../app/run/conformance-run.js';
import { deriveReportOutcome } from '../../report/outcome.js';
import { scenarioNameOf } from '../../report/report.js';
import { formatCutLine, type TextLayout, wrapText } from '../../report/terminal/layout.js';
import { pluralize } from '../../support/text/pluralize.js';
import { isSelection } from '../baseline/apply-baseline.js';
import type { ConformanceResults } from '../conform-hooks.js';
import { countRequirements, hasFailed } from './render-requirements.js';
import { SKIP_REASONS } from './render-summary.js';

const VERDICT_LABELS = {
  'as expected': 'PASS',
  'not as expected': 'FAIL',
  undecided: 'UNKNOWN',
  broken: 'BROKEN',
  interrupted: 'INTERRUPTED',
};

/** What may keep a scenario from passing. It is counted under the first that one of its runs has. */
const PROBLEMS = ['failed', 'did not complete', 'undecided', 'in the baseline'] as const;
const MAX_WARNINGS = 3;

/** `code` is the suite's exit code. */
export function formatBriefVerdict(results: ConformanceResults, code: number, layout: TextLayout): string {
  const problems = findScenarioProblems(results);
  const label = formatVerdictLabel(results, code, layout);
  const untested = countUntested(results, problems);
  const warnings = listWarnings(results);
  const more = warnings.splice(MAX_WARNINGS).length;
  const lines = [
    ...wrapText(`${label.text}  `, 6, describeResults(results, problems, code), layout, label.width + 2),
    ...wrapText('', 2, `Not tested: ${untested.join(', ')}. --verbose has the details.`, layout, 0),
    ...warnings.map((text) => formatCutLine('warning  ', text, layout)),
    ...(more > 0 ? [`warning  ${more} more, which --verbose lists`] : []),
  ];
  return `${lines.join('\n')}\n`;
}

/** A part of a suite never gets the label of a whole one that has passed. */
function formatVerdictLabel({ summary, interrupted }: ConformanceResults, code: number, { palette }: TextLayout) {
  const outcome = outcomeOfExitCode(interrupted ? EXIT.interrupted : code);
  const label = outcome === 'as expected' && isSelection(summary) ? 'PARTIAL' : VERDICT_LABELS[outcome];
  const color = label === 'PASS' ? palette.good : ['FAIL', 'BROKEN'].includes(label) ? palette.bad : palette.warning;
  return { text: color(palette.bold(label)), width: label.length };
}

type ScenarioProblems = Map<string, (typeof PROBLEMS)[number]>;

function findScenarioProblems({ runs, isExcused }: ConformanceResults): ScenarioProblems {
  function rank(run: ConformanceRun): number {
    if (isInconclusive(run)) return PROBLEMS.indexOf('did not complete');
    if (isExcused?.(run.report)) return PROBLEMS.indexOf('in the baseline');
    return PROBLEMS.indexOf(deriveReportOutcome(run.report).kind === 'unknown' ? 'undecided' : 'failed');
  }
  const unpassed = runs.filter(({ report, interrupted }) => !report.asExpected && interrupted !== true);
  const byScenario = Map.groupBy(unpassed, ({ report }) => scenarioNameOf(report.file!));
  return new Map(Array.from(byScenario, ([name, own]) => [name, PROBLEMS[Math.min(...own.map(rank))]]));
}

/** A scenario that was stopped between two seeds that passed has no result, and counts as not run. */
function describeResults(
  { summary, search, additions }: ConformanceResults,
  problems: ScenarioProblems,
  code: number,
): string {
  const { system, host, scenarios, requirements } = summary;
  const { total, passed, warned = 0 } = scenarios;
  const counts = [
    `${passed} passed`,
    ...(warned > 0 ? [`${warned} gave a warning`] : []),
    ...PROBLEMS.flatMap((problem) => {
      const count = [...problems.values()].filter((one) => one === problem).length;
      return count > 0 ? `${count} ${problem}` : [];
    }),
  ];
  const ran = `Ran ${passed + warned + problems.size} of ${pluralize(total, 'scenario')} of ${system}`;
  const scope = `${ran}${host === 'sim' ? ' in simulation' : ''}; ${counts.join(', ')}.`;
  const searched = search ? ` The generated search ${search.result}.` : '';
  if (code !== EXIT.asExpected) return `${additions?.lead ?? ''}${scope}${searched}`;
  return `${scope}${requirements ? ` ${countRequirements(requirements)}` : ''}${additions?.extent ?? ''}${searched}`;
}

function countUntested({ summary, additions }: ConformanceResults, problems: ScenarioProblems): string[] {
  const { userNodes, notRun, requirements = [], untestedGuarantees, untestedChecks, ineffectiveFaults } = summary;
  const count = ({ length }: readonly unknown[], noun: string, rest = '') =>
    length === 0 ? [] : [`${pluralize(length, noun)}${rest}`];
  const skipped = notRun.filter(({ scenario }) => !problems.has(scenario));
  const others = [summary.edgeOmissions, summary.derived?.omissions, additions?.untested].flatMap((list) => list ?? []);
  const faults = new Set(ineffectiveFaults.map(({ scenario, fault }) => `${scenario} ${fault}`));
  return [
    ...{ all: [], first: ['your program as any node but the first'], none: ['your node (pass --node)'] }[userNodes],
    ...[...Map.groupBy(skipped, ({ reason }) => reason)].flatMap(([reason, same]) =>
      count(same, 'scenario', ` ${SKIP_REASONS[reason]}`),
    ),
    ...count(
      requirements.filter(({ status }) => status === 'not-tested'),
      'requirement',
    ),
    ...count(untestedGuarantees, 'guarantee'),
    ...count(untestedChecks, 'check'),
    ...count([...faults], 'fault', ' that had no effect on some seed'),
    ...count(others, 'other item'),
    ...(summary.host === 'sim' && !additions?.isWholeSuite ? ['real time'] : []),
    'other schedules',
  ];
}

function listWarnings({ summary, additions, search, formatAppendix }: ConformanceResults): string[] {
  const { requirements = [], exits = [], elections = [] } = summary;
  return [
    // A line has room for the requirement or for what the node did, and the name already stands for the first.
    ...requirements.filter((one) => one.level === 'should' && hasFailed(one)).map(({ name, why }) => `${name}: ${why}`),
    ...(additions?.warnings ?? []),
    ...exits,
    ...elections,
    ...(search === undefined && formatAppendix !== undefined ? ['No generated search ran. --verbose says why.'] : []),
  ];
}
