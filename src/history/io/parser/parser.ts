import { isUtf8 } from 'node:buffer';
import type { Header } from '../../header.js';
import type { History } from '../../history.js';
import { addScannedEvent, finishColumns, reserveRows } from '../builder/add-event.js';
import { type ColumnBuilder, createColumnBuilder } from '../builder/state.js';
import type { TextStore } from '../builder/text-store.js';
import { HistoryError, LineError } from '../errors.js';
import { HISTORY_LIMITS } from '../limits.js';
import { endOfBlocks, endsInCheckpoint, findCheckpointBlock, isCheckpointAt, verifyBlock } from './blocks.js';
import { parseHeader } from './header-line.js';
import { lineTooLongError, scanEventLine } from './scan-line.js';
import { scanRecordedLine } from './scan-recorded.js';

/** A streaming parser for a history. */
export interface HistoryParser {
  /**
   * Parses as much of [from, to) as possible and returns the offset where it stopped. The caller must pass the rest
   * again, followed by more data. `bytes[to]` must be a newline, as a sentinel. `isLast` marks the end of the input.
   */
  parse(bytes: Buffer, from: number, to: number, isLast: boolean): number;
  finish(): History;
}

/**
 * Creates a parser for an input of `size` bytes. Bodies go to `texts`. A sealed history is
 * parsed block by block, and a block's contents count only after its checksum matches. An unsealed one is parsed line
 * by line.
 */
export function createHistoryParser(name: string, size: number, texts: TextStore): HistoryParser {
  let builder: ColumnBuilder | undefined;
  let header: Header | LineError | undefined;
  /** The 1-based number of the next line. */
  let lineNumber = 1;
  let ending: History['ending'] = 'torn';
  let checkpoints = 0;
  let bytesDone = 0;

  function fail(line: HistoryError['line'], problem: string, hint: string): never {
    throw new HistoryError(name, line, problem, hint);
  }

  /**
   * Parses the header and returns false if more input is needed. An error is kept for later, because the cause may be a
   * corrupt block.
   */
  function peekHeader(bytes: Buffer, from: number, to: number, isLast: boolean): boolean {
    const newline = bytes.indexOf(10, from);
    if (bytes[from] === 123 && (newline >= to || newline - from > HISTORY_LIMITS.headerBytes)) {
      if (to - from > HISTORY_LIMITS.headerBytes) {
        fail(1, 'the header line is too long', `the limit is ${HISTORY_LIMITS.headerBytes} bytes`);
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

  /** Parses complete lines, without checkpoints. */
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

  /** Estimates the total number of events from the bytes read so far, and grows the columns to fit. */
  function recordProgress(bytes: number): void {
    bytesDone += bytes;
    const { count, columns } = builder!;
    const expected = (count * size) / bytesDone;
    // Growing copies every column, so leave room for the estimate to rise. Unused rows cost no memory.
    if (count * 2 > columns.capacity && expected > columns.capacity)
      reserveRows(builder!, Math.min(expected * 1.25, count * 64));
  }

  function parseBlocks(bytes: Buffer, from: number, until: number, isLast: boolean): number {
    // A seal that lacks only its final newline still proves that the history is complete.
    const to = isLast && endsInCheckpoint(bytes, from, until) ? until + 1 : until;
    const end = endOfBlocks(bytes, from, to);
    let p = from;
    while (p < end && ending !== 'sealed') p = parseBlock(bytes, p, end);
    if (ending === 'sealed') {
      for (; p < to; p = bytes.indexOf(10, p) + 1) {
        if (!isBlank(bytes, p))
          fail(lineNumber, 'unexpected data after the seal', 'the seal must be the last line of a history');
      }
      return until;
    }
    if (header instanceof LineError) acceptHeader(bytes, p);
    rejectLongLastLine(bytes, p, to);
    if (isLast) parseTornTail(bytes, p, to);
    else if (to - p > HISTORY_LIMITS.blockBytes) {
      fail(
        lineNumber,
        `no checkpoint in ${HISTORY_LIMITS.blockBytes} bytes`,
        'a sealed history must have a checkpoint at least every 1,000 events',
      );
    }
    return isLast ? until : p;
  }

  /**
   * Parses and verifies one block. If a line is invalid and the checksum does not match, reports corruption instead.
   */
  function parseBlock(bytes: Buffer, from: number, end: number): number {
    const first = lineNumber;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    let p = from;
    try {
      if (builder === undefined) p = acceptHeader(bytes, p);
      const { line } = builder!;
      for (; !isCheckpointAt(bytes, p); lineNumber++) {
        // A checkpoint follows, and it is longer than the 16 bytes that scanRecordedLine may read past the line.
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

  /**
   * Parses the lines after the last checkpoint of a truncated history. No checksum covers them, but truncation can
   * affect only the last line, so any other error is corruption.
   */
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
      if (!isUtf8(bytes.subarray(from, end))) fail(first, 'invalid UTF-8', 'a history must be encoded in UTF-8');
      parseLines(bytes, from, end);
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      failCorrupt(first, first + lines - 1, ` (line ${error.line}: ${error.problem})`);
    }
  }

  /**
   * Whether the tail is a valid seal whose final newline was changed to another byte. That is corruption, not
   * truncation.
   */
  function isSealWithCorruptNewline(tail: Uint8Array): boolean {
    const repaired = Buffer.from(tail);
    repaired[repaired.length - 1] = 10;
    const block = findCheckpointBlock(repaired, 0, repaired.length);
    return block !== undefined && verifyBlock(repaired, 0, block, checkpoints + 1) !== undefined;
  }

  function failCorrupt(first: number, last: number, detail = ''): never {
    const hint = 'they differ from what was recorded, so get an intact copy of the file';
    return fail([first, last], `lines ${first} to ${last} are corrupt${detail}`, hint);
  }

  /** A line whose end has not been read may already be too long. The header has its own limit. */
  function rejectLongLastLine(bytes: Buffer, from: number, to: number): void {
    if (to - from <= HISTORY_LIMITS.lineBytes) return;
    const start = Math.max(from, bytes.lastIndexOf(10, to - 1) + 1);
    const line = lineNumber + countLines(bytes, from, start);
    if (line > 1 && to - start > HISTORY_LIMITS.lineBytes)
      fail(line, lineTooLongError().problem, lineTooLongError().hint);
  }

  /** Parses the lines of a hand-written or imported history. */
  function parseUnsealed(bytes: Buffer, from: number, to: number, isLast: boolean): number {
    if (to === from) return from;
    // The last line need not end with a newline.
    const end = isLast && to > from ? (bytes[to - 1] === 10 ? to : to + 1) : bytes.lastIndexOf(10, to - 1) + 1;
    if (end < to) rejectLongLastLine(bytes, from, to);
    if (end <= from) return from;
    if (!isUtf8(bytes.subarray(from, end))) {
      for (let p = from; p < end; lineNumber++) {
        const next = bytes.indexOf(10, p) + 1;
        if (!isUtf8(bytes.subarray(p, next))) fail(lineNumber, 'invalid UTF-8', 'a history must be encoded in UTF-8');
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

/** Whether there is only whitespace before the next newline. */
function isBlank(bytes: Buffer, from: number): boolean {
  let p = from;
  while (bytes[p] === 32 || bytes[p] === 9 || bytes[p] === 13) p++;
  return bytes[p] === 10;
}
