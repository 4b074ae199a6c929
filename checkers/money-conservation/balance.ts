import { hasSubsetSum, subsetSums } from '../../src/support/subset-sum.js';
import { addIfAbsent } from '../analysis/collections.js';
import type { ObservedBalance } from '../analysis/observed-balances.js';
import { type Explanation, step } from '../core/findings.js';
import { firstUntoleratedRestart } from '../core/preconditions.js';
import type { MoneyContext } from './context.js';
import { checkTransferDecision } from './decision.js';

/** What an account must hold, whatever says so: events of its node, sets of writes, answers, or all orders together. */
export interface ExpectedBalance {
  /** What all that is certain makes of it. */
  balance: number;
  /** Of the account; undefined where versions say nothing. */
  version?: number;
  /** The least and the most that its version can be, where the balance does not hang on it. */
  versions?: readonly [number, number];
  /** Further changes, of which nobody can say whether the balance reflects them. */
  uncertain?: readonly number[];
  /** All that it can hold, where somebody knows better than that. */
  possible?: readonly number[];
  /** Who makes it that: `its transfers`. */
  basis: string;
  /** What may have gone wrong. */
  changes: () => readonly BalanceChange[];
  /** Where so much that it lacks may have gone, as the end of a sentence. */
  surplus?: (amount: number) => Explanation | undefined;
}

/** A change of an account that may explain why its balance is wrong. */
export interface BalanceChange {
  change: number;
  tx: string;
  /** Where it shows. */
  row: number;
  /** It does not belong into the balance. */
  isExcluded?: boolean;
}

/** Balances, and transfers, that a sentence names. */
const MAX_NAMED = 4;

/** A balance as somebody is told it. */
export type CheckedBalance = Omit<ObservedBalance, 'requestedAt' | 'seen' | 'also'>;

/** Compares a balance with what it must be; by one that is not wrong the node's decision is judged. Whether it is right. */
export function checkObservedBalance(bank: MoneyContext, observed: CheckedBalance, expected: ExpectedBalance): boolean {
  const { source, node, tx, account, balance, version, row } = observed;
  const { uncertain = [] } = expected;
  const hasVersion = expected.version !== undefined;
  const isRightVersion = !hasVersion || expected.version === version;
  const isRight = isRightVersion && hasSubsetSum(balance - expected.balance, uncertain);
  const [min, max] = expected.versions ?? [version, version];
  if (isRight && (version < min || version > max))
    return checkObservedBalance(bank, observed, {
      balance,
      version: version < min ? min : max,
      basis: expected.basis,
      changes: () => [],
    });
  if (isRight !== false) {
    if (isRight) bank.told.delete(`balance ${node} ${account}`);
    else {
      const why = `too many transfers were under way when ${node} told ${balance} in event ${row} to say which it reflects`;
      bank.unjudged('balance', 'ambiguous', why);
    }
    checkTransferDecision(bank, observed.source, observed);
    return isRight === true;
  }
  reportWrongBalance(bank, observed, () => {
    const [explained, ...steps] =
      uncertain.length > 0 ? [''] : guessCause(bank, balance - expected.balance, expected.changes(), tx);
    const [surplusText = '', ...surplusSteps] = expected.surplus?.(expected.balance - balance) ?? [];
    const possible = expected.possible ?? subsetSums(uncertain, MAX_NAMED)?.map((sum) => expected.balance + sum);
    const after = (source === 'made' || source === 'event') && tx !== '' ? ` after ${bank.formatTransfer(tx)}` : '';
    const at = (number: number | undefined, isShown: boolean) => (isShown ? ` at version ${number}` : '');
    const restart = firstUntoleratedRestart(bank.history, node);
    return [
      `${formatBalanceSource(bank, observed)} that account ${account} holds ${balance}${at(version, hasVersion)}${after}; ${expected.basis} make that ${possible?.join(' or ') ?? 'impossible'}${at(expected.version, !isRightVersion)}${explained}${surplusText}`,
      ...steps,
      ...surplusSteps,
      step(`${node} began again, which its system does not promise to withstand`, restart < row ? restart : -1),
      step(`what ${node} tells`, row),
    ];
  });
  return false;
}

/** Tells of a wrong balance, once for each node and account until they agree again. */
export function reportWrongBalance(
  bank: MoneyContext,
  { node, account }: Pick<ObservedBalance, 'node' | 'account'>,
  buildExplanation: () => Explanation,
): void {
  bank.suspects.add(node);
  if (addIfAbsent(bank.told, `balance ${node} ${account}`)) bank.report('balance', [], buildExplanation);
}

/** What may have been made of a change, and how many times it is then too much; what is likely comes first. */
const LIKELY_ERRORS: readonly (readonly [isForeign: boolean, times: number, how: (verb: string) => string][])[] = [
  [
    [false, -1, (verb) => `never been ${verb}`],
    [false, 1, (verb) => `been ${verb} twice`],
  ],
  [
    [true, 1, (verb) => `been ${verb} as well`],
    [false, -2, (verb) => `been ${verb === 'credited' ? 'debited' : 'credited'} instead`],
  ],
];

/** Names the change, or the few of which it must be one, that explains why a balance is off by `difference`; first of all its own. */
function guessCause(
  bank: MoneyContext,
  difference: number,
  changes: readonly BalanceChange[],
  tx: string,
): Explanation {
  if (difference === 0) return [''];
  for (const errors of LIKELY_ERRORS) {
    const all = errors.flatMap(([isExcluded, times, how]) =>
      changes
        .filter((one) => (one.isExcluded ?? false) === isExcluded && one.change * times === difference)
        .map((one) => ({
          ...one,
          name: bank.formatTransfer(one.tx),
          how: how(one.change > 0 ? 'credited' : 'debited'),
        })),
    );
    const own = all.filter((one) => one.tx === tx);
    const found = own.length > 0 ? own : all;
    if (found.length > MAX_NAMED) break;
    if (found.length === 0) continue;
    const guesses = found.map(({ name, how }) => `${name} had ${how}`);
    return [`, as if ${guesses.join(', or ')}`, ...found.map(({ name, row }) => step(name, row))];
  }
  return [''];
}

/** Where there are groups, any of their nodes may have answered a client: what it was told is known, and not by whom. */
export function formatBalanceSource({ history }: MoneyContext, { node, source, row }: CheckedBalance): string {
  const { participant, role } = history.processes[history.process[row]];
  const { groups, spec } = history.header;
  if (source === 'dump' || (groups === undefined && spec.observation !== 'balance-only')) return `${node} says`;
  if (role !== 'client') return `${participant} says`;
  return groups === undefined ? `${participant} was told at ${node}` : `${participant} was told`;
}
