import type { ComparedRun, ComparisonDetails } from '../../../../checkers/base/violation-details.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import { isMessageLoss } from '../../../history/lost-replies.js';
import { findBookkeeping } from '../../clusters/report/traffic/bookkeeping.js';
import { describeActivities, type ExchangeLine } from '../../clusters/report/traffic/exchange-lines.js';
import type { WireActivity } from '../../clusters/report/traffic/rank-tasks.js';
import type { WireCall, WireTask } from '../../clusters/report/traffic/tasks.js';
import { isDelivery, isEmptyReply, listResources } from '../../clusters/report/traffic/wire-text.js';
import { serverKindOf } from '../../clusters/traffic/protocols.js';
import { type AssessedCalls, assessRunCalls, effectTimeOf, isHoldingFault, listTrialFaults } from './trial-calls.js';
import type { TrialSender } from './trial-owners.js';

/**
 * Chooses and scores the lines of traffic that a report shows for a trial or a serial run. Each of those starts from a
 * restored state, so nothing outside it can be a cause. Its lines are therefore all of its traffic, except polls that
 * found nothing.
 *
 * If there are too many lines, the scores decide. For a lost update of a balance, the report always keeps the cause,
 * which is the two UPDATEs and the reads before them. Next come the held statement, the other statements on that table
 * with their COMMITs, and the write that hands a job to a worker.
 */

/** The score of background work that has nothing to do with the finding. All other work has the score 1. */
const BACKGROUND_SCORE = 0.5;
/** What a line gains over the others, whose scores are at most 1. */
const BONUS = { held: 2, miss: 1.5, handOver: 1.25, write: 1, read: 0.5 };

/** Describes the traffic of a trial or a serial run, in the order in which it took effect. */
export function describeComparedRun(
  history: History,
  tasks: readonly WireTask[],
  run: ComparedRun,
  { serial }: Pick<ComparisonDetails, 'serial'>,
): ExchangeLine[] {
  const assessed = assessRunCalls(history, tasks, run, serial);
  const columns = listDifferingColumns({ serial });
  const causes = new Set(assessed.causes.keys());
  const lines = describeActivities(listActivities(tasks, assessed), effectTimeOf, columns, causes);
  return lines.map((line) => annotateLine(line, run, assessed));
}

/** An abbreviated statement keeps these. */
export function listDifferingColumns({ serial }: Pick<ComparisonDetails, 'serial'>): string[] {
  return serial.flatMap(({ differences }) => differences.flatMap(({ column }) => column?.split('.')[0] ?? []));
}

/** Returns the tasks that have calls to show, each with those calls. */
function listActivities(tasks: readonly WireTask[], { isShown, isSuspect }: AssessedCalls): WireActivity[] {
  const bookkeeping = findBookkeeping(tasks);
  return tasks.flatMap((task): WireActivity[] => {
    const { operation, trigger } = task;
    const delivery = trigger && isDelivery(trigger.exchange) ? [trigger] : [];
    const calls = [...delivery, ...task.calls].filter((call) => isShown(call, task));
    if (calls.length === 0 || (task.machine === ADAPTER_NAME && !operation)) return [];
    const suspects = new Set(calls.filter((call) => isOrEndsTransactionWith(call, isSuspect)));
    const score = operation || trigger || suspects.size > 0 ? 1 : BACKGROUND_SCORE;
    return [{ ...task, tasks: [task], operation, calls, suspects, score, relatedness: 1, bookkeeping }];
  });
}

/** Returns whether a call passes the test, or is the COMMIT or ROLLBACK of a transaction in which some call does. */
function isOrEndsTransactionWith(call: WireCall, test: (call: WireCall) => boolean): boolean {
  return test(call) || (call.exchange.transaction === 'end' && call.transaction?.some(test) === true);
}

/** Adds to a line its final score, the request that it serves, its part in the cause, and a warning if it was held. */
function annotateLine(line: ExchangeLine, run: ComparedRun, assessed: AssessedCalls): ExchangeLine {
  const { call, activity, context, warnings, score } = line;
  const { exchange } = call;
  const isStatementOfRace =
    run.requests.length > 1 &&
    exchange.from !== ADAPTER_NAME &&
    !isDelivery(exchange) &&
    !assessed.isObserving(exchange.start);
  const owner = isStatementOfRace ? [describeOwner(call, assessed.owners.get(call), run)] : [];
  // The line names the client of its task, but that is only a guess.
  const withoutGuess = context.filter((text) => text !== `for ${activity.operation?.client}`);
  const { rank, note = [] } = assessed.causes.get(call) ?? {};
  const holdWarning = assessed.held.get(call);
  return {
    ...line,
    score: score + (holdWarning === undefined ? bonusOf(line, assessed) : BONUS.held),
    causeRank: assessed.wasHit(call) ? 0 : rank,
    context: [owner, note, withoutGuess].flat(),
    warnings: holdWarning === undefined ? warnings : [holdWarning, ...warnings],
  };
}

function bonusOf({ call, activity }: ExchangeLine, { calls, isMiss, isSuspect }: AssessedCalls): number {
  const { exchange } = call;
  const isSuspectWrite = (other: WireCall) => isSuspect(other) && other.exchange.role === 'write';
  if (isMiss(call)) return BONUS.miss;
  if (isOrEndsTransactionWith(call, isSuspectWrite)) return BONUS.write;
  if (activity.operation && calls.some((other) => wakes(exchange, other.exchange))) return BONUS.handOver;
  return isSuspect(call) && exchange.role === 'read' && !isEmptyReply(exchange) ? BONUS.read : 0;
}

/** Whether a write ends another member's blocking read of the same key. */
function wakes(write: TrafficExchange, wait: TrafficExchange): boolean {
  if (write.role !== 'write' || serverKindOf(write.protocol) !== 'key-value' || wait.from === write.from) return false;
  const isWaiting = wait.start < write.start && write.start < (wait.replied ?? 0);
  return isWaiting && !isEmptyReply(wait) && listResources(wait).some((key) => listResources(write).includes(key));
}

/**
 * Names the request that a statement serves. If that is unknown, its connection helps only within a transaction,
 * because a pool lends a connection to any request.
 */
function describeOwner(
  { exchange, transaction }: WireCall,
  owner: TrialSender | undefined,
  { requests }: ComparedRun,
): string {
  if (owner !== undefined) return `for ${requests[0].name === requests[1].name ? owner.client : owner.name}`;
  const isOwnConnection = transaction !== undefined && serverKindOf(exchange.protocol) === 'database';
  return `request unknown${isOwnConnection ? `, connection ${exchange.connection}` : ''}`;
}

/** Returns the events of a trial's crash. A hold or a loss needs none, because the line of its statement mentions it. */
export function listTrialFaultRows(history: History, run: ComparedRun): number[] {
  return listTrialFaults(history, run)
    .filter((span) => !isHoldingFault(span) && !isMessageLoss(span.name))
    .flatMap(({ begin, end }) => [begin, end].filter((row) => row <= run.events[1]));
}
