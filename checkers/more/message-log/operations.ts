import type { History } from '../../../src/history/history.js';
import { createTokenTable, type TokenTable, type ValueToken } from '../../../src/history/transactions/tokens.js';
import { isExactInteger } from '../../../src/support/exact-numbers.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../../evidence/calls/operations.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { tokenOfJson } from '../../evidence/workloads/recorded.js';

/** An offset is a bigint only if it is beyond 2^53, so that equal offsets are identical. */
export type LogOffset = number | bigint;

export function maxLogOffset(a: LogOffset, b: LogOffset = a): LogOffset {
  return a > b ? a : b;
}

/** The client of an operation, the node that it contacted if that is known, and its events. `end` may be -1. */
export interface LogCall {
  client: string;
  node: string | undefined;
  invoke: number;
  end: number;
}

export interface LogSend extends LogCall {
  session: number;
  key: string;
  message: ValueToken;
  hasFailed: boolean;
  /** Present if the send was acknowledged. */
  offset: LogOffset | undefined;
}

/** A successful poll. */
export interface LogPoll extends LogCall {
  /** The requested offset of each key. A key is absent if it was not requested, or if the offset is unknown. */
  from: ReadonlyMap<string, LogOffset>;
  entries: ReadonlyMap<string, readonly (readonly [offset: LogOffset, message: ValueToken])[]>;
  /** Whether the test had waited for the node to catch up before it made this poll. */
  isFinal: boolean;
}

/** A request that may have committed offsets, or a reply that listed them. */
export interface OffsetsCall extends LogCall {
  offsets: ReadonlyMap<string, LogOffset>;
}

export interface LogCommit extends OffsetsCall {
  isAcknowledged: boolean;
}

export interface LogListing extends OffsetsCall {
  /** The requested keys, if the request succeeded. */
  keys: string[];
}

/** The operations of a message log. Each list is in the order of the invokes. */
export interface LogOperations {
  tokens: TokenTable;
  sends: LogSend[];
  polls: LogPoll[];
  /** The polls that got a definite error, and those whose outcome is unknown. */
  failedPolls: LogCall[];
  indefinitePolls: LogCall[];
  /** The successful final polls whose results an imported log does not contain. */
  unloggedFinalPolls: LogCall[];
  commits: LogCommit[];
  listings: LogListing[];
  /** Describes the first operation that could not be read. */
  malformed?: string;
}

/**
 * Reads the operations of a message log. The fields are those of Maelstrom's `kafka` workload:
 *
 *     {"do":"send","key":"k","msg":9}                returns {"offset":2}
 *     {"do":"poll","offsets":{"k":2}}                returns {"msgs":{"k":[[2,9]]}}
 *     {"do":"commit_offsets","offsets":{"k":2}}      returns {}
 *     {"do":"list_committed_offsets","keys":["k"]}   returns {"offsets":{"k":2}}
 *
 * A consumer keeps its own position. Its `assign` is like `list_committed_offsets`, and its `poll` has no arguments. The
 * result of that poll has the `offsets` that it requested, and the offsets that it then `committed`.
 */
