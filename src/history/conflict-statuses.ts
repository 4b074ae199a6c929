/**
 * A node reports a conflict with error 30. A service uses 409 for that, but also for regular refusals such as "sold out" and "already
 * exists". The meaning of an update says which refusals it can have, and the earlier updates say whether one of those can apply:
 *
 * | Update | A 409 may be a regular refusal if |
 * |---|---|
 * | `transfer`, `withdraw`, `post` | an account may lack the funds |
 * | `write`, `put` | no key has been overwritten yet, so that each may be written only once |
 * | `add`, `enqueue` | the element was added before. Otherwise the key may still be full, which nothing can show |
 * | `deposit`, `append`, `txn`, `commit` | never |
 * | any other | always |
 *
 * An update without a meaning may change what the others are allowed to do, as by freezing an account. After one, any 409 may be regular.
 */

import { readHttpStatus } from './error-table.js';
import { canonicalJson } from './json/exact-json.js';
import { meaningOrKnownName } from './meaning.js';
import type { OperationMeaning } from './meaning-spec.js';

type Fields = Record<string, unknown>;

const CONFLICT_STATUSES: readonly unknown[] = [409, 423];

/** `reply` has the checks' names. Its `result` is `refused` if `results` in the system file explains it. */
export function hasConflictStatus(reply: Fields = {}): boolean {
  return CONFLICT_STATUSES.includes(readHttpStatus(reply)) && reply.result !== 'refused';
}

/** These statuses ask the client to try again. */
const RETRY_STATUSES = [408, 423, 425, 429];

/** Whether a status rejects the request itself, so that no client sends it again. */
export function isRejectionStatus(status: number): boolean {
  return status >= 400 && status < 500 && !RETRY_STATUSES.includes(status);
}

export type ConflictReading = 'conflict' | 'conflict or full' | 'maybe regular';

const MONEY_UPDATES = ['transfer', 'withdraw', 'deposit', 'post'];
const OVERWRITES = ['write', 'put'];
const INSERTIONS = ['add', 'enqueue'];
const UNCONDITIONAL_UPDATES = ['append', 'txn', 'begin', 'commit', 'abort'];
const CONDITIONAL_UPDATES = ['cas', 'delete', 'dequeue'];
const KNOWN_UPDATES = [
  ...MONEY_UPDATES,
  ...OVERWRITES,
  ...INSERTIONS,
  ...UNCONDITIONAL_UPDATES,
  ...CONDITIONAL_UPDATES,
];

/** An update, whose arguments are in the checks' names. */
export interface MeaningfulUpdate {
  name: string;
  meaning: OperationMeaning | undefined;
  args: Fields;
}

/** A name alone says nothing here: a shop's `add` may put an item into a cart. */
const findMeaning = ({ name, meaning }: MeaningfulUpdate) =>
  meaning === undefined ? '' : meaningOrKnownName(name, meaning);

/** Follows the updates of a run, in the order of their ends. */
export function createConflictReader(initialBalances: Readonly<Fields> = {}) {
  const leastBalances = new Map(
    Object.entries(initialBalances).map(([account, balance]) => [account, Number(balance)]),
  );
  /** For each key: the values that were written, and how often it may have been deleted. */
  const keys = new Map<string, { values: Set<string>; deletions: number }>();
  const elements = new Set<string>();
  let hasUnknownUpdate = false;
  const keyOf = ({ key = null }: Fields) =>
    keys.getOrInsertComputed(canonicalJson(key), () => ({ values: new Set<string>(), deletions: 0 }));
  const elementOf = ({ key, element }: Fields) => canonicalJson([key ?? null, element]);

  return {
    /** Takes an update that has taken effect, or may have. */
    observe(update: MeaningfulUpdate, isCertain: boolean): void {
      const { args } = update;
      const meaning = findMeaning(update);
      hasUnknownUpdate ||= !KNOWN_UPDATES.includes(meaning);
      for (const { account, change } of listBalanceChanges(meaning, args))
        if (isCertain || change < 0) leastBalances.set(account, (leastBalances.get(account) ?? 0) + change);
      if (OVERWRITES.includes(meaning) && isCertain) keyOf(args).values.add(canonicalJson(args.value ?? null));
      if (meaning === 'delete') keyOf(args).deletions++;
      if (args.element !== undefined) elements.add(elementOf(args));
    },

    /** Returns what a 409 to this update would mean now. */
    interpret(update: MeaningfulUpdate): ConflictReading {
      const { args } = update;
      const meaning = findMeaning(update);
      if (hasUnknownUpdate) return 'maybe regular';
      if (INSERTIONS.includes(meaning))
        return args.element !== undefined && elements.has(elementOf(args)) ? 'maybe regular' : 'conflict or full';
      const isCovered = ({ account, change }: BalanceChange) =>
        change >= 0 || (leastBalances.get(account) ?? 0) + change >= 0;
      const isAllowed =
        UNCONDITIONAL_UPDATES.includes(meaning) ||
        (MONEY_UPDATES.includes(meaning) && listBalanceChanges(meaning, args).every(isCovered)) ||
        (OVERWRITES.includes(meaning) && keys.values().some(({ values, deletions }) => values.size > deletions + 1));
      return isAllowed ? 'conflict' : 'maybe regular';
    },
  };
}

interface BalanceChange {
  account: string;
  change: number;
}

function listBalanceChanges(meaning: string, { from, to, account, amount, legs }: Fields): BalanceChange[] {
  const toChange = (owner: unknown, change: unknown) => ({ account: String(owner), change: Number(change) });
  if (meaning === 'transfer') return [toChange(from, -Number(amount)), toChange(to, amount)];
  if (meaning === 'deposit') return [toChange(account, amount)];
  if (meaning === 'withdraw') return [toChange(account, -Number(amount))];
  if (meaning !== 'post' || !Array.isArray(legs)) return [];
  return legs.map(Object).map((leg) => toChange(leg.account ?? leg[0], leg.change ?? leg[1]));
}
