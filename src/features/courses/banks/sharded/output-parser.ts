import { createAccountPairFinder } from '../../reader/account-pairs.js';
import type { OutputFact, OutputFactOf, TokenizedLine } from '../../reader/facts.js';
import { createOutputReader } from '../../reader/output-reader.js';
import type { OutputContext } from '../../reader/tokens.js';
import { type TransferTuple, transferTupleKey } from '../../reader/transfer-tuple.js';
import { findListingRows, findRowMentions } from './balance-listings.js';
import { type BalanceCell, groupBalanceCells, type RequestedPrints } from './balance-prints.js';
import { type PrintedLog, parsePrintedLog } from './log-parser.js';
import type { ClusterOutputLine, TransferOutputLine } from './output-line.js';
import { findReadLines } from './read-lines.js';
import { createReshardParser, type ReshardParserContext } from './reshard-parser.js';

const SUMMARY = /^\W*(\d+) done, (\d+) failed\b/i;
const NODE_COMMAND = /^\W*(?:[FR]\s*\(\s*[ns]?\d+\s*\)|LF)\W*$/i;
/** The history already allows a queued transfer to commit later, and the balances show whether it did. */
const LATE_COMMIT = /^Late commit of queued transfer /;

/** Collects the facts of an output into transfers, prints and logs. Without `resharding`, triplets are not recognized. */
export function parseClusterOutput(
  sources: readonly TokenizedLine[],
  context: OutputContext & RequestedPrints,
  resharding?: ReshardParserContext,
): { lines: ClusterOutputLine[]; ignored: OutputFactOf<'other'>[] } {
  const lines: ClusterOutputLine[] = [];
  const ignored: OutputFactOf<'other'>[] = [];
  const reader = createOutputReader(context);
  const listingRows = findListingRows(sources, context);
  const pairs = createAccountPairFinder();
  const outcomes = createOutcomeMatcher();
  const moves =
    resharding &&
    createReshardParser(resharding, (print) => {
      closePrint();
      lines.push({ kind: 'reshard', print, line: print.line });
    });
  let cells: BalanceCell[] = [];
  /** The echoed command or title above the cells. */
  let title: OutputFactOf<'section'> | undefined;
  /** In a log that has one entry per line, the node's log so far. */
  let openLog: PrintedLog | undefined;
  /** An echoed command that has no result yet. */
  let unanswered: OutputFactOf<'section'> | undefined;

  function closePrint(): void {
    for (const line of groupBalanceCells(cells, title?.section, context)) lines.push(line);
    [cells, title, openLog] = [[], undefined, undefined];
  }

  function requireAnswer(): void {
    if (unanswered !== undefined)
      lines.push({ kind: 'unread', line: unanswered.line, why: 'asks for balances, but none were found below it' });
    unanswered = undefined;
  }

  /** Reads the lines that have one fixed format. */
  function readFixedFormat({ text, line }: TokenizedLine): boolean {
    // `n1: (empty)` is a row of PrintDB if the output says so, or has just shown one.
    const isInTable = reader.expectsBalances() || cells.length > 0 || !context.requestsLogs;
    const isRow = /^\D*\d+\D*empty\D*$/i.test(text) && reader.section() !== 'log' && isInTable;
    const log = isRow ? undefined : parsePrintedLog(text.trim());
    const [, done, failed] = SUMMARY.exec(text) ?? [];
    if (log === undefined && done === undefined && !NODE_COMMAND.test(text) && !LATE_COMMIT.test(text)) return false;
    closePrint();
    reader.startSection(log && 'log');
    if (log !== undefined) {
      lines.push({ kind: 'log', ...log, line });
      if (unanswered?.section === 'db') unanswered = undefined;
    } else if (done !== undefined) lines.push({ kind: 'count', done: Number(done), failed: Number(failed), line });
    if (log !== undefined || done !== undefined) moves?.close();
    return true;
  }

  function addEntries({ node, entries, line }: OutputFactOf<'entries'>): void {
    if (entries.length > 0) cells = cells.filter(({ value }) => value !== undefined);
    // Some programs call their log a database.
    if (entries.length > 0 && unanswered?.section === 'db') unanswered = undefined;
    if (node !== undefined && (node !== openLog?.node || entries.length === 0)) {
      const log = { kind: 'log' as const, node, line, entries: [] };
      lines.push(log);
      openLog = log;
    }
    // The numbers of a ballot or a no-op may look like a transfer, or match one of a later set by chance.
    const isRequested = ({ from, to, amount }: TransferTuple) => context.countTransfers(from, to, amount) > 0;
    const mayBeBallot = ({ from, to }: TransferTuple) =>
      [from, to].every((name) => Number(name) <= context.nodes && !context.accounts.has(name));
    const isChecked = (entry: TransferTuple) =>
      isRequested(entry) ? context.requestsLogs : entry.amount > 0 && !mayBeBallot(entry);
    for (const entry of entries.filter(isChecked)) openLog?.entries.push({ ...entry, isChosen: false });
  }

  function addBalance(fact: OutputFactOf<'balance'>, source?: TokenizedLine): void {
    const text = source?.text ?? '';
    const { node, account, value, line, isGuess } = fact;
    // A node's record may give its status before its balance.
    const [heading, status] = cells.slice(-2);
    if (
      typeof value === 'number' &&
      status?.value === 'down' &&
      heading.value === undefined &&
      heading.node === node &&
      status.node === node
    )
      cells.pop();
    if (node !== undefined) cells.push({ ...fact, node });
    if (value === undefined || (node === undefined && typeof value !== 'number')) return;
    // Nodes that are down answer a command only if no node of their cluster is left.
    const isAnswer =
      value === 'down'
        ? account !== undefined || cells.length >= context.nodes / context.clusters
        : (node ?? account) !== undefined;
    if (isAnswer) unanswered = undefined;
    if (typeof value !== 'number') return;
    moves?.close();
    outcomes.close();
    if (node !== undefined) return;
    const isPair = /\b(?:acc|client|item|has)/.test(fact.wording) || /^\W*\w+\W+\d+\W*$/.test(text);
    // Beside a slot, "bal" is a ballot.
    const isLabeled = /\b(?:bal|read)/.test(fact.wording)
      ? !(/\bslot\b/.test(text) && /\bbal\b/.test(text))
      : isPair && !isGuess && reader.section() !== 'other' && !/reply|request/.test(fact.wording);
    if (account === undefined) return void ignored.push({ ...fact, kind: 'other', risk: 'numbers' });
    closePrint();
    // A program may print 0 or -1 for an account that a node does not have.
    const isListed = source !== undefined && listingRows.has(source) && !isGuess && value > 0;
    lines.push({ kind: 'read', account, balance: value, line, isGuess, isLabeled, isListed });
  }

  function addFact(fact: OutputFact, source: TokenizedLine): void {
    if (fact.kind === 'balance') addBalance(fact, source);
    else if (fact.kind === 'entries') addEntries(fact);
    else if (fact.kind === 'other') {
      const { line, risk } = fact;
      ignored.push(fact);
      if (listingRows.has(source)) for (const mention of findRowMentions(source)) lines.push(mention);
      if (risk === 'broken')
        lines.push({ kind: 'unread', line, why: 'has no number for one of its nodes or accounts' });
      if (risk === 'in-print')
        lines.push({ kind: 'unread', line, why: 'may be part of a print, but cannot be read', mayPass: true });
    } else if (fact.kind === 'mention') lines.push(fact);
    else if (fact.kind === 'outcome') lines.push(...outcomes.match(fact));
    else if (fact.kind === 'transfer') {
      // A tuple that the input does not have may be a ballot, or a list of nodes.
      const isRequested = context.countTransfers(fact.from, fact.to, fact.amount) > 0;
      const isReordered = context.countTransfers(fact.from, String(fact.amount), Number(fact.to)) > 0;
      if (!isRequested && (fact.result === 'unclear' || fact.isGuess || fact.isProvisional || isReordered))
        return void ignored.push({ ...fact, kind: 'other' });
      closePrint();
      moves?.close();
      moves?.noteTransfer(source.text);
      lines.push(outcomes.add({ ...fact }));
    } else {
      const isSameCommand =
        fact.kind === 'section' &&
        (!fact.isCommand ||
          (fact.account === (unanswered?.account ?? fact.account) && fact.section === unanswered?.section));
      if (
        (!isSameCommand || (fact.isCommand && fact.wording === unanswered?.wording && fact.wording !== '')) &&
        (fact.kind === 'section' || fact.name !== undefined)
      )
        requireAnswer();
      closePrint();
      outcomes.close();
      if (fact.kind === 'set' || fact.section !== 'other') moves?.close();
      if (fact.kind === 'set' && fact.name !== undefined) outcomes.startSet(fact.name);
      if (fact.kind === 'set') lines.push(fact);
      else title = fact;
      if (fact.kind === 'section' && fact.isCommand && ['balance', 'db'].includes(fact.section)) unanswered = fact;
    }
  }

  const reads = findReadLines(sources, context);
  for (const source of sources) {
    const read = reads.get(source);
    if (read === 'request') continue;
    if (read !== undefined) {
      reader.startSection();
      addBalance({ kind: 'balance', ...read, isNodeFirst: false, line: source.line, wording: 'read' });
      continue;
    }
    if (source.role !== 'menu' && (moves?.read(source.text, source.line) === true || /reshard/i.test(source.text))) {
      closePrint();
      outcomes.close();
      reader.startSection('other');
      if (!/balance\b/i.test(source.text)) continue;
    }
    if (readFixedFormat(source)) continue;
    const facts = reader.read(source);
    for (const fact of [...facts, ...pairs.find(source, facts)]) addFact(fact, source);
  }
  closePrint();
  requireAnswer();
  moves?.close();
  return { lines: lines.filter((entry) => !pairs.isUnrelated(entry)), ignored };
}

