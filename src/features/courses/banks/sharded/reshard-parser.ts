import { parseTransferStatus } from '../../reader/transfer-status.js';

/** A triplet in an assignment output. Clusters are indexes from 0, and may not exist. */
export interface PrintedMove {
  account: string;
  from: number;
  to: number;
  line: number;
  /** Whether the line says that the move failed or was left out. */
  hasFailed: boolean;
}

/** What a program printed for one PrintReshard or ExecuteReshard. */
export interface PrintedReshard {
  line: number;
  /** The command that the output echoes before it, if any. */
  command?: 'print' | 'execute';
  moves: PrintedMove[];
  /** The number of moves according to a summary line. */
  statedCount?: number;
  /** The first line that looks like a triplet but cannot be parsed. */
  malformedLine?: number;
  /** The first line that says that triplets are left out, such as "... and 2 more". */
  ellipsisLine?: number;
  /** The first line that reports a crash or an error of the command. */
  errorLine?: number;
  /** Whether a line says that something failed, without saying which moves. */
  mentionsFailure?: boolean;
}

/** What the parser needs to know about the input, to distinguish a triplet `(11, 1, 2)` from a transfer. */
export interface ReshardParserContext {
  clusters: number;
  requestsResharding: boolean;
  hasTransfer(from: string, to: string, amount: number): boolean;
}

