import { integerIn } from '../../../src/hosts/node-api/random.js';

/** A style is everything about a fake service that must not change its verdict. */
export interface Style {
  /** Multiplies every amount. */
  scale: number;
  amountForm: keyof typeof AMOUNT_FORMS;
  ids: IdSource;
  /** Where a value is stored: as a key's value, in a JSON document, in the JSON items of a list, in a key's name, or in a table. */
  place: 'value' | 'document' | 'list' | 'key name' | 'table';
  /** What the read `show` writes. Updates write the log and the counter too. Without this, the service has no read. */
  read?: 'nothing' | 'access log' | 'call counter' | 'metered credit';
  /** A timer never writes what an update writes, because the right verdict would then be unknown. */
  timer?: { writes: 'time' | 'counter' | 'log'; periodMs: number };
  /** Whether a success and a refusal are redirects, or what a reply with data has besides. */
  reply?: 'redirect' | 'request ID' | 'duration' | 'time in seconds' | 'random choice';
  /** Each write of an update also stores one of this many agents, chosen at random. */
  choice?: { among: number; form: 'number' | 'word' };
}

export type IdSource =
  | { from: 'sequence' }
  /** A counter in the store. Each table has its own, unless it is shared. */
  | { from: 'counter'; step: number; isShared: boolean }
  | { from: 'random'; alphabet: keyof typeof ALPHABETS; length: number }
  | { from: 'uuid' };

/** Returns a number in [0, 1). It lives outside the member, so that a fresh start does not repeat its numbers. */
export type Random = () => number;

export const PLAIN_STYLE: Style = { scale: 1, amountForm: 'number', ids: { from: 'sequence' }, place: 'value' };

/** Each form is named after how it writes 1010. */
export const AMOUNT_FORMS = {
  number: (amount: number) => amount,
  '1010': (amount: number) => `${amount}`,
  '1010 points': (amount: number) => `${amount} points`,
  '1,010.00': (amount: number) => `${groupDigits(amount, ',')}.00`,
  '$1,010.00': (amount: number) => `$${groupDigits(amount, ',')}.00`,
  '1.010,00 €': (amount: number) => `${groupDigits(amount, '.')},00 €`,
  "CHF1'010": (amount: number) => `CHF${groupDigits(amount, "'")}`,
};

function groupDigits(amount: number, separator: string): string {
  return `${amount}`.replace(/\B(?=(\d{3})+$)/g, separator);
}

/** Reads a positive amount in any of the forms. */
export function parseAmount(written: unknown): number {
  const withoutCents = String(written).replace(/[.,]00(?!\d)/, '');
  return Number(withoutCents.replace(/\D/g, ''));
}

const DIGITS = '0123456789';
const LOWER_CASE = 'abcdefghijklmnopqrstuvwxyz';
const LETTERS = LOWER_CASE + LOWER_CASE.toUpperCase();

export const ALPHABETS = {
  digits: DIGITS,
  hex: `${DIGITS}abcdef`,
  'lower case': LOWER_CASE,
  letters: LETTERS,
  nanoid: `${LETTERS}${DIGITS}-_`,
};

export function pickOne<Item>(random: Random, items: ArrayLike<Item>): Item {
  return items[integerIn(random(), 0, items.length - 1)];
}

export function generateText(random: Random, alphabet: string, length: number): string {
  return Array.from({ length }, () => pickOne(random, alphabet)).join('');
}

export function generateUuid(random: Random): string {
  const hex = (length: number) => generateText(random, ALPHABETS.hex, length);
  return `${hex(8)}-${hex(4)}-4${hex(3)}-${pickOne(random, '89ab')}${hex(3)}-${hex(12)}`;
}
