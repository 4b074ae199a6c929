import type { History } from '../../../src/history/history.js';
import { inCheckWords } from '../../../src/history/meaning-view.js';
import { openBankOf } from '../bank/calls.js';
import { isOpenBank } from '../calls/open-bank.js';
import { operationEffectsOf, TOOK_EFFECT, UNANSWERED } from '../calls/operation-effects.js';
import { clientOperationsOf } from '../calls/operations.js';
import { runMilestonesOf } from '../events/incarnations.js';
import { finalReadsOf, hasEndedUnsettled } from '../replicas/final-reads.js';

/** How much of the state was read at the end. Data that was lost shows only if something reads it. */
export interface FinalReadCoverage {
  /** What the counts refer to. `state` is a state without parts, such as a counter, and counts as 1. */
  unit: 'account' | 'key' | 'state';
  /** `harness`: its final reads. `clients`: the system has none, so their reads after the last fault stand in. */
  by: 'harness' | 'clients';
  /** All accounts, or the keys of the writes that took effect. */
  total: number;
  read: number;
  /** The first account or key that was not read. */
  firstUnread?: string;
}

type Fields = Record<string, unknown>;

/** `lastFault` is the event at which the last fault ended or the recovery time began, or -1. */
export function measureFinalReads(history: History, lastFault: number): FinalReadCoverage | undefined {
  const { header } = history;
  const { healed } = runMilestonesOf(history);
  const accounts = Object.keys(header.accounts);
  if (isOpenBank(header)) {
    if (healed < 0) return undefined;
    const { finalReads } = openBankOf(inCheckWords(history));
    const read = new Set(finalReads.flatMap(({ isFull, balances }) => (isFull ? accounts : balances[0][0])));
    return coverageOf('account', 'harness', accounts, (name) => read.has(name));
  }
  const { dumps, operations } = finalReadsOf(history);
  if (accounts.length > 0 && (dumps.length > 0 || hasEndedUnsettled(history)))
    return coverageOf('account', 'harness', accounts, (name) => dumps.some((dump) => dump.accounts.has(name)));
  if (healed < 0 || dumps.length > 0) return undefined;
  if (operations.length > 0) return measureKeys(history, 'harness', healed);
  return lastFault < 0 ? undefined : measureKeys(history, 'clients', lastFault);
}

/** Compares the keys that were written before an event with those that were read after it. */
function measureKeys(history: History, by: FinalReadCoverage['by'], row: number): FinalReadCoverage | undefined {
  const { count, invoke, args, isHarness } = clientOperationsOf(history);
  const effects = operationEffectsOf(history);
  const written = new Set<string>();
  const read = new Set<string>();
  let isWholeStateRead = false;
  let hasWholeStateRead = false;
  for (let i = 0; i < count; i++) {
    if (invoke[i] < row) {
      if (effects[i] === TOOK_EFFECT) for (const key of accessedKeys(args(i)).writes) written.add(formatKey(key));
      continue;
    }
    const { reads, writes } = accessedKeys(args(i));
    const isOfWholeState = isHarness(i) && reads.length + writes.length === 0 && !('keys' in args(i));
    hasWholeStateRead ||= isOfWholeState;
    if (effects[i] === UNANSWERED) continue;
    isWholeStateRead ||= isOfWholeState;
    for (const key of reads) read.add(formatKey(key));
  }
  if (hasWholeStateRead) return { unit: 'state', by, total: 1, read: Number(isWholeStateRead) };
  return written.size === 0 ? undefined : coverageOf('key', by, [...written], (key) => read.has(key));
}

const NONE: readonly unknown[] = [];
/** An operation on a key that has one of these arguments writes it. */
const WRITTEN_ARGUMENTS = ['value', 'to', 'msg', 'element', 'delta'];

/** Knows the arguments of transactions, of polls, and of operations on one `key`. */
function accessedKeys(args: Fields): Record<'reads' | 'writes', readonly unknown[]> {
  const { ops, offsets, key } = args;
  if (Array.isArray(ops)) {
    const keysOf = (isRead: boolean) => ops.filter((step) => (step?.[0] === 'r') === isRead).map((step) => step?.[1]);
    return { reads: keysOf(true), writes: keysOf(false) };
  }
  if (args.do === 'poll') return { reads: Object.keys(offsets ?? {}), writes: NONE };
  if (key === undefined) return { reads: NONE, writes: NONE };
  return WRITTEN_ARGUMENTS.some((name) => name in args)
    ? { reads: NONE, writes: [key] }
    : { reads: [key], writes: NONE };
}

function formatKey(key: unknown): string {
  return typeof key === 'object' ? JSON.stringify(key) : String(key);
}

function coverageOf(
  unit: FinalReadCoverage['unit'],
  by: FinalReadCoverage['by'],
  names: readonly string[],
  isRead: (name: string) => boolean,
): FinalReadCoverage {
  const unread = names.filter((name) => !isRead(name));
  const read = names.length - unread.length;
  return { unit, by, total: names.length, read, ...(unread.length > 0 && { firstUnread: unread[0] }) };
}
