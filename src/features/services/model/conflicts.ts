import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { generalizeIds } from '../../clusters/traffic/message-pattern.js';
import { serverKindOf } from '../../clusters/traffic/protocols.js';
import { mayWrite } from './wire-steps.js';

/**
 * Decides from recorded traffic whether two requests can race. An exchange is one statement, command or message with
 * its reply, and the adapter is the client that sends the requests under test.
 *
 * Before the trials, `areInConflict` shows which requests are worth racing: `book` and `cancel` are, if both update the
 * table `seats`. After a race, `wereSentInTurn` shows that the requests never overlapped, and `listTablesReadSkippingLocks`
 * shows where an overlap may rightly change which rows a request gets.
 */

/**
 * Two exchanges conflict if they use the same table or key, and at least one may write. One that names no table or key,
 * or a statement whose role is unknown because it calls a function, may use any.
 */
export function areInConflict(a: TrafficExchange, b: TrafficExchange): boolean {
  if (a.protocol !== b.protocol || !(mayWrite(a) || mayWrite(b))) return false;
  if ([a, b].some(({ protocol, role }) => serverKindOf(protocol) === 'database' && role === undefined)) return true;
  return a.resources && b.resources ? a.resources.some((name) => b.resources!.includes(name)) : true;
}

/** A key such as `cart:17` has another ID in each run, so the exchanges of different runs are compared without those IDs. */
export function withoutResourceIds(exchange: TrafficExchange): TrafficExchange {
  const { resources } = exchange;
  return resources ? { ...exchange, resources: resources.map((name) => generalizeIds(name)) } : exchange;
}

/** Returns whether the adapter has sent the exchange, and it is more than a handshake or a ping. */
export function isAdapterRequest({ from, role }: TrafficExchange): boolean {
  return from === ADAPTER_NAME && role !== 'housekeeping';
}

/**
 * Returns whether the adapter certainly sent its requests one at a time, so that they did not race. The traffic cannot
 * prove that if it is not decoded, because it may be multiplexed. Nor can it if the adapter queries a database itself,
 * because the statements of two operations may alternate on one connection. With fewer than `minRequests` requests in the
 * traffic, the result is false too.
 */
export function wereSentInTurn(exchanges: readonly TrafficExchange[], minRequests = 2): boolean {
  const own = exchanges.filter(isAdapterRequest);
  if (own.length < minRequests) return false;
  if (own.some(({ message, protocol }) => message === undefined || serverKindOf(protocol) === 'database')) return false;
  // Each request must begin after the reply to the previous one has arrived.
  return own.slice(1).every(({ start }, previous) => start >= (own[previous].end ?? Infinity));
}

/**
 * Returns the tables that are read with SKIP LOCKED. Which rows such a statement gets depends on what a concurrent
 * request has locked, and the service accepts any of them.
 */
export function listTablesReadSkippingLocks(exchanges: readonly TrafficExchange[]): string[] {
  // `request` may abbreviate a statement, and `topic` then has its whole text.
  const statements = exchanges.filter(({ request, topic }) => /\bSKIP LOCKED\b/i.test(topic ?? request));
  return [...new Set(statements.flatMap(({ resources = [] }) => resources))];
}
