import { HARNESS } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { createFieldScanner } from '../../src/history/json/field-scanner.js';
import { createNameInterner } from '../../src/history/json/interner.js';
import { addIfAbsent } from './collections.js';
import { oncePerHistory } from './once-per-history.js';

/** How an operation ended: not at all; answered; provably without effect; nobody knows. */
export const PENDING = 0;
export const ENDED_OK = 1;
export const ENDED_FAIL = 2;
export const ENDED_INFO = 3;

type Fields = Record<string, unknown>;

/** What clients asked, the harness among them, and how that ended: one place an operation, in the order of the invokes. */
export type ClientOperations = ReturnType<typeof readOperations>;

/** All operations of a history. O(rows). */
export const clientOperationsOf: (history: History) => ClientOperations = oncePerHistory(readOperations);

function readOperations(history: History) {
  const { kind, process, tx } = history;
  const endings = Int8Array.from(history.kinds, ({ v, k }) =>
    v === 'client' ? (ENDINGS[k] ?? PENDING) : NOT_A_CLIENT_EVENT,
  );
  // Large logs are little else than operations.
  const invokes = new Int32Array(history.length);
  const end = new Int32Array(history.length);
  const ending = new Uint8Array(history.length);
  const byEnd = new Int32Array(history.length);
  const isRepeated = new Uint8Array(history.length);
  const seenTx = new Set<number>();
  let count = 0;
  let ended = 0;
  /** By process: its operation; a client has no second one open. */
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
  const isHarness = Uint8Array.from(history.processes, ({ participant }) => Number(participant === HARNESS));
  const session = invoke.map((row) => process[row]);
  return {
    count,
    /** The life of its client: a session. */
    session,
    /** Rows of the invoke and of the end, -1 where it has none. */
    invoke,
    end: end.subarray(0, count),
    ending: ending.subarray(0, count),
    /** The node asked, as a participant; -1 where the client does not say. */
    at: readTargetNodes(history, invoke),
    /**
     * Whether its transaction had been asked for before. What it is answered may be the answer of old: it is no read of the
     * state at that time, and the write was perhaps made long before.
     */
    isRepeated: isRepeated.subarray(0, count),
    /** Places of those that ended, in the order of their ends. */
    byEnd: byEnd.subarray(0, ended),
    client: (operation: number) => history.processes[session[operation]].participant,
    isHarness: (operation: number) => isHarness[session[operation]] === 1,
    /** The arguments, and what an `ok` tells; `{}` where there is nothing. Fresh objects each time. */
    args: (operation: number): Fields => history.body(invoke[operation]),
    result: (operation: number): Fields => (ending[operation] === ENDED_OK ? history.body(end[operation]) : {}),
  };
}

const ENDINGS: Record<string, number> = { ok: ENDED_OK, fail: ENDED_FAIL, info: ENDED_INFO };
/** No event of a client. */
const NOT_A_CLIENT_EVENT = -1;

/** The nodes that invokes say they ask. Read off the bytes, for they are many. */
function readTargetNodes(history: History, invokes: Int32Array): Int32Array {
  if (history.header.nodes.length === 0) return new Int32Array(invokes.length).fill(-1);
  const fields = createFieldScanner(history, ['at']);
  const names = createNameInterner();
  const participants: number[] = [];
  return invokes.map((row) => {
    const offset = fields.scan(row) ? fields.offsets[0] : -1;
    const name = offset < 0 ? -1 : names.at(fields.bytes(), offset);
    if (name < 0) return -1;
    participants[name] ??= history.participantOf(names.list[name]);
    return participants[name];
  });
}
