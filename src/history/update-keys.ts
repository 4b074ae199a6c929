import { ERROR_CODES } from './error-codes.js';
import { vocabularyEntryOf } from './meaning.js';

type Fields = Record<string, unknown>;

/** A lock stays with its holder for as long as that likes. */
const WAITING_MEANINGS = ['acquire', 'release'];

/** A system may lock only the first key of an update, so a key in that place is also checked separately. */
const AS_FIRST = ' (if it comes first)';

/**
 * Names what an update works on, such as `account a` or `key 3`. `args` are in the checks' names. Of an operation without a meaning,
 * any argument may be the key. The empty name stands for a state without keys.
 */
export function listUpdateKeys(meaning: string, args: Fields): string[] {
  if (WAITING_MEANINGS.includes(meaning)) return [];
  const name = (noun: string, values: unknown[]) =>
    [...new Set(values)].flatMap((value) =>
      value === undefined ? [] : `${noun} ${typeof value === 'string' ? value : JSON.stringify(value)}`,
    );
  const listOf = (value: unknown) => (Array.isArray(value) ? value.map(Object) : []);
  const state = vocabularyEntryOf(meaning)?.state;
  const { do: _name, at: _at, intended: _intended, tx: _tx, ...own } = args;
  const keys =
    state === undefined
      ? Object.entries(own).flatMap(([argument, value]) => name(argument, [value]))
      : state === 'money'
        ? name('account', [args.from, args.to, args.account, ...listOf(args.legs).map((leg) => leg.account ?? leg[0])])
        : name('key', [args.key, ...listOf(args.ops).map((step) => step[1])]);
  if (keys.length === 0 || state === undefined) return [...keys, ''];
  const mayHaveSeveral = keys.length > 1 || args.ops !== undefined || args.legs !== undefined;
  return mayHaveSeveral ? [...keys, `${keys[0]}${AS_FIRST}`] : keys;
}

export function isConflictCode(code: unknown): boolean {
  return code === ERROR_CODES.txnConflict.code;
}

/** Whether an error says that the node does not serve the request now, and gives no reason. */
export function isTurnedAwayCode(code: unknown): boolean {
  return code === ERROR_CODES.temporarilyUnavailable.code || code === ERROR_CODES.abort.code;
}
