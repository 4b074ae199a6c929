/** What Paxos speaks of, as messages and events tell it. Nodes may say anything, so that every field is looked at. */

/** Ordered by number, then by node. */
export interface ObservedBallot {
  number: number;
  node: string;
  /** The same for equal ballots. */
  key: string;
}

/** One thing to agree on in a cluster. */
export interface PaxosInstance {
  number: number;
  phase: string;
  key: string;
}

/** What is proposed or voted for. */
export interface PaxosValue {
  /** Its transaction; null: a no-op, or none is told. */
  tx: string | null;
  /** All of it, with its fields in a fixed order; undefined where only the transaction is told. */
  fields: Record<string, unknown> | null | undefined;
  text: string | undefined;
}

export function parseBallot(raw: unknown): ObservedBallot | undefined {
  if (!Array.isArray(raw) || !Number.isSafeInteger(raw[0]) || typeof raw[1] !== 'string') return undefined;
  const [number, node] = raw as [number, string];
  return { number, node, key: `${number} ${node}` };
}

export function isLowerBallot(one: ObservedBallot, other: ObservedBallot): boolean {
  return one.number < other.number || (one.number === other.number && one.node < other.node);
}

/** The instances of a list, each with the entry that names it; undefined where something else stands in it. */
export function parseInstances(raw: unknown): [PaxosInstance, Record<string, unknown>][] | undefined {
  if (!Array.isArray(raw)) return undefined;
  const found: [PaxosInstance, Record<string, unknown>][] = [];
  for (const entry of raw) {
    const { number, phase = '' } = (entry ?? {}) as { number?: unknown; phase?: unknown };
    if (!Number.isSafeInteger(number) || typeof phase !== 'string') return undefined;
    found.push([{ number: number as number, phase, key: `${phase || 'number'} ${number}` }, entry]);
  }
  return found;
}

export function parseProposedValue(raw: unknown): PaxosValue {
  if (typeof raw !== 'object' || raw === null) return { tx: null, fields: null, text: 'null' };
  const fields = raw as Record<string, unknown>;
  return { tx: txOf(fields.tx), fields, text: JSON.stringify(sortKeys(fields)) };
}

/** What a vote tells of its value. */
export function parseVotedValue(tx: unknown): PaxosValue {
  return { tx: txOf(tx), fields: undefined, text: undefined };
}

function txOf(tx: unknown): string | null {
  return typeof tx === 'string' ? tx : null;
}

/** Another program may write the same fields in another order. */
function sortKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortKeys);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, field]) => [key, sortKeys(field)]),
  );
}

/** Whether two values are known to differ. */
export function valuesDiffer(one: PaxosValue, other: PaxosValue): boolean {
  if (one.text !== undefined && other.text !== undefined) return one.text !== other.text;
  return one.tx !== other.tx;
}

/** Names two values by their transactions, and by a field in which they differ where that is the same. */
export function formatDifferingValues(one: PaxosValue, other: PaxosValue): [string, string] {
  if (one.tx !== other.tx || !one.fields || !other.fields) return [formatPaxosValue(one), formatPaxosValue(other)];
  const [first, second] = [one.fields, other.fields];
  const serialize = (field: unknown) => JSON.stringify(sortKeys(field));
  const field = Object.keys({ ...first, ...second }).find((key) => serialize(first[key]) !== serialize(second[key]));
  const formatWithField = (fields: Record<string, unknown>) => {
    if (fields[field!] === undefined) return `${one.tx} without ${field}`;
    const text = typeof fields[field!] === 'string' ? String(fields[field!]) : serialize(fields[field!]);
    return `${one.tx} with ${field} ${text.length > 60 ? `${text.slice(0, 57)}...` : text}`;
  };
  return [formatWithField(first), formatWithField(second)];
}

export function formatPaxosValue({ tx }: PaxosValue): string {
  return tx ?? 'a no-op';
}
