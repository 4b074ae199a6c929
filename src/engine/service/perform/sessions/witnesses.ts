import type { ScenarioStep } from '../../../scenario/scenario.js';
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
 * 1. It clears `suspects`, and runs the scenario. It calls `addWitness` for each acknowledged operation, and fills `suspects` itself.
 * 2. If the members have served an earlier scenario, it passes the result of `listOperationsToCheck` to `findFailingWitness`.
 * 3. If a witness fails, and repeating the setup requests, such as a login, does not help, it gives up these members.
 */

export interface Witness {
  /** The requests and the waits. */
  script: readonly ScenarioStep[];
  /** Whether it changed the stores when it first worked. */
  hasChangedState: boolean;
}

export interface Witnesses {
  byOperation: Map<string, Witness>;
  /** The operations that have done nothing in the current scenario. */
  suspects: Map<string, 'refused' | 'unchanged'>;
}

/** How a witness is sent again. */
export interface WitnessPorts {
  /** Rewinds the stores, and sends the script. Returns for each operation whether any of its requests was acknowledged. */
  replay(script: readonly ScenarioStep[]): TrialTask<Map<string, boolean>>;
  /** Returns whether the latest replay has changed the stores. */
  hasChangedState(): TrialTask<boolean>;
  /** The longest wait between two requests, in ns, if only their replies matter. */
  shortWait: number;
}

/** Keeps an operation's first witness, which tends to be the shortest. One that changes the state replaces one that does not. */
export function addWitness({ byOperation }: Witnesses, operation: string, witness: Witness): void {
  const known = byOperation.get(operation);
  if (known === undefined || (witness.hasChangedState && !known.hasChangedState)) byOperation.set(operation, witness);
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
    const mustChangeState = witness.hasChangedState && suspects.get(operation) === 'unchanged';
    const acknowledged = yield* replay(mustChangeState ? witness.script : witness.script.map(shorten));
    if (!acknowledged.get(operation)) return operation;
    if (mustChangeState && !(yield* hasChangedState())) return operation;
  }
  return undefined;
}
