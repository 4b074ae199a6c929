import type { History } from '../history/history.js';
import type { Allowed, OperationStep, Scenario } from '../scenario/scenario.js';
import type { Unmet } from './result.js';
import { unmetBalances } from './unmet-balances.js';
import { fits, spellRule } from './value-rule.js';

/**
 * What a scenario expects of its steps and of the final balances, held against the history. Of a run that was `stopped`
 * before its end, what never came to pass is nobody's fault. Pure.
 */
export function unmetExpectations(scenario: Scenario, history: History, stopped = false): Unmet[] {
  return [...unmetSteps(scenario, history, stopped), ...unmetBalances(scenario.finally ?? [], history, stopped)];
}

function unmetSteps(scenario: Scenario, history: History, stopped: boolean): Unmet[] {
  const operations = operationsByClient(history);
  const taken = new Map<string, number>();
  const unmet: Unmet[] = [];
  for (const step of (scenario.steps ?? []).flatMap(operationsOf)) {
    const nth = taken.get(step.client) ?? 0;
    taken.set(step.client, nth + 1);
    const allowed = step.expect;
    if (allowed === undefined) continue;
    const operation = operations.get(step.client)?.[nth];
    const name = step.as ?? `${step.client}'s ${step.operation} at ${step.at}`;
    const wanted = allowed.map(spellAllowed).join(' or ');
    if (operation?.end === undefined) {
      if (stopped) continue;
      const [never, events] = operation === undefined ? ['began', []] : ['ended', [operation.invoke]];
      unmet.push({ where: step.where, summary: `${name} should have come to ${wanted}, but never ${never}`, events });
    } else if (!allowed.some((one) => meets(one, operation, history))) {
      const summary = `${name} should have come to ${wanted}, but came to ${spellEnd(operation, history)}`;
      unmet.push({ where: step.where, summary, events: [operation.invoke, operation.end] });
    }
  }
  return unmet;
}

interface Ended {
  invoke: number;
  /** Row of the completion. */
  end?: number;
}

function operationsByClient(history: History): Map<string, Ended[]> {
  const [invoke, ...ends] = (['invoke', 'ok', 'fail', 'info'] as const).map((k) => history.kindOf('client', k));
  const operations = new Map<string, Ended[]>();
  const byInvoke = new Map<number, Ended>();
  for (let row = 0; row < history.length; row++) {
    if (history.kind[row] === invoke) {
      const client = history.processes[history.process[row]!]!.participant;
      const operation: Ended = { invoke: row };
      byInvoke.set(row, operation);
      if (!operations.has(client)) operations.set(client, []);
      operations.get(client)!.push(operation);
    } else if (ends.includes(history.kind[row]!)) {
      const operation = byInvoke.get(history.ref[row]!);
      if (operation !== undefined) operation.end = row;
    }
  }
  return operations;
}

function operationsOf(step: NonNullable<Scenario['steps']>[number]): OperationStep[] {
  if ('together' in step) return step.together;
  return 'client' in step ? [step] : [];
}

function meets(allowed: Allowed, { end }: Ended, history: History): boolean {
  const result = history.body(end!);
  if ('outcome' in allowed) return allowed.outcome === wordOf(end!, result, history);
  return Object.entries(allowed.values).every(
    ([field, rule]) => Object.hasOwn(result, field) && fits(rule, result[field]),
  );
}

/** `ok`, `fail`, `info`, or `refused`, which is an ok that says no. */
function wordOf(end: number, result: Record<string, unknown>, history: History): string {
  return result.result === 'refused' ? 'refused' : history.kinds[history.kind[end]!]!.k;
}

function spellEnd({ end }: Ended, history: History): string {
  const result = history.body(end!);
  const word = wordOf(end!, result, history);
  const why = history.why(end!);
  const values = Object.entries(result).filter(([, value]) => typeof value !== 'object');
  const said = values.map(([field, value]) => `${field} ${value}`).join(', ');
  return `${word}${why === '' ? '' : ` (${why})`}${said === '' ? '' : ` with ${said}`}`;
}

function spellAllowed(allowed: Allowed): string {
  if ('outcome' in allowed) return allowed.outcome;
  return Object.entries(allowed.values)
    .map(([field, rule]) => `${field}: ${spellRule(rule)}`)
    .join(' and ');
}
