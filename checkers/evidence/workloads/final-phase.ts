import { harnessOf } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import type { WorkloadOperation } from '../../../src/history/workload-log.js';
import type { UncheckedCode } from '../../base/verdict.js';
import { isSentElsewhere } from '../availability/node-answers.js';
import { clientOperationsOf } from '../calls/operations.js';
import { nodeAt } from '../events/incarnations.js';
import { findUntoleratedFault, whyNoFinalState } from '../faults/preconditions.js';
import { askedNodeOf } from '../members/asked-members.js';
import type { WorkloadObject } from './objects.js';

/** The reads that show the state in which an eventually consistent object ended. */
export interface FinalPhase {
  /** The successful final reads, in the order of their invokes. */
  reads: WorkloadOperation[];
  /**
   * Whether the system had time to converge before them: `yes` if they are marked or follow a pause, `no` if the log's
   * clock shows no pause, and `assumed` if the log has no clock.
   */
  hadTime: 'yes' | 'no' | 'assumed';
  /** Why the final state is not fully known. */
  gap?: string;
  gapCode?: UncheckedCode;
}

/** A pause of this length after the last add is the test's wait for convergence. Maelstrom waits for 10 seconds. */
const PAUSE_SECONDS = 5;

/**
 * Finds the final reads of an object. They begin after the last add. If the test marked final reads, only those count.
 * Otherwise they are the reads after the last pause, or all reads if there is no pause. Only the last one of each client
 * counts, because a client may poll until the system converges.
 */
export function findFinalPhase(history: History, { log, operations, ofKey }: WorkloadObject): FinalPhase {
  let lastAdd = -1;
  for (const { f, outcome, invoke, end } of operations)
    if (f === 'add' && outcome !== 'fail') lastAdd = Math.max(lastAdd, outcome === 'ok' ? end : invoke);
  let candidates = operations.filter(({ f, invoke }) => f === 'read' && invoke > lastAdd);
  let hadTime: FinalPhase['hadTime'] = 'assumed';
  if (hasMarkedFinalRead(operations)) {
    candidates = candidates.filter(({ isMarkedFinal }) => isMarkedFinal);
    hadTime = 'yes';
  } else if (!traitsOf(history.header.spec).hasStandardFinalRead) {
    const untolerated = findUntoleratedFault(history)?.why;
    if (untolerated !== undefined) return { reads: [], hadTime: 'no', gap: untolerated, gapCode: 'untolerated-fault' };
    // In a run of an open system, only the harness waits for convergence before it reads.
    const gap = whyNoFinalState(history)?.[1] ?? 'the system has no "finalRead", so its final state was not read';
    return { reads: [], hadTime: 'no', gap };
  } else if (log.secondsAt !== undefined) {
    const afterPause = findLastPause(candidates, lastAdd, log.secondsAt);
    candidates = candidates.slice(afterPause ?? 0);
    hadTime = afterPause === undefined ? 'no' : 'yes';
  }

  const lastByClient = new Map(candidates.map((read) => [readerOf(history, read), read]));
  const attempts = [...lastByClient.values()].sort((a, b) => a.invoke - b.invoke);
  const reads = attempts.filter(({ outcome }) => outcome === 'ok');
  if (reads.length === 0) return { reads, hadTime, gap: `no final read${ofKey} succeeded after the last add` };
  // Jepsen retries a failed read under a new process number, so any later success may be the retry.
  const lastSuccess = reads.at(-1)!.invoke;
  const unanswered = attempts.find(
    (read) => read.outcome !== 'ok' && (read.end < 0 || read.end > lastSuccess) && !isAtFollower(history, read),
  );
  if (unanswered === undefined || hadTime === 'no') return { reads, hadTime };
  return { reads, hadTime, gap: `the final read${ofKey} by ${readerOf(history, unanswered)} did not succeed` };
}

/** A node that leaves all reads to another one has no state of its own to show. */
function isAtFollower(history: History, { invoke }: WorkloadOperation): boolean {
  return (
    history.header.host !== 'import' && isSentElsewhere(history, clientOperationsOf(history).invoke.indexOf(invoke))
  );
}

/** The harness reads every node, and each of those reads counts. */
function readerOf(history: History, { invoke }: WorkloadOperation): string {
  const client = nodeAt(history, invoke);
  return client === harnessOf(history.header) ? `${client} at ${history.body(invoke).at}` : client;
}

/** Names the node that served a read, as in " at n1". Empty if the history does not say. */
export function formatServingNode(history: History, { invoke }: WorkloadOperation): string {
  const at = askedNodeOf(history, invoke);
  return typeof at === 'string' ? ` at ${at}` : '';
}

export function hasMarkedFinalRead(operations: readonly WorkloadOperation[]): boolean {
  return operations.some(({ isMarkedFinal }) => isMarkedFinal);
}

/** Returns the index of the last read that follows a pause, if any. Time spent waiting for a reply is not a pause. */
function findLastPause(
  reads: readonly WorkloadOperation[],
  lastAdd: number,
  secondsAt: (event: number) => number,
): number | undefined {
  let found: number | undefined;
  let busyUntil = lastAdd < 0 ? Infinity : secondsAt(lastAdd);
  for (const [index, { invoke, end }] of reads.entries()) {
    if (secondsAt(invoke) - busyUntil >= PAUSE_SECONDS) found = index;
    busyUntil = Math.max(busyUntil, secondsAt(Math.max(invoke, end)));
  }
  return found;
}
