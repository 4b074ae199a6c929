import { toDuration } from './draws.js';
import { cut, cutOff, drawTimes, hasPeers, listDependencies, listServingNodes, restart } from './fault-entries.js';
import { type FaultContext, type FaultEntry, type Ingredient, isNonEmpty, pickRare, usesDisk } from './ingredient.js';
import { burstAt, lullAt, readPeriod, spreadOperations, thinkTimeFor } from './load.js';

/** A node may be wrong only briefly, and an update and a read must both fall into that time. */
const OPERATIONS_WHILE_OUTDATED = 40;
/** A slow sync must outlast an exchange of messages, but not a client's timeout. */
const SLOW_SYNC_MS = 200;
const REQUESTS_PER_CLIENT_TO_TWO_LEADERS = 4;

/** Each of these is the only outage of its storm, because it needs nodes that are otherwise healthy. */
export const EXCLUSIVE_OUTAGES: readonly Ingredient[] = [
  {
    // One end of a step of the failover is cut off just after that step, and the other end may forget it.
    name: 'broken failovers',
    weight: 4,
    applies: canFailOver,
    create(context) {
      const { draw, leaders, allows } = context;
      const restartShare = allows('crash') ? draw.pick([0, 0.5]) : 0;
      return drawTimes(context, 1.6).flatMap((time) => {
        const since = toDuration(time);
        const breaks = Array.from({ length: draw.integer(1, 3) }, (_, index) => {
          const { when, ends } = drawFailoverStep(context);
          const [end, other = 'all but sender'] = draw.sample(ends, 2);
          const trigger = { when: { ...when, since, nth: index + 1 } };
          return [
            { ...trigger, ...cutOffMinority(context, end!) },
            ...(draw.chance(restartShare) ? [{ ...trigger, ...restart(context, other) }] : []),
          ];
        });
        return [{ at: since, ...cutOffMinority(context, draw.pick(leaders)) }, ...breaks.flat()];
      });
    },
  },
  {
    // A random disk call is nearly always a routine append.
    name: 'crashes inside failover handlers',
    needs: ['crash'],
    applies: (context) => canFailOver(context) && usesDisk(context),
    create(context) {
      const { draw, leaders } = context;
      return drawTimes(context, 1.6).flatMap((time) => {
        const since = toDuration(time);
        const { when, ends } = drawHandlerStep(context);
        const trigger = { when: { ...when, since, nth: draw.integer(1, 2) } };
        const [handler, sender] = ends.toReversed();
        return [
          { at: since, ...cutOff(context, draw.pick(leaders)) },
          { ...trigger, ...restart(context, handler) },
          ...(sender === undefined ? [] : [{ ...trigger, ...cutOff(context, sender) }]),
        ];
      });
    },
  },
  {
    // A random delay lets some retransmission through. This delays them all, and leaves the other messages alone.
    name: 'a blocked message type',
    weight: 3,
    needs: ['reorder'],
    applies: ({ profile }) => isNonEmpty(profile.messages),
    create(context) {
      const { draw, scale, nodes, profile } = context;
      // A late message does the most harm if it changes its receiver's state.
      const weightOf = (type: string) =>
        0.1 + (Object.hasOwn(profile.writeShares ?? {}, type) ? profile.writeShares![type]! : 0);
      return drawTimes(context, 0.6).map((at) => {
        const [message] = draw.sample(Object.keys(profile.messages), 1, weightOf);
        const length = toDuration(scale * draw.between(2, 6));
        return {
          at: toDuration(at),
          for: length,
          delay: length,
          overtake: true,
          only: { message, to: draw.pick(nodes) },
        };
      });
    },
  },
  {
    // Without a failover there is no leader to aim at, but any node may hold a lease or a cached view. The others move on without
    // it, either after they have forgotten what they granted, or while their last grants are still on their way.
    name: 'outdated nodes',
    needs: ['partition'],
    applies: (context) => context.nodes.length > 2 && isNonEmpty(context.profile.messages) && !canFailOver(context),
    create(context) {
      const { draw, scale, nodes, allows } = context;
      return drawTimes(context, 1.4).flatMap((time) => {
        const at = toDuration(time);
        const node = draw.pick(nodes);
        const length = scale * draw.between(2, 5);
        const others = nodes.filter((other) => other !== node);
        if (allows('crash') && draw.chance(0.5))
          return [
            { at, ...cut(context, { isolate: node }, length) },
            { at, ...restart(context, others) },
          ];
        const late = {
          at: toDuration(Math.max(context.start, time - scale)),
          for: toDuration(length),
          delay: toDuration(length * draw.between(0.5, 1)),
        };
        return [
          { at, ...cut(context, { oneWay: [[node], others] }, length) },
          ...others.map((from) => ({ ...late, only: { from, to: node } })),
        ];
      });
    },
    drawLoad({ draw, scale, clients }, faults) {
      const cuts = faults.filter((fault) => 'partition' in fault);
      return cuts.map((fault) => {
        const { from, to } = readPeriod(fault);
        // A node that hears nothing soon stops trusting what it knows, so only the start of its isolation matters.
        const length = 'isolate' in Object(fault.partition) ? scale * draw.between(0.5, 1.5) : to - from;
        const think = thinkTimeFor((clients.length * length) / OPERATIONS_WHILE_OUTDATED);
        return { at: toDuration(from), for: toDuration(length), think, contend: true };
      });
    },
  },
  {
    // Servers often have a connection for each kind of traffic. A late packet holds up only its own.
    name: 'blocked connections',
    applies: (context) => listDependencies(context).length > 0,
    create(context) {
      const { draw, scale } = context;
      return drawTimes(context, 0.4).map((since) => {
        const [from, to] = draw.sample(draw.pick(listDependencies(context)), 2);
        const when = { packet: 'data', from, to, since: toDuration(since), nth: draw.integer(1, 4) };
        return { when, delay: toDuration(scale * draw.between(0.5, 3)) };
      });
    },
  },
  {
    // A member has just begun something that it seldom does, and the others know of it at most in part.
    name: 'crashes at events and connections',
    needs: ['crash'],
    applies: (context) => listMemberSteps(context).length > 0,
    create(context) {
      const { draw, scale, nodes } = context;
      return drawTimes(context, 1).flatMap((time) => {
        const since = toDuration(time);
        const { when, ends } = draw.pick(listMemberSteps(context));
        const crash = {
          when: { ...when, since, nth: draw.integer(1, 3), after: toDuration(scale * draw.magnitude(0.001, 0.1)) },
          ...restart(context, draw.pick(ends)),
        };
        // Members keep their connections, unless one of them restarts.
        return 'packet' in when ? [{ at: since, ...restart(context, draw.pick(nodes)) }, crash] : [crash];
      });
    },
  },
  {
    name: 'bursts at deposed leaders',
    applies: canFailOver,
    create(context) {
      const { draw, scale, leaders } = context;
      return drawTimes(context, 1.4).flatMap((time) => {
        const at = toDuration(time);
        const leader = draw.pick(leaders);
        const length = scale * draw.between(1.5, 3);
        const pause = { at, for: toDuration(length * draw.between(0.8, 1)), pause: leader };
        return [{ at, ...cutOff(context, leader, length) }, ...(draw.chance(0.4) ? [pause] : [])];
      });
    },
    drawLoad(context, faults) {
      const { draw, hop } = context;
      const periods = faults.filter((fault) => 'partition' in fault).map(readPeriod);
      return periods.flatMap(({ from, to }) => {
        // These requests become entries that no other node has.
        if (draw.chance(0.5)) return [burstAt(context, from + 5 * hop)];
        // A client that waited for the old leader from the start could not ask it once it has a successor.
        const quiet = (to - from) * draw.between(0.5, 0.8);
        return [burstAt(context, from + quiet + 5 * hop), lullAt(from, quiet), burstAt(context, to)];
      });
    },
  },
  {
    // A stale read needs free clients on both sides of a failover. In other storms, all soon wait for the old leader.
    name: 'requests to two leaders',
    weight: 5,
    applies: (context) =>
      canFailOver(context) &&
      context.profile.shape.episodes !== undefined &&
      context.clients.length > listServingNodes(context).length,
    create(context) {
      const { draw, start, end, leaders, profile } = context;
      const faults: FaultEntry[] = [];
      // The outage must outlast a failover, even if the run's time scale is shorter.
      for (let time = start + profile.scaleMs * draw.between(1, 2); time < end;) {
        const at = toDuration(time);
        const leader = draw.pick(leaders);
        const length = profile.scaleMs * draw.between(2.5, 5);
        faults.push({ at, ...cutOff(context, leader, length) });
        // A leader that would step down in time must first sleep through the election.
        if (draw.chance(0.3)) faults.push({ at, for: toDuration(0.7 * length), pause: leader });
        time += length + profile.scaleMs * draw.between(1.5, 2.5);
      }
      return faults;
    },
    drawLoad(context, faults) {
      const { draw, profile } = context;
      const periods = faults.filter((fault) => 'partition' in fault).map(readPeriod);
      return periods.flatMap(({ from, to }) => {
        const half = (to - from) / 2;
        const think = thinkTimeFor(half / REQUESTS_PER_CLIENT_TO_TWO_LEADERS);
        // The lull begins early, so that no request is still under way at the cut.
        const early = profile.scaleMs * 0.75;
        const busy = { at: toDuration(from + half), for: toDuration(half), think, contend: draw.chance(0.5) };
        // A client of the old leader gets no reply to an update, so each server has one that only reads.
        return [lullAt(from - early, early + half), { ...busy, readers: listServingNodes(context).length }];
      });
    },
  },
  {
    // A quorum remains, but the nodes disagree about who is up for many timeouts in a row.
    name: 'a lasting partial partition',
    applies: canFailOver,
    create(context) {
      const { draw, start, end, nodes, leaders, allows } = context;
      const [one, other] = draw.sample(nodes, 2);
      const shape = draw.pick([{ bridge: one }, [[one], [other]], { oneWay: [[one], [other]] }]);
      const length = (end - start) * draw.between(0.6, 0.9);
      const disturb = () => (allows('crash') ? restart : cutOff)(context, draw.pick(draw.pick([nodes, leaders])));
      return [
        { at: toDuration(draw.between(start, end - length)), ...cut(context, shape, length) },
        ...drawTimes(context, 1.2).map((at) => ({ at: toDuration(at), ...disturb() })),
      ];
    },
  },
  {
    // A server that replies before its sync has finished is wrong only for as long as that takes. Nodes have a checker for this.
    name: 'power losses during slow syncs',
    weight: 1.5,
    needs: ['power-loss', 'slow-sync'],
    applies: (context) => context.crashKeepsWrites && usesDisk(context),
    create(context) {
      const { draw, scale, nodes, leaders } = context;
      return drawTimes(context, 1.4).flatMap((time) => {
        const length = toDuration(SLOW_SYNC_MS);
        const loss = { at: toDuration(time + SLOW_SYNC_MS * draw.between(0.3, 0.9)), for: toDuration(scale / 20) };
        return [
          { at: toDuration(time), for: length, 'slow-sync': nodes, by: length },
          { ...loss, 'power-loss': draw.pick([nodes, draw.pick(leaders)]) },
        ];
      });
    },
    drawLoad({ scale, start, clients }, faults) {
      const periods = faults.filter((fault) => 'slow-sync' in fault).map(readPeriod);
      return periods.flatMap(({ from, to }) => [
        // An earlier update would keep the server busy with its own sync, and a later one would overwrite the loss.
        lullAt(Math.max(start, from - SLOW_SYNC_MS), Math.min(from - start, SLOW_SYNC_MS)),
        { at: toDuration(from), for: toDuration(to - from), think: thinkTimeFor(SLOW_SYNC_MS / 4) },
        { at: toDuration(to), for: toDuration(1.5 * scale), think: thinkTimeFor(scale / 2), readers: clients.length },
      ]);
    },
  },
  {
    // Buffers overflow and logs are compacted, so the member needs a snapshot. For nodes, an incident does this.
    name: 'an outage under heavy load',
    weight: 0.7,
    applies: (context) => hasPeers(context) && context.profile.shape.load.backlog !== undefined,
    create(context) {
      const { draw, scale, start, end, nodes, leaders, allows } = context;
      const target = leaders.includes('leader') ? 'follower' : draw.pick(nodes);
      const length = (end - start) * draw.between(0.4, 0.6);
      const stop = { for: toDuration(length), [allows('crash') && draw.chance(0.5) ? 'crash' : 'pause']: target };
      const interruptedAt = toDuration(start + length + scale * draw.magnitude(0.05, 1.5));
      const interrupt = allows('crash') && draw.chance(0.5) ? restart : cutOff;
      return [
        { at: toDuration(start), ...(draw.chance(0.5) ? cutOff(context, target, length) : stop) },
        { at: interruptedAt, ...interrupt(context, draw.pick([target, draw.pick(leaders)])) },
      ];
    },
    drawLoad(context, faults) {
      const { from, to } = readPeriod(faults[0]!);
      return [spreadOperations(context, from, to - from, context.draw.pick(context.profile.shape.load.backlog!))];
    },
  },
];

