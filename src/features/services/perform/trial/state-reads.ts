import { userOfArguments } from '../../../../history/event.js';
import type { StoreChange, StoredRow, TrialRequest } from '../../../../history/trial-events.js';
import type { OperationStep } from '../../../../scenario/scenario.js';
import { isPlainMap } from '../../../../scenario/system-file/source.js';
import type { OperationCompletion, OperationRequest } from '../../../../system/clients/session.js';
import { describeTrialReply } from '../../compare/trial-results.js';
import { listTrialRequests, trialsOf } from '../../definition/trials.js';
import { awaitCallback, type TrialTask } from './task.js';
import { TrialError, type TrialPorts, toTrialRequest } from './trial-ports.js';

/**
 * Reads state through the service's own API, for data that no store shows. The replies become tables, so that they are compared like
 * stored data. If `list` returns `{total: 2, bookings: [a, b]}`, the table `list` gets one row with the total, and the table
 * `list.bookings` gets the rows a and b.
 *
 * The caller reads the tables twice, and `listReplacements` turns the two results into changes like those of a store:
 * - It calls `sendFinalReads` before a trial and after it.
 * - It calls `sendReadsAfter` only afterwards, because a read before the trial would fill the caches. The replies after the first serial
 *   run, which has no requests, stand for the state before every trial.
 */

/** The rows that were made from replies, by the name of their table. */
export type ReplyTables = Map<string, StoredRow[]>;

/**
 * Sends the reads that the system file names under `finalRead` to show the service's whole state. Throws TrialError if one fails, because
 * the state is then unknown. The reply to a read of one `key` is stored with that key, so that the rows of two keys are distinct.
 */
export function* sendFinalReads(ports: TrialPorts, reads: readonly OperationRequest[]): TrialTask<ReplyTables> {
  const tables: ReplyTables = new Map();
  for (const request of reads) {
    const read = yield* sendRead(ports, request);
    if (read.outcome !== 'acknowledged' && read.outcome !== 'not-found')
      throw new TrialError(`the final read "${request.name}" ${describeTrialReply(read)}`);
    const { key } = request.arguments;
    addAsRows(
      tables,
      nameTable(request.name, request.arguments),
      key === undefined ? read.reply : { key, result: read.reply },
    );
  }
  return tables;
}

/**
 * Sends the scenario's `readsAfter`, the reads that follow each trial. They show a stale cache in a member's memory, as when `list` still
 * returns a booking after `cancel`. If one fails, the text of its error is compared like any reply.
 */
export function* sendReadsAfter(
  ports: TrialPorts,
  requestOf: (step: OperationStep) => OperationRequest,
): TrialTask<ReplyTables> {
  const tables: ReplyTables = new Map();
  for (const step of trialsOf(ports.run.scenario)!.readsAfter ?? []) {
    const { reply } = yield* sendRead(ports, requestOf(step));
    addAsRows(tables, nameTable(`reply of ${step.operation}`, step.arguments), reply);
  }
  return tables;
}

/** Each user's view is a table of its own, such as `cart.ann`. A waiver for `cart` covers them all. */
function nameTable(name: string, args: Record<string, unknown>): string {
  const user = userOfArguments(args);
  return user === undefined ? name : `${name}.${user}`;
}

/** Sends a read through the client of the trials' first request. It gets the ID 0, which no request of a trial has. */
function* sendRead({ run, context }: TrialPorts, request: OperationRequest): TrialTask<TrialRequest> {
  const [{ client }] = listTrialRequests(trialsOf(run.scenario));
  const completion = yield* awaitCallback<OperationCompletion | undefined>((then) =>
    context.clients.get(client)!.perform(request, then),
  );
  return toTrialRequest(0, request.name, completion!, run);
}

/** For each table, returns a change that removes all old rows and adds all new ones. Equal rows cancel out in the comparison. */
export function listReplacements(kind: StoreChange['kind'], before: ReplyTables, after: ReplyTables): StoreChange[] {
  const names = new Set([...before.keys(), ...after.keys()]);
  return Array.from(names, (name) => ({ kind, name, added: after.get(name) ?? [], removed: before.get(name) ?? [] }));
}

/** Each list in a result becomes a table, so that its order does not count. The rest is one row, with null in place of each list. */
function addAsRows(tables: ReplyTables, name: string, result: unknown): void {
  const add = (table: string, value: unknown) =>
    tables.getOrInsertComputed(table, () => []).push(isPlainMap(value) ? value : { value });
  function withoutLists(value: unknown, path: string): unknown {
    if (isPlainMap(value))
      return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, withoutLists(one, `${path}.${key}`)]));
    if (!Array.isArray(value)) return value;
    for (const item of value) add(path, item);
    return null;
  }
  add(name, withoutLists(result, name));
}
