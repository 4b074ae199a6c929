import { textIn } from '../body-scan.js';
import { createSpellings, type Spellings, spelled, spellingAt } from '../byte-names.js';
import { LineProblem } from './error.js';

/**
 * Transaction ids as numbers. Most are `<client>-<digits>`, which needs no table: the key is the client's number and
 * the digits. Others are interned. Two ids have equal keys exactly when they are equal. All are kept as JSON spells them.
 */
export interface Transactions {
  readonly prefixes: Spellings;
  readonly others: Spellings;
  /** Prefixes as texts, of those that have been asked for. */
  readonly clients: string[];
}

const PREFIX_UNIT = 2 ** 32;
const MOST_PREFIXES = 2 ** 20;

export function createTransactions(): Transactions {
  return { prefixes: createSpellings(), others: createSpellings(), clients: [] };
}

/** The key of the id whose JSON string stands in [from, to). */
export function transactionIn(all: Transactions, bytes: Uint8Array, from: number, to: number): number {
  for (let p = from; p < to; p++) {
    if (bytes[p] !== 92) continue;
    const canonical = Buffer.from(JSON.stringify(JSON.parse(textIn(bytes, from, to))));
    return transactionAt(all, canonical, 1, canonical.length - 1);
  }
  return transactionAt(all, bytes, from + 1, to - 1);
}

export function transactionOf(all: Transactions, id: string): number {
  const bytes = Buffer.from(JSON.stringify(id));
  return transactionAt(all, bytes, 1, bytes.length - 1);
}

function transactionAt(all: Transactions, bytes: Uint8Array, from: number, to: number): number {
  let digits = to;
  let number = 0;
  for (let unit = 1; digits > from && to - digits < 9; unit *= 10) {
    const digit = bytes[digits - 1]! - 48;
    if (digit < 0 || digit > 9) break;
    number += digit * unit;
    digits--;
  }
  const dash = digits - 1;
  const canonical = digits < to && (bytes[digits] !== 48 || to - digits === 1);
  if (!canonical || dash <= from || bytes[dash] !== 45) return spellingAt(all.others, bytes, from, to);
  const prefix = spellingAt(all.prefixes, bytes, from, dash);
  if (prefix >= MOST_PREFIXES) {
    const what = `more than ${MOST_PREFIXES} clients in transaction ids`;
    throw new LineProblem(what, 'this is more than a history may have');
  }
  return (prefix + 1) * PREFIX_UNIT + number;
}

/** The id of a key. */
export function transactionName(all: Transactions, key: number): string {
  if (!(key >= 0)) return '';
  const prefix = Math.floor(key / PREFIX_UNIT);
  if (prefix === 0) return JSON.parse(`"${spelled(all.others, key)}"`);
  const client = (all.clients[prefix - 1] ??= JSON.parse(`"${spelled(all.prefixes, prefix - 1)}"`));
  return `${client}-${key - prefix * PREFIX_UNIT}`;
}