/** The outage of every storm in a run with long stalls. The rest of the node has gone on working, and may have saved a half-made change. */
export const CRASHES_IN_STALLS: Ingredient = {
  name: 'crashes during long stalls',
  create(context) {
    const { draw, nodes } = context;
    const inStalls = nodes.map((node) => ({
      when: { stall: true, node, after: toDuration(longStallMs(context) * draw.between(0.5, 0.95)) },
      ...restart(context, 'sender'),
    }));
    // An incarnation stalls only at some places. One that passes none of them would never be restarted.
    const atTimes = drawTimes(context, 1).map((at) => ({ at: toDuration(at), ...restart(context, draw.pick(nodes)) }));
    return [...inStalls, ...atTimes];
  },
};

/** Returns the scenario's `stalls` for such a run. */
export function describeLongStalls(context: FaultContext): { for: string; every: string } {
  return { for: toDuration(longStallMs(context)), every: toDuration(0.4 * context.scale * context.nodes.length) };
}

/** It outlasts periodic work, such as a commit of batched writes, but not an election timeout. */
function longStallMs({ scale }: FaultContext): number {
  return 0.3 * scale;
}

/** Something that a node does. `ends` are the targets that its trigger defines. */
interface ProtocolStep {
  when: FaultEntry;
  ends: readonly string[];
}

