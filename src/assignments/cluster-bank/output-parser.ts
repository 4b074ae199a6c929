import type { UnreadLine } from '../unread-lines.js';
import { createBalanceReader, mentionsBalance, type TokenizedLine } from './grammar/balance-reader.js';
import { toLogicalLines } from './grammar/logical-lines.js';
import { looksLikeResult } from './grammar/result-likeness.js';
import { isMarkToken, type OutputContext, type OutputToken, tokenizeOutputLine } from './grammar/tokens.js';
import { findLineTransfers } from './grammar/transfer-line.js';
import { createTransferReader } from './grammar/transfer-reader.js';
import { type PrintedLog, parsePrintedLog } from './log-parser.js';
import type { ClusterOutputLine } from './output-line.js';
import { createReshardParser, type ReshardParserContext } from './reshard-parser.js';
import { parseTransferStatus } from './transfer-status.js';
import type { TransferTuple } from './transfer-tuple.js';

export type { ClusterOutputLine };

export interface ParsedClusterOutput {
  lines: ClusterOutputLine[];
  /** The lines that look like results but are not fully understood. */
  unread: UnreadLine[];
}

const SUMMARY = /^\W*(\d+) done, (\d+) failed\b/i;
const NODE_COMMAND = /^\W*(?:[FR]\s*\(\s*[ns]?\d+\s*\)|LF)\W*$/i;
/** The history already allows a queued transfer to commit later, and the balances show whether it did. */
const LATE_COMMIT = /^Late commit of queued transfer /;
const MENU_ENTRY = /^\W*\d\s*[-.):\]]+\s*\p{L}[^\d:=]*$/u;
/** A line such as "Press Enter to run set 2" comes before the prints of set 1 may have ended. */
const ANNOUNCES_SET = /\b(?:press|continue|next|proceed|enter)\b|\?/i;

/**
 * Parses an assignment output. Every line is understood, is ignored because it cannot be a result, or is returned as
 * unread. Without `resharding`, triplets are not recognized.
 */
