import type { History } from '../../src/history/history.js';
import { joined } from '../../src/joined.js';
import { whyStale } from '../causes/stale.js';
import { FAIL, OK, type Operations, operationsOf } from '../evidence/operations.js';
import { type Argument, step, withCause } from '../verdict/findings.js';
import { type Balances, type BankOp, bankModel, type Payment, paid } from './models.js';
import type { Part, Stuck, Task } from './search.js';

/**
 * Payments between accounts, and what somebody was told of balances: each set of accounts that pay each other by itself. Of a run of
 * ours, only the reads that promise the latest balance; others, and refusals, may tell of an earlier time.
 */
export function accountsOf(history: History): Part<Balances, BankOp>[] {
  const { accounts, config } = history.header;
  const canOwe = config.negativeBalances === true;
  const groups = joined(tasksOf(history), ({ op, flushes }) =>
    accountsIn(op).map((account) => `${flushes} ${account}`),
  );
  return groups.map(({ things: tasks, names: numbered }) => {
    const names = numbered.map((name) => name.slice(name.indexOf(' ') + 1));
    const isKnown = names.every((name) => accounts[name] !== undefined);
    const found: Start = isKnown
      ? { starts: [names.map((name) => accounts[name])] }
      : startsFound(names, tasks, canOwe);
    return {
      about: names.join(', '),
      model: bankModel(names, found.starts, canOwe),
      unfounded: found.unfounded,
      doubt: found.doubt,
      tasks,
      explain: (stuck) => explain(stuck, names, tasks, history),
      spell: ({ op }) => spell(op),
    };
  });
}

/** Questions whose answers could not be read in what somebody's program printed: why. */
export function unreadIn(history: History): string[] {
  const operations = operationsOf(history);
  const told = Array.from({ length: operations.count }, (_, operation) => operations.result(operation).unread);
  return told.filter((why) => typeof why === 'string');
}

function accountsIn(op: BankOp): string[] {
  return op.is === 'pay' ? [op.from, op.to] : op.balances.map(([account]) => account);
}

interface BankTask extends Task<BankOp> {
  /** How often all accounts had been set to what they held at first: they are others from then on. */
  flushes: number;
}

function tasksOf(history: History): BankTask[] {
  const { accounts, host, spec } = history.header;
  const operations = operationsOf(history);
  // Logs of other tools tell no accounts.
  const known = Object.keys(accounts).length === 0 ? undefined : accounts;
  const latest = host === 'import' ? undefined : (spec.recency?.latest ?? []);
  const tasks: BankTask[] = [];
  let flushes = 0;
  for (let operation = 0; operation < operations.count; operation++) {
    const asked = String(operations.asked(operation).do);
    if (asked === 'flush') flushes++;
    const op = opOf(operations, operation, known);
    const isSure = latest === undefined || (op?.is === 'pay' && op.result === 'applied') || latest.includes(asked);
    if (op === undefined || !isSure) continue;
    const end = operations.ending[operation] === OK ? { end: operations.end[operation] } : {};
    tasks.push({ operation, op, invoke: operations.invoke[operation], ...end, flushes });
  }
  return tasks;
}

/** What an operation did or found; undefined: nothing that counts here. */
function opOf(operations: Operations, operation: number, accounts: object | undefined): BankOp | undefined {
  const ending = operations.ending[operation];
  const { from, to, amount, account } = operations.asked(operation);
  if (ending === FAIL) return undefined;
  const told = operations.result(operation);
  const isAccount = (name: string) => accounts === undefined || Object.hasOwn(accounts, name);
  if (from !== undefined && to !== undefined && typeof amount === 'number') {
    const [payer, payee] = [String(from), String(to)];
    if (!isAccount(payer) || !isAccount(payee)) return undefined;
    const isDone = ending !== OK || told.result === 'applied' || told.from !== undefined || accounts === undefined;
    const result = isDone ? 'applied' : told.result === 'refused' ? 'refused' : 'untold';
    return { is: 'pay', from: payer, to: payee, amount, result, ...(told.mayFail === true && { mayFail: true }) };
  }
  if (ending !== OK) return undefined;
  const balances = Object.entries(told.balances ?? { [String(told.account ?? account)]: told.balance });
  const known = balances.filter((one): one is [string, number] => isAccount(one[0]) && typeof one[1] === 'number');
  return known.length === 0 ? undefined : { is: 'read', balances: known };
}

type Start = { starts: readonly Balances[] } & Pick<Part<Balances, BankOp>, 'unfounded' | 'doubt'>;

/** Payments that went on while the first read did, at most: each may have come before it or not. */
const MOST_BESIDE = 12;

/**
 * What accounts can have held before a log began that does not say so: what the first read of all of them found, without the payments
 * that had been carried out by then.
 */
