import { findingIdOf, selectsFinding } from '../../../../checkers/base/finding-id.js';
import type { Verdict } from '../../../../checkers/base/verdict.js';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { nodeLogsOfRun, trafficOfRun } from '../../../app/reports/node-logs.js';
import type { History } from '../../../history/history.js';
import { type DepartingEvent, type Departure, findDeparture } from '../../../report/explanation/departure.js';
import { explainViolation } from '../../../report/explanation/explain.js';
import { describeFaultEvent, labelFault } from '../../../report/explanation/fault-label.js';
import type { ExplanationStep } from '../../../report/explanation/step.js';
import { formatTimestamp } from '../../../report/format.js';
import type { NodeStates } from '../../../report/node-states.js';
import { formatExplanationSteps } from '../../../report/terminal/explanation-steps.js';
import { type TextLayout, wrapText } from '../../../report/terminal/layout.js';
import { firstViolationPerRule } from '../../../report/violations.js';
import { formatFlow } from '../../../scenario/yaml/writer.js';
import { joinWithAnd, truncateText } from '../../../support/text/format-text.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { takeNodeStates } from '../replay/node-states.js';
import { findUnfiredFaults, type RemovalTrial, type ScenarioPart } from '../shrink/necessity.js';
import type { ShrunkScenario } from '../shrink/shrink.js';

/** Why a shrunk scenario fails. specs/report.schema.json describes the fields. */
export interface ShrunkCause {
  steps: ExplanationStep[];
  without: Removal[];
  departure?: Departure & Pick<Removal, 'part' | 'result'>;
}

type Removal = Pick<RemovalTrial, 'kind' | 'number' | 'result' | 'because'> & {
  part: string;
  /** The other faults that fire in the failing run, but not without this part. Their absence may be why that run passes. */
  unfired?: string[];
};

const takenStates = new WeakMap<History, NodeStates | undefined>();

/** The first call repeats the run. */
export function nodeStatesOfShrunk({ rule, evidence: { scenario, run } }: ShrunkScenario): NodeStates | undefined {
  const history = run.log!;
  if (!takenStates.has(history))
    takenStates.set(history, takeNodeStates(scenario, history, findViolation(run.checks, rule).violation.events));
  return takenStates.get(history);
}

function findViolation(checks: readonly Verdict[], rule: string) {
  return firstViolationPerRule(checks).find((one) => selectsFinding(rule, findingIdOf(one.checker, one.violation)))!;
}

export function explainShrunkScenario({ rule, evidence }: ShrunkScenario): ShrunkCause {
  const { run, trials } = evidence;
  const history = run.log!;
  const entry = findViolation(run.checks, rule);
  const { explanation, story } = explainViolation(
    history,
    entry,
    [],
    nodeLogsOfRun(run, history),
    trafficOfRun(run, history),
  );
  const without = trials.map((trial) => {
    const { kind, number, result, because } = trial;
    const unfired = findUnfiredFaults(history, trial, trials).map((fault) => namePart(history, fault));
    return {
      kind,
      number,
      part: namePart(history, trial),
      result,
      ...(unfired.length > 0 && { unfired }),
      ...(because !== undefined && { because }),
    };
  });
  const departures = trials.flatMap(({ log, kind }, i) => {
    // A run that lacks further faults does not show what this part changes.
    const found = log && without[i]!.unfired === undefined && findDeparture(history, log, story.focus);
    return found ? [{ kind, departure: { part: without[i]!.part, result: without[i]!.result, ...found } }] : [];
  });
  // Without an operation, the first difference is mostly that nobody serves it.
  const [nearest] = departures.toSorted(
    (a, b) =>
      Number(b.departure.result === 'pass') - Number(a.departure.result === 'pass') ||
      Number(a.kind === 'operation') - Number(b.kind === 'operation') ||
      (b.departure.failing?.event ?? -1) - (a.departure.failing?.event ?? -1),
  );
  return { steps: explanation.steps, without, ...(nearest && { departure: nearest.departure }) };
}

/** Names a fault by what it hit in the failing run, because its entry may have only a role such as `leader`. */
function namePart(history: History, { kind, number, entry }: ScenarioPart): string {
  if (kind === 'operation') return `${entry.client}'s ${entry.do} at ${entry.at} (operation ${number})`;
  if (kind === 'stall') return `the stall of ${entry.node ?? 'any node'} at ${entry.at}`;
  const [row] = ['begin', 'strike'].flatMap(
    (k) => rowsOfKind(history, 'fault', k).find((one) => history.seq[one] === number) ?? [],
  );
  // The label of a fault that may hit any message is only its kind.
  if (row === undefined || labelFault(history, row) === describeFaultEvent(history, row).name)
    return `the fault ${formatFlow(entry)}`;
  return `the ${labelFault(history, row)} at ${formatTimestamp(history.time[row]!)}`;
}

const RESULT_WORDS: Readonly<Record<Removal['result'], string>> = {
  pass: 'passes',
  fail: 'still fails',
  'other-failure': 'fails in another way',
  unknown: 'shows no violation',
  'not-run': 'was not run',
};
const MAX_REASON_LENGTH = 160;
const MAX_LISTED_REMOVALS = 12;

export function formatShrunkCause({ steps, without, departure }: ShrunkCause, layout: TextLayout): string[] {
  const item = (text: string) => wrapText('    ', 6, text, layout, 4);
  const lines = steps.length === 0 ? [] : formatExplanationSteps(steps, 2, layout);
  if (without.length > 0) lines.push('  With the same seed, the scenario');
  for (const { part, result, because, unfired } of without.slice(0, MAX_LISTED_REMOVALS)) {
    const reason = because === undefined ? '' : `: ${truncateText(because, MAX_REASON_LENGTH)}`;
    const doubt = result === 'unknown' ? ', but is undecided' : '';
    const also = unfired === undefined ? '' : ` (which also prevents ${joinWithAnd(unfired)})`;
    lines.push(...item(`${RESULT_WORDS[result]} without ${part}${also}${doubt}${reason}`));
  }
  if (without.length > MAX_LISTED_REMOVALS)
    lines.push(`    --json has ${pluralize(without.length - MAX_LISTED_REMOVALS, 'more part')}`);
  if (departure === undefined) return lines;
  const { part, result, node, failing, passing } = departure;
  const action = (one: DepartingEvent | undefined) =>
    one === undefined ? `${node} does nothing new` : `${node} ${one.text}, at ${formatTimestamp(one.time)}`;
  return [
    ...lines,
    ...wrapText('  ', 4, `The first new action that differs from the run without ${part}:`, layout, 2),
    ...item(`failing: ${action(failing)}${failing === undefined ? '' : ` (#${failing.event})`}`),
    ...item(`${result === 'pass' ? 'passing' : 'undecided'}: ${action(passing)}`),
  ];
}
