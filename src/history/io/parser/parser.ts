import { isUtf8 } from 'node:buffer';
import type { Header } from '../../header.js';
import type { History } from '../../history.js';
import { addScannedEvent, finishColumns, reserveRows } from '../builder/add-event.js';
import { type ColumnBuilder, createColumnBuilder } from '../builder/state.js';
import { createTextStore } from '../builder/text-store.js';
import { HistoryError, LineError } from '../errors.js';
import { HISTORY_LIMITS } from '../limits.js';
import { endOfBlocks, endsInCheckpoint, findCheckpointBlock, isCheckpointAt, verifyBlock } from './blocks.js';
import { parseHeader } from './header-line.js';
import { lineTooLongError, scanEventLine } from './scan-line.js';
import { scanRecordedLine } from './scan-recorded.js';

/** Reads a history piece by piece. */
export interface HistoryParser {
  /**
   * Takes what it can of [from, to) and answers where it stopped; the rest must come again, with more behind it. At
   * `to` a newline must stand, though it is none of the history's. `last`: nothing comes after this.
   */
  parse(bytes: Buffer, from: number, to: number, isLast: boolean): number;
  finish(): History;
}

/**
 * `size`: bytes of all pieces together. `whole`: all of them, when they stay in memory. A sealed history is taken
 * block by block, each verified before anything that was read in it is believed; others line by line.
 */
