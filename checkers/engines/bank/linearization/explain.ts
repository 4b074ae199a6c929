/**
 * Writes the messages for a bank that has no linearization. What a message can say depends on the method that failed:
 *
 *     explainBankRefutation   the bounds know a wrong total or the range of a balance, and the search from read to read knows only
 *                             the observation (a read or a refusal) at which it got stuck
 *     explainBankFailure      the general search knows the balances that were possible there, so it can also guess at the cause
 *
 * A task is a transfer or a read with its result. The base of a refutation is the earlier read from which it counts the transfers.
 */

import { formatAccount } from '../../../../src/history/account-names.js';
import type { History } from '../../../../src/history/history.js';
import {
  type ExactNumber,
  isBelow,
  isPositive,
  maxExact,
  minExact,
  negateExact,
  subtractExact,
  sumExact,
} from '../../../../src/support/exact-numbers.js';
import { pluralize } from '../../../../src/support/text/pluralize.js';
import { type Diagnosis, step, withCause } from '../../../base/findings.js';
import { changeBy, debitsOf, formatLegs } from '../../../evidence/bank/legs.js';
import { clientOperationsOf } from '../../../evidence/calls/operations.js';
import { nodeAt } from '../../../evidence/events/incarnations.js';
import { askedNodeOf } from '../../../evidence/members/asked-members.js';
import type { LinearizationFailure, TimedOp } from '../../order/model.js';
import { explainStaleRead } from '../../paxos/explain-stale-read.js';
import type { IntegerGroup } from './integer-group.js';
import {
  type AccountGroup,
  accountsOfBankOp,
  type Balance,
  type BalanceVector,
  type BankOp,
  type BankTask,
  isExactBalance,
  maxBalance,
  minBalance,
  type TransferOp,
} from './model.js';
import type { BankRefutation } from './search-bank.js';

/** Explains a violation that the bounds or the search from read to read have found. */
export function explainBankRefutation(
  refutation: BankRefutation,
  toAmount: IntegerGroup['toAmount'],
  group: AccountGroup,
  history: History,
): Diagnosis {
  const { accounts, tasks } = group;
  const noun = nounOf(tasks);
  const keepsTotal = `${noun === 'transfer' ? 'Transfers' : 'These transactions'} do not change the total.`;
  const stepOf = ({ op, invoke, end, line }: BankTask) =>
    step(
      `${nodeAt(history, invoke)} ${formatBankOp(history, op)}${end === undefined ? ', with an unknown result' : ''}${formatLine(line)}`,
      invoke,
      end,
    );
  const observation = refutation.is === 'violation' ? refutation.stuck : refutation.observation;
  if (observation === undefined) {
    const last = tasks.filter(({ op, end }) => op.is === 'transfer' && end !== undefined).slice(-MAX_TRANSFERS_SHOWN);
    const summary = `every order of the acknowledged ${noun}s that explains the reads overdraws an account.`;
    return [summary + citeLines(last.at(-1)), ...last.map(stepOf)];
  }
  const task = tasks[observation.task];
  const { op } = task;
  const base =
    refutation.is === 'violation' ? lastReadBefore(task, tasks) : refutation.base && tasks[refutation.base.task];
  const baseSteps = base === undefined ? [] : [stepOf(base)];
  if (refutation.is === 'total') {
    const summary = `a read returned a total of ${toAmount(refutation.observed)}, but the total was ${toAmount(refutation.expected)}. ${keepsTotal}`;
    return [summary + citeLines(task), ...baseSteps, stepOf(task)];
  }
  if (refutation.is === 'joint-total') {
    const summary = `the balances of ${accounts.length} accounts that pay only each other add up to ${toAmount(refutation.observed)}, but their total was ${toAmount(refutation.expected)}. ${keepsTotal}`;
    return [summary + citeLines(base, task), ...baseSteps, stepOf(task)];
  }
  const involved = refutation.is === 'balance' ? [accounts[refutation.account]] : accountsOfBankOp(op);
  const transfers = tasks.filter(
    (one) =>
      one !== task &&
      one.op.is === 'transfer' &&
      one.invoke < observation.end &&
      (one.end ?? Infinity) > (base?.invoke ?? -1) &&
      accountsOfBankOp(one.op).some((account) => involved.includes(account)),
  );
  const conclude = (summary: string) =>
    withCause(
      explainStaleRead(history, observation.end),
      summary + citeLines(task),
      ...baseSteps,
      ...transfers.slice(-MAX_TRANSFERS_SHOWN).map(stepOf),
      stepOf(task),
    );
  if (refutation.is === 'violation') {
    const result =
      op.is === 'read'
        ? `a read returned ${formatBalances(history, op.balances)}`
        : `${formatTransferOp(history, op)} was refused`;
    return conclude(`no order of the ${noun}s explains this result together with the earlier ones: ${result}.`);
  }
  const [account] = involved;
  const balanceIn = (read: BankOp) => read.is === 'read' && read.balances.find(([name]) => name === account)![1];
  const observed =
    op.is === 'read'
      ? `a read of account ${formatAccount(history, account)} returned ${balanceIn(op)}, but the balance`
      : `${formatTransferOp(history, op)} was refused, but the balance of account ${formatAccount(history, account)}`;
  const origin = base === undefined ? 'the initial balance' : `an earlier read of ${balanceIn(base.op)}`;
  const since = pluralize(transfers.length, noun);
  return conclude(
    `${observed} was ${formatRange(toAmount(refutation.min, refutation.account), toAmount(refutation.max, refutation.account))}. That follows from ${origin} and the ${since} that may have changed it since.`,
  );
}

