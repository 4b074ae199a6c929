import { formatIncarnation } from '../../../checkers/analysis/incarnations.js';
import { clientOperationsOf, findGivenFailure, listClientTurns } from '../../../checkers/analysis/operations.js';
import { formatGaveUp } from '../../../checkers/diagnosis/gave-up.js';
import type { History } from '../../history/history.js';
import { findReshardings } from '../../history/reshardings.js';
import { joinWithAnd } from '../../support/format-text.js';
import { pluralize } from '../../support/pluralize.js';
import type { AllowedOutcome, OperationStep, Scenario } from '../scenario/scenario.js';
import { findUnmetBalances } from './expected-balances.js';
import { findMissedTargets } from './missed-targets.js';
import type { UnmetExpectation } from './result.js';
import { formatValueRule, matchesValueRule } from './value-rule.js';

/**
 * Compares the history with the scenario's expectations for its steps, final balances and targets. If the run was `stopped` early,
 * steps that did not complete, balances that were not read and targets are not reported.
 */
export function findUnmetExpectations(scenario: Scenario, history: History, stopped = false): UnmetExpectation[] {
  // The expected final balances assume that every step has run.
  if (stuckReason(history) !== undefined) return findUnmetSteps(scenario, history, true);
  return [
    ...findUnmetSteps(scenario, history, stopped),
    ...findUnmetReshardings(scenario, history),
    ...findUnmetBalances(scenario.finally ?? [], history, stopped),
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
  for (const step of (scenario.steps ?? []).flatMap(listStepOperations)) {
    const nth = counts.get(step.client) ?? 0;
    counts.set(step.client, nth + 1);
    const allowed = step.expect;
    if (allowed === undefined) continue;
    const own = turns.get(step.client) ?? [];
    const i = own[nth];
    // A step that was skipped leaves an obligation open.
    if (i === undefined && nth < own.length) continue;
    const operation = i === undefined ? undefined : { invoke: invoke[i], ...(end[i] >= 0 && { end: end[i] }) };
    const at = step.isRouted && operation !== undefined ? history.body(operation.invoke).at : step.at;
    const name = step.as ?? `${step.client}'s ${step.operation} at ${at}`;
    const expected = allowed.map(formatAllowed).join(' or ');
    if (operation?.end === undefined) {
      if (stopped) continue;
      const [verb, events] = operation === undefined ? ['started', []] : ['completed', [operation.invoke]];
      unmet.push({ where: step.where, summary: `${name} never ${verb}; expected ${expected}`, events });
    } else if (!allowed.some((one) => meets(one, operation, history))) {
      const cause =
        formatGaveUp(history, operation.invoke, operation.end) ?? explainMismatch(allowed, operation.end, history);
      const summary = `${name} returned ${formatCompletion(operation, history)}; expected ${expected}${cause === undefined ? '' : `. ${cause}`}`;
      unmet.push({ where: step.where, summary, events: [operation.invoke, operation.end] });
    }
  }
  return unmet;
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

interface RecordedOperation {
  invoke: number;
  /** Index of the completion event. */
  end?: number;
}

export function listStepOperations(step: NonNullable<Scenario['steps']>[number]): OperationStep[] {
  if ('together' in step) return step.together;
  return 'client' in step ? [step] : [];
}

function meets(allowed: AllowedOutcome, { end }: RecordedOperation, history: History): boolean {
  const result = history.body(end!);
  if ('outcome' in allowed) return allowed.outcome === outcomeName(end!, result, history);
  return Object.entries(allowed.values).every(
    ([field, rule]) => Object.hasOwn(result, field) && matchesValueRule(rule, result[field]),
  );
}

/** Says what can be expected instead, if the scenario seems to have mistaken the form of the result. */
function explainMismatch(allowed: readonly AllowedOutcome[], end: number, history: History): string | undefined {
  const result = history.body(end);
  const outcome = outcomeName(end, result, history);
  if (outcome === 'refused' && allowed.some((one) => 'outcome' in one && one.outcome === 'fail'))
    return '"fail" means an error. For a refusal, write "expect: refused"';
  const expectedFields = allowed.flatMap((one) => ('values' in one ? Object.keys(one.values) : []));
  const missing = expectedFields.find((field) => !Object.hasOwn(result, field));
  if (outcome !== 'ok' || missing === undefined) return undefined;
  const fields = Object.keys(result);
  return `The result has no field "${missing}". A step can expect ok, refused, fail or info${fields.length > 0 ? `, or values of ${joinWithAnd(fields)}` : ''}`;
}

/** Returns `ok`, `fail`, `info` or `refused`. A refusal is recorded as an `ok` whose result is `refused`. */
function outcomeName(end: number, result: Record<string, unknown>, history: History): string {
  return result.result === 'refused' ? 'refused' : history.kinds[history.kind[end]!]!.k;
}

function formatCompletion({ end }: RecordedOperation, history: History): string {
  const result = history.body(end!);
  const outcome = outcomeName(end!, result, history);
  const why = history.why(end!);
  const values = Object.entries(result).filter(([, value]) => typeof value !== 'object');
  const fields = values.map(([field, value]) => `${field} ${value}`).join(', ');
  return `${outcome}${why === '' ? '' : ` (${why})`}${fields === '' ? '' : ` with ${fields}`}`;
}

function formatAllowed(allowed: AllowedOutcome): string {
  if ('outcome' in allowed) return allowed.outcome;
  return Object.entries(allowed.values)
    .map(([field, rule]) => `${field}: ${formatValueRule(rule)}`)
    .join(' and ');
}
