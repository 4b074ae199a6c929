/** Faults that aim at one kind of request that the pilot has seen between simulated members. */

import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { isBlockingRead } from '../../clusters/traffic/protocols.js';
import { toDuration } from './draws.js';
import { drawTimes, wholeStorm } from './fault-entries.js';
import type { FaultContext, Ingredient } from './ingredient.js';
import type { RequestKind } from './profile.js';

/** Keys that are not recognized as IDs could give any number of kinds. The most frequent are kept. */
const MAX_REQUEST_KINDS = 40;

/** Returns the kinds of request whose effect outlasts their sender, which leaves out those within a transaction. */
export function listRequestKinds(exchanges: readonly TrafficExchange[]): RequestKind[] {
  const inTransaction = new Set<number>();
  const lasting = exchanges.filter(({ connection, transaction, from, to, message, role = 'write' }) => {
    if (transaction === 'begin') inTransaction.add(connection);
    else if (transaction === 'end') inTransaction.delete(connection);
    if (message === undefined || [from, to].includes(ADAPTER_NAME) || inTransaction.has(connection)) return false;
    return role === 'write' || transaction === 'end';
  });
  return [...Map.groupBy(lasting, ({ to, message }) => `${to} ${message}`)]
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, MAX_REQUEST_KINDS)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, all]) => ({
      message: all[0]!.message!,
      to: all[0]!.to,
      senders: [...new Set(all.map(({ from }) => from))].sort(),
      hasReply: all.some(({ reply }) => reply !== undefined),
      ...(all.some(isBlockingRead) && { waitsForJob: true }),
    }));
}

/** This share of the storms has one of REQUEST_FAULTS alone. Under other outages, few operations get as far as their last request. */
export const REQUEST_STORM_SHARE = 0.25;

export const REQUEST_FAULTS: readonly Ingredient[] = [
  {
    // The gap between two effects is often shorter than a millisecond, so a crash at a random time misses it.
    name: 'crashes after a request',
    weight: 3,
    needs: ['crash'],
    applies: (context) => listRequests(context).length > 0,
    create(context) {
      const { draw, scale } = context;
      return [context.earliest, ...drawTimes(context, 0.5)].map((since) => {
        const { message, to, senders } = draw.pick(listRequests(context));
        // Without a named sender, the fault would be removed, because it might hit a member that must not crash.
        const from = context.listSpared('crash').length > 0 && { from: draw.pick(senders) };
        const when = {
          message,
          ...from,
          to,
          ...(since > 0 && { since: toDuration(since) }),
          nth: draw.pick([1, 1, 2, 3]),
        };
        return { when, for: toDuration(scale * draw.magnitude(0.005, 0.3)), crash: 'sender' };
      });
    },
  },
  {
    name: 'lost replies to a request',
    // A server that need not survive the crash of a peer may never reconnect.
    needs: ['lose-reply', 'crash'],
    applies: (context) => listRequests(context).some(({ hasReply }) => hasReply),
    create(context) {
      const { message, to } = context.draw.pick(listRequests(context).filter(({ hasReply }) => hasReply));
      return [{ ...wholeStorm(context), 'lose-reply': to, only: { message }, every: context.draw.pick([3, 5, 9]) }];
    },
  },
];

/** The members of a system with a leader talk in protocols of their own. */
function listRequests({ profile: { requests = [] }, nodes, hasLeader }: FaultContext): RequestKind[] {
  // A scenario may have fewer members than the pilot.
  return (hasLeader ? [] : requests)
    .map((kind) => ({ ...kind, senders: kind.senders.filter((sender) => nodes.includes(sender)) }))
    .filter(({ to, senders }) => nodes.includes(to) && senders.length > 0);
}
