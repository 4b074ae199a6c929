import type { Verdict } from '../../../checkers/base/verdict.js';
import type { ClientGuarantee } from '../../../checkers/engines/stores/anomalies.js';
import { CHECKERS } from '../../../checkers/registry.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import type { Header } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { type HandWrittenEvent, historyFromEvents } from '../../../src/history/io/hand-written.js';

export const CLIENT_GUARANTEES: readonly ClientGuarantee[] = [
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
  'causal-order',
];

export interface StoreCall {
  client: string;
  at?: string;
  request: Record<string, unknown>;
  result?: object;
  outcome?: 'ok' | 'fail' | 'info';
  /** If true, it completes only after the next call, which must be another client's, was invoked. */
  overlapsNext?: boolean;
}

export function historyOfStoreCalls(calls: readonly StoreCall[], header: Partial<Header> = {}): History {
  const lives = new Map<string, number>();
  const events: object[] = [];
  let delayed: object[] = [];
  for (const { client, at = 'n1', request, result = {}, outcome = 'ok', overlapsNext } of calls) {
    const life = lives.get(client) ?? 1;
    if (outcome === 'info') lives.set(client, life + 1);
    const common = { v: 'client', node: client, life };
    events.push({ ...common, k: 'invoke', body: JSON.stringify({ ...request, at }) }, ...delayed);
    const completion = { ...common, k: outcome, body: JSON.stringify(outcome === 'ok' ? result : {}) };
    delayed = overlapsNext ? [completion] : [];
    if (!overlapsNext) events.push(completion);
  }
  return historyFromEvents({ nodes: ['n1', 'n2', 'n3'], ...header }, [...events, ...delayed] as HandWrittenEvent[]);
}

/**
 * Parses calls that are separated by semicolons: a client with an optional node, an operation, a key, and JSON values. The
 * last value of `get` and `txn` is the result. `!` after the operation means that it fails, `?` that its outcome is unknown,
 * and `&` that it overlaps the next call.
 *
 *     c1 put x 1; c2@n2 cas? x 1 2; c1 get x 2; c1 txn [["r","x",2]]
 */
export function parseStoreCalls(text: string): StoreCall[] {
  return text.split(';').map((call) => {
    const [who, operation, key, ...rest] = call.trim().split(' ');
    const [client, at] = who.split('@');
    const name = operation.replace(/\W/, '');
    const outcome = operation.endsWith('!') ? 'fail' : operation.endsWith('?') ? 'info' : 'ok';
    const common = { client, at, outcome, overlapsNext: operation.endsWith('&') } as const;
    if (name === 'txn')
      return { ...common, request: { do: name, ops: JSON.parse(key) }, result: { ops: JSON.parse(key) } };
    const [value, to] = rest.map((one) => JSON.parse(one));
    const args = { get: {}, cas: { from: value, to }, add: { element: value } }[name] ?? { value };
    return { ...common, request: { do: name, key, ...args }, result: name === 'get' ? { value } : {} };
  });
}

export function checkClientGuarantees(history: History): Verdict[] {
  return CLIENT_GUARANTEES.map((name) => runChecker(CHECKERS[name], history));
}
