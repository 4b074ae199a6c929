/**
 * Reads the history of an open bank, which has no prescribed protocol, so that only its requests and replies are known. Each valid
 * update and each successful read becomes a call. Times are event indexes, and a call's `stamps` are the position or the versions
 * that its reply reports.
 *
 * The searches take exponential time in the number of transfers in doubt. So a transfer that timed out is resolved from the
 * recorded messages where they allow it, and the attempts of one transaction ID are merged.
 */

import type { History } from '../../../src/history/history.js';
import { ownFieldAt, ownNameAt } from '../../../src/history/meaning.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import {
  type ExactNumber,
  isExactNumber,
  isFiniteExact,
  isNegative,
  isPositive,
  subtractExact,
} from '../../../src/support/exact-numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { isReadOfAll } from '../calls/open-bank.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../calls/operations.js';
import { clientRepliesOf, isDefiniteErrorReply, lastRepliesOf, type ObservedReply } from '../calls/replies.js';
import { rowsOfKind } from '../events/event-index.js';
import { askedMembersOf } from '../members/asked-members.js';
import { finalReadsOf } from '../replicas/final-reads.js';
import { debitsOf, findBankUnit, type Leg, totalChangeBy } from './legs.js';
import { type Stamps, stampsIn } from './stamps.js';
import { operationNoun } from './transfer-requests.js';
import { type BankUpdate, parseUpdate, type UpdateKind, updateKindsOf } from './updates.js';

interface Call {
  /** The index among the operations of the history. */
  operation: number;
  client: string;
  session: number;
  /** The node that replied, or else the one that was asked. */
  node: string;
  invoke: number;
  /** The event that decided the result. Infinity for a transfer in doubt. */
  end: number;
  stamps: Stamps;
  fields: OwnFields;
}

/** The user's names of the fields that reports quote. */
export interface OwnFields {
  amount: string;
  position: string;
}

/** Any update: the checks treat a post, a deposit and a withdrawal as transfers with other legs. */
export interface TransferCall extends Call, BankUpdate {
  /** `failed`: definitely without effect. `in-doubt`: it may take effect at any later time, or never. */
  is: 'applied' | 'refused' | 'failed' | 'in-doubt';
  tx: string;
  kind: UpdateKind;
  /** What reports call the operation. */
  name: string;
  /** The event at which the client stopped waiting, or -1. */
  timeout: number;
  /** The bank's `unit`. */
  unit: ExactNumber;
}

export interface ReadCall extends Call {
  is: 'read';
  /** Only accounts that exist. */
  balances: readonly (readonly [account: string, balance: ExactNumber])[];
  /** Whether all accounts were requested. */
  isFull: boolean;
}

export type BankCall = TransferCall | ReadCall;

/** The requests and results of an open bank's clients. Every list is in the order of invocation. */
export interface OpenBank {
  history: History;
  initial: ReadonlyMap<string, number>;
  /** Valid transfers and successful reads. The attempts of one transaction are merged. */
  calls: readonly BankCall[];
  /** The transfers that moved money, or may have. */
  transfers: readonly TransferCall[];
  /** Reads and refusals, which show something about the balances. */
  observations: readonly BankCall[];
  /** Every balance that the bank can have is a multiple of this, and so is every amount. */
  unit: ExactNumber;
  /** Whether some of them change the total. */
  hasOpenTotal: boolean;
  /** Applied transfers with an unknown account, an amount that is not positive, or legs that do not add up to zero. */
  impossible: readonly TransferCall[];
  /** What reports call the updates in general. */
  noun: 'transfer' | 'transaction';
  /** Successful reads whose `field` does not have the form that the checks expect. */
  unreadable: readonly UnreadableResult[];
  /** The successful reads of the harness's last round. */
  finalReads: readonly ReadCall[];
}

interface UnreadableResult {
  invoke: number;
  end: number;
  field: 'balance' | 'balances';
}

/** O(events). */
export const openBankOf = oncePerHistory((history): OpenBank => {
  const initial = new Map(Object.entries(history.header.accounts));
  const { requests, unreadable } = collectCalls(history, initial);
  const updates = requests.filter((call) => call.is !== 'read');
  const unit = findBankUnit(updates);
  if (unit !== 1) for (const update of updates) update.unit = unit;
  const all = mergeAttempts(requests);
  const isValid = (call: BankCall) => call.is === 'read' || (isExecutable(call, initial) && !isUnbalanced(call));
  // An unbalanced post has a clear effect, so the reads that show it need not be blamed too.
  const mayHaveRun = (call: BankCall) => hasEffect(call) && isExecutable(call, initial);
  const calls = all.filter((call) => isValid(call) || mayHaveRun(call));
  const transfers = calls.filter(hasEffect);
  const lastRound = new Set(finalReadsOf(history).operations);
  return {
    history,
    initial,
    calls,
    transfers,
    unreadable,
    unit,
    noun: all.every((call) => call.is === 'read' || call.name === 'transfer') ? 'transfer' : 'transaction',
    hasOpenTotal: transfers.some((transfer) => totalChangeBy(transfer) !== 0),
    observations: calls.filter(({ is }) => is === 'read' || is === 'refused'),
    impossible: all.filter((call): call is TransferCall => call.is === 'applied' && !isValid(call)),
    finalReads: calls.filter((call): call is ReadCall => call.is === 'read' && lastRound.has(call.operation)),
  };
});

