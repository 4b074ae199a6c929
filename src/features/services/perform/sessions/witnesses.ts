import { findReportedError } from '../../../../history/error-table.js';
import type { TrialRequest } from '../../../../history/trial-events.js';
import type { ScenarioStep } from '../../../../scenario/scenario.js';
import { isAcknowledged } from '../../compare/serial-runs.js';
import type { TrialTask } from '../trial/task.js';

/**
 * Finds out whether shared members still behave like new ones. Rewinding the stores does not reset a member's memory, so a rate limiter
 * or a cache may refuse a request that new members would serve. All serial runs then agree on the refusal, so comparing them shows nothing.
 *
 * An operation is therefore a suspect if it was refused or changed nothing in the current scenario. Its witness is a sequence of requests
 * and waits in which it has worked on these members before, such as `book`, `cancel`, `{wait: 5e8}` for the operation `cancel`.
 * Suppose that `cancel` worked in the first scenario, and is refused in the fifth. If its witness still works, the fifth scenario's own
 * state explains the refusal. If the witness fails too, the members have changed.
 *
 * The caller keeps one `Witnesses` for as long as the members run, and does this for each scenario:
 * 1. It clears `suspects`, and runs the scenario. It passes the result of each operation to `noteRequest`.
 * 2. If the members have served an earlier scenario, it passes the result of `listOperationsToCheck` to `findFailingWitness`.
 * 3. If a witness fails, and repeating the setup requests, such as a login, does not help, it gives up these members.
 */

export interface Witness {
  /** The requests and the waits. */
  script: readonly ScenarioStep[];
  /** Whether it changed the stores when it first worked. */
  hasChangedState: boolean;
  /** The request of its operation, with the reply. */
  request: TrialRequest;
}

export interface Witnesses {
  byOperation: Map<string, Witness>;
  /** The requests that have done nothing in the current scenario, by their operation. */
  suspects: Map<string, TrialRequest>;
}

/** How a witness is sent again. */
export interface WitnessPorts {
  /** Rewinds the stores, and sends the script. Returns the most successful request of each operation. */
  replay(script: readonly ScenarioStep[]): TrialTask<Map<string, TrialRequest>>;
  /** Returns whether the latest replay has changed the stores. */
  hasChangedState(): TrialTask<boolean>;
  /** The longest wait between two requests, in ns, if only their replies matter. */
  shortWait: number;
}

/**
 * Returns whether a reply may mean that a credential has expired. Without a status, as on NATS or in GraphQL's `errors`, any error may.
 * A redirect may lead to a login form.
 */
export function mayBeDenied(request: TrialRequest): boolean {
  const { status } = Object(request.reply);
  if (isAcknowledged(request)) return status >= 300 || findReportedError(request.reply) !== undefined;
  return [undefined, 401, 403].includes(status);
}

/**
 * Makes a request the witness of its operation, or a suspect, or both. `mustChangeState` is set if only a change shows that it has worked.
 * The first witness stays, because it tends to be the shortest. But one that changes the state replaces one that does not.
 */
export function noteRequest({ byOperation, suspects }: Witnesses, witness: Witness, mustChangeState = false): void {
  const { request, hasChangedState } = witness;
  const { operation } = request;
  const hasWorked = isAcknowledged(request) && (hasChangedState || !mayBeDenied(request));
  const known = byOperation.get(operation);
  if (hasWorked && (known === undefined || (hasChangedState && !known.hasChangedState)))
    byOperation.set(operation, witness);
  const isSuspect = !hasWorked || (mustChangeState && !hasChangedState);
  // An acknowledged suspect needs the stricter test, so it replaces a refused one.
  if (isSuspect && (isAcknowledged(request) || !suspects.has(operation))) suspects.set(operation, request);
}

/**
 * Returns whether a token or a cart from `given` may have expired, although no witness can show it. If `given` is not old, only the
 * status 401 suggests that.
 */
export function mayHaveExpiredUnseen({ byOperation, suspects }: Witnesses, isGivenOld: boolean): boolean {
  return [...suspects.values()].some(
    ({ operation, reply }) => !byOperation.has(operation) && (isGivenOld || Object(reply).status === 401),
  );
}

/**
 * Returns the operations whose witnesses must be sent again. If a suspect has no witness, the first operation that has one stands in
 * for it. That still detects a rate limit that applies to all operations.
 */
export function listOperationsToCheck({ byOperation, suspects }: Witnesses): string[] {
  const [standIn] = byOperation.keys();
  const operations = [...suspects.keys()].flatMap((suspect) => (byOperation.has(suspect) ? suspect : (standIn ?? [])));
  return [...new Set(operations)];
}

/** Returns the first of these operations whose witness no longer works. */
export function* findFailingWitness(
  { byOperation, suspects }: Witnesses,
  operations: readonly string[],
  { replay, hasChangedState, shortWait }: WitnessPorts,
): TrialTask<string | undefined> {
  // A long wait is for background work, which has no bearing on a refusal.
  const shorten = (entry: ScenarioStep) => ('wait' in entry ? { wait: Math.min(entry.wait, shortWait) } : entry);
  for (const operation of operations) {
    const witness = byOperation.get(operation)!;
    const suspect = suspects.get(operation);
    const mustChangeState = witness.hasChangedState && suspect !== undefined && isAcknowledged(suspect);
    const request = (yield* replay(mustChangeState ? witness.script : witness.script.map(shorten))).get(operation);
    if (request === undefined || !isAcknowledged(request)) return operation;
    if (mayBeDenied(request) && !mayBeDenied(witness.request)) return operation;
    if (mustChangeState && !(yield* hasChangedState())) return operation;
  }
  return undefined;
}
