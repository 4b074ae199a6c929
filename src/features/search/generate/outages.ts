import { toDuration } from './draws.js';
import {
  clockStep,
  cut,
  cutOff,
  drawReaction,
  drawShape,
  drawTimes,
  hasPeers,
  listBackendDependencies,
  listCallers,
  resetConnectionsOf,
  restart,
  wholeStorm,
} from './fault-entries.js';
import { type FaultContext, type FaultEntry, type Ingredient, isNonEmpty } from './ingredient.js';

/** Faults that begin again and again, and that the nodes must recover from each time. */
export const OUTAGES: readonly Ingredient[] = [
  {
    name: 'partitions',
    applies: hasPeers,
    create: repeat((context) => [cut(context, drawShape(context))]),
  },
  {
    // The callers still serve clients, and can reach their other backends.
    name: 'unreachable backends',
    weight: 4,
    applies: (context) => listBackendDependencies(context).length > 0,
    create: repeat((context) => {
      const { draw } = context;
      const [caller, backend] = draw.pick(listBackendDependencies(context));
      const callers = draw.pick([[caller], listCallers(context, backend)]);
      // With a cut in one direction, the backend acts on requests that seem to time out.
      return [cut(context, draw.pick([[callers, [backend]], { oneWay: [[backend], callers] }]))];
    }),
  },
  {
    name: 'a lagging node',
    applies: hasPeers,
    create(context) {
      const { draw, start, end, nodes } = context;
      const length = (end - start) * draw.between(0.3, 0.7);
      return [
        { at: toDuration(draw.between(start, end - length)), ...cut(context, { isolate: draw.pick(nodes) }, length) },
      ];
    },
  },
  {
    name: 'isolated leaders',
    leaderlessName: 'isolated nodes',
    weight: 3,
    applies: hasPeers,
    create: repeat((context) => [cutOff(context, context.draw.pick(context.leaders))]),
  },
  {
    // Each leader leaves entries behind that few others have seen, and the next one must reconcile them.
    name: 'short reigns',
    weight: 4,
    applies: (context) => hasPeers(context) && context.elections.length > 0,
    create(context) {
      const { draw, scale, start, end, leaders, hop } = context;
      const { event, message } = draw.pick(context.elections);
      const firstReigns = context.isLaterEpisode ? 0 : leaders.length;
      const reigns = Array.from({ length: Math.ceil((end - start) / scale) }, (_, i) => firstReigns + i + 1);
      const share = draw.pick([0.6, 0.9]);
      // The deposed leader returns as soon as it has a successor, in time for the next election.
      const depose = (target: string) =>
        event === undefined
          ? cutOff(context, target)
          : { ...cutOff(context, target, scale * draw.between(3, 5)), until: { event } };
      const deposeNew = (nth: number) =>
        event === undefined
          ? { when: { message, nth, ...drawReaction(context, 2 * hop) }, ...depose('receiver') }
          : { when: { event, nth, ...drawReaction(context) }, ...depose('sender') };
      return [
        ...repeat(() => [depose(draw.pick(leaders))], 1.6)(context),
        ...reigns.filter(() => draw.chance(share)).map(deposeNew),
      ];
    },
  },
  {
    // Several candidates run at once, hear little of each other, and ask nodes that may have forgotten their vote.
    name: 'contested elections',
    weight: 3,
    applies: ({ profile }) => profile.failoverMessages.length > 0,
    create(context) {
      const { draw, scale, nodes, leaders, allows, profile } = context;
      const by = { uniform: ['0ms', toDuration(scale * draw.pick([0.5, 1, 2]))] };
      const late = { ...wholeStorm(context), only: { message: draw.pick(profile.failoverMessages) } };
      const depose = () => [
        allows('crash')
          ? restart(context, draw.pick([nodes, draw.pick(leaders)]))
          : cutOff(context, draw.pick(leaders)),
        ...(nodes.length > 2 && draw.chance(0.6) ? [cut(context, { bridge: draw.pick(nodes) })] : []),
      ];
      const message = draw.pick(profile.failoverMessages);
      const forget = (since: number) => ({
        when: { message, since: toDuration(since), nth: 1 },
        for: toDuration(scale / 200),
        crash: 'sender',
      });
      return [
        allows('reorder') ? { ...late, reorder: 0.5, by } : { ...late, delay: by },
        ...repeat(depose, 1.2)(context),
        ...(allows('crash') && draw.chance(0.7) ? drawTimes(context, 0.3).map(forget) : []),
      ];
    },
  },
  {
    // A message of one recovery arrives when the partition has moved on, or when its sender has restarted.
    name: 'moving partitions',
    weight: 3,
    applies: (context) => context.nodes.length > 2 && isNonEmpty(context.profile.messages),
    create(context) {
      const { draw, scale, nodes, leaders, allows, profile } = context;
      const all = Object.keys(profile.messages);
      const rare = all.filter(
        (type) => profile.failoverMessages.includes(type) || !Object.hasOwn(profile.routineMessages, type),
      );
      const types = rare.length > 0 && draw.chance(0.8) ? rare : all;
      const restarts = allows('crash') && draw.chance(0.5);
      return drawTimes(context, 1.4).flatMap((time) => {
        const at = toDuration(time);
        const message = draw.pick(types);
        const when = { message, since: at, nth: 1 };
        const held = { delay: toDuration(scale * draw.between(0.5, 2)), overtake: allows('reorder') };
        const length = scale * draw.between(0.5, 3);
        // A partition that holds messages keeps the receiver from acting on this one, and from telling others.
        const next = draw.chance(0.5)
          ? { ...cut(context, { isolate: 'receiver' }, length), drop: false }
          : cut(
              context,
              draw.pick([{ isolate: 'sender' }, { isolate: 'receiver' }, { bridge: draw.pick(nodes) }]),
              length,
            );
        return [
          { at, ...cutOff(context, draw.pick(leaders)), until: { message } },
          { at, for: toDuration(3 * scale), ...held, only: { message: draw.pick([message, draw.pick(types)]) } },
          { when, ...next },
          ...(restarts ? [{ when, ...restart(context, 'sender') }] : []),
        ];
      });
    },
  },
  {
    name: 'clock steps',
    weight: 8,
    needs: ['skew'],
    create: repeat((context) => {
      const { draw, scale, nodes, leaders } = context;
      const leader = draw.pick(leaders);
      const length = scale * draw.between(2, 4);
      const step = { for: toDuration(length), ...clockStep(context, draw.pick([leader, leader, draw.pick(nodes)])) };
      // A lease matters only while its holder cannot renew it.
      return hasPeers(context) && draw.chance(0.7) ? [step, cutOff(context, leader, length)] : [step];
    }, 1.3),
  },
  {
    name: 'stopped leaders',
    leaderlessName: 'stopped nodes',
    create: repeat(({ draw, scale, leaders, allows }) => [
      {
        for: toDuration(scale * draw.between(1, 3)),
        [allows('crash') && draw.chance(0.5) ? 'crash' : 'pause']: draw.pick(leaders),
      },
    ]),
  },
  {
    // The leader wakes up without knowing how much time has passed, and before it can hear of its successor.
    name: 'frozen leaders',
    leaderlessName: 'frozen nodes',
    weight: 2,
    applies: hasPeers,
    create: repeat((context) => {
      const { draw, scale, leaders } = context;
      const leader = draw.pick(leaders);
      const length = scale * draw.between(2, 3.5);
      return [
        cut(context, { isolate: leader }, length + scale * draw.between(0.1, 0.5)),
        { for: toDuration(length), pause: leader },
      ];
    }, 1.3),
  },
  {
    name: 'isolated leaders and restarts',
    leaderlessName: 'isolated nodes and restarts',
    needs: ['crash'],
    applies: hasPeers,
    create: repeat((context) => {
      const leader = context.draw.pick(context.leaders);
      return [
        cutOff(context, leader),
        restart(context, context.draw.chance(0.5) ? `all but ${leader}` : context.nodes),
      ];
    }),
  },
  {
    name: 'restarts',
    weight: 2,
    needs: ['crash'],
    create: repeat((context) => {
      const { draw, nodes } = context;
      return [restart(context, draw.sample(nodes, draw.pick([1, 1, 2, nodes.length])))];
    }, 0.7),
  },
  {
    // The sender does not know how much has arrived, so it repeats some data and may skip some.
    name: 'connection resets',
    weight: 3,
    needs: ['reset-connections'],
    applies: hasPeers,
    create(context) {
      const { draw, scale, nodes, leaders } = context;
      return drawTimes(context, 0.6).flatMap((at) => {
        // A delay leaves more data in flight.
        const delay = toDuration(scale * draw.magnitude(0.02, 0.6));
        return [
          { at: toDuration(at), for: toDuration(scale * draw.between(0.3, 0.8)), delay: { uniform: ['0ms', delay] } },
          { at: toDuration(at + scale * 0.3), ...resetConnectionsOf(draw.pick(draw.pick([nodes, leaders]))) },
        ];
      });
    },
  },
  {
    name: 'pauses',
    weight: 0.5,
    create: repeat(({ draw, scale, nodes }) => [
      { for: toDuration(scale * draw.magnitude(0.25, 3)), pause: draw.pick(nodes) },
    ]),
  },
  {
    name: 'client crashes',
    needs: ['crash'],
    applies: ({ canCrashClients }) => canCrashClients,
    create: (context) =>
      context.draw.sample(context.clients, 3).map((client) => ({
        when: { from: client, after: toDuration(context.draw.between(0, context.end)) },
        ...restart(context, client),
      })),
  },
  {
    // It is generated only on request, so it gets a large share.
    name: 'full disks',
    weight: 6,
    needs: ['disk-full'],
    create: repeat(({ draw, scale, nodes }) => [
      {
        for: toDuration(scale * draw.between(0.2, 1.5)),
        'disk-full': draw.sample(nodes, draw.integer(1, nodes.length)),
      },
    ]),
  },
];

/** Repeats a group of faults that begin together. */
function repeat(create: (context: FaultContext) => FaultEntry[], spacing = 1): Ingredient['create'] {
  return (context) =>
    drawTimes(context, spacing).flatMap((at) => create(context).map((fault) => ({ at: toDuration(at), ...fault })));
}
