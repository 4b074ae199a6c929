import type { Header } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { getOrCreate } from '../../../src/support/collections.js';
import { askedMembersOf } from '../asked-members.js';
import { rowsOfKind } from '../event-index.js';
import { finalReadsOf } from '../final-reads.js';
import { oncePerHistory } from '../once-per-history.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../operations.js';
import { clientRepliesOf, isDefiniteErrorReply, lastRepliesOf, type ObservedReply } from '../replies.js';
import { type Stamps, stampsIn } from './stamps.js';

/** Whether the history is of `system: bank`, or of a system that extends it. Only its replies to clients are known. */
export function isOpenBank({ spec }: Pick<Header, 'spec'>): boolean {
  return !traitsOf(spec).prescribesProtocol && spec.totals !== undefined;
}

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
}

export interface TransferCall extends Call {
  /** `failed`: definitely without effect. `in-doubt`: it may take effect at any later time, or never. */
  is: 'applied' | 'refused' | 'failed' | 'in-doubt';
  tx: string;
  from: string;
  to: string;
  amount: number;
  /** The event at which the client stopped waiting, or -1. */
  timeout: number;
}

export interface ReadCall extends Call {
  is: 'read';
  /** Only accounts that exist. */
  balances: readonly (readonly [account: string, balance: number])[];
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
  /** Applied transfers with an unknown account or an amount that is not positive. */
  impossible: readonly TransferCall[];
  /** The successful reads of the harness's last round. */
  finalReads: readonly ReadCall[];
}

/** O(events). */
export const openBankOf = oncePerHistory((history): OpenBank => {
  const initial = new Map(Object.entries(history.header.accounts));
  const all = mergeAttempts(collectCalls(history, initial));
  const isValid = (call: BankCall) =>
    call.is === 'read' || (initial.has(call.from) && initial.has(call.to) && call.amount > 0);
  const calls = all.filter(isValid);
  const lastRound = new Set(finalReadsOf(history).operations);
  return {
    history,
    initial,
    calls,
    transfers: calls.filter((call): call is TransferCall => call.is === 'applied' || call.is === 'in-doubt'),
    observations: calls.filter(({ is }) => is === 'read' || is === 'refused'),
    impossible: all.filter((call): call is TransferCall => call.is === 'applied' && !isValid(call)),
    finalReads: calls.filter((call): call is ReadCall => call.is === 'read' && lastRound.has(call.operation)),
  };
});

function collectCalls(history: History, accounts: ReadonlyMap<string, number>): BankCall[] {
  const operations = clientOperationsOf(history);
  const { totals } = history.header.spec;
  const resolveDoubt = createDoubtResolver(history);
  const calls: BankCall[] = [];
  for (let operation = 0; operation < operations.count; operation++) {
    const args = operations.args(operation);
    const [invoke, end, ending] = [operations.invoke, operations.end, operations.ending].map((all) => all[operation]);
    const result = operations.result(operation);
    const node = askedMembersOf(history).get(invoke) ?? lastRepliesOf(history).get(end)?.node ?? String(args.at);
    const call = { operation, client: operations.client(operation), session: operations.session[operation], node };
    // Where each node has an account, a request need not name it.
    const account = args.account ?? (args.do === 'balance' ? result.account : undefined);
    if (args.do === totals!.transfer) {
      const from = String(args.from ?? args.at);
      const to = String(args.to);
      const amount = Number(args.amount);
      const tx = String(args.tx ?? `at event ${invoke}`);
      const known = ending === ENDED_FAIL ? { is: 'failed' as const, end, result } : outcomeIn(result, end);
      const outcome = known ?? resolveDoubt(operation);
      const stamps = stampsIn(outcome.result, outcome.is === 'refused' ? [from] : [from, to]);
      calls.push({ is: outcome.is, ...call, tx, from, to, amount, invoke, end: outcome.end, timeout: end, stamps });
    } else if (ending === ENDED_OK && (args.do === totals!.read || account !== undefined)) {
      const isFull = args.do === totals!.read;
      const returned: [string, unknown][] = isFull
        ? Object.entries(result.balances ?? {})
        : [[String(account), result.balance]];
      const balances = returned.filter(
        (entry): entry is [string, number] => accounts.has(entry[0]) && typeof entry[1] === 'number',
      );
      const names = balances.map(([name]) => name);
      if (names.length > 0)
        calls.push({ is: 'read', ...call, balances, isFull, invoke, end, stamps: stampsIn(result, names) });
    }
  }
  return calls;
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
    else getOrCreate(results, reply.operation, () => []).push(reply);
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
  const attempts = new Map<string, TransferCall[]>();
  for (const call of calls) if (call.is !== 'read') getOrCreate(attempts, call.tx, () => []).push(call);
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

/** Returns the amount by which a transfer changes an account. */
export function changeBy({ from, to, amount }: Pick<TransferCall, 'from' | 'to' | 'amount'>, account: string): number {
  return amount * (Number(to === account) - Number(from === account));
}

export interface BalanceLimit {
  account: string;
  min: number;
  max: number;
}

/** A read fixes each of its balances. A refusal shows that the source held less than the amount. */
export function limitsOf(call: BankCall): BalanceLimit[] {
  if (call.is === 'read') return call.balances.map(([account, balance]) => ({ account, min: balance, max: balance }));
  return [{ account: call.from, min: -Infinity, max: call.amount - 1 }];
}

/** Returns by how much a read of every account exceeds the initial total. It is 0 for any other call. */
export function surplusOf({ initial }: OpenBank, call: BankCall): number {
  if (call.is !== 'read' || call.balances.length < initial.size) return 0;
  return call.balances.reduce((surplus, [account, balance]) => surplus + balance - initial.get(account)!, 0);
}

/** Returns the reads that ended after an applied transfer had begun. The others show only the initial balances. */
export function listReadsOfTransfers({ calls }: OpenBank): ReadCall[] {
  const first = calls.find(({ is }) => is === 'applied')?.invoke ?? Infinity;
  return calls.filter((call): call is ReadCall => call.is === 'read' && call.end > first);
}
