import { awaitsService, GIVEN_CLIENT, harnessOf, probeClientOf } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { createTextFieldReader } from '../../../src/history/json/text-field.js';
import { inOwnWords } from '../../../src/history/meaning.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../events/event-index.js';

/** How an operation ended: not at all, with a result, provably without effect, or with an unknown outcome. */
export const PENDING = 0;
export const ENDED_OK = 1;
export const ENDED_FAIL = 2;
export const ENDED_INFO = 3;

type Fields = Record<string, unknown>;

/** The operations of all clients, including the harness, as columns indexed by operation in invocation order. */
export type ClientOperations = ReturnType<typeof readOperations>;

/** Returns all operations of a history. O(events). */
export const clientOperationsOf: (history: History) => ClientOperations = oncePerHistory(readOperations);

function readOperations(history: History) {
  const { kind, process, tx } = history;
  const endings = Int8Array.from(history.kinds, ({ v, k }) =>
    v === 'client' ? (ENDINGS[k] ?? PENDING) : NOT_A_CLIENT_EVENT,
  );
  // Size the columns for the worst case: large histories consist almost entirely of operations.
  const invokes = new Int32Array(history.length);
  const end = new Int32Array(history.length);
  const ending = new Uint8Array(history.length);
  const byEnd = new Int32Array(history.length);
  const isRepeated = new Uint8Array(history.length);
  const seenTx = new Set<number>();
  let count = 0;
  let ended = 0;
  /** For each process: its latest operation. A client has at most one pending operation. */
  const latest = new Int32Array(history.processes.length);
  for (let row = 0; row < history.length; row++) {
    const endingKind = endings[kind[row]];
    if (endingKind === NOT_A_CLIENT_EVENT) continue;
    if (endingKind === PENDING) {
      invokes[count] = row;
      end[count] = -1;
      isRepeated[count] = Number(tx[row] >= 0 && !addIfAbsent(seenTx, tx[row]));
      latest[process[row]] = count++;
      continue;
    }
    const operation = latest[process[row]];
    end[operation] = row;
    ending[operation] = endingKind;
    byEnd[ended++] = operation;
  }
  const invoke = invokes.subarray(0, count);
  const isHarness = Uint8Array.from(history.processes, ({ participant }) =>
    Number(participant === harnessOf(history.header)),
  );
  const session = invoke.map((row) => process[row]);
  const hasGiven = Object(history.header.scenario).given !== undefined;
  const probeClients = awaitsService(Object(history.header.scenario)) ? history.header.nodes.map(probeClientOf) : [];
  return {
    count,
    /** The client's process. Each incarnation of a client is one session. */
    session,
    /** The invocation event and the completion event. `end` is -1 for a pending operation. */
    invoke,
    end: end.subarray(0, count),
    ending: ending.subarray(0, count),
    /** The participant id of the node that the request went to, or -1 if the invocation does not name one. */
    at: readTargetNodes(inOwnWords(history), invoke),
    /**
     * 1 if the transaction was requested before. The reply may then repeat the original result: it is not a read of the
     * current state, and the write may have happened much earlier.
     */
    isRepeated: isRepeated.subarray(0, count),
    /** The completed operations, in completion order. */
    byEnd: byEnd.subarray(0, ended),
    client: (operation: number) => history.processes[session[operation]].participant,
    isHarness: (operation: number) => isHarness[session[operation]] === 1,
    /** Whether it only prepares the scenario. Checks see its effect, but it exercises nothing. */
    isGiven: (operation: number) => hasGiven && history.processes[session[operation]].participant === GIVEN_CLIENT,
    /** Whether it only finds out if the system serves requests yet. It exercises nothing either, and need not be answered. */
    isProbe: (operation: number) => probeClients.includes(history.processes[session[operation]].participant),
    /** The field `do` of the arguments. */
    name: createNameReader(history, invoke),
    /** The arguments, and the result of an `ok` completion (`{}` otherwise). Each call returns a new object. */
    args: (operation: number): Fields => history.body(invoke[operation]),
    result: (operation: number): Fields => (ending[operation] === ENDED_OK ? history.body(end[operation]) : {}),
  };
}