export function parseClusterOutput(
  text: string,
  context: OutputContext,
  resharding?: ReshardParserContext,
): ParsedClusterOutput {
  const written = text.replace(/^\uFEFF/, '').split(/\r\n|\n|\r/);
  const lines: ClusterOutputLine[] = [];
  const unread = new Map<number, UnreadLine>();
  const emit = (line: ClusterOutputLine) => void lines.push(line);
  const reportUnread = (line: number, why: string) => void unread.set(line, { line, why, text: written[line - 1] });
  const balances = createBalanceReader(context, emit, reportUnread);
  const transfers = createTransferReader(context, emit, reportUnread);
  const moves =
    resharding &&
    createReshardParser(resharding, (print) => {
      balances.close();
      emit({ kind: 'reshard', print, line: print.line });
    });
  /** The echoed command whose output is being read, if that is neither PrintBalance nor PrintDB. */
  let section: 'log' | 'moves' | 'unchecked' | undefined;
  /** In a log that has one entry per line, the node's log so far. */
  let openLog: PrintedLog | undefined;
  let currentSet: number | undefined;

  function startSection(next?: typeof section): void {
    balances.close();
    transfers.close();
    [section, openLog] = [next, undefined];
  }

  /** Reads the lines that have one fixed format. */
  function readFixedFormat({ text, line }: TokenizedLine): boolean {
    // `n1: (empty)` is a row of PrintDB if the output says so, or has just shown one.
    const isInTable = balances.expectsBalances() || balances.lastLine() !== undefined;
    const isRow =
      !/\d.*\d/.test(text.replace(/^\D*\d+/, '0')) && section !== 'log' && (isInTable || !context.requestsLogs);
    const log = isRow && /empty/i.test(text) ? undefined : parsePrintedLog(text.trim(), normalizeAccount);
    const [, done, failed] = SUMMARY.exec(text) ?? [];
    if (log === undefined && done === undefined && !NODE_COMMAND.test(text) && !LATE_COMMIT.test(text)) return false;
    startSection(log && 'log');
    if (log !== undefined) emit({ kind: 'log', ...log, line });
    else if (done !== undefined) emit({ kind: 'count', done: Number(done), failed: Number(failed), line });
    if (log !== undefined || done !== undefined) moves?.close();
    return true;
  }

  /** Acts on a set's heading or an echoed command. Results may follow on the same line. */
  function readTitle({ text, tokens, line }: TokenizedLine): void {
    const set = tokens.find(({ kind }) => kind === 'set');
    if (set !== undefined && set.value !== currentSet && !ANNOUNCES_SET.test(text)) {
      startSection();
      moves?.close();
      currentSet = set.value;
      emit({ kind: 'set', name: String(set.value), line });
    }
    const commands = tokens.filter(({ kind }) => kind === 'command');
    // A line with several commands is a menu.
    if (new Set(commands.map(({ text }) => text)).size !== 1) {
      if (commands.length === 0 && /^\W*data ?store\b/i.test(text)) startSection('log');
      return;
    }
    const name = commands[0].text;
    if (name === 'balance' || name === 'db' || name === 'database') {
      transfers.close();
      moves?.close();
      section = undefined;
      balances.open(name === 'balance' ? 'balance' : 'db');
    } else startSection(name === 'log' || name === 'datastore' ? 'log' : 'unchecked');
  }

  function readTransfers(source: TokenizedLine): boolean {
    const { text, tokens, line, indent } = source;
    const status = parseTransferStatus(text, text);
    const found = findLineTransfers(tokens, status !== 'unclear' || section === 'log', context);
    const node = tokens.find(({ kind }) => kind === 'node');
    const hasSlot = tokens.some(({ kind }) => kind === 'slot');
    if (found.transfers.length === 0) {
      const isLogHeading = section === 'log' && node !== undefined && !tokens.some(({ kind }) => kind === 'number');
      if (isLogHeading) openLog = addLog(node.value, [], line);
      return false;
    }
    // A view repeats log entries.
    if (section === 'unchecked' && hasSlot) return true;
    const isEntry = section === 'log' && (hasSlot || indent > 0 || status === 'unclear');
    if (isEntry && openLog !== undefined && !startsWithNode(tokens))
      for (const transfer of found.transfers) openLog.entries.push({ ...transfer, isChosen: false });
    else if (startsWithNode(tokens) && (section === 'log' || found.transfers.length > 1))
      addLog(node!.value, found.transfers, line);
    else if (found.hasOtherNumbers) reportUnread(line, 'shows a transfer and a number whose meaning is not known');
    else if (found.transfers.length > 1 && status !== 'unclear') reportUnread(line, 'shows several transfers');
    else {
      balances.close();
      [section, openLog] = [undefined, undefined];
      moves?.close();
      moves?.noteTransfer(text);
      for (const transfer of found.transfers) transfers.read(transfer, status, source);
    }
    return true;
  }

  function addLog(node: number, entries: readonly TransferTuple[], line: number): PrintedLog {
    balances.close();
    const log = { kind: 'log' as const, node, line, entries: entries.map((entry) => ({ ...entry, isChosen: false })) };
    emit(log);
    return log;
  }

  function readBalances(source: TokenizedLine): boolean {
    const hasNumber = source.tokens.some(({ kind }) => kind === 'number');
    // Logs and statuses have node headings too.
    const hasOwnRows = section === 'log' || section === 'unchecked';
    if (hasOwnRows && !hasNumber && !mentionsBalance(source.tokens)) return false;
    if (!balances.read(source)) return false;
    if (hasNumber) {
      section = undefined;
      transfers.close();
      moves?.close();
    }
    return true;
  }

  function readLine(source: TokenizedLine): void {
    const { text, tokens, line } = source;
    if (moves?.read(text, line) === true || /reshard/i.test(text)) {
      startSection('moves');
      if (!mentionsBalance(tokens)) return;
    }
    if (readFixedFormat(source) || (MENU_ENTRY.test(text) && !balances.expectsBalances())) return;
    readTitle(source);
    if (readTransfers(source) || readBalances(source)) return;
    const isAtBalances = balances.expectsBalances() || balances.lastLine() === line - 1;
    if (section === undefined && !isAtBalances && transfers.readOutcome(source)) return;
    const position = section === 'unchecked' || section === 'moves' ? 'unchecked' : isAtBalances ? 'balances' : 'other';
    // A read may fail. The converter decides whether it had to succeed.
    const isFailedRead = !/\d.*[:=].*\d/.test(text.replace(/account \d+/, '')) && isFailure(text);
    if (looksLikeResult(tokens, position, context) && !(isFailedRead && isReadOfOneAccount(tokens)))
      reportUnread(line, 'looks like a result, but cannot be read');
  }

  for (const [index, text] of toLogicalLines(written).entries()) {
    const indent = text.search(/\S/);
    if (indent >= 0) readLine({ text, line: index + 1, indent, tokens: tokenizeOutputLine(text, context) });
  }
  balances.close();
  moves?.close();
  return { lines, unread: [...unread.values()].sort((a, b) => a.line - b.line) };
}

function startsWithNode(tokens: readonly OutputToken[]): boolean {
  return tokens.find(({ kind }) => kind !== 'mark')?.kind === 'node';
}

function isFailure(text: string): boolean {
  return ['failed', 'queued'].includes(parseTransferStatus(text, ''));
}

/** Whether the line's only number stands where an account does, as in `Balance(41): no quorum`. */
function isReadOfOneAccount(tokens: readonly OutputToken[]): boolean {
  return tokens.every(
    ({ kind }, at) =>
      kind !== 'number' || isMarkToken(tokens[at - 1], '(') || /^(?:of|for|read|account)$/.test(tokens[at - 1]?.text),
  );
}

/** Splits lines into tables. A new table starts when a node's row repeats. */
export function splitTables(printed: readonly ClusterOutputLine[]): ClusterOutputLine[][] {
  const tables: ClusterOutputLine[][] = [[]];
  let nodes = new Set<number>();
  for (const parsed of printed) {
    if (parsed.kind === 'table-row' && nodes.has(parsed.node)) {
      tables.push([]);
      nodes = new Set();
    }
    if (parsed.kind === 'table-row') nodes.add(parsed.node);
    tables.at(-1)!.push(parsed);
  }
  return tables;
}

/** Converts a letter to an account number (A is 1) and removes leading zeros. */
function normalizeAccount(text: string): string {
  if (/^[a-z]$/i.test(text)) return String(text.toLowerCase().charCodeAt(0) - 96);
  return /^\d+$/.test(text) ? String(Number(text)) : text;
}
