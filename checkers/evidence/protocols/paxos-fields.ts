/** Parses the Paxos fields of messages and local events. Nodes may send anything, so every field is validated. */

import { isJsonContainer } from '../../../src/support/exact-numbers.js';
import { truncateText } from '../../../src/support/text/format-text.js';

/** Ballots are ordered by number, then by node. */
export interface ObservedBallot {
  number: number;
  node: string;
  /** A map key that is equal for equal ballots. */
  key: string;
}

/** One consensus instance of a cluster, such as a slot of its log. */
export interface PaxosInstance {
  number: number;
  phase: string;
  key: string;
}

/** A value that was proposed or voted for. */
export interface PaxosValue {
  /** The value's transaction. Null for a no-op, or if the message names none. */
  tx: string | null;
  /** The complete value. Null for a no-op; undefined if only the transaction is known. */
  fields: Record<string, unknown> | null | undefined;
}

export function parseBallot(raw: unknown): ObservedBallot | undefined {
  if (!Array.isArray(raw) || !Number.isSafeInteger(raw[0]) || typeof raw[1] !== 'string') return undefined;
  const [number, node] = raw as [number, string];
  return { number, node, key: `${number} ${node}` };
}

export function isLowerBallot(one: ObservedBallot, other: ObservedBallot): boolean {
  return one.number < other.number || (one.number === other.number && one.node < other.node);
}

/** Maps the instances of one log to values. It needs a fraction of the memory of a Map that is keyed by `key`. */
export function createInstanceMap<Value>() {
  const byPhase = new Map<string, Value[]>();
  const valuesOf = (phase: string) => byPhase.getOrInsertComputed(phase || UNNAMED_PHASE, () => []);
  return {
    get: ({ phase, number }: Pick<PaxosInstance, 'phase' | 'number'>): Value | undefined => valuesOf(phase)[number],
    getOrCreate: ({ phase, number }: PaxosInstance, create: () => Value): Value =>
      (valuesOf(phase)[number] ??= create()),
  };
}

const UNNAMED_PHASE = 'number';

/** Parses a list of instances and pairs each with its raw entry. Returns undefined if any entry is invalid. */
export function parseInstances(raw: unknown): [PaxosInstance, Record<string, unknown>][] | undefined {
  if (!Array.isArray(raw)) return undefined;
  const found: [PaxosInstance, Record<string, unknown>][] = [];
  for (const entry of raw) {
    const { number, phase = '' } = (entry ?? {}) as { number?: unknown; phase?: unknown };
    if (!Number.isSafeInteger(number) || typeof phase !== 'string') return undefined;
    found.push([{ number: number as number, phase, key: `${phase || UNNAMED_PHASE} ${number}` }, entry]);
  }
  return found;
}

export function parseProposedValue(raw: unknown): PaxosValue {
  if (typeof raw !== 'object' || raw === null) return { tx: null, fields: null };
  const fields = raw as Record<string, unknown>;
  return { tx: txOf(fields.tx), fields };
}

/** A vote identifies its value only by the transaction. */
export function parseVotedValue(tx: unknown): PaxosValue {
  return { tx: txOf(tx), fields: undefined };
}

function txOf(tx: unknown): string | null {
  return typeof tx === 'string' ? tx : null;
}

/** Sorts object keys recursively, because different programs may serialize the same fields in different orders. */
function sortKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortKeys);
  if (!isJsonContainer(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, field]) => [key, sortKeys(field)]),
  );
}

/** Returns true if the two values provably differ. */
export function valuesDiffer(one: PaxosValue, other: PaxosValue): boolean {
  if (one.fields !== undefined && other.fields !== undefined) return !isSameJson(one.fields, other.fields);
  return one.tx !== other.tx;
}

/** Ignores the order of object keys. */
function isSameJson(one: unknown, other: unknown): boolean {
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return one === other;
  const [first, second] = [one, other] as Record<string, unknown>[];
  const keys = Object.keys(first);
  return (
    Array.isArray(one) === Array.isArray(other) &&
    keys.length === Object.keys(second).length &&
    keys.every((key) => Object.hasOwn(second, key) && isSameJson(first[key], second[key]))
  );
}

/** Formats two values by their transaction ids. If the ids are equal, adds a field in which the values differ. */
export function formatDifferingValues(one: PaxosValue, other: PaxosValue): [string, string] {
  if (one.tx !== other.tx || !one.fields || !other.fields) return [formatPaxosValue(one), formatPaxosValue(other)];
  const first = one.fields;
  const second = other.fields;
  const serialize = (field: unknown) => JSON.stringify(sortKeys(field));
  const field = Object.keys({ ...first, ...second }).find((key) => serialize(first[key]) !== serialize(second[key]));
  const formatWithField = (fields: Record<string, unknown>) => {
    if (fields[field!] === undefined) return `${one.tx} without ${field}`;
    const text = typeof fields[field!] === 'string' ? String(fields[field!]) : serialize(fields[field!]);
    return `${one.tx} with ${field} ${truncateText(text, 60, '...')}`;
  };
  return [formatWithField(first), formatWithField(second)];
}

export function formatPaxosValue({ tx }: PaxosValue): string {
  return tx ?? 'a no-op';
}
