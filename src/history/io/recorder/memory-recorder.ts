import type { NewEvent } from '../../event.js';
import type { Header } from '../../header.js';
import type { History } from '../../history.js';
import { parseExactJson } from '../../json/exact-json.js';
import { lazyJsonFields, lazyJsonText } from '../../json/lazy-json.js';
import type { Recorder } from '../../recorder.js';
import { addScannedEvent, finishColumns } from '../builder/add-event.js';
import { type ColumnBuilder, createColumnBuilder } from '../builder/state.js';
import type { TextStore } from '../builder/text-store.js';
import { HistoryError, LineError } from '../errors.js';
import * as K from '../parser/keys.js';
import { listName } from '../parser/name-table.js';
import type { ScannedLine } from '../parser/scan-line.js';
import { internTransactionId } from '../parser/transaction-ids.js';
import { createRecorder } from './jsonl-recorder.js';
import { IMPOSSIBLE_CLAIM } from './line-writer.js';
import { memorySink } from './sinks.js';

/** A recorder that writes no file. After it is sealed, `history` returns what was recorded. */
export interface MemoryRecorder extends Recorder {
  /** Returns the same history that parsing the equivalent file would, and throws the same HistoryError. */
  history(): History;
  /** Returns the equivalent file. */
  serialize(): Uint8Array;
}

/**
 * Creates a recorder that fills the columns of a history directly, without serializing and parsing lines. It uses the
 * parser's column builder, and a test checks that both paths produce the same history.
 */
export function createMemoryRecorder(header: Header, now: () => number): MemoryRecorder {
  const builder = createColumnBuilder(header, NULL_TEXT_STORE);
  const ids = createIdCache(builder);
  const events: NewEvent[] = [];
  const times: number[] = [];
  let outcome = { settled: false };
  let time = 0;
  let firstError: HistoryError | undefined;

  const recorder = {
    // Not a getter: V8 would retain the getter, and with it the whole run, until the next full garbage collection.
    count: 0,
    record(event: NewEvent) {
      time = Math.max(time, Math.floor(now()));
      const row = recorder.count++;
      events.push(event);
      times.push(time);
      if (firstError !== undefined) return row;
      try {
        fillLine(builder, ids, row, time, event);
        addScannedEvent(builder, NO_BYTES);
      } catch (error) {
        if (!(error instanceof LineError)) throw error;
        // Defer the error. Throwing now could unwind through a node's code and be reported as that node's failure.
        firstError = new HistoryError(header.run, row + 2, error.problem, error.hint);
      }
      return row;
    },
    flush() {},
    seal: (sealed: typeof outcome) => void (outcome = sealed),
    serialize() {
      const sink = memorySink();
      const file: Recorder = createRecorder(header, sink, () => times[file.count]!);
      for (const event of events) file.record(event);
      file.seal(outcome);
      return sink.bytes();
    },
    history() {
      if (firstError !== undefined) throw firstError;
      // With a spread, V8 would give each history a hidden class of its own, which slows down every checker.
      return Object.assign(finishColumns(builder, 'sealed'), createBodyAccessors(events), {
        why: (row: number) => events[row]?.why ?? '',
      });
    },
  };
  return recorder;
}

type BodyAccessors = Pick<History, 'isParsed' | 'body' | 'bodyText' | 'bodyBytes' | 'bodyStart' | 'bodyLength'>;

function createBodyAccessors(events: readonly NewEvent[]): BodyAccessors {
  const parsed = new Array<Record<string, unknown> | undefined>(events.length);
  let cachedRow = -1;
  let bytes: Uint8Array = NO_BYTES;

  function bodyText(row: number): string {
    const body = events[row]?.body;
    if (body === undefined) return '';
    if (typeof body === 'string') return body;
    return body instanceof Uint8Array ? Buffer.from(body).toString() : lazyJsonText(body);
  }
  function parseBody(row: number): Record<string, unknown> {
    const body = events[row]?.body;
    if (body === undefined) return {};
    const isText = typeof body === 'string' || body instanceof Uint8Array;
    // A body with an estimated size has only safe integers.
    const fields = isText || body.estimatedSize < 0 ? parseExactJson(bodyText(row)) : lazyJsonFields(body);
    parsed[row] = fields;
    return fields;
  }
  function bodyBytes(row: number): Uint8Array {
    if (row !== cachedRow) bytes = Buffer.from(bodyText(row));
    cachedRow = row;
    return bytes;
  }
  return {
    isParsed: true,
    bodyText,
    body: (row) => parsed[row] ?? parseBody(row),
    bodyBytes,
    bodyStart: () => 0,
    bodyLength: (row) => bodyBytes(row).length,
  };
}