/** Finds the transfer of an outcome that stands on a line of its own. */
function createOutcomeMatcher() {
  /** The transfers that were printed without an outcome, since the last outcome or print. */
  let waiting: TransferOutputLine[] = [];
  let last: TransferOutputLine | undefined;
  let set: string | undefined;
  const byId = new Map<number, TransferOutputLine>();
  return {
    add(transfer: TransferOutputLine): TransferOutputLine {
      if (transfer.id !== undefined) byId.set(transfer.id, transfer);
      if (transfer.result === 'unclear') waiting.push(transfer);
      else waiting = [];
      last = transfer;
      return transfer;
    },
    /** Returns the transfer with this outcome, or nothing if it is not clear which transfer is meant. */
    match({ kind: _, namesTransfer, isIncidental: __, ...outcome }: OutputFactOf<'outcome'>): TransferOutputLine[] {
      const isOneTransfer = waiting.every((other) => transferTupleKey(other) === transferTupleKey(waiting[0]));
      const target =
        byId.get(outcome.id ?? -1) ??
        (isOneTransfer && (outcome.id === undefined || last?.id === undefined) ? last : undefined);
      if (
        target === undefined ||
        (outcome.isProvisional && (outcome.result !== 'queued' || !namesTransfer) && target.result !== 'unclear')
      )
        return [];
      // A second line with the same outcome must not count for a second request of that transfer.
      const isSettled = target.result !== 'unclear' && !target.isProvisional;
      if (isSettled && (!namesTransfer || (target.result === 'done') === (outcome.result === 'done'))) return [];
      const { from, to, amount } = target;
      last = { kind: 'transfer', from, to, amount, ...outcome };
      if (outcome.id !== undefined) byId.set(outcome.id, last);
      waiting = isOneTransfer ? [] : waiting.filter((other) => other !== target);
      return [last];
    },
    /** A program may number the transfers of each set from 1. */
    startSet(name: string): void {
      if (name !== set) byId.clear();
      set = name;
    },
    close(): void {
      [waiting, last] = [[], undefined];
    },
  };
}
