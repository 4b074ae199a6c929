import { formatGaveUp } from '../../checkers/diagnosis/gave-up.js';
import { clientOperationsOf, findGivenFailure, listClientTurns } from '../../checkers/evidence/calls/operations.js';
import { rowsOfKind } from '../../checkers/evidence/events/event-index.js';
import { formatIncarnation, nodeAt } from '../../checkers/evidence/events/incarnations.js';
import type { History } from '../history/history.js';
import { withCheckFields } from '../history/meaning-view.js';
import { findReshardings } from '../history/reshardings.js';
import { formatScenarioDuration } from '../hosts/node-api/duration.js';
import type { OperationStep, Scenario } from '../scenario/scenario.js';
import { pluralize } from '../support/text/pluralize.js';
import { findUnmetBalances } from './expected-balances.js';
import { findUnmetPublications } from './expected-publications.js';
import { findMissedTargets } from './missed-targets.js';
import type { UnmetExpectation } from './result.js';
import { explainMismatch, formatAllowed, formatObserved, meets, observeStep, quoteRawBody } from './step-results.js';

/**
 * Compares the history with the scenario's expectations for its steps, publications, final balances and targets. If the run was `stopped` early,
 * steps that did not complete, publications, balances that were not read and targets are not reported.
 */
export function findUnmetExpectations(scenario: Scenario, history: History, stopped = false): UnmetExpectation[] {
  // The expected final balances assume that every step has run.
  if (stuckReason(history) !== undefined) return findUnmetSteps(scenario, history, true);
  return [
    ...findUnmetSteps(scenario, history, stopped),
    ...(stopped ? [] : findUnansweredProbes(scenario, history)),
    ...findUnmetReshardings(scenario, history),
    ...(stopped ? [] : findUnmetPublications(scenario.emits ?? [], history)),
    ...findUnmetBalances(scenario.finally ?? [], withCheckFields(history), stopped),
    ...(stopped ? [] : findMissedTargets(scenario.targets ?? [], history)),
  ];
}

/** Returns why the scenario's remaining steps were skipped, if `given` failed or an `until` step timed out. */
export function stuckReason(history: History): string | undefined {
  const row = history.kind.indexOf(history.kindOf('run', 'stalled'));
  return row < 0 || row >= history.length ? findGivenFailure(history) : history.why(row);
}

/** Returns why a recorded run ended early: it broke, was interrupted, or a node stopped responding. */
export function earlyStopReason(history: History): string | undefined {
  const [silent, unsettled] = (['silent', 'unsettled'] as const).map((k) => history.kindOf('run', k));
  for (let row = 0; row < history.length; row++) {
    const kind = history.kind[row];
    if (kind !== silent && kind !== unsettled) continue;
    const why = history.why(row);
    if (kind === silent) return `the run ended early: ${formatIncarnation(history, history.process[row]!)} ${why}`;
    // An `unsettled` event without a reason means only that settling timed out, which is not an early end.
    if (why !== '') return `the run ended early: ${why}`;
  }
  return history.ending === 'torn' ? 'the history is truncated' : stuckReason(history);
}

