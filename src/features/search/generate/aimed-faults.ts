import { toDuration } from './draws.js';
import { cutOff, drawReaction, drawTimes, hasPeers, resetConnectionsOf, restart, wholeStorm } from './fault-entries.js';
import {
  type FaultContext,
  type FaultEntry,
  type Ingredient,
  isNonEmpty,
  pickRare,
  pickServiceRequest,
  usesDisk,
} from './ingredient.js';

/** Faults that wait for the nodes to do something. They join the outages, which provoke the rare messages and events. */
export const AIMED_FAULTS: readonly Ingredient[] = [
  {
    name: 'isolation after an event',
    applies: (context) => hasPeers(context) && isNonEmpty(context.profile.events),
    create: trigger('event', (context) => cutOff(context, 'sender'), 1),
  },
  {
    name: 'isolation after a message',
    applies: (context) => hasPeers(context) && isNonEmpty(context.profile.messages),
    create: trigger('message', (context) => cutOff(context, context.draw.pick(['sender', 'receiver'])), 1.5),
  },
  {
    name: 'pauses after a message',
    applies: ({ profile }) => isNonEmpty(profile.messages),
    create: trigger('message', (context) => pauseOf(context, context.draw.pick(['sender', 'receiver'])), 1.5),
  },
  {
    // The service has acted, but the node does not know it yet, and cannot tell the others.
    name: 'faults during a request to a service',
    weight: 6,
    applies: ({ profile }) => isNonEmpty(profile.serviceRequests),
    create(context) {
      const { draw, scale, allows } = context;
      const request = pickServiceRequest(context);
      const disturb = draw.pick([
        pauseOf,
        ...(hasPeers(context) ? [cutOff, cutOff] : []),
        ...(allows('crash') ? [restart] : []),
      ]);
      return drawTimes(context, 1).flatMap((since) => {
        const when = { ...request, since: toDuration(since), nth: draw.pick([1, 1, 2]) };
        const lateReply = { for: toDuration(scale / 4), delay: toDuration(scale * draw.between(0.2, 3)) };
        return [
          { when, ...disturb(context, 'sender') },
          { when, ...lateReply, only: { from: request.to } },
        ];
      });
    },
  },
  {
    name: 'restarts after an event',
    needs: ['crash'],
    applies: ({ profile }) => isNonEmpty(profile.events),
    create: trigger('event', (context) => restart(context, 'sender'), 1),
  },
  {
    name: 'resets after an event',
    needs: ['reset-connections'],
    applies: (context) => hasPeers(context) && isNonEmpty(context.profile.events),
    create: trigger('event', () => resetConnectionsOf('sender'), 1),
  },
  {
    name: 'restarts after a message',
    weight: 3,
    needs: ['crash'],
    applies: ({ profile }) => isNonEmpty(profile.messages),
    create: trigger('message', (context) => restart(context, 'sender'), 0.5),
  },
  {
    name: 'crashes between disk calls',
    weight: 4,
    needs: ['crash'],
    applies: usesDisk,
    create: (context) => [
      ...(context.draw.chance(0.5) ? [{ ...wholeStorm(context), 'torn-write': context.nodes }] : []),
      ...trigger('disk', () => restart(context, context.draw.chance(0.25) ? context.nodes : 'sender'), 0.6)(context),
    ],
  },
];

/** Repeats a fault that waits for one message type, event kind or disk call, and begins at once or a moment later. */
function trigger(
  key: 'message' | 'event' | 'disk',
  create: (context: FaultContext) => FaultEntry,
  spacing: number,
): Ingredient['create'] {
  return (context) => {
    const { draw, profile } = context;
    const name = pickRare(draw, { message: profile.messages, event: profile.events, disk: profile.diskCalls }[key]);
    return [context.earliest, ...drawTimes(context, spacing)].map((since) => ({
      when: {
        [key]: name,
        ...(since > 0 && { since: toDuration(since) }),
        // Occurrences come in bursts, as the calls that replace a file do.
        nth: draw.pick([1, 1, 1, 2, 2, 3]),
        ...drawReaction(context),
      },
      ...create(context),
    }));
  };
}

function pauseOf({ draw, scale }: FaultContext, target: string): FaultEntry {
  return { for: toDuration(scale * draw.between(1, 3)), pause: target };
}
