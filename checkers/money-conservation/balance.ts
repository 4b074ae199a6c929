import { canMake, sumsOf } from '../../src/subset-sum.js';
import { isNew } from '../evidence/kept.js';
import type { Telling } from '../evidence/tellings.js';
import { type Argument, step } from '../verdict/findings.js';
import { firstReturnOf } from '../verdict/preconditions.js';
import type { Bank } from './bank.js';
import { judgeDecision } from './decision.js';

/** What an account must hold, whatever says so: events of its node, sets of writes, answers, or all orders together. */
export interface Due {
  /** What all that is certain makes of it. */
  balance: number;
  /** Of the account; undefined where versions say nothing. */
  version?: number;
  /** The least and the most that its version can be, where the balance does not hang on it. */
  versions?: readonly [number, number];
  /** Further changes, of which nobody can say whether the balance reflects them. */
  perhaps?: readonly number[];
  /** All that it can hold, where somebody knows better than that. */
  possible?: readonly number[];
  /** Who makes it that: `its transfers`. */
  by: string;
  /** What may have gone wrong. */
  changes: () => readonly Change[];
  /** Where so much that it lacks may have gone, as the end of a sentence. */
  surplus?: (amount: number) => Argument | undefined;
}

/** A change of an account that may explain why its balance is wrong. */
export interface Change {
  change: number;
  tx: string;
  /** Where it shows. */
  row: number;
  /** It does not belong into the balance. */
  isForeign?: boolean;
}

/** Balances, and transfers, that a sentence names. */
const MOST_TOLD = 4;

/** A balance as somebody is told it. */
export type Told = Omit<Telling, 'asked' | 'seen' | 'also'>;

/** Compares a balance with what it must be; by one that is not wrong the node's decision is judged. Whether it is right. */
export function judgeBalance(bank: Bank, telling: Told, due: Due): boolean {
  const { as, node, tx, account, balance, version, row } = telling;
  const { perhaps = [] } = due;
  const hasVersion = due.version !== undefined;
  const isVersion = !hasVersion || due.version === version;
  const isRight = isVersion && canMake(balance - due.balance, perhaps);
  const [least, most] = due.versions ?? [version, version];
  if (isRight && (version < least || version > most))
    return judgeBalance(bank, telling, {
      balance,
      version: version < least ? least : most,
      by: due.by,
      changes: () => [],
    });
  if (isRight !== false) {
    if (isRight) bank.told.delete(`balance ${node} ${account}`);
    else {
      const why = `too many transfers were under way when ${node} told ${balance} in event ${row} to say which it reflects`;
      bank.unjudged('balance', 'ambiguous', why);
    }
    judgeDecision(bank, telling.as, telling);
    return isRight === true;
  }
  tellBalance(bank, telling, () => {
    const [explained, ...steps] = perhaps.length > 0 ? [''] : explain(bank, balance - due.balance, due.changes(), tx);
    const [there = '', ...shown] = due.surplus?.(due.balance - balance) ?? [];
    const possible = due.possible ?? sumsOf(perhaps, MOST_TOLD)?.map((sum) => due.balance + sum);
    const after = (as === 'made' || as === 'event') && tx !== '' ? ` after ${bank.spell(tx)}` : '';
    const at = (number: number | undefined, isTold: boolean) => (isTold ? ` at version ${number}` : '');
    const back = firstReturnOf(bank.history, node);
    return [
      `${whoTells(bank, telling)} that account ${account} holds ${balance}${at(version, hasVersion)}${after}; ${due.by} make that ${possible?.join(' or ') ?? 'impossible'}${at(due.version, !isVersion)}${explained}${there}`,
      ...steps,
      ...shown,
      step(`${node} began again, which its system does not promise to withstand`, back < row ? back : -1),
      step(`what ${node} tells`, row),
    ];
  });
  return false;
}

/** Tells of a wrong balance, once for each node and account until they agree again. */
export function tellBalance(
  bank: Bank,
  { node, account }: Pick<Telling, 'node' | 'account'>,
  argue: () => Argument,
): void {
  bank.suspect.add(node);
  if (isNew(bank.told, `balance ${node} ${account}`)) bank.blame('balance', [], argue);
}

/** What may have been made of a change, and how many times it is then too much; what is likely comes first. */
const MISTAKES: readonly (readonly [isForeign: boolean, times: number, how: (did: string) => string][])[] = [
  [
    [false, -1, (did) => `never been ${did}`],
    [false, 1, (did) => `been ${did} twice`],
  ],
  [
    [true, 1, (did) => `been ${did} as well`],
    [false, -2, (did) => `been ${did === 'credited' ? 'debited' : 'credited'} instead`],
  ],
];

/** Names the change, or the few of which it must be one, that explains why a balance is off by `difference`; first of all its own. */
function explain(bank: Bank, difference: number, changes: readonly Change[], tx: string): Argument {
  if (difference === 0) return [''];
  for (const mistakes of MISTAKES) {
    const all = mistakes.flatMap(([isForeign, times, how]) =>
      changes
        .filter((one) => (one.isForeign ?? false) === isForeign && one.change * times === difference)
        .map((one) => ({ ...one, name: bank.spell(one.tx), how: how(one.change > 0 ? 'credited' : 'debited') })),
    );
    const own = all.filter((one) => one.tx === tx);
    const found = own.length > 0 ? own : all;
    if (found.length > MOST_TOLD) break;
    if (found.length === 0) continue;
    const ways = found.map(({ name, how }) => `${name} had ${how}`);
    return [`, as if ${ways.join(', or ')}`, ...found.map(({ name, row }) => step(name, row))];
  }
  return [''];
}

/** Where there are groups, any of their nodes may have answered a client: what it was told is known, and not by whom. */
export function whoTells({ history }: Bank, { node, as, row }: Told): string {
  const { participant, role } = history.processes[history.process[row]];
  const { groups, spec } = history.header;
  if (as === 'dump' || (groups === undefined && spec.observation !== 'balance-only')) return `${node} says`;
  if (role !== 'client') return `${participant} says`;
  return groups === undefined ? `${participant} was told at ${node}` : `${participant} was told`;
}
