import type { History } from '../../src/history/history.js';
import { groupByOverlap } from '../../src/support/group-by-overlap.js';
import { type ClientOperations, clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../analysis/operations.js';
import { type Explanation, step, withCause } from '../core/findings.js';
import { explainStaleRead } from '../diagnosis/stale-read.js';
import { applyTransferOp, type BalanceVector, type BankOp, createBankModel, type TransferOp } from './models.js';
import type { LinearizationFailure, ObjectPartition, TimedOp } from './search.js';

/**
 * Payments between accounts, and what somebody was told of balances: each set of accounts that pay each other by itself. Of a run of
 * ours, only the reads that promise the latest balance; others, and refusals, may tell of an earlier time.
 */
export function partitionBankOperations(history: History): ObjectPartition<BalanceVector, BankOp>[] {
  const { accounts, config } = history.header;
  const allowsOverdraft = config.negativeBalances === true;
  const groups = groupByOverlap(tasksOf(history), ({ op, flushes }) =>
    accountsIn(op).map((account) => `${flushes} ${account}`),
  );
  return groups.map(({ items: tasks, names: qualifiedNames }) => {
    const names = qualifiedNames.map((name) => name.slice(name.indexOf(' ') + 1));
    const isKnown = names.every((name) => accounts[name] !== undefined);
    const initial: InitialBalances = isKnown
      ? { starts: [names.map((name) => accounts[name])] }
      : inferInitialBalances(names, tasks, allowsOverdraft);
    return {
      subject: names.join(', '),
      model: createBankModel(names, initial.starts, allowsOverdraft),
      noInitialState: initial.noInitialState,
      ambiguity: initial.ambiguity,
      tasks,
      explain: (stuck) => explain(stuck, names, tasks, history),
      format: ({ op }) => formatOp(op),
    };
  });
}

/** Questions whose answers could not be read in what somebody's program printed: why. */
export function findUnparsedResults(history: History): string[] {
  const operations = clientOperationsOf(history);
  const reasons = Array.from({ length: operations.count }, (_, operation) => operations.result(operation).unread);
  return reasons.filter((why) => typeof why === 'string');
}

function accountsIn(op: BankOp): string[] {
  return op.is === 'pay' ? [op.from, op.to] : op.balances.map(([account]) => account);
}

interface BankTask extends TimedOp<BankOp> {
  /** How often all accounts had been set to what they held at first: they are others from then on. */
  flushes: number;
}

function tasksOf(history: History): BankTask[] {
  const { accounts, host, spec } = history.header;
  const operations = clientOperationsOf(history);
  // Logs of other tools tell no accounts.
  const known = Object.keys(accounts).length === 0 ? undefined : accounts;
  const latest = host === 'import' ? undefined : (spec.recency?.latest ?? []);
  const tasks: BankTask[] = [];
  let flushes = 0;
  for (let operation = 0; operation < operations.count; operation++) {
    const action = String(operations.args(operation).do);
    if (action === 'flush') flushes++;
    const op = opOf(operations, operation, known);
    const isLinearizableOp =
      latest === undefined || (op?.is === 'pay' && op.result === 'applied') || latest.includes(action);
    if (op === undefined || !isLinearizableOp) continue;
    const end = operations.ending[operation] === ENDED_OK ? { end: operations.end[operation] } : {};
    tasks.push({ operation, op, invoke: operations.invoke[operation], ...end, flushes });
  }
  return tasks;
}

/** What an operation did or found; undefined: nothing that counts here. */
function opOf(operations: ClientOperations, operation: number, accounts: object | undefined): BankOp | undefined {
  const ending = operations.ending[operation];
  const { from, to, amount, account } = operations.args(operation);
  if (ending === ENDED_FAIL) return undefined;
  const response = operations.result(operation);
  const isAccount = (name: string) => accounts === undefined || Object.hasOwn(accounts, name);
  if (from !== undefined && to !== undefined && typeof amount === 'number') {
    const [source, destination] = [String(from), String(to)];
    if (!isAccount(source) || !isAccount(destination)) return undefined;
    const isApplied =
      ending !== ENDED_OK || response.result === 'applied' || response.from !== undefined || accounts === undefined;
    const result = isApplied ? 'applied' : response.result === 'refused' ? 'refused' : 'untold';
    return {
      is: 'pay',
      from: source,
      to: destination,
      amount,
      result,
      ...(response.mayFail === true && { mayFail: true }),
    };
  }
  if (ending !== ENDED_OK) return undefined;
  const balances = Object.entries(response.balances ?? { [String(response.account ?? account)]: response.balance });
  const known = balances.filter((one): one is [string, number] => isAccount(one[0]) && typeof one[1] === 'number');
  return known.length === 0 ? undefined : { is: 'read', balances: known };
}

type InitialBalances = { starts: readonly BalanceVector[] } & Pick<
  ObjectPartition<BalanceVector, BankOp>,
  'noInitialState' | 'ambiguity'
>;

/** Payments that went on while the first read did, at most: each may have come before it or not. */
const MAX_CONCURRENT_TRANSFERS = 12;

/**
 * What accounts can have held before a log began that does not say so: what the first read of all of them found, without the payments
 * that had been carried out by then.
 */
function inferInitialBalances(
  names: readonly string[],
  tasks: readonly TimedOp<BankOp>[],
  allowsOverdraft: boolean,
): InitialBalances {
  let first: TimedOp<BankOp> | undefined;
  for (const task of tasks) {
    const readsAllAccounts = task.op.is === 'read' && task.op.balances.length === names.length;
    if (readsAllAccounts && (first === undefined || task.end! < first.end!)) first = task;
  }
  if (first?.op.is !== 'read') {
    const why = `nobody was told what ${names.join(', ')} held at one moment, so that no payment can be right or wrong`;
    return { starts: [], noInitialState: { why, rows: [] } };
  }
  const found = new Map(first.op.balances);
  let initialStates: BalanceVector[] = [names.map((name) => found.get(name)!)];
  let concurrent = 0;
  for (const { op, invoke, end = Number.POSITIVE_INFINITY } of tasks) {
    if (op.is !== 'pay' || op.result !== 'applied' || invoke > first.end!) continue;
    const without = initialStates.map((start) => applyTransferOp(names, start, op, -1));
    if (end < first.invoke) initialStates = without;
    else if (++concurrent <= MAX_CONCURRENT_TRANSFERS) initialStates = [...initialStates, ...without];
  }
  const possible = initialStates.filter((start) => allowsOverdraft || start.every((balance) => balance >= 0));
  const ambiguity =
    concurrent > MAX_CONCURRENT_TRANSFERS
      ? `${concurrent} payments went on beside the first read of all accounts, too many to say what these held at the start`
      : undefined;
  if (possible.length > 0) return { starts: possible, ambiguity };
  if (ambiguity !== undefined) return { starts: [], noInitialState: { why: ambiguity, rows: [] } };
  const place = initialStates[0].findIndex((balance) => balance < 0);
  const start = `${names[place]} would have begun with ${initialStates[0][place]}`;
  const why = `somebody ${formatOp(first.op)} although, by the payments before, ${start}`;
  return { starts: [], noInitialState: { why, rows: [first.invoke, first.end!] } };
}

/** Why an operation fits nowhere, with the payment that would explain it. */
function explain(
  { task, states, seen }: LinearizationFailure<BalanceVector, BankOp>,
  names: readonly string[],
  tasks: readonly TimedOp<BankOp>[],
  history: History,
): Explanation {
  const { op, end } = task;
  const transfersTouching = (account: string) =>
    tasks.filter((one) => one.op.is === 'pay' && one.invoke < end! && accountsIn(one.op).includes(account));
  const balancesIn = (all: readonly BalanceVector[], name: string) => [
    ...new Set(all.map((held) => held[names.indexOf(name)])),
  ];
  const buildExplanation = (account: string, summary: string, last: string) => {
    const steps = transfersTouching(account).map((one) =>
      step(formatTransferOp(one.op as TransferOp), one.invoke, one.end),
    );
    return withCause(
      explainStaleRead(history, end!),
      summary,
      ...steps.slice(-MAX_TRANSFERS_SHOWN),
      step(last, task.invoke, end),
    );
  };
  if (op.is === 'pay') {
    const outcome = op.result === 'refused' ? 'was refused' : 'was carried out';
    const held = formatAlternatives(balancesIn(states, op.from));
    return buildExplanation(
      op.from,
      `${formatTransferOp(op)} ${outcome}, although ${op.from} held ${held} by then`,
      'and then',
    );
  }
  // Of the states those fit best in which the fewest accounts are told wrongly.
  const wrongIn = (state: BalanceVector) =>
    op.balances.filter(([name, balance]) => state[names.indexOf(name)] !== balance);
  const fewest = Math.min(...states.map((state) => wrongIn(state).length));
  const best = states.filter((state) => wrongIn(state).length === fewest);
  const [account, observed] = wrongIn(best[0])[0];
  const { at, read: kind } = clientOperationsOf(history).args(task.operation);
  const read = `${typeof at === 'string' ? `${at} says that ${account} holds` : `${account} is read as`} ${observed}`;
  const allBalances = balancesIn(seen, account);
  const expectedBalances = balancesIn(best, account).filter((balance) => balance !== observed);
  const summary =
    kind === 'eventual' && !allBalances.includes(observed)
      ? `${read}, which it never held: it held ${formatAlternatives(allBalances)}`
      : `${read}, and it held ${formatAlternatives(expectedBalances)}${guessCause(account, observed, expectedBalances, transfersTouching(account))}`;
  return buildExplanation(account, summary, 'and then it is told otherwise');
}

/** Payments that are shown of those that concern an account. */
const MAX_TRANSFERS_SHOWN = 4;

/** The payment that would explain a wrong balance, as the rest of a sentence. */
function guessCause(
  account: string,
  observed: number,
  expectedBalances: readonly number[],
  tasks: readonly TimedOp<BankOp>[],
): string {
  const transfers = tasks.map(({ op }) => op as TransferOp).reverse();
  const relevant = transfers.filter(({ from, to }) => from !== to);
  for (const balance of expectedBalances) {
    for (const op of relevant) {
      const change = op.to === account ? op.amount : -op.amount;
      const isRefused = op.result === 'refused';
      if (observed - balance === change)
        return `: as if ${formatTransferOp(op)}${isRefused ? ', which was refused, had been carried out' : ' had been carried out twice'}`;
      if (balance - observed === change && !isRefused) return `: as if ${formatTransferOp(op)} had never reached it`;
    }
  }
  const [last] = relevant;
  return last ? ` after ${formatTransferOp(last)}` : ', as nobody had paid it anything or been paid by it';
}

function formatOp(op: BankOp): string {
  if (op.is === 'pay') return `${op.result === 'refused' ? 'is refused ' : 'makes '}${formatTransferOp(op)}`;
  return `finds ${op.balances.map(([account, balance]) => `${account}=${balance}`).join(', ')}`;
}

function formatTransferOp({ from, to, amount }: TransferOp): string {
  return `the payment (${from}, ${to}, ${amount})`;
}

function formatAlternatives(values: readonly number[]): string {
  return values.length > MAX_ALTERNATIVES
    ? `something from ${Math.min(...values)} to ${Math.max(...values)}`
    : values.join(' or ');
}

const MAX_ALTERNATIVES = 4;