const BOTH_ENDS = ['sender', 'receiver'];

function canFailOver({ nodes, elections, profile }: FaultContext): boolean {
  const isSeen = profile.failoverMessages.length > 0 || (profile.shape.load.assumesFailover && elections.length > 0);
  return nodes.length > 2 && isSeen;
}

function drawFailoverStep(context: FaultContext): ProtocolStep {
  const { draw, hop, scale, elections, profile } = context;
  const { failoverMessages, failoverLines = {}, connections } = profile;
  const messages = failoverMessages.slice(1).map((message) => ({ message }));
  const lines = isNonEmpty(failoverLines) ? [1, 2, 3].map(() => ({ prints: pickRare(draw, failoverLines) })) : [];
  // Followers seldom talk to each other before an election.
  const packets = connections === undefined ? [] : [{ packet: 'data', silence: toDuration(scale / 2) }];
  const step: FaultEntry = draw.pick([...messages, ...elections, ...elections, ...lines, ...packets]);
  // A cut at the send would drop the message. It then waits up to 2 ms in the inbox, and each sync takes as long.
  const after = toDuration(draw.between(0.5, 5));
  if ('message' in step) return { when: { ...step, arrived: true, after }, ends: BOTH_ENDS };
  if ('packet' in step) return { when: { ...step, after }, ends: BOTH_ENDS };
  return {
    when: { ...step, ...(draw.chance(0.5) && { after: toDuration(hop * draw.between(0, 4)) }) },
    ends: ['sender'],
  };
}

/** The last of the `ends` is the node that handles the step. Where the simulator sees no handlers, a moment must do. */
function drawHandlerStep(context: FaultContext): ProtocolStep {
  const { draw, profile } = context;
  if (!profile.shape.seesHandlers) return drawFailoverStep(context);
  return {
    when: { disk: draw.pick(['write', 'sync']), handling: draw.pick(profile.failoverMessages) },
    ends: BOTH_ENDS,
  };
}

function listMemberSteps(context: FaultContext): ProtocolStep[] {
  const events = (context.profile.memberEvents ?? []).map((event) => ({ when: { event }, ends: ['sender'] }));
  return listDependencies(context).length > 0 ? [...events, { when: { packet: 'connect' }, ends: BOTH_ENDS }] : events;
}

function cutOffMinority({ draw, scale, allows, leaders, profile }: FaultContext, node: string): FaultEntry {
  const length = scale * draw.between(1.3, 3.3) * (profile.shape.faultGap ?? 1);
  return {
    for: toDuration(length),
    partition: { [leaders.length === 1 ? 'minority' : 'isolate']: node },
    drop: allows('loss'),
  };
}
