import { sliceText } from '../../json/field-scanner.js';
import { createInterner, type Interner, internBytes, internedText } from '../../json/interner.js';
import { LineError } from '../errors.js';

/**
 * Maps transaction IDs to numeric keys. Two IDs have the same key exactly if they are equal. Most IDs have the form
 * `<client>-<digits>`; their key combines the interned prefix with the number, so they need no entry of their own.
 * Other IDs are interned whole. All text is stored with JSON escapes.
 */
export interface TransactionIdTable {
  readonly prefixes: Interner;
  readonly others: Interner;
  /** A cache of the decoded prefixes. */
  readonly clients: string[];
}

const PREFIX_UNIT = 2 ** 32;
const MAX_PREFIXES = 2 ** 20;

export function createTransactionIdTable(): TransactionIdTable {
  return { prefixes: createInterner(), others: createInterner(), clients: [] };
}

/** Returns the key for the transaction ID in the JSON string at [from, to). */
export function internTransactionIdAt(table: TransactionIdTable, bytes: Uint8Array, from: number, to: number): number {
  for (let p = from; p < to; p++) {
    if (bytes[p] !== 92) continue;
    const canonical = Buffer.from(JSON.stringify(JSON.parse(sliceText(bytes, from, to))));
    return internCanonicalId(table, canonical, 1, canonical.length - 1);
  }
  return internCanonicalId(table, bytes, from + 1, to - 1);
}

export function internTransactionId(table: TransactionIdTable, id: string): number {
  const bytes = Buffer.from(JSON.stringify(id));
  return internCanonicalId(table, bytes, 1, bytes.length - 1);
}

function internCanonicalId(table: TransactionIdTable, bytes: Uint8Array, from: number, to: number): number {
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
  if (!canonical || dash <= from || bytes[dash] !== 45) return internBytes(table.others, bytes, from, to);
  const prefix = internBytes(table.prefixes, bytes, from, dash);
  if (prefix >= MAX_PREFIXES) {
    throw new LineError('too many distinct prefixes in transaction IDs', `the limit is ${MAX_PREFIXES}`);
  }
  return (prefix + 1) * PREFIX_UNIT + number;
}

/** Returns the transaction ID for a key, or '' for -1. */
export function transactionIdOfKey(table: TransactionIdTable, key: number): string {
  if (!(key >= 0)) return '';
  const prefix = Math.floor(key / PREFIX_UNIT);
  if (prefix === 0) return JSON.parse(`"${internedText(table.others, key)}"`);
  const client = (table.clients[prefix - 1] ??= JSON.parse(`"${internedText(table.prefixes, prefix - 1)}"`));
  return `${client}-${key - prefix * PREFIX_UNIT}`;
}
