/**
 * A library declares queues, checks migrations and sends heartbeats whether or not there are clients. So a request is
 * bookkeeping if some member also sends it unprompted, and the clients' data has not reached it. That data spreads from the
 * prompted requests through their values, and through their tables and keys.
 */

import { ADAPTER_NAME } from '../../../../history/event.js';
import { serverKindOf } from '../../traffic/protocols.js';
import { MIN_ROUTINE_COUNT } from './routine.js';
import type { WireCall, WireTask } from './tasks.js';
import { isDelivery, isEmptyReply, listResources, listWireValues } from './wire-text.js';

export function findBookkeeping(tasks: readonly WireTask[]): Set<WireCall> {
  const bookkeeping = new Set<WireCall>();
  // If the clients' protocol is not decoded, all work looks unprompted.
  if (!tasks.some(({ operation }) => operation !== undefined)) return bookkeeping;
  const background = tasks.filter(({ trigger, machine }) => trigger === undefined && machine !== ADAPTER_NAME);
  const unprompted = Map.groupBy(
    background.flatMap(({ calls }) => calls),
    ({ exchange }) => exchange.request,
  );
  const calls = [...new Set(tasks.flatMap(({ trigger, calls }) => (trigger ? [trigger, ...calls] : calls)))]
    .filter(({ exchange }) => exchange.role !== 'transaction')
    .sort((a, b) => timeOf(a) - timeOf(b));
  const isPrompted = ({ exchange, publication }: WireCall) =>
    isDelivery(exchange)
      ? publication !== undefined && !bookkeeping.has(publication)
      : exchange.from === ADAPTER_NAME || !unprompted.has(exchange.request);
  const resources = new Set(calls.filter(isPrompted).flatMap(({ exchange }) => listResources(exchange)));
  const data = new Set<string>();
  /** A timeout of 1 is not the ID 1 if such a request had it before any client did. */
  const constants = new Set<string>();
  for (const call of calls) {
    const { exchange, shape } = call;
    const values = listArguments(call);
    const own = listResources(exchange);
    const keyOf = (value: string) => `${exchange.label ?? shape} ${value}`;
    const hasValue = values.some((value) => data.has(value) && !constants.has(keyOf(value)));
    const hasResource = own.some((name) => resources.has(name));
    const isPoll = (unprompted.get(exchange.request)?.length ?? 0) >= MIN_ROUTINE_COUNT;
    const hasData = findsNothing(call) ? hasValue && hasResource && !isPoll : hasValue || hasResource;
    if (isPrompted(call) || hasData) {
      for (const value of call.values) data.add(value);
      for (const name of own) resources.add(name);
    } else {
      bookkeeping.add(call);
      for (const value of values) constants.add(keyOf(value));
    }
  }
  return bookkeeping;
}

/** In SQL, double quotes and backticks enclose names, which many tables share. */
function listArguments({ exchange: { protocol, request } }: WireCall): string[] {
  return listWireValues(
    serverKindOf(protocol) === 'database' ? request.replace(/('[^']*')|["`]\w+["`]/g, '$1') : request,
  );
}

/** A blocking read begins before the write that it returns. */
function timeOf({ exchange: { protocol, start, replied = start } }: WireCall): number {
  return serverKindOf(protocol) === 'key-value' ? replied : start;
}

/** Within a transaction of Redis, a read has no result of its own. */
function findsNothing({ exchange }: WireCall): boolean {
  const { outcome, role, reply } = exchange;
  return isEmptyReply(exchange) || outcome === 'unanswered' || (role === 'read' && reply === 'QUEUED');
}