const hasEffect = (call: BankCall): call is TransferCall => call.is === 'applied' || call.is === 'in-doubt';

function isExecutable({ kind, requested }: TransferCall, accounts: ReadonlyMap<string, number>): boolean {
  if (requested.length === 0) return false;
  for (const { account, change } of requested) if (!accounts.has(account) || !isFiniteExact(change)) return false;
  return kind === 'post' || (kind === 'deposit' ? isPositive(requested[0].change) : isNegative(requested[0].change));
}

export function isUnbalanced(call: TransferCall): boolean {
  return call.kind === 'post' && totalChangeBy(call) !== 0;
}

/** Returns the accounts whose versions place an update: those that it writes, or for a refusal those that it reads. */
export function stampedAccountsOf(legs: readonly Leg[], isRefused = false): string[] {
  return legs
    .filter(({ change, needs }) => isPositive(needs) || (change !== 0 && !isRefused))
    .map(({ account }) => account);
}

function collectCalls(history: History, accounts: ReadonlyMap<string, number>) {
  const operations = clientOperationsOf(history);
  const { spec } = history.header;
  const kinds = updateKindsOf(spec);
  const onlyAccount = accounts.size === 1 ? [...accounts.keys()][0] : undefined;
  const resolveDoubt = createDoubtResolver(history);
  const askedMembers = askedMembersOf(history);
  const lastReplies = lastRepliesOf(history);
  const calls: BankCall[] = [];
  const unreadable: UnreadableResult[] = [];
  const fieldsAt = createFieldLookup(history);
  for (let operation = 0; operation < operations.count; operation++) {
    const args = operations.args(operation);
    const invoke = operations.invoke[operation];
    const end = operations.end[operation];
    const ending = operations.ending[operation];
    const result = operations.result(operation);
    const client = operations.client(operation);
    const session = operations.session[operation];
    const node = askedMembers.get(invoke) ?? lastReplies.get(end)?.node ?? String(args.at);
    const fields = fieldsAt(invoke);
    // Where there is one account, or each node has its own, a request need not name it.
    const own = onlyAccount ?? String(args.at);
    const account = args.account ?? (args.do === 'balance' ? (result.account ?? own) : undefined);
    const kind = kinds.get(args.do);
    const isFull = isReadOfAll(spec, args.do);
    if (kind !== undefined) {
      const { legs, requested } = parseUpdate(kind, args, own);
      const tx = String(args.tx ?? `at event ${invoke}`);
      const known = ending === ENDED_FAIL ? { is: 'failed' as const, end, result } : outcomeIn(result, end);
      const outcome = known ?? resolveDoubt(operation);
      const stamps = stampsIn(outcome.result, stampedAccountsOf(legs, outcome.is === 'refused'));
      const name = operationNoun(spec.meanings === undefined ? kind : ownNameAt(history, invoke));
      calls.push({
        is: outcome.is,
        operation,
        client,
        session,
        node,
        fields,
        tx,
        kind,
        name,
        legs,
        requested,
        invoke,
        end: outcome.end,
        timeout: end,
        unit: 1,
        stamps,
      });
    } else if (ending === ENDED_OK && (isFull || account !== undefined)) {
      const isReadable = isFull ? isBalanceMap(result.balances) : isExactNumber(result.balance);
      const isDeclined = result.ok === false || Number(result.status) >= 400;
      if (!isReadable && !isDeclined && (isFull || (args.do === 'balance' && accounts.has(String(account)))))
        unreadable.push({ invoke, end, field: isFull ? 'balances' : 'balance' });
      if (!isReadable) continue;
      const returned: [string, unknown][] = isFull
        ? Object.entries(result.balances ?? {})
        : [[String(account), result.balance]];
      const balances = returned.filter(
        (entry): entry is [string, ExactNumber] => accounts.has(entry[0]) && isExactNumber(entry[1]),
      );
      const names = balances.map(([name]) => name);
      if (names.length > 0)
        calls.push({
          is: 'read',
          operation,
          client,
          session,
          node,
          fields,
          balances,
          isFull,
          invoke,
          end,
          stamps: stampsIn(result, names),
        });
    }
  }
  return { requests: calls, unreadable };
}

/** A null is readable: it says that the account has no balance. */
export function isBalanceMap(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return Object.values(value).every((balance) => balance === null || isExactNumber(balance));
}

const DEFAULT_FIELDS: OwnFields = { amount: 'amount', position: 'position' };

function createFieldLookup(history: History): (invoke: number) => OwnFields {
  if (history.header.spec.meanings === undefined) return () => DEFAULT_FIELDS;
  const byOperation = new Map<string, OwnFields>();
  return (invoke) =>
    byOperation.getOrInsertComputed(ownNameAt(history, invoke), () => ({
      amount: ownFieldAt(history, invoke, 'amount'),
      position: ownFieldAt(history, invoke, 'position'),
    }));
}