/** What a client has done for one step. */
export interface ClientTurn {
  /** Its operations: none if a reference had no value, and several with `retry`. */
  attempts: number[];
  /** Set if another attempt was due, but never began. */
  isCutShort: boolean;
}

/** Returns a turn for each of a client's steps, in order. */
export function listClientTurns(history: History): Map<string, ClientTurn[]> {
  const { invoke, client } = clientOperationsOf(history);
  const sent = Array.from(invoke, (row, i) => ({ row, name: client(i), what: i }));
  const marks = (['unresolved', 'retry'] as const).flatMap((what) =>
    Array.from(rowsOfKind(history, 'run', what), (row) => ({ row, name: history.body(row).client, what })),
  );
  const turns = new Map<string, ClientTurn[]>();
  for (const { name, what } of [...sent, ...marks].sort((a, b) => a.row - b.row)) {
    if (typeof name !== 'string') continue;
    const own = turns.getOrInsertComputed(name, () => []);
    if (own.length === 0 || (what !== 'retry' && !own.at(-1)!.isCutShort))
      own.push({ attempts: [], isCutShort: false });
    const turn = own.at(-1)!;
    turn.isCutShort = what === 'retry';
    if (typeof what === 'number') turn.attempts.push(what);
  }
  return turns;
}

/** Returns how a request of `given` has failed, if one has. */
export function findGivenFailure(history: History): string | undefined {
  const [row] = rowsOfKind(history, 'run', 'given');
  return (row !== undefined && history.why(row)) || undefined;
}

/** Returns the key of `limits` at which a scenario has given up waiting, if it has. */
export function findExpiredLimit(history: History): string | undefined {
  const [row] = rowsOfKind(history, 'run', 'stalled');
  return row === undefined ? undefined : String(history.body(row).limit ?? 'settle');
}

/** Returns the limit of Touchstone that has ended the run, if one has. */
export function findExceededLimit(history: History): string | undefined {
  const [row] = rowsOfKind(history, 'run', 'unsettled');
  return row !== undefined && history.body(row).isLimit === true ? history.why(row) : undefined;
}

/** Returns why the run was aborted, if its traffic exceeded the harness's limits. */
export function findFlood(history: History): string | undefined {
  // Earlier releases recorded a flood as misbehavior.
  const rows = [...rowsOfKind(history, 'run', 'unsettled'), ...rowsOfKind(history, 'run', 'misbehaved')];
  const row = rows.find((one) => history.body(one).isFlood === true);
  return row === undefined ? undefined : history.why(row);
}

const ENDINGS: Record<string, number> = { ok: ENDED_OK, fail: ENDED_FAIL, info: ENDED_INFO };
const NOT_A_CLIENT_EVENT = -1;

/** Reads the `at` field of each invocation. Scans the bytes without parsing, because there are many invocations. */
function readTargetNodes(history: History, invokes: Int32Array): Int32Array {
  if (history.header.nodes.length === 0) return new Int32Array(invokes.length).fill(-1);
  const read = createTextFieldReader(history, 'at');
  return invokes.map((row) => {
    const name = read(row);
    return name === undefined ? -1 : history.participantOf(name);
  });
}

/** Returns a function that reads an operation's name. Many checks need only that, so it parses a body at most once. */
function createNameReader(history: History, invokes: Int32Array): (operation: number) => unknown {
  const parse = (operation: number): unknown => history.body(invokes[operation]).do;
  if (history.isParsed) return parse;
  const read = inOwnWords(history) === history ? createTextFieldReader(history, 'do') : undefined;
  let names: unknown[] | undefined;
  return (operation) => {
    names ??= new Array(invokes.length);
    names[operation] ??= read?.(invokes[operation]) ?? parse(operation);
    return names[operation];
  };
}