function nounOf(tasks: readonly TimedOp<BankOp>[]): string {
  return tasks.every(({ op }) => op.is === 'read' || (op.name ?? 'transfer') === 'transfer')
    ? 'transfer'
    : 'transaction';
}

function formatLine(line: number | undefined): string {
  return line === undefined ? '' : ` (output line ${line})`;
}

/** Returns a sentence that points to the lines of an assignment output, or nothing for any other history. */
function citeLines(first: BankTask | undefined, last = first): string {
  if (first?.line === undefined || last?.line === undefined) return '';
  return ` See ${first.line === last.line ? `line ${last.line}` : `lines ${first.line} to ${last.line}`} of the output.`;
}

/** Jepsen's own bank checker looks only at totals, and many databases that it tests do not promise linearizability. */
export function adviseOnJepsenBank({ config }: History['header']): string {
  const advice =
    'linearizability includes real-time order. If the database promises only serializability or snapshot isolation, check just the totals with --checker money-conservation';
  return config.negativeBalances === true
    ? advice
    : `${advice}. If the test allows overdrafts, pass --negative-balances`;
}

function lastReadBefore({ invoke }: TimedOp<BankOp>, tasks: readonly TimedOp<BankOp>[]) {
  return tasks.findLast(({ op, end = Infinity }) => op.is === 'read' && end < invoke);
}

