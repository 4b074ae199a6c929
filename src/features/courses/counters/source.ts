import type { History } from '../../../history/history.js';

/** Derives one family of counters. Nodes are identified by their index in `History.participants`. */
export interface CounterSource<Counters> {
  /** Is called in order for every event that belongs to a node or client. `actor` is that participant. */
  observe(row: number, actor: number): void;
  countersOf(node: number): Counters;
}

/** Returns a test for whether an event is a send of one of these message types. */
export function matchSend(history: History, ...types: (string | undefined)[]): (row: number) => boolean {
  const send = history.kindOf('relay', 'send');
  const matches = history.types.map((type) => types.includes(type));
  return (row) => history.kind[row] === send && matches[history.type[row]!] === true;
}

/** Returns a test for whether an event is a local event of this kind. */
export function matchLocalEvent(history: History, name: string | undefined): (row: number) => boolean {
  const kind = name === undefined ? -1 : history.kindOf('node', name);
  return (row) => history.kind[row] === kind;
}

/** Returns a field of a value from a node's payload, which may have any shape. */
export function readField(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[name] : undefined;
}

/** Converts a value from a node's payload to part of a map key. Converting an untrusted object could throw. */
export function toKey(value: unknown): string {
  return typeof value === 'object' ? '' : String(value);
}
