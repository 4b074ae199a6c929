import { INVARIANT_KINDS } from '../../src/history/event.js';
import type { SystemSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { didYouMean } from '../../src/support/did-you-mean.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { formatReported } from './values.js';

export type InvariantKind = (typeof INVARIANT_KINDS)[number];

/** Whether local events of this kind state invariants. A system that declares the kind gives it its own meaning. */
export function isInvariantKind({ events }: SystemSpec, kind: string): boolean {
  return (INVARIANT_KINDS as readonly string[]).includes(kind) && !Object.hasOwn(events, kind);
}

/** Whether any node reported an invariant. */
export function hasInvariantEvents({ kinds, header }: History): boolean {
  return kinds.some(({ v, k }) => v === 'node' && isInvariantKind(header.spec, k));
}

/** Returns the indices of the invariant events of one kind, ascending. */
export function invariantRowsOf(history: History, kind: InvariantKind): Int32Array {
  return rowsOfKind(history, 'node', isInvariantKind(history.header.spec, kind) ? kind : undefined);
}

/** Returns the distinct names of the well-formed `reached` events, sorted. It reads no other event's body. */
export function reachedNamesOf(history: History): string[] {
  const names = new Set<string>();
  for (const row of invariantRowsOf(history, 'reached')) {
    const { name } = history.body(row);
    if (isName(name)) names.add(name);
  }
  return [...names].sort();
}

/** Whether a value can be the `name` of an `assert` or `reached` event. */
export function isName(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

const INVARIANT_FIELDS: Readonly<Record<InvariantKind, readonly string[]>> = {
  agree: ['key', 'value'],
  monotonic: ['key', 'value'],
  assert: ['ok'],
  reached: ['name'],
};

/** Returns a warning for each undeclared kind of event that resembles an invariant in both its spelling and its fields. */
export function warnMisspelledInvariants(history: History): string[] {
  const { spec } = history.header;
  return history.kinds.flatMap(({ v, k }) => {
    if (v !== 'node' || Object.hasOwn(spec.events, k) || isInvariantKind(spec, k)) return [];
    const meant = INVARIANT_KINDS.find((kind) => k.toLowerCase().startsWith(kind) || didYouMean(k, [kind]) === kind);
    const [first] = meant === undefined ? [] : rowsOfKind(history, 'node', k);
    if (first === undefined || !INVARIANT_FIELDS[meant!].every((field) => field in history.body(first))) return [];
    return `nodes reported events of the kind ${formatReported(k)}, which are not checked as invariants. Did you mean "${meant}"?`;
  });
}