/** Explains why an operation cannot be linearized, and names the transfer that would account for the difference. */
export function explainBankFailure(
  { task, states, seen }: LinearizationFailure<BalanceVector, BankOp>,
  names: readonly string[],
  tasks: readonly BankTask[],
  history: History,
): Diagnosis {
  const { op, end } = task;
  const transfersTouching = (account: string) =>
    tasks.filter((one) => one.op.is === 'transfer' && one.invoke < end! && accountsOfBankOp(one.op).includes(account));
  const balancesIn = (all: readonly BalanceVector[], name: string) => [
    ...new Set(all.map((held) => held[names.indexOf(name)])),
  ];
  const buildExplanation = (account: string, summary: string, last: string) => {
    const steps = transfersTouching(account).map((transfer) =>
      step(
        `${nodeAt(history, transfer.invoke)} requests ${formatTransferOp(history, transfer.op as TransferOp)}${formatLine(transfer.line)}`,
        transfer.invoke,
        transfer.end,
      ),
    );
    return withCause(
      explainStaleRead(history, end!),
      summary.trimEnd() + citeLines(tasks.find(({ operation }) => operation === task.operation)),
      ...steps.slice(-MAX_TRANSFERS_SHOWN),
      step(last, task.invoke, end),
    );
  };
  const client = nodeAt(history, task.invoke);
  if (op.is === 'transfer') {
    const outcome = op.result === 'refused' ? 'refused' : 'applied';
    const deciding = debitsOf(op).length > 0 ? debitsOf(op) : op.legs;
    const held = deciding.map(
      ({ account }) =>
        `the balance of account ${formatAccount(history, account)} was ${formatAlternatives(balancesIn(states, account))}`,
    );
    return buildExplanation(
      deciding[0].account,
      `${formatTransferOp(history, op)} was ${outcome}, but ${held.join(' and ')} at that point.`,
      `${client} receives the result "${outcome}"`,
    );
  }
  // Explain the read against the states in which the fewest accounts differ from it.
  const mismatchesIn = (state: BalanceVector) =>
    op.balances.filter(([name, balance]) => {
      const held = state[names.indexOf(name)];
      return isBelow(balance, minBalance(held)) || isBelow(maxBalance(held), balance);
    });
  const fewest = states.reduce((least, state) => Math.min(least, mismatchesIn(state).length), Infinity);
  const best = states.filter((state) => mismatchesIn(state).length === fewest);
  const [account, observed] = mismatchesIn(best[0])[0];
  const at = askedNodeOf(history, clientOperationsOf(history).invoke[task.operation]);
  const { read: kind } = clientOperationsOf(history).args(task.operation);
  const read = `a read of account ${formatAccount(history, account)}${typeof at === 'string' ? ` at ${at}` : ''} returned ${observed}`;
  const allBalances = balancesIn(seen, account);
  const expectedBalances = balancesIn(best, account).filter((balance) => balance !== observed);
  const isTotalNamed = history.header.damage?.wrongTotal?.accounts?.includes(account) === true;
  const wrongTotal = isTotalNamed ? undefined : describeWrongTotal(op.balances, best[0]);
  const last = `${client} reads ${observed} from account ${formatAccount(history, account)}`;
  if (balancesIn(states, account).includes(observed))
    return buildExplanation(
      account,
      `${read}, which is possible, but not together with the other balances that it returned. ${wrongTotal ?? ''}`,
      last,
    );
  const summary =
    kind === 'eventual' && !allBalances.includes(observed)
      ? `${read}, but the account never had that balance. Its balance was ${formatAlternatives(allBalances)}.`
      : `${read}, but the balance was ${formatAlternatives(expectedBalances)}. ${wrongTotal ?? guessCause(history, account, observed, expectedBalances.filter(isExactBalance), transfersTouching(account))}`;
  return buildExplanation(account, summary, last);
}

/** If a read of all accounts has the wrong total, no whole transfer explains it. */
function describeWrongTotal(
  read: readonly (readonly [string, ExactNumber])[],
  state: BalanceVector,
): string | undefined {
  const exact = state.filter(isExactBalance);
  if (read.length < 2 || read.length !== state.length || exact.length < state.length) return undefined;
  const observed = sumExact(read.map(([, balance]) => balance));
  const expected = sumExact(exact);
  return observed === expected ? undefined : `The balances in that read add up to ${observed} instead of ${expected}.`;
}

/** An explanation shows at most this many of the account's most recent transfers. */
const MAX_TRANSFERS_SHOWN = 4;

