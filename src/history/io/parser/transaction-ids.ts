import { sliceText } from '../../json/field-scanner.js';
import { createInterner, type Interner, internBytes, internedText } from '../../json/interner.js';
import { LineError } from '../errors.js';

/**
 * Transaction ids as numbers. Most are `<client>-<digits>`, which needs no table: the key is the client's number and
 * the digits. Others are interned. Two ids have equal keys exactly when they are equal. All are kept as JSON spells them.
 */
export interface TransactionIdTable {
  readonly prefixes: Interner;
  readonly others: Interner;
  /** Prefixes as texts, of those that have been asked for. */
  readonly clients: string[];
}

const PREFIX_UNIT = 2 ** 32;
const MAX_PREFIXES = 2 ** 20;

export function createTransactionIdTable(): TransactionIdTable {
  return { prefixes: createInterner(), others: createInterner(), clients: [] };
}

/** The key of the id whose JSON string stands in [from, to). */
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
    const problem = `more than ${MAX_PREFIXES} clients in transaction ids`;
    throw new LineError(problem, 'this is more than a history may have');
  }
  return (prefix + 1) * PREFIX_UNIT + number;
}

/** The id of a key. */
export function transactionIdOfKey(table: TransactionIdTable, key: number): string {
  if (!(key >= 0)) return '';
  const prefix = Math.floor(key / PREFIX_UNIT);
  if (prefix === 0) return JSON.parse(`"${internedText(table.others, key)}"`);
  const client = (table.clients[prefix - 1] ??= JSON.parse(`"${internedText(table.prefixes, prefix - 1)}"`));
  return `${client}-${key - prefix * PREFIX_UNIT}`;
}
