import { ADAPTER_NAME } from '../../../history/event.js';
import { ALL_CLIENTS } from '../../clusters/faults/lose-reply.js';
import { toDuration } from './draws.js';
import { clockStep, listBackendDependencies, listCallers, listDependencies, wholeStorm } from './fault-entries.js';
import {
  type FaultContext,
  type FaultEntry,
  type Ingredient,
  isNonEmpty,
  pickRare,
  pickServiceRequest,
  usesDisk,
} from './ingredient.js';

/** Conditions that last for a whole storm, and that the nodes should be able to work under. */
export const LASTING_FAULTS: readonly Ingredient[] = [
  {
    name: 'late messages',
    weight: 3,
    needs: ['reorder'],
    create: throughout(({ draw, scale }) => ({
      reorder: draw.pick([0.03, 0.1, 0.25]),
      by: { uniform: ['0ms', toDuration(scale * draw.pick([0.5, 2, 4]))] },
    })),
  },
  {
    name: 'a late message type',
    weight: 3,
    needs: ['reorder'],
    applies: ({ profile }) => isNonEmpty(profile.messages),
    create: throughout(({ draw, scale, profile }) => ({
      reorder: draw.pick([0.3, 0.7]),
      by: { uniform: ['0ms', toDuration(scale * draw.pick([1, 2, 4]))] },
      only: { message: pickRare(draw, profile.messages) },
    })),
  },
  {
    name: 'a slow link',
    applies: ({ nodes }) => nodes.length > 1,
    create: throughout((context) => {
      const { draw, scale, nodes } = context;
      // Most members of a service never talk to each other.
      const used = listBackendDependencies(context);
      const [from, to] = draw.sample(used.length > 0 ? draw.pick(used) : nodes, 2);
      return { delay: { uniform: ['0ms', toDuration(scale * draw.pick([0.5, 2]))] }, only: { from, to } };
    }),
  },
  {
    // Nodes have a drawn delay in every run. Without one, few messages are on their way when a fault begins.
    name: 'a slow network',
    weight: 3,
    applies: ({ nodes, profile }) => nodes.length > 1 && profile.maxDelayMs === 0,
    create: throughout(({ draw, scale }) => ({
      delay: { uniform: ['0ms', toDuration(scale * draw.pick([0.02, 0.1, 0.4]))] },
    })),
  },
  {
    // Maelstrom's services lose nothing, but they may be slow.
    name: 'a slow service',
    weight: 3,
    applies: ({ profile }) => isNonEmpty(profile.serviceRequests),
    create: throughout((context) => {
      const { draw, scale } = context;
      const request = pickServiceRequest(context);
      const delay = { uniform: ['0ms', toDuration(scale * draw.pick([0.1, 0.5, 2]))] };
      return { delay, only: draw.pick([request, { from: request.to }]) };
    }),
  },
  {
    name: 'duplicates',
    needs: ['duplicate'],
    create: throughout(({ draw }) => ({ duplicate: draw.pick([0.1, 0.3, 0.7]) })),
  },
  {
    // The originals arrive in time, so the nodes keep working while old messages reach them.
    name: 'late duplicates',
    weight: 4,
    needs: ['duplicate', 'reorder'],
    create: throughout(({ draw, scale, profile }) => {
      const by = { uniform: ['0ms', toDuration(scale * draw.pick([2, 5, 10]))] };
      return isNonEmpty(profile.messages) && draw.chance(0.6)
        ? { duplicate: 1, by, only: { message: pickRare(draw, profile.messages) } }
        : { duplicate: draw.pick([0.2, 0.5]), by };
    }),
  },
  {
    // To a node, a duplicate of a request is a retry.
    name: 'retried requests',
    applies: ({ retries }) => retries.length > 0,
    create: throughout(({ draw, retries }) => ({
      duplicate: draw.pick([0.3, 1]),
      only: { message: draw.pick(retries) },
    })),
  },
  {
    name: 'loss',
    needs: ['loss'],
    create: throughout(({ draw }) => ({ loss: draw.pick([0.03, 0.15]) })),
  },
  {
    name: 'a lossy message type',
    needs: ['loss'],
    applies: ({ profile }) => isNonEmpty(profile.messages),
    create: throughout(({ draw, profile }) => ({
      loss: draw.pick([0.3, 0.6]),
      only: { message: pickRare(draw, profile.messages) },
    })),
  },
  {
    name: 'split writes',
    weight: 3,
    needs: ['split'],
    create: throughout(({ draw, nodes }) => ({ split: nodes, probability: draw.pick([0.03, 0.1, 0.3]) })),
  },
  {
    name: 'slow disks',
    needs: ['slow-sync'],
    applies: usesDisk,
    create: throughout(({ draw, scale, nodes }) => ({
      'slow-sync': nodes,
      by: { uniform: ['0ms', toDuration(scale * draw.pick([0.03, 0.1]))] },
    })),
  },
  {
    name: 'a failing disk',
    needs: ['failed-sync'],
    applies: usesDisk,
    create: throughout(({ draw, nodes }) => ({
      'failed-sync': draw.sample(nodes, draw.integer(1, nodes.length)),
      probability: draw.pick([0.005, 0.02]),
    })),
  },
  {
    name: 'a wrong clock',
    needs: ['skew'],
    create: throughout((context) => clockStep(context, context.draw.pick(context.nodes))),
  },
];

function throughout(create: (context: FaultContext) => FaultEntry): Ingredient['create'] {
  return (context) => [{ ...wholeStorm(context), ...create(context) }];
}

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