/** Returns a sentence about the transfer that would account for a wrong balance, or else about the last transfer. */
function guessCause(
  history: History,
  account: string,
  observed: ExactNumber,
  expectedBalances: readonly ExactNumber[],
  tasks: readonly TimedOp<BankOp>[],
): string {
  const transfers = tasks.map(({ op }) => op as TransferOp).reverse();
  const relevant = transfers.filter((op) => changeBy(op, account) !== 0);
  for (const balance of expectedBalances) {
    const error = subtractExact(observed, balance);
    for (const op of relevant) {
      const change = changeBy(op, account);
      const isRefused = op.result === 'refused';
      const side = `${isPositive(change) ? 'credit' : 'debit'} of ${formatTransferOp(history, op)}`;
      const isOneSided = mayBeOneSided(history, account, error);
      if (isOneSided && error === change)
        return `The ${side} appears to be applied ${isRefused ? 'although it was refused' : 'twice'}.`;
      if (isOneSided && error === negateExact(change) && !isRefused) return `The ${side} appears to be missing.`;
      if (error === change)
        return `The read is consistent with ${formatTransferOp(history, op)} being applied ${isRefused ? 'although it was refused' : 'twice'}.`;
      if (error === negateExact(change) && !isRefused)
        return `The read appears to miss ${formatTransferOp(history, op)}.`;
    }
  }
  if (relevant.length === 0) return `No ${nounOf(tasks)} had involved the account.`;
  const last = relevant.find(({ result }) => result !== 'refused');
  if (last === undefined)
    return `The account never changed, because every ${nounOf(tasks)} that involved it was refused.`;
  return last.result === 'applied'
    ? `The last change to the account was ${formatTransferOp(history, last)}.`
    : `The last change to the account may have been ${formatTransferOp(history, last)}, whose outcome is unknown.`;
}

/** Whether all replicas print a total that is wrong in the same direction as a balance. A whole transfer would keep the total. */
function mayBeOneSided({ header }: History, account: string, error: ExactNumber): boolean {
  const printed = header.damage?.wrongTotal;
  if (printed === undefined || printed.replica !== undefined || !printed.accounts?.includes(account)) return false;
  return Math.sign(Number(error)) === Math.sign(printed.total - printed.expected);
}

export function formatBankOp(history: History, op: BankOp): string {
  if (op.is === 'read') return `reads ${formatBalances(history, op.balances)}`;
  return `requests ${formatTransferOp(history, op)}${op.result === 'refused' ? ', which is refused' : ''}`;
}

/** A form of `formatBankOp` that fits on a bar in a picture. */
export function formatBankOpBriefly(history: History, op: BankOp): string {
  if (op.is === 'read') return formatBankOp(history, op);
  const { name = 'transfer', legs } = op;
  const nameOf = (account: string) => formatAccount(history, account);
  const [from, to = from] = legs.map(({ account }) => nameOf(account));
  const action =
    name === 'transfer' ? `sends ${legs[0].needs} (${from} → ${to})` : `${name} (${formatLegs(legs, { nameOf })})`;
  return `${action}${op.result === 'refused' ? ', refused' : ''}`;
}

export function formatBankState(accounts: readonly string[], balances: BalanceVector): string {
  return accounts.map((account, i) => `${account}=${isExactBalance(balances[i]) ? balances[i] : '?'}`).join(', ');
}

function formatBalances(history: History, balances: readonly (readonly [string, ExactNumber])[]): string {
  return balances.map(([account, balance]) => `${formatAccount(history, account)}=${balance}`).join(', ');
}

function formatTransferOp(history: History, { name = 'transfer', legs }: TransferOp): string {
  const article = /^[aeiou]/i.test(name) ? 'an' : 'a';
  return `${article} ${name} (${formatLegs(legs, { nameOf: (account) => formatAccount(history, account), noun: 'account ' })})`;
}

function formatAlternatives(balances: readonly Balance[]): string {
  const values = balances.filter(isExactBalance);
  if (values.length < balances.length)
    return formatRange(balances.map(minBalance).reduce(minExact), balances.map(maxBalance).reduce(maxExact));
  return values.length > MAX_ALTERNATIVES
    ? formatRange(values.reduce(minExact), values.reduce(maxExact))
    : values.join(' or ');
}

const MAX_ALTERNATIVES = 4;

function formatRange(min: ExactNumber, max: ExactNumber): string {
  if (min === max) return String(min);
  if (max === Infinity) return min === -Infinity ? 'unlimited' : `at least ${min}`;
  return `between ${min} and ${max}`;
}