interface Outcome {
  is: TransferCall['is'];
  end: number;
  result: Record<string, unknown>;
}

function outcomeIn(result: Record<string, unknown>, end: number): Outcome | undefined {
  return result.result === 'applied' || result.result === 'refused' ? { is: result.result, end, result } : undefined;
}

/**
 * The relay knows more than a client that timed out. A reply that was lost or late still states the result, and a
 * request that no node received has no effect. This leaves far fewer transfers in doubt.
 */
function createDoubtResolver(history: History): (operation: number) => Outcome {
  const { invoke, end, ending } = clientOperationsOf(history);
  const isOpen = (operation: number) => ending[operation] !== ENDED_OK && ending[operation] !== ENDED_FAIL;
  const results = new Map<number, ObservedReply[]>();
  /** For each request: its deliveries, less the definite errors that answered it. */
  const unrejected = new Int32Array(history.length);
  for (const row of rowsOfKind(history, 'relay', 'deliver')) if (history.ref[row] >= 0) unrejected[history.ref[row]]++;
  for (const reply of clientRepliesOf(history)) {
    if (!isOpen(reply.operation)) continue;
    if (isDefiniteErrorReply(history, reply)) unrejected[reply.request]--;
    else results.getOrInsertComputed(reply.operation, () => []).push(reply);
  }
  /** For each transaction with a recorded request: whether a node may have executed one. */
  const mayHaveRun = new Map<number, boolean>();
  for (const row of rowsOfKind(history, 'relay', 'send')) {
    const tx = history.tx[row];
    if (tx >= 0 && history.processes[history.process[row]].role === 'client')
      mayHaveRun.set(tx, mayHaveRun.get(tx) === true || unrejected[row] > 0);
  }
  return (operation) => {
    const replies = results.get(operation) ?? [];
    const stated = replies.map(({ row }) => outcomeIn(history.body(row), row)).find((one) => one !== undefined);
    if (stated !== undefined) return stated;
    return end[operation] >= 0 && mayHaveRun.get(history.tx[invoke[operation]]) === false
      ? { is: 'failed', end: end[operation], result: {} }
      : { is: 'in-doubt', end: Infinity, result: {} };
  };
}

/**
 * A step may repeat a transaction ID. The transaction is applied at most once, at any time after its first attempt, and
 * the reply to a later attempt may repeat the first result.
 */
function mergeAttempts(calls: BankCall[]): BankCall[] {
  const ids = new Set<string>();
  if (calls.every((call) => call.is === 'read' || addIfAbsent(ids, call.tx))) return calls;
  const attempts = new Map<string, TransferCall[]>();
  for (const call of calls) if (call.is !== 'read') attempts.getOrInsertComputed(call.tx, () => []).push(call);
  return calls.flatMap((call): BankCall[] => {
    const all = call.is === 'read' ? [] : attempts.get(call.tx)!;
    if (all.length < 2) return [call];
    if (call !== all[0]) return [];
    const byEnd = all.toSorted((a, b) => (a.end === b.end ? 0 : a.end - b.end));
    const first = (is: TransferCall['is']) => byEnd.find((attempt) => attempt.is === is);
    const decided = [first('applied'), first('refused')].filter((attempt) => attempt !== undefined);
    const kept = decided.length > 0 ? decided : [first('in-doubt') ?? call];
    return kept.map((attempt) => ({ ...attempt, invoke: call.invoke }));
  });
}

export interface BalanceLimit {
  account: string;
  min: ExactNumber;
  max: ExactNumber;
}

/** A read meets all its limits, one for each balance. A refusal meets at least one: some account lacked the funds. */
export function limitsOf(call: BankCall): BalanceLimit[] {
  if (call.is === 'read') return call.balances.map(([account, balance]) => ({ account, min: balance, max: balance }));
  const limits = debitsOf(call).map(({ account, needs }) => ({
    account,
    min: -Infinity,
    max: subtractExact(needs, call.unit),
  }));
  // No balance justifies the refusal of a deposit.
  return limits.length > 0 ? limits : [{ account: call.legs[0].account, min: -Infinity, max: -Infinity }];
}

/** `test` says why a limit cannot be met, or returns undefined. Returns the reasons that together rule the observation out, if any. */
export function refuteLimits<Reason>(call: BankCall, test: (limit: BalanceLimit) => Reason | undefined): Reason[] {
  const reasons: Reason[] = [];
  for (const limit of limitsOf(call)) {
    const reason = test(limit);
    if (call.is === 'read' && reason !== undefined) return [reason];
    if (call.is !== 'read' && reason === undefined) return [];
    if (reason !== undefined) reasons.push(reason);
  }
  return reasons;
}

/** Returns the reads that ended after an applied transfer had begun. The others show only the initial balances. */
export function listReadsOfTransfers({ calls }: OpenBank): ReadCall[] {
  const first = calls.find(({ is }) => is === 'applied')?.invoke ?? Infinity;
  return calls.filter((call): call is ReadCall => call.is === 'read' && call.end > first);
}
