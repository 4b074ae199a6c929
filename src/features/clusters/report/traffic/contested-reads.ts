import { ADAPTER_NAME } from '../../../../history/event.js';
import { isStoreProtocol } from '../../traffic/protocols.js';
import type { WireCall } from './tasks.js';
import { listResources, readWholeReply, readWholeRequest } from './wire-text.js';

/**
 * A race or a fault can change what a request writes only through a read whose result depends on the other writes. Such a read is
 * *contested*. An ORM's reads of settings, permissions and lookup tables return the same in any order, so they explain nothing.
 *
 * The traffic gives two signs of a contested read. Some run writes its table or key. And the same read gets different replies, which
 * also shows a read through a view, or of data that a trigger writes.
 */

/** Returns 0 for a read of constant data, and more for one that is likelier to depend on the order of the requests. */
export type ReadRating = (read: WireCall) => number;

/** A time or a random value changes replies too, so that sign counts less. */
const WEIGHTS = { isWritten: 2, hasOtherReplies: 1 };

/** `runs` has the calls of a trial and of its serial runs. */
export function createReadRating(runs: readonly (readonly WireCall[])[]): ReadRating {
  const exchanges = runs.flatMap((calls) =>
    calls.flatMap(({ exchange }) => (exchange.from === ADAPTER_NAME ? [] : exchange)),
  );
  const written = new Set(
    exchanges.filter(({ role }) => role === 'write' || role === undefined).flatMap(listResources),
  );
  const reads = exchanges.filter(({ role, outcome }) => role === 'read' && outcome === 'ok');
  const varying = new Set(
    [...Map.groupBy(reads, readWholeRequest)].flatMap(([text, same]) =>
      new Set(same.map(readWholeReply)).size > 1 ? text : [],
    ),
  );
  return ({ exchange }) => {
    const resources = listResources(exchange);
    if (resources.length === 0) return 0;
    const isWritten = resources.some((name) => written.has(name));
    return (
      (isWritten ? WEIGHTS.isWritten : 0) + (varying.has(readWholeRequest(exchange)) ? WEIGHTS.hasOtherReplies : 0)
    );
  };
}

/** Whether a call only reads named data of a store. One that takes a lock matters even if its data is constant. */
export function isPlainRead({ exchange }: WireCall): boolean {
  const { role, protocol, outcome } = exchange;
  if (role !== 'read' || outcome !== 'ok' || !isStoreProtocol(protocol) || listResources(exchange).length === 0)
    return false;
  return !/ FOR (?:NO KEY |KEY )?(?:UPDATE|SHARE)\b| LOCK IN SHARE MODE|_lock\w*\(|^WATCH /i.test(
    readWholeRequest(exchange),
  );
}