export function readLogOperations(history: History): LogOperations {
  const operations = clientOperationsOf(history);
  const tokens = createTokenTable();
  const log: LogOperations = {
    tokens,
    sends: [],
    polls: [],
    failedPolls: [],
    indefinitePolls: [],
    unloggedFinalPolls: [],
    commits: [],
    listings: [],
  };
  const assignedKeys = new Map<number, string[]>();

  /** Returns false if the operation is malformed. */
  function add(index: number, request: Record<string, unknown>, call: LogCall): boolean {
    const result = operations.result(index);
    const session = operations.session[index];
    const isOk = operations.ending[index] === ENDED_OK;
    const hasFailed = operations.ending[index] === ENDED_FAIL;
    if (request.do === 'send') {
      const offset = isExactInteger(result.offset) ? result.offset : undefined;
      const message = tokenOfJson(tokens, request.msg);
      log.sends.push({ ...call, session, key: String(request.key), message, hasFailed, offset });
      return !isOk || offset !== undefined;
    }
    // A commit of several keys may be applied in part before it fails, so even a failed one counts.
    if (request.do === 'commit_offsets')
      return addOffsets(log.commits, { ...call, isAcknowledged: isOk }, request.offsets);
    if (request.do === 'assign' && isOk && Array.isArray(request.keys))
      assignedKeys.set(session, request.keys.map(String));
    if (request.do === 'assign' || request.do === 'list_committed_offsets') {
      const keys = isOk && 'offsets' in result && Array.isArray(request.keys) ? request.keys.map(String) : [];
      return addOffsets(log.listings, { ...call, keys }, result.offsets);
    }
    if (request.do !== 'poll') return true;
    if (!isOk) {
      (hasFailed ? log.failedPolls : log.indefinitePolls).push(call);
      // The consumer may have received messages and committed them.
      const keys = hasFailed || 'offsets' in request ? [] : (assignedKeys.get(session) ?? []);
      log.commits.push({ ...call, isAcknowledged: false, offsets: new Map(keys.map((key) => [key, Infinity])) });
      return true;
    }
    if (result.unlogged === true && history.header.host === 'import') {
      if (request.final === true) log.unloggedFinalPolls.push(call);
      return true;
    }
    const from = parseOffsets(request.offsets ?? result.offsets);
    const entries = parseEntries(tokens, result.msgs);
    if (from === undefined || entries === undefined) return false;
    log.polls.push({ ...call, from, entries, isFinal: request.final === true });
    return addOffsets(log.commits, { ...call, isAcknowledged: true }, result.committed);
  }

  for (let index = 0; index < operations.count; index++) {
    const request = operations.args(index);
    const invoke = operations.invoke[index];
    const end = operations.end[index];
    const node = typeof request.at === 'string' ? request.at : undefined;
    const call = { client: nodeAt(history, invoke), node, invoke, end };
    if (!add(index, request, call))
      log.malformed ??= `${call.client}'s ${request.do} (event ${invoke}) has a missing or malformed offset`;
  }
  return log;
}

function addOffsets<Call extends LogCall>(calls: (NoInfer<Call> & OffsetsCall)[], call: Call, value: unknown): boolean {
  const offsets = parseOffsets(value);
  if (offsets !== undefined) calls.push({ ...call, offsets });
  return offsets !== undefined;
}

/** Returns the fields of an object that are not null. Nodes write null, `[]` or `{}` for nothing. */
function fieldsOf(value: unknown): [string, unknown][] | undefined {
  if (value === undefined || value === null) return [];
  if (typeof value !== 'object' || (Array.isArray(value) && value.length > 0)) return undefined;
  return Object.entries(value).filter(([, field]) => field !== null);
}

function parseOffsets(value: unknown): Map<string, LogOffset> | undefined {
  const fields = fieldsOf(value);
  if (!fields?.every(([, offset]) => isExactInteger(offset))) return undefined;
  return new Map(fields.map(([key, offset]) => [key, offset as LogOffset]));
}

/** Leaves out the keys without entries. */
function parseEntries(tokens: TokenTable, value: unknown): LogPoll['entries'] | undefined {
  const fields = fieldsOf(value);
  if (fields === undefined) return undefined;
  const entries = new Map<string, [LogOffset, ValueToken][]>();
  for (const [key, pairs] of fields) {
    if (
      !Array.isArray(pairs) ||
      !pairs.every((pair) => Array.isArray(pair) && pair.length === 2 && isExactInteger(pair[0]))
    )
      return undefined;
    const parsed = pairs.map(([offset, message]): [LogOffset, ValueToken] => [
      offset as LogOffset,
      tokenOfJson(tokens, message),
    ]);
    if (parsed.length > 0) entries.set(key, parsed);
  }
  return entries;
}
