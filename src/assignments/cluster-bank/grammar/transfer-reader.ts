import type { ClusterOutputLine } from '../output-line.js';
import { type PrintedTransferStatus, parseTransferStatus, statesOutcome } from '../transfer-status.js';
import { type TransferTuple, transferTupleKey } from '../transfer-tuple.js';
import type { TokenizedLine } from './balance-reader.js';
import { endsWithFlag, findUnknownQualifier } from './outcome-qualifiers.js';
import { type OutputContext, wordsOfTokens } from './tokens.js';
import { OUTPUT_WORDS } from './vocabulary.js';

type TransferLine = Extract<ClusterOutputLine, { kind: 'transfer' }>;

const UNKNOWN_QUALIFIER = 'qualifies an outcome in unknown words';
const FIRST_PHASE = /\b(?:prepared?|promise|vote)\b/i;

/** Reads the lines that show transfers, and the outcomes that follow on lines of their own. */
export function createTransferReader(
  context: OutputContext,
  emit: (line: ClusterOutputLine) => void,
  reportUnread: (line: number, why: string) => void,
) {
  /** The transfers that were printed without an outcome, since the last outcome or print. */
  let waiting: TransferLine[] = [];
  let lastOutcome: PrintedTransferStatus | undefined;
  let lastQueued: TransferLine | undefined;
  const byId = new Map<number, TransferLine>();

  function read(transfer: TransferTuple, status: PrintedTransferStatus, { line, text, tokens }: TokenizedLine): void {
    const qualifier = status === 'done' || status === 'unclear' ? findUnknownQualifier(text, context) : undefined;
    if ((status === 'done' && qualifier === 'after-success') || (status === 'failed' && endsWithFlag(text)))
      return reportUnread(line, UNKNOWN_QUALIFIER);
    // "PREPARE ok" says nothing about the outcome.
    const isVote = status === 'done' && FIRST_PHASE.test(text) && !/commit/i.test(text);
    const result = isVote || qualifier !== undefined ? 'unclear' : status;
    const { from, to, amount } = transfer;
    const requests = context.countTransfers(from, to, amount);
    const isReordered = context.countTransfers(from, String(amount), Number(to)) > 0;
    if (requests === 0 && (result === 'unclear' || isReordered))
      return reportUnread(line, 'looks like a transfer, but the input does not have it');
    const parsed: TransferLine = { kind: 'transfer', ...transfer, result, line };
    // Consensus accepts and commits a request before the bank executes it, and the bank may then refuse it.
    const isConsensusStep = tokens.some(
      ({ kind, text }) => kind === 'slot' || text === 'accepted' || text === 'consensus',
    );
    // `err=<nil>` may only mean that the request was delivered.
    const isImplied = !statesOutcome(text);
    if (result === 'queued' || (result === 'done' && (isConsensusStep || isImplied))) parsed.isProvisional = true;
    if (result === 'unclear' && (qualifier !== undefined || !isImplied)) parsed.isDoubtful = true;
    const id = tokens.find(({ kind }) => kind === 'id');
    if (id !== undefined) byId.set(id.value, parsed);
    if (result === 'unclear') waiting.push(parsed);
    else waiting = [];
    lastQueued = result === 'queued' ? parsed : undefined;
    lastOutcome = result;
    emit(parsed);
  }

  /** Reads a line such as "Result: committed". Returns false if it is not one. */
  function readOutcome({ line, text, tokens }: TokenizedLine): boolean {
    if (tokens.some(({ kind }) => ['number', 'account', 'node', 'set', 'command'].includes(kind))) return false;
    const result = parseTransferStatus(text, text);
    const words = wordsOfTokens(tokens).split(' ');
    const previous = waiting.at(-1);
    if (
      result === 'unclear' &&
      previous?.line === line - 1 &&
      (statesOutcome(text) || findUnknownQualifier(text, context))
    )
      previous.isDoubtful = true;
    if (result === 'unclear' || words.some((word) => /^(?:all|set|transactions|transfers|press|read)$/.test(word)))
      return false;
    const id = tokens.find(({ kind }) => kind === 'id');
    const namesTransfer = id !== undefined || words.some((word) => OUTPUT_WORDS.transfer.has(word));
    const startsWithOutcome =
      parseTransferStatus(words[0], words[0]) !== 'unclear' || words.some((word) => OUTPUT_WORDS.outcome.has(word));
    const isOutcome = namesTransfer || startsWithOutcome || words[0] === '';
    if (!isOutcome) return false;
    const isOneTransfer = new Set(waiting.map(transferTupleKey)).size === 1;
    const target = (id && byId.get(id.value)) ?? (isOneTransfer ? waiting.at(-1) : lastQueued);
    const isQualified = result === 'done' ? findUnknownQualifier(text, context) : endsWithFlag(text);
    if (isQualified && (target?.result === 'queued' || target?.result === 'unclear')) {
      reportUnread(line, UNKNOWN_QUALIFIER);
      return true;
    }
    if (target?.result === 'queued' && (namesTransfer || words.some((word) => OUTPUT_WORDS.outcome.has(word)))) {
      const { from, to, amount } = target;
      const outcome: TransferLine = { kind: 'transfer', from, to, amount, result, line };
      if (result === 'queued') outcome.isProvisional = true;
      else lastQueued = undefined;
      lastOutcome = result;
      emit(outcome);
      return true;
    }
    if (target?.result === 'unclear') {
      target.result = lastOutcome = result;
      if (result === 'queued') [target.isProvisional, lastQueued] = [true, target];
      waiting = isOneTransfer ? [] : waiting.filter((other) => other !== target);
      return true;
    }
    const earlier = target?.result ?? (waiting.length === 0 ? lastOutcome : undefined);
    const isRepeat = earlier !== undefined && isApplied(earlier) === isApplied(result);
    if (!isRepeat && (namesTransfer || waiting.length > 0 || (earlier !== undefined && !isApplied(result))))
      reportUnread(line, 'shows an outcome that cannot be assigned to one transfer');
    return true;
  }

  return {
    read,
    readOutcome,
    /** Call when the output turns to something else. */
    close(): void {
      [waiting, lastOutcome, lastQueued] = [[], undefined, undefined];
    },
  };
}

function isApplied(status: PrintedTransferStatus): boolean {
  return status === 'done';
}