export function createHistoryParser(name: string, size: number, wholeFile?: Uint8Array): HistoryParser {
  const texts = createTextStore(wholeFile);
  let builder: ColumnBuilder | undefined;
  let header: Header | LineError | undefined;
  /** Number of the next line, from 1. */
  let lineNumber = 1;
  let ending: History['ending'] = 'torn';
  let checkpoints = 0;
  let bytesDone = 0;

  function fail(line: HistoryError['line'], problem: string, hint: string): never {
    throw new HistoryError(name, line, problem, hint);
  }

  /** Looks at the header, which in a sealed history is not believed before its block is verified. */
  function peekHeader(bytes: Buffer, from: number, to: number, isLast: boolean): boolean {
    const newline = bytes.indexOf(10, from);
    if (bytes[from] === 123 && (newline >= to || newline - from > HISTORY_LIMITS.headerBytes)) {
      if (to - from > HISTORY_LIMITS.headerBytes) {
        fail(
          1,
          `its first line has more than ${HISTORY_LIMITS.headerBytes} bytes`,
          'that is more than a header may have',
        );
      }
      if (!isLast) return false;
    }
    try {
      header = parseHeader(bytes, from, Math.min(newline + 1, to));
    } catch (error) {
      if (!(error instanceof LineError)) throw error;
      header = error;
    }
    return true;
  }

  function acceptHeader(bytes: Buffer, from: number): number {
    const parsed = header!;
    if (parsed instanceof LineError) fail(1, parsed.problem, parsed.hint);
    builder = createColumnBuilder(parsed as Header, texts);
    lineNumber = 2;
    return bytes.indexOf(10, from) + 1;
  }

  /** Takes whole lines. */
  function parseLines(bytes: Buffer, from: number, to: number): void {
    let p = from;
    if (builder === undefined) p = acceptHeader(bytes, p);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const { line } = builder!;
    const allowsBlankLines = ending === 'unsealed';
    try {
      for (; p < to; lineNumber++) {
        if (allowsBlankLines && isBlank(bytes, p)) {
          p = bytes.indexOf(10, p) + 1;
        } else {
          p = scanEventLine(bytes, view, p, line);
          addScannedEvent(builder!, bytes);
        }
      }
    } catch (error) {
      if (error instanceof LineError) fail(lineNumber, error.problem, error.hint);
      throw error;
    }
    recordProgress(to - from);
  }

  function recordProgress(bytes: number): void {
    bytesDone += bytes;
    const { count, columns } = builder!;
    if (count * 2 > columns.capacity) reserveRows(builder!, Math.min((count * size * 1.03) / bytesDone, count * 64));
  }

  function parseBlocks(bytes: Buffer, from: number, until: number, isLast: boolean): number {
    // A seal whose newline alone is missing has all that was recorded before it.
    const to = isLast && endsInCheckpoint(bytes, from, until) ? until + 1 : until;
    const end = endOfBlocks(bytes, from, to);
    let p = from;
    while (p < end && ending !== 'sealed') p = parseBlock(bytes, p, end);
    if (ending === 'sealed') {
      for (; p < to; p = bytes.indexOf(10, p) + 1) {
        if (!isBlank(bytes, p))
          fail(lineNumber, 'there is something after the seal', 'the seal is the last line of a history');
      }
      return until;
    }
    if (header instanceof LineError) acceptHeader(bytes, p);
    if (isLast) parseTornTail(bytes, p, to);
    else if (to - p > HISTORY_LIMITS.blockBytes) {
      fail(
        lineNumber,
        `no checkpoint in ${HISTORY_LIMITS.blockBytes} bytes`,
        'a sealed history has one every 1,000 events',
      );
    }
    return isLast ? until : p;
  }

  /** Takes a block and verifies it; a line that makes no sense in a block that is damaged is nobody's mistake. */
  function parseBlock(bytes: Buffer, from: number, end: number): number {
    const first = lineNumber;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    let p = from;
    try {
      if (builder === undefined) p = acceptHeader(bytes, p);
      const { line } = builder!;
      for (; !isCheckpointAt(bytes, p); lineNumber++) {
        // The checkpoint that is to come is longer than what scanRecorded looks at behind a line.
        const next = scanRecordedLine(bytes, view, p, line);
        p = next >= 0 ? next : scanEventLine(bytes, view, p, line);
        addScannedEvent(builder!, bytes);
      }
    } catch (error) {
      const block = findCheckpointBlock(bytes, from, end)!;
      const isCorrupt = verifyBlock(bytes, from, block, checkpoints + 1) === undefined;
      if (isCorrupt) failCorrupt(first, first + countLines(bytes, from, block.end) - 1);
      if (error instanceof LineError) fail(lineNumber, error.problem, error.hint);
      throw error;
    }
    const block = { checkpoint: p, end: bytes.indexOf(10, p) + 1 };
    const checkpoint = verifyBlock(bytes, from, block, ++checkpoints);
    if (checkpoint === undefined || checkpoint.events !== builder!.count) return failCorrupt(first, lineNumber);
    if (checkpoint.settled !== undefined) ending = 'sealed';
    lineNumber++;
    recordProgress(block.end - from);
    return block.end;
  }

  /** What stands behind the last checkpoint of a torn history: nothing vouches for it, but a tear has one place. */
  function parseTornTail(bytes: Buffer, from: number, to: number): void {
    if (to === from) return;
    const end = bytes.lastIndexOf(10, to - 1) + 1;
    const first = lineNumber;
    if (end <= from) {
      if (builder === undefined) acceptHeader(bytes, from);
      return;
    }
    const lines = countLines(bytes, from, end);
    if (isSealWithCorruptNewline(bytes.subarray(from, to))) failCorrupt(first, first + lines);
    try {
      if (!isUtf8(bytes.subarray(from, end))) fail(first, 'this is not UTF-8', 'histories are UTF-8');
      parseLines(bytes, from, end);
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      failCorrupt(first, first + lines - 1, ` (line ${error.line}: ${error.problem})`);
    }
  }

  /** Whether only the last byte, the newline of the seal, was changed: that is no tear. */
  function isSealWithCorruptNewline(tail: Uint8Array): boolean {
    const repaired = Buffer.from(tail);
    repaired[repaired.length - 1] = 10;
    const block = findCheckpointBlock(repaired, 0, repaired.length);
    return block !== undefined && verifyBlock(repaired, 0, block, checkpoints + 1) !== undefined;
  }

  function failCorrupt(first: number, last: number, detail = ''): never {
    const hint = 'these lines are not what the recorder wrote; take another copy of the file';
    return fail([first, last], `lines ${first} to ${last} are damaged${detail}`, hint);
  }

  /** Takes lines of a history that was written by hand or imported. */
  function parseUnsealed(bytes: Buffer, from: number, to: number, isLast: boolean): number {
    if (to === from) return from;
    // The last line may go without a newline of its own.
    const end = isLast && to > from ? (bytes[to - 1] === 10 ? to : to + 1) : bytes.lastIndexOf(10, to - 1) + 1;
    if (to - Math.max(end, from) > HISTORY_LIMITS.lineBytes)
      fail(lineNumber, lineTooLongError().problem, lineTooLongError().hint);
    if (end <= from) return from;
    if (!isUtf8(bytes.subarray(from, end))) {
      for (let p = from; p < end; lineNumber++) {
        const next = bytes.indexOf(10, p) + 1;
        if (!isUtf8(bytes.subarray(p, next))) fail(lineNumber, 'this is not UTF-8', 'histories are UTF-8');
        p = next;
      }
    }
    parseLines(bytes, from, end);
    return Math.min(end, to);
  }

  return {
    parse(bytes, from, to, isLast) {
      if (header === undefined && !peekHeader(bytes, from, to, isLast)) return from;
      if (!(header instanceof LineError) && !header!.sealed) {
        ending = 'unsealed';
        return parseUnsealed(bytes, from, to, isLast);
      }
      return parseBlocks(bytes, from, to, isLast);
    },
    finish: () => finishColumns(builder!, ending),
  };
}

function countLines(bytes: Buffer, from: number, to: number): number {
  let lines = 0;
  for (let p = bytes.indexOf(10, from); p >= 0 && p < to; p = bytes.indexOf(10, p + 1)) lines++;
  return lines;
}

/** Whether there is nothing but space before the next newline. */
function isBlank(bytes: Buffer, from: number): boolean {
  let p = from;
  while (bytes[p] === 32 || bytes[p] === 9 || bytes[p] === 13) p++;
  return bytes[p] === 10;
}
