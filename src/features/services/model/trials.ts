import type { CompareSettings, TrialEvent, TrialTest } from '../../../history/trial-events.js';

/** Returns whether both requests of a race were in progress at some moment. */
export function hasOverlap({ requests, wasSentInTurn }: Pick<TrialEvent, 'requests' | 'wasSentInTurn'>): boolean {
  const lastInvocation = Math.max(...requests.map(({ events: [invocation] }) => invocation));
  return !wasSentInTurn && requests.every(({ events: [, completion] }) => completion > lastInvocation);
}

/** Returns the requests that a trial tests: both of a race, or the one that gets a fault. The request before an early fault only prepares it. */
export function listTestedRequests<Request>(trial: {
  requests: readonly Request[];
  test?: Pick<TrialTest, 'isEarlyFault'> | undefined;
}): Request[] {
  return trial.requests.slice(trial.test?.isEarlyFault ? 1 : 0);
}

export function isRaceTrial(trial: Pick<TrialEvent, 'requests' | 'test'>): boolean {
  return listTestedRequests(trial).length > 1;
}

/** The `problem` of a trial whose fault or hold did not hit. */
export const STEP_NOT_REACHED = 'its step was not reached';

/** An entry of `omissions`, for a run that has made a broker deliver a message again without waiting for its timeout. */
export const EARLY_REDELIVERY = 'what expires before a redelivery, which trials in real time ask for early';

/** A request of `trials`, as the scenario in a history's header has it. */
export interface WrittenRequest {
  do: string | object;
}

export function operationOfRequest({ do: request }: WrittenRequest): string {
  return typeof request === 'string' ? request : Object.keys(request)[0];
}

/** In the name of a finding, this takes the place of the second operation. */
export const FAULT_PARTNER = 'fault';

/**
 * Returns the name by which `compare.allow` accepts findings: `book + fault` for one operation, or `book + cancel` for
 * two.
 */
export function nameTrialSubject(operations: readonly string[]): string {
  return (operations.length === 1 ? [operations[0], FAULT_PARTNER] : operations.toSorted()).join(' + ');
}

export function listWaiverParts(waiver: string): string[] {
  return waiver.split('+').map((part) => part.trim());
}

/** The two parts of a waiver may be in either order. */
export function findWaiver({ allow = [] }: CompareSettings, subject: string): string | undefined {
  const keyOf = (name: string) => listWaiverParts(name).sort().join();
  return allow.find((waiver) => keyOf(waiver) === keyOf(subject));
}

/**
 * Returns whether an entry of `compare.ignore` matches a name or its start, as `users` matches `users.email`. `*`
 * stands for any text.
 */
export function matchesIgnored(pattern: string, name: string): boolean {
  const parts = pattern.split('*').map(RegExp.escape);
  return new RegExp(`^${parts.join('.*')}(?:$|\\.)`, 's').test(name);
}