function findUnmetSteps(scenario: Scenario, history: History, stopped: boolean): UnmetExpectation[] {
  const { invoke, end } = clientOperationsOf(history);
  const turns = listClientTurns(history);
  const counts = new Map<string, number>();
  const unmet: UnmetExpectation[] = [];
  const steps = (scenario.steps ?? []).flatMap((one, i) =>
    listStepOperations(one).map((step) => ({ step, number: i + 1 })),
  );
  const byPlace = Map.groupBy(steps, ({ step }) => step.where);
  for (const { step, number } of steps) {
    const nth = counts.get(step.client) ?? 0;
    counts.set(step.client, nth + 1);
    const allowed = step.expect;
    if (allowed === undefined) continue;
    const turn = turns.get(step.client)?.[nth];
    const i = turn?.attempts.at(step.control === undefined ? -1 : 0);
    // A step that was skipped leaves an obligation open.
    if (turn !== undefined && (i === undefined || (stopped && turn.isCutShort))) continue;
    const operation = i === undefined ? undefined : { invoke: invoke[i], ...(end[i] >= 0 && { end: end[i] }) };
    const at = step.isRouted && operation !== undefined ? history.body(operation.invoke).at : step.at;
    const request = step.raw === undefined ? step.operation : `request ${quoteRawBody(step.raw)}`;
    // An anchor gives all of its uses one position in the file.
    const isShared = byPlace.get(step.where)!.at(-1)!.number !== byPlace.get(step.where)![0].number;
    const name = `${step.as ?? `${step.client}'s ${request} at ${at}`}${isShared ? ` (step ${number})` : ''}`;
    const expected = allowed.map(formatAllowed).join(' or ');
    const source = { where: step.where, ...(step.requirement !== undefined && { requirement: step.requirement }) };
    if (operation?.end === undefined) {
      if (stopped) continue;
      const [verb, events] = operation === undefined ? ['started', []] : ['completed', [operation.invoke]];
      unmet.push({ ...source, summary: `${name} never ${verb}; expected ${expected}`, events });
      continue;
    }
    const observed = observeStep(step, operation.end, history);
    if (allowed.some((one) => meets(one, observed))) continue;
    const controlEnd = step.control === undefined ? -1 : (end[turn!.attempts[1]] ?? -1);
    if (controlEnd >= 0 && observeStep(step, controlEnd, history).fields.code === observed.fields.code) continue;
    const cause = formatGaveUp(history, operation.invoke, operation.end) ?? explainMismatch(allowed, observed);
    const retries =
      step.retry === undefined
        ? ''
        : ` after ${pluralize(turn!.attempts.length, 'attempt')} (retry: ${formatScenarioDuration(step.retry)})`;
    const summary = `${name} returned ${formatObserved(observed, allowed)}${retries}; expected ${expected}${cause === undefined ? '' : `. ${cause}`}`;
    unmet.push({ ...source, summary, events: [operation.invoke, operation.end] });
  }
  return unmet;
}

/** Reports the `probe` steps of each node that has not replied to its last `init`. */
function findUnansweredProbes({ steps = [] }: Scenario, history: History): UnmetExpectation[] {
  const probes = steps.filter((step) => 'probe' in step);
  if (probes.length === 0) return [];
  const mapLastSends = (type: string, nodeOf: (row: number) => string) => {
    const rows = rowsOfKind(history, 'relay', 'send').filter((row) => history.types[history.type[row]] === type);
    return new Map(Array.from(rows, (row) => [nodeOf(row), row]));
  };
  const inits = mapLastSends('init', (row) => history.participants[history.to[row]]);
  const replies = mapLastSends('init_ok', (row) => nodeAt(history, row));
  return probes.flatMap((step) => {
    const { probe: node, ...source } = step;
    const init = inits.get(node) ?? -1;
    const reply = replies.get(node) ?? -1;
    return reply < init ? [{ ...source, summary: `${node} did not reply to a repeated init`, events: [init] }] : [];
  });
}

/** Reports the `move` and `reshard` steps that expect `ok` but left accounts where they were. */
function findUnmetReshardings({ steps = [] }: Scenario, history: History): UnmetExpectation[] {
  const own = steps.filter((step) => 'move' in step || 'reshard' in step);
  const recorded = own.length === 0 ? [] : findReshardings(history);
  return own.flatMap((step, i) => {
    const end = recorded[i]?.end;
    if (step.mustSucceed !== true || end === undefined || end.unmoved === 0) return [];
    const accounts = pluralize(end.moved + end.unmoved, 'account');
    const summary = `${'move' in step ? 'move' : 'reshard'} gave up on ${end.unmoved} of ${accounts}; expected ok`;
    return [{ where: step.where, summary, events: [end.row] }];
  });
}

export function listStepOperations(step: NonNullable<Scenario['steps']>[number]): OperationStep[] {
  if ('together' in step) return step.together;
  return 'client' in step ? [step] : [];
}