const NO_BYTES = new Uint8Array(0);

/** A store that keeps nothing. The recorder holds the bodies and reasons itself. */
const NULL_TEXT_STORE: TextStore = {
  isSpilled: false,
  store: () => 0,
  storeWhy() {},
  chunk: () => NO_BYTES,
  text: () => '',
  why: () => '',
};

/** The IDs of names and transactions by their text. */
interface IdCache {
  /** Indexed by key ID minus FIRST_NAME_KEY. */
  names: readonly Map<string, number>[];
  transactions: Map<string, number>;
}

function createIdCache({ line }: ColumnBuilder): IdCache {
  const byTable = new Map(line.nameTables.map((table) => [table, new Map(table.list.map((name, id) => [name, id]))]));
  return { names: line.nameTables.map((table) => byTable.get(table)!), transactions: new Map() };
}

/** Fills `builder.line` from an event, as the scanner would from its serialized line. */
function fillLine({ line }: ColumnBuilder, ids: IdCache, row: number, time: number, event: NewEvent): void {
  line.numbers[K.I] = row;
  line.numbers[K.T] = time;
  line.present = (1 << K.I) | (1 << K.T);
  setName(line, ids, K.V, event.v);
  setName(line, ids, K.K, event.k);
  setName(line, ids, K.NODE, event.node);
  setName(line, ids, K.TO, event.to);
  setName(line, ids, K.TYPE, event.type);
  setName(line, ids, K.FROM, event.from);
  setNumber(line, K.LIFE, event.life);
  setNumber(line, K.SEQ, event.seq);
  setNumber(line, K.MSG_ID, event.msgId);
  setNumber(line, K.IN_REPLY_TO, event.inReplyTo);
  setNumber(line, K.CLOCK, event.clock);
  setNumber(line, K.CLAIMED_SEQ, clampOrderClaim(event.claimedSeq));
  setNumber(line, K.SEEN, clampOrderClaim(event.seen));
  setNumber(line, K.DELIVERY, event.delivery);
  setNumber(line, K.FROM_LIFE, event.fromLife);
  setNumber(line, K.FROM_SEQ, event.fromSeq);
  setNumber(line, K.OP, event.op);
  setNumber(line, K.FAULT, event.fault);
  setNumber(line, K.HANDLING, event.handling);
  if (event.tx === undefined) return;
  line.tx = transactionKey(line, ids, event.tx);
  line.present |= 1 << K.TX;
}

/** Omits a value that is not a safe integer, as the line writer does. */
function setNumber(line: ScannedLine, key: number, value: number | undefined): void {
  if (value === undefined || !Number.isSafeInteger(value)) return;
  line.numbers[key] = value;
  line.present |= 1 << key;
}

function clampOrderClaim(value: number | undefined): number | undefined {
  if (value === undefined || (Number.isSafeInteger(value) && value >= 0 && value < IMPOSSIBLE_CLAIM)) return value;
  return IMPOSSIBLE_CLAIM;
}

function setName(line: ScannedLine, { names }: IdCache, key: number, text: string | undefined): void {
  if (text === undefined) return;
  const idsByName = names[key - K.FIRST_NAME_KEY]!;
  let id = idsByName.get(text);
  if (id === undefined) idsByName.set(text, (id = listName(line.nameTables[key - K.FIRST_NAME_KEY]!, text)));
  line.names[key - K.FIRST_NAME_KEY] = id;
  line.present |= 1 << key;
}

function transactionKey(line: ScannedLine, { transactions }: IdCache, id: string): number {
  let key = transactions.get(id);
  if (key === undefined) transactions.set(id, (key = internTransactionId(line.transactions, id)));
  return key;
}
