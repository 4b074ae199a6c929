import type { NewEvent } from '../event.js';
import type { Header } from '../header.js';
import type { History } from '../history.js';
import type { Recorder } from '../recorder.js';
import { fieldsOf, textOf } from '../spelt.js';
import { HistoryError, LineProblem } from './error.js';
import * as K from './keys.js';
import { IMPOSSIBLE_CLAIM } from './line-writer.js';
import { nameOf } from './names.js';
import { addRow, finishRows } from './rows.js';
import { createRows, type Rows } from './rows-so-far.js';
import type { Scanned } from './scan-line.js';
import type { Texts } from './texts.js';
import { transactionOf } from './transactions.js';

/** A recorder that keeps no file: what it was told is there to be read when it is sealed. */
export interface MemoryRecorder extends Recorder {
  /** The history, as a reader of its file would find it. Throws HistoryError where it would. */
  history(): History;
}

/**
 * Records straight into the columns of a history: no line is written, and none is read again. The reader's own rules put
 * every event in its place; a test holds the two ways against each other.
 */
export function createMemoryRecorder(header: Header, now: () => number): MemoryRecorder {
  const rows = createRows(header, NO_TEXTS);
  const numbers = createNumbers(rows);
  const bodies: (NewEvent['body'] | undefined)[] = [];
  const whys = new Map<number, string>();
  let time = 0;
  let problem: HistoryError | undefined;

  const recorder = {
    // No getter: engines would keep it, and with it the whole run, until they tidy up all their memory.
    count: 0,
    record(event: NewEvent) {
      time = Math.max(time, Math.floor(now()));
      const row = recorder.count++;
      bodies.push(event.body);
      if (event.why !== undefined) whys.set(row, event.why);
      if (problem !== undefined) return row;
      try {
        fill(rows, numbers, row, time, event);
        addRow(rows, NOTHING);
      } catch (error) {
        if (!(error instanceof LineProblem)) throw error;
        // A node may be at work, and would be blamed.
        problem = new HistoryError(header.run, row + 2, error.problem, error.hint);
      }
      return row;
    },
    flush() {},
    seal() {},
    history() {
      if (problem !== undefined) throw problem;
      return { ...finishRows(rows, 'sealed'), ...readerOf(bodies), why: (row: number) => whys.get(row) ?? '' };
    },
  };
  return recorder;
}

type Bodies = Pick<History, 'isParsed' | 'body' | 'bodyText' | 'bodyBytes' | 'bodyStart' | 'bodyLength'>;

function readerOf(bodies: readonly NewEvent['body'][]): Bodies {
  const parsed: (Record<string, unknown> | undefined)[] = [];
  let latest = -1;
  let bytes: Uint8Array = NOTHING;

  function bodyText(row: number): string {
    const body = bodies[row];
    if (body === undefined) return '';
    if (typeof body === 'string') return body;
    return body instanceof Uint8Array ? Buffer.from(body).toString() : textOf(body);
  }
  function bodyBytes(row: number): Uint8Array {
    if (row !== latest) bytes = Buffer.from(bodyText(row));
    latest = row;
    return bytes;
  }
  return {
    isParsed: true,
    bodyText,
    body(row) {
      const body = bodies[row];
      if (body === undefined) return {};
      if (typeof body !== 'string' && !(body instanceof Uint8Array)) return fieldsOf(body);
      parsed[row] ??= JSON.parse(bodyText(row)) as Record<string, unknown>;
      return parsed[row];
    },
    bodyBytes,
    bodyStart: () => 0,
    bodyLength: (row) => bodyBytes(row).length,
  };
}

const NOTHING = new Uint8Array(0);

/** Bodies and reasons stay with the recorder. */
const NO_TEXTS: Texts = { keep: () => 0, keepWhy() {}, chunk: () => NOTHING, text: () => '', why: () => '' };

/** The numbers of names and transactions, by their texts. */
interface Numbers {
  /** By number of key - FIRST_NAME. */
  names: readonly Map<string, number>[];
  transactions: Map<string, number>;
}

function createNumbers({ line }: Rows): Numbers {
  const bySet = new Map(line.sets.map((set) => [set, new Map<string, number>()]));
  return { names: line.sets.map((set) => bySet.get(set)!), transactions: new Map() };
}

/** Puts an event where a scanner would put its line. */
function fill({ line }: Rows, known: Numbers, row: number, time: number, event: NewEvent): void {
  line.numbers[K.I] = row;
  line.numbers[K.T] = time;
  line.present = (1 << K.I) | (1 << K.T);
  putName(line, known, K.V, event.v);
  putName(line, known, K.K, event.k);
  putName(line, known, K.NODE, event.node);
  putName(line, known, K.TO, event.to);
  putName(line, known, K.TYPE, event.type);
  putName(line, known, K.FROM, event.from);
  putNumber(line, K.LIFE, event.life);
  putNumber(line, K.SEQ, event.seq);
  putNumber(line, K.MSG_ID, event.msgId);
  putNumber(line, K.IN_REPLY_TO, event.inReplyTo);
  putNumber(line, K.CLOCK, event.clock);
  putNumber(line, K.CLAIMED_SEQ, orderClaim(event.claimedSeq));
  putNumber(line, K.SEEN, orderClaim(event.seen));
  putNumber(line, K.DELIVERY, event.delivery);
  putNumber(line, K.FROM_LIFE, event.fromLife);
  putNumber(line, K.FROM_SEQ, event.fromSeq);
  putNumber(line, K.OP, event.op);
  putNumber(line, K.FAULT, event.fault);
  if (event.tx === undefined) return;
  line.tx = transactionNumber(line, known, event.tx);
  line.present |= 1 << K.TX;
}

/** A claim that is no safe number stays in the body alone. */
function putNumber(line: Scanned, key: number, value: number | undefined): void {
  if (value === undefined || !Number.isSafeInteger(value)) return;
  line.numbers[key] = value;
  line.present |= 1 << key;
}

function orderClaim(value: number | undefined): number | undefined {
  if (value === undefined || (Number.isSafeInteger(value) && value >= 0 && value < IMPOSSIBLE_CLAIM)) return value;
  return IMPOSSIBLE_CLAIM;
}

function putName(line: Scanned, { names }: Numbers, key: number, text: string | undefined): void {
  if (text === undefined) return;
  const known = names[key - K.FIRST_NAME]!;
  let number = known.get(text);
  if (number === undefined) known.set(text, (number = nameOf(line.sets[key - K.FIRST_NAME]!, text)));
  line.names[key - K.FIRST_NAME] = number;
  line.present |= 1 << key;
}

function transactionNumber(line: Scanned, { transactions }: Numbers, id: string): number {
  let key = transactions.get(id);
  if (key === undefined) transactions.set(id, (key = transactionOf(line.transactions, id)));
  return key;
}
