import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { serverKindOf } from '../../../history/traffic/protocols.js';
import { mayWrite } from './wire-steps.js';

/** What the traffic shows about whether two requests can race. */

/** A request that names no table or key, or that calls a function, may touch any. */
export function areInConflict(a: TrafficExchange, b: TrafficExchange): boolean {
  if (a.protocol !== b.protocol || !(mayWrite(a) || mayWrite(b))) return false;
  if ([a, b].some(({ protocol, role }) => serverKindOf(protocol) === 'database' && role === undefined)) return true;
  return a.resources && b.resources ? a.resources.some((name) => b.resources!.includes(name)) : true;
}

export function isAdapterRequest({ from, role }: TrafficExchange): boolean {
  return from === ADAPTER_NAME && role !== 'housekeeping';
}

/**
 * Returns whether the adapter certainly never had two requests on the wire. Undecoded traffic may be multiplexed, and an adapter
 * that queries a database itself can interleave two operations on one connection, so neither shows that.
 */
export function wereSentInTurn(exchanges: readonly TrafficExchange[], minRequests = 2): boolean {
  const own = exchanges.filter(isAdapterRequest);
  if (own.length < minRequests) return false;
  if (own.some(({ message, protocol }) => message === undefined || serverKindOf(protocol) === 'database')) return false;
  return own.slice(1).every(({ start }, previous) => start >= (own[previous].end ?? Infinity));
}

/** Which rows such a statement gets depends on what the other request has locked, and the service accepts any. */
export function listTablesReadSkippingLocks(exchanges: readonly TrafficExchange[]): string[] {
  const statements = exchanges.filter(({ request, topic = request }) => /\bSKIP LOCKED\b/i.test(topic));
  return [...new Set(statements.flatMap(({ resources = [] }) => resources))];
}