const CLUSTER = `["']?(?:(?:cluster|shard|group|[cgd])[ _#-]?)?(\\d{1,3})["']?`;
const NAMED_CLUSTER = '(?:cluster|shard|group|[cgd])[ _#-]?(\\d{1,3})';
const TRIPLET = new RegExp(`[([]\\s*["']?(\\d{1,9})["']?\\s*[,;]\\s*${CLUSTER}\\s*[,;]\\s*${CLUSTER}\\s*[)\\]]`, 'gi');
/** `41: c1 -> c2`, `move item 41 from cluster 1 to cluster 2` or `41, c1, c2`. */
const SPELLED_OUT_MOVE = new RegExp(
  `^\\W*(?:(?:mov|migrat)[a-z]*\\W+)?(?:(?:item|account)\\W*)?(?<![([]\\s*-)(\\d{1,9})[\\s:,]+(?:(?:mov|migrat)[a-z]* )?(?:from )?${NAMED_CLUSTER}\\s*(?:-+>|→|=>|to|,)\\s*${NAMED_CLUSTER}\\b`,
  'giu',
);
const LOOKS_LIKE_TRIPLET = /\(\s*[\w.'"+-]*\s*,\s*["']?(?:cluster|shard|[cg]) ?-?\d|\(\s*-\d+\s*,\s*\d\s*,\s*\d\s*\)/i;
const STATED_COUNT =
  /^\W*(\d[\d,]*) moves?\b|^\W*(?:(?:total|number of|proposed|recommended|suggested) )*moves\s*[:=]\s*(\d[\d,]*)\s*$/i;
/** Counts that are recognized only in a resharding print: `Plan (3 moves)`, `Moving 3 items`, `Items to move: 3`. */
const COUNTS_IN_PRINT = [
  /^\D*(\d[\d,]*) (?:\w+ )?(?:moves?|migrations?|(?:items?|accounts?) (?:to (?:be )?)?(?:mov|migrat)\w+)\b/i,
  /^\D*\b(?:mov|migrat|relocat)\w+ (\d[\d,]*) (?:data )?(?:items?|accounts?)\D*$/i,
  /^\D*\b(?:moves|migrations|to move|moved)\s*[:=(]\s*(\d[\d,]*)(?: total)?\W*$/i,
];
const LIMIT = /\b(?:max\w*|limit\w*|at most|up to|budget|candidates?|considered|evaluated)\b/i;
const ELLIPSIS =
  /^\s*(?:\.{3}|…)\s*$|\b\d+ (?:more|others?)\b|\b(?:truncated|omitted)\b|\bshowing (?:the )?(?:first|top)\b|\b(?:first|top) \d+\b/i;
const ERROR =
  /^\W*(?:error|fatal)\b|[a-z]Error\b|exception|traceback|\bcrash|\bpanic|not implemented|reshard\w* (?:has )?failed/i;
const PARTLY_MOVED = /\b(\d[\d,]*) ?(?:of|out of|\/) ?(?!\1\b)\d/;
const NO_MOVES =
  /\bno (?:\w+ ){0,2}(?:moves?|migrations?|resharding)\b|\bnothing to (?:move|migrate|reshard)|already optimal|^\W*\[\s*\]\W*$/i;
/** Logs and views list transfers as tuples too. */
const LOG_LINE = /^\W*(?:n|s|node|server)\s*#?\d|\b(?:seq|txn|ballot)\b|<\s*\d+\s*,/i;
const ECHO = /(print|execute)[ _]?reshard/i;

/**
 * Collects the triplets of an output into one PrintedReshard per command. `onStart` receives each of them at its first
 * triplet or count, and it is complete once `close` has been called.
 */
export function createReshardParser(context: ReshardParserContext, onStart: (printed: PrintedReshard) => void) {
  /** Set from a line that mentions resharding until a line about something else. */
  let section: Omit<PrintedReshard, 'line' | 'moves'> | undefined;
  /** The print that the section's heading ended. The heading may be its summary, as in "Resharding done: 2 moves". */
  let previous: PrintedReshard | undefined;
  let headingLine = 0;
  let current: PrintedReshard | undefined;
  /** The wording of the line that first showed each triplet. */
  const wordings = new Map<string, string>();
  const transferWordings = new Set<string>();

  function start(line: number): PrintedReshard {
    if (current === undefined) {
      current = { ...section, line, moves: [] };
      onStart(current);
    }
    return current;
  }

  function close(): void {
    if (current === undefined && previous !== undefined) Object.assign(previous, { ...section, ...previous });
    else if (section?.statedCount !== undefined) start(headingLine);
    if (current?.moves.some(({ from, to }) => from < 0 || to < 0) === true)
      // The program numbers its clusters from 0.
      current.moves = current.moves.map((move) => ({ ...move, from: move.from + 1, to: move.to + 1 }));
    section = undefined;
    current = undefined;
    previous = undefined;
    wordings.clear();
  }

  function isTriplet([tuple, account, from, to]: RegExpMatchArray, text: string): boolean {
    if (/[a-z]/i.test(tuple)) return true;
    if (transferWordings.has(wordingOf(text)) && section === undefined) return false;
    const hasStatus = parseTransferStatus(text, text) !== 'unclear';
    const isInSection = section !== undefined || current !== undefined;
    if (context.hasTransfer(account, from, Number(to)))
      return isInSection && !hasStatus && !transferWordings.has(wordingOf(text));
    const highest = Math.max(Number(from), Number(to));
    if (isInSection) return highest <= context.clusters || (!hasStatus && highest < 10);
    return context.requestsResharding && !hasStatus && highest <= context.clusters;
  }

  function addMove([, name, from, to]: RegExpMatchArray, text: string, line: number): void {
    const { moves } = start(line);
    const account = String(Number(name));
    const key = `${account} ${from} ${to}`;
    const hasFailed = parseTransferStatus(text, '') === 'failed';
    // Some programs list a move and later report on it in other words. That is not a duplicate.
    if ((wordings.get(key) ?? wordingOf(text)) !== wordingOf(text)) {
      if (hasFailed) for (const move of moves) move.hasFailed ||= move.account === account;
      return;
    }
    wordings.set(key, wordingOf(text));
    moves.push({ account, from: Number(from) - 1, to: Number(to) - 1, line, hasFailed });
  }

  function readHeading(text: string, line: number): void {
    const echoed = ECHO.exec(text)?.[1].toLowerCase() as PrintedReshard['command'];
    if (echoed === undefined && (current?.moves.length ?? 0) === 0) section ??= {};
    else {
      const ended = current;
      close();
      section = echoed === undefined ? {} : { command: echoed };
      if (echoed === undefined) previous = ended;
    }
    headingLine = line;
  }

  /** Notes what a line says about the open print as a whole. */
  function readRemark(text: string, line: number, hasMoves: boolean): void {
    const print = current ?? section;
    if (print === undefined || LOG_LINE.test(text)) return;
    if (ELLIPSIS.test(text)) print.ellipsisLine ??= line;
    if (hasMoves) return;
    const isFailure = parseTransferStatus(text, '') === 'failed' && !NO_MOVES.test(text);
    if (isFailure || PARTLY_MOVED.test(text) || /fail|abort|roll(?:ed|ing)? ?back/i.test(text))
      print.mentionsFailure = true;
    if (ERROR.test(text)) print.errorLine ??= line;
    if (isFailure || LIMIT.test(text) || /\d+ (?:more|other)/i.test(text)) return;
    const count = COUNTS_IN_PRINT.map((pattern) => pattern.exec(text)?.[1]).find((found) => found !== undefined);
    if (count === undefined) return;
    print.statedCount ??= parseCount(count);
    if (parseCount(count) === 0 && previous?.command !== 'execute') start(line);
  }

  return {
    /** Returns true if the line is part of a resharding print. */
    read(text: string, line: number): boolean {
      const isHeading = /reshard/i.test(text);
      if (isHeading && (ECHO.test(text) || !/\d.*\d.*\d/.test(text))) readHeading(text, line);
      const triplets = LOG_LINE.test(text) ? [] : [...text.matchAll(TRIPLET)].filter((match) => isTriplet(match, text));
      const matches = triplets.length > 0 ? triplets : [...text.matchAll(SPELLED_OUT_MOVE)];
      // One line may hold a whole list.
      for (const match of matches) addMove(match, matches.length === 1 ? text : '', line);
      const isMalformed = triplets.length > 0 && LOOKS_LIKE_TRIPLET.test(text.replace(TRIPLET, ''));
      if (isMalformed) start(line).malformedLine ??= line;
      readRemark(text, line, matches.length > 0);
      if (matches.length > 0) return true;
      if (section === undefined && current === undefined && !context.requestsResharding) return false;
      const [, before, after] = STATED_COUNT.exec(text) ?? [];
      const count = before ?? after;
      if (count !== undefined) start(line).statedCount = parseCount(count);
      else if (NO_MOVES.test(text) && (section !== undefined || /\w/.test(text))) {
        const print = start(line);
        if (ERROR.test(text) || /fail|abort/i.test(text)) print.errorLine ??= line;
      } else if (LOOKS_LIKE_TRIPLET.test(text)) start(line).malformedLine ??= line;
      else return false;
      return true;
    },
    /** Call for each line that shows a transfer. */
    noteTransfer: (text: string) => void transferWordings.add(wordingOf(text)),
    close,
  };
}

function parseCount(digits: string): number {
  return Number(digits.replaceAll(',', ''));
}

/** Returns a line without its numbers and spacing. */
function wordingOf(text: string): string {
  return text.replace(/[\d\s+-]+/g, '');
}
