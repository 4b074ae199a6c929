import { toDuration } from './draws.js';
import { type FaultContext, type FaultEntry, type Ingredient, isNonEmpty, pickRare } from './ingredient.js';

/** Faults that begin again and again, and that the nodes must recover from each time. */
export const OUTAGES: readonly Ingredient[] = [
  {
    name: 'partitions',
    applies: hasPeers,
    create: repeat((context) => [cut(context, drawShape(context))]),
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
      const reigns = Array.from({ length: Math.ceil((end - start) / scale) }, (_, i) => leaders.length + i + 1);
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
      const { draw, scale, end, nodes, leaders, tolerates, profile } = context;
      const by = { uniform: ['0ms', toDuration(scale * draw.pick([0.5, 1, 2]))] };
      const late = { at: '0ms', for: toDuration(end), only: { message: draw.pick(profile.failoverMessages) } };
      const depose = () => [
        tolerates.crashes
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
        tolerates.reordering ? { ...late, reorder: 0.5, by } : { ...late, delay: by },
        ...repeat(depose, 1.2)(context),
        ...(tolerates.crashes && draw.chance(0.7) ? drawTimes(context, 0.3).map(forget) : []),
      ];
    },
  },
  {
    name: 'stopped leaders',
    create: repeat(({ draw, scale, leaders, tolerates }) => [
      {
        for: toDuration(scale * draw.between(1, 3)),
        [tolerates.crashes && draw.chance(0.5) ? 'crash' : 'pause']: draw.pick(leaders),
      },
    ]),
  },
  {
    // The leader wakes up without knowing how much time has passed, and before it can hear of its successor.
    name: 'frozen leaders',
    weight: 2,
    applies: hasPeers,
    create: repeat((context) => {
      const { draw, scale, leaders } = context;
      const [leader, length] = [draw.pick(leaders), scale * draw.between(2, 3.5)];
      return [
        cut(context, { isolate: leader }, length + scale * draw.between(0.1, 0.5)),
        { for: toDuration(length), pause: leader },
      ];
    }, 1.3),
  },
  {
    name: 'isolated leaders and restarts',
    applies: (context) => hasPeers(context) && context.tolerates.crashes,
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
    applies: ({ tolerates }) => tolerates.crashes,
    create: repeat((context) => {
      const { draw, nodes } = context;
      return [restart(context, draw.sample(nodes, draw.pick([1, 1, 2, nodes.length])))];
    }, 0.7),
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
    applies: ({ tolerates }) => tolerates.clientCrashes,
    create: (context) =>
      context.draw.sample(context.clients, 3).map((client) => ({
        when: { from: client, after: toDuration(context.draw.between(0, context.end)) },
        ...restart(context, client),
      })),
  },
];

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
    name: 'restarts after an event',
    applies: ({ tolerates, profile }) => tolerates.crashes && isNonEmpty(profile.events),
    create: trigger('event', (context) => restart(context, 'sender'), 1),
  },
  {
    name: 'restarts after a message',
    weight: 3,
    applies: ({ tolerates, profile }) => tolerates.crashes && isNonEmpty(profile.messages),
    create: trigger('message', (context) => restart(context, 'sender'), 0.5),
  },
  {
    name: 'crashes between disk calls',
    weight: 4,
    applies: ({ tolerates }) => tolerates.diskFaults,
    create: (context) => [
      ...(context.draw.chance(0.5) ? [{ at: '0ms', for: toDuration(context.end), 'torn-write': context.nodes }] : []),
      ...trigger('disk', () => restart(context, context.draw.chance(0.25) ? context.nodes : 'sender'), 0.6)(context),
    ],
  },
];

function hasPeers({ nodes }: Pick<FaultContext, 'nodes'>): boolean {
  return nodes.length > 1;
}

/** Returns the times at which an ingredient acts. `spacing` stretches the gaps between them. */
function drawTimes({ draw, scale, start, end, crowding }: FaultContext, spacing: number): number[] {
  const gap = scale * spacing * draw.between(2, 3.5) * Math.sqrt(crowding);
  const times: number[] = [];
  for (let at = start + draw.between(0, gap); at < end; at += gap * draw.between(0.3, 1.7)) times.push(at);
  return times;
}

/** Repeats a group of faults that begin together. */
function repeat(create: (context: FaultContext) => FaultEntry[], spacing = 1): Ingredient['create'] {
  return (context) =>
    drawTimes(context, spacing).flatMap((at) => create(context).map((fault) => ({ at: toDuration(at), ...fault })));
}

/** Repeats a fault that waits for one message type, event kind or disk call, and begins at once or a moment later. */
function trigger(
  key: 'message' | 'event' | 'disk',
  create: (context: FaultContext) => FaultEntry,
  spacing: number,
): Ingredient['create'] {
  return (context) => {
    const { draw, profile } = context;
    const name = pickRare(draw, { message: profile.messages, event: profile.events, disk: profile.diskCalls }[key]);
    return [0, ...drawTimes(context, spacing)].map((since) => ({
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

/** A fault comes before the next step of its trigger's node, or during the next few exchanges of messages. */
function drawReaction({ draw, hop }: FaultContext, atLeast = 0): { after?: string } {
  const after = atLeast + (draw.chance(0.5) ? 0 : hop * draw.between(0, 8));
  return after === 0 ? {} : { after: toDuration(after) };
}

/** A partition that lasts long enough for the other side to react. */
function cut(
  { draw, scale, tolerates }: FaultContext,
  shape: unknown,
  length = scale * draw.between(1.3, 3.3),
): FaultEntry {
  return { for: toDuration(length), partition: shape, drop: tolerates.loss && draw.chance(0.8) };
}

/** Separates a node from a majority, alone or with as many others as a minority can have. */
function cutOff(context: FaultContext, target: string, length?: number): FaultEntry {
  const canHaveCompany = context.nodes.length >= 5 && context.leaders.length === 1;
  return cut(context, { [canHaveCompany && context.draw.chance(0.5) ? 'minority' : 'isolate']: target }, length);
}

function drawShape({ draw, nodes }: FaultContext): unknown {
  const node = draw.pick(nodes);
  const others = nodes.filter((other) => other !== node);
  return draw.pick([
    { isolate: node },
    { oneWay: [[node], others] },
    { oneWay: [others, [node]] },
    [[node], [draw.pick(others)]],
    ...(nodes.length > 2 ? [{ minority: node }, { bridge: node }] : []),
  ]);
}

/** A crash that is over before the other nodes can notice it. */
function restart({ draw, scale }: FaultContext, target: unknown): FaultEntry {
  return { for: toDuration(scale * draw.magnitude(0.005, 0.3)), crash: target };
}
