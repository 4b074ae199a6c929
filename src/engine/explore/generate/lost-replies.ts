import { ADAPTER_NAME } from '../../../history/event.js';
import { ALL_CLIENTS } from '../../../runtime/faults/lose-reply.js';
import { listCallers, listDependencies, wholeStorm } from './fault-entries.js';
import type { FaultContext, Ingredient } from './ingredient.js';

/** Each of these joins a storm by its own chance, so they take no other ingredient's place. */
export const LOST_REPLIES: readonly Ingredient[] = [
  {
    // A client that repeats its request must not cause the effect twice.
    name: 'lost replies to clients',
    needs: ['lose-reply'],
    applies: (context) => listEntryPoints(context).length > 0,
    create: (context) => [
      {
        ...wholeStorm(context),
        'lose-reply': listEntryPoints(context),
        to: ALL_CLIENTS,
        every: context.draw.pick([3, 5, 9]),
      },
    ],
  },
  {
    name: 'lost replies between members',
    needs: ['lose-reply'],
    // A server that need not survive the crash of a peer may never reconnect.
    applies: (context) =>
      (context.allows('crash') || context.isRequested('lose-reply')) && listDependencies(context).length > 0,
    create(context) {
      const { draw } = context;
      const [caller, server] = draw.pick(listDependencies(context));
      // A consumer acknowledges messages on the connection that it has opened.
      const [member, to] = draw.chance(0.25) ? [caller, [server]] : [server, listCallers(context, server)];
      // A period that is a multiple of a transaction's length would always hit the same statement.
      return [{ ...wholeStorm(context), 'lose-reply': member, to, every: draw.pick([5, 7, 11, 17]) }];
    },
  },
];

/** The bugs of a replicated system mostly need a failover, and operations with an unknown outcome hide them. */
export function shareOfLostReplies({ hasLeader, isRequested }: FaultContext): number {
  return hasLeader && !isRequested('lose-reply') ? 0.04 : 0.4;
}

function listEntryPoints({ profile: { connections = [] }, nodes }: FaultContext): string[] {
  return nodes.filter((node) => connections.some(([from, to]) => from === ADAPTER_NAME && to === node));
}