function startsFound(names: readonly string[], tasks: readonly Task<BankOp>[], canOwe: boolean): Start {
  let first: Task<BankOp> | undefined;
  for (const task of tasks) {
    const isWhole = task.op.is === 'read' && task.op.balances.length === names.length;
    if (isWhole && (first === undefined || task.end! < first.end!)) first = task;
  }
  if (first?.op.is !== 'read') {
    const why = `nobody was told what ${names.join(', ')} held at one moment, so that no payment can be right or wrong`;
    return { starts: [], unfounded: { why, rows: [] } };
  }
  const found = new Map(first.op.balances);
  let starts: Balances[] = [names.map((name) => found.get(name)!)];
  let beside = 0;
  for (const { op, invoke, end = Number.POSITIVE_INFINITY } of tasks) {
    if (op.is !== 'pay' || op.result !== 'applied' || invoke > first.end!) continue;
    const without = starts.map((start) => paid(names, start, op, -1));
    if (end < first.invoke) starts = without;
    else if (++beside <= MOST_BESIDE) starts = [...starts, ...without];
  }
  const possible = starts.filter((start) => canOwe || start.every((balance) => balance >= 0));
  const doubt =
    beside > MOST_BESIDE
      ? `${beside} payments went on beside the first read of all accounts, too many to say what these held at the start`
      : undefined;
  if (possible.length > 0) return { starts: possible, doubt };
  if (doubt !== undefined) return { starts: [], unfounded: { why: doubt, rows: [] } };
  const place = starts[0].findIndex((balance) => balance < 0);
  const start = `${names[place]} would have begun with ${starts[0][place]}`;
  const why = `somebody ${spell(first.op)} although, by the payments before, ${start}`;
  return { starts: [], unfounded: { why, rows: [first.invoke, first.end!] } };
}

/** Why an operation fits nowhere, with the payment that would explain it. */
function explain(
  { task, states, seen }: Stuck<Balances, BankOp>,
  names: readonly string[],
  tasks: readonly Task<BankOp>[],
  history: History,
): Argument {
  const { op, end } = task;
  const concerned = (account: string) =>
    tasks.filter((one) => one.op.is === 'pay' && one.invoke < end! && accountsIn(one.op).includes(account));
  const heldIn = (all: readonly Balances[], name: string) => [...new Set(all.map((held) => held[names.indexOf(name)]))];
  const argue = (account: string, summary: string, last: string) => {
    const steps = concerned(account).map((one) => step(spellPayment(one.op as Payment), one.invoke, one.end));
    return withCause(whyStale(history, end!), summary, ...steps.slice(-SHOWN), step(last, task.invoke, end));
  };
  if (op.is === 'pay') {
    const did = op.result === 'refused' ? 'was refused' : 'was carried out';
    const held = either(heldIn(states, op.from));
    return argue(op.from, `${spellPayment(op)} ${did}, although ${op.from} held ${held} by then`, 'and then');
  }
  // Of the states those fit best in which the fewest accounts are told wrongly.
  const wrongIn = (state: Balances) => op.balances.filter(([name, balance]) => state[names.indexOf(name)] !== balance);
  const least = Math.min(...states.map((state) => wrongIn(state).length));
  const best = states.filter((state) => wrongIn(state).length === least);
  const [account, told] = wrongIn(best[0])[0];
  const { at, read: kind } = operationsOf(history).asked(task.operation);
  const read = `${typeof at === 'string' ? `${at} says that ${account} holds` : `${account} is read as`} ${told}`;
  const ever = heldIn(seen, account);
  const held = heldIn(best, account).filter((balance) => balance !== told);
  const summary =
    kind === 'eventual' && !ever.includes(told)
      ? `${read}, which it never held: it held ${either(ever)}`
      : `${read}, and it held ${either(held)}${culpritOf(account, told, held, concerned(account))}`;
  return argue(account, summary, 'and then it is told otherwise');
}

/** Payments that are shown of those that concern an account. */
const SHOWN = 4;

/** The payment that would explain a wrong balance, as the rest of a sentence. */
function culpritOf(account: string, told: number, held: readonly number[], tasks: readonly Task<BankOp>[]): string {
  const payments = tasks.map(({ op }) => op as Payment).reverse();
  const concerned = payments.filter(({ from, to }) => from !== to);
  for (const balance of held) {
    for (const op of concerned) {
      const change = op.to === account ? op.amount : -op.amount;
      const isRefused = op.result === 'refused';
      if (told - balance === change)
        return `: as if ${spellPayment(op)}${isRefused ? ', which was refused, had been carried out' : ' had been carried out twice'}`;
      if (balance - told === change && !isRefused) return `: as if ${spellPayment(op)} had never reached it`;
    }
  }
  const [last] = concerned;
  return last ? ` after ${spellPayment(last)}` : ', as nobody had paid it anything or been paid by it';
}

function spell(op: BankOp): string {
  if (op.is === 'pay') return `${op.result === 'refused' ? 'is refused ' : 'makes '}${spellPayment(op)}`;
  return `finds ${op.balances.map(([account, balance]) => `${account}=${balance}`).join(', ')}`;
}

function spellPayment({ from, to, amount }: Payment): string {
  return `the payment (${from}, ${to}, ${amount})`;
}

function either(values: readonly number[]): string {
  return values.length > MANY ? `something from ${Math.min(...values)} to ${Math.max(...values)}` : values.join(' or ');
}

const MANY = 4;
