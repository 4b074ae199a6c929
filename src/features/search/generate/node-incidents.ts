import { toDuration } from './draws.js';
import { cut, cutOff, drawReaction, hasPeers, restart } from './fault-entries.js';
import { type FaultContext, type FaultEntry, type Incident, isNonEmpty } from './ingredient.js';
import { burstAt, spreadOperations, thinkTimeFor } from './load.js';
import { affordableMs, LONG_OUTAGE_MS, LONGEST_HIDDEN_TIMEOUT_MS } from './time-scales.js';

/** These incidents take nodes to a state that a short, small run never reaches. */

const HEAVY_LOAD_SHARE = 0.07;
/** Systems with costly operations get fewer. This is about as much as three storms of theirs. */
const HEAVY_LOAD_STEPS = 45_000;
/** A rare outage may cost this many budgets. With more, an isolated node would exceed its quota of messages. */
const MAX_OVERSPENDING = 6;
const LONG_OUTAGE_SHARES = { min: 0.06, max: 0.2 };
const SHARE_OF_LONG_OUTAGES_ALONE = 0.3;
/** Nodes that fail over have more to fear from the storms that this incident displaces. */
const LOADED_OUTAGE_SHARES = { withFailover: 0.03, otherwise: 0.08 };

/** Most seeds get no incident, because one costs as much as several ordinary runs. */
export function drawNodeIncident(context: FaultContext): Incident | undefined {
  const { draw, profile } = context;
  if (draw.chance(HEAVY_LOAD_SHARE)) return createHeavyLoad(context);
  const { min, max } = LONG_OUTAGE_SHARES;
  const shortest = Math.max(LONGEST_HIDDEN_TIMEOUT_MS / 4, 15 * profile.scaleMs);
  const length = draw.magnitude(shortest, 12 * shortest);
  // The busier idle nodes are, the fewer long outages they get.
  const share = Math.min(max, Math.max(min, (0.5 * max * affordableMs(profile)) / length));
  const limit = MAX_OVERSPENDING * affordableMs(profile);
  if (draw.chance(share))
    return { ...createLongOutage(context, Math.min(length, limit)), isAlone: draw.chance(SHARE_OF_LONG_OUTAGES_ALONE) };
  const loadedShare = LOADED_OUTAGE_SHARES[profile.failoverMessages.length > 0 ? 'withFailover' : 'otherwise'];
  return hasPeers(context) && draw.chance(loadedShare) ? createLoadedOutage(context) : undefined;
}

/** Overflows what the others keep for a node that is away, such as a buffer of messages to resend. */
function createLoadedOutage(context: FaultContext): Incident {
  const { draw, start, scale, hop, nodes, clients, profile, maxOperations = Infinity } = context;
  const operations = Math.min(draw.magnitude(100, 1600), maxOperations);
  const needed = (3 * (profile.latencyMs + 3 * hop) * operations) / clients.length;
  const wanted = Math.max(needed, 3 * scale);
  const at = start + scale;
  const length = Math.min(wanted, 2 * affordableMs(profile, operations / 2));
  return {
    name: 'an outage under load',
    end: at + length + scale,
    faults: [{ at: toDuration(at), ...cut(context, { isolate: draw.pick(nodes) }, length) }],
    periods: [spreadOperations(context, at, length, operations * Math.min(1, length / needed))],
    isAlone: true,
  };
}

/** Fills logs, segments, batches and caches. A node may miss it all and have to catch up, or restart and have to load it. */
function createHeavyLoad(context: FaultContext): Incident {
  const { draw, start, hop, nodes, clients, profile, allows, maxOperations = Infinity } = context;
  const affordable = HEAVY_LOAD_STEPS / (profile.operationCost?.steps ?? 1);
  const operations = Math.min(draw.magnitude(350, 2800), affordable, maxOperations);
  const latency = profile.latencyMs + 3 * hop;
  // Clients think twice as long as they wait, so that conflicts leave most operations alone.
  const length = Math.min((3 * latency * operations) / clients.length, 2 * affordableMs(profile, 0));
  const end = start + length;
  const faults: FaultEntry[] = [];
  if (hasPeers(context) && length < affordableMs(profile, operations / 2) * MAX_OVERSPENDING && draw.chance(0.25))
    faults.push({ at: toDuration(start), ...cut(context, { isolate: draw.pick(nodes) }, length) });
  if (allows('crash') && draw.chance(0.7))
    faults.push({ at: toDuration(end), ...restart(context, draw.pick([nodes, nodes, draw.pick(nodes)])) });
  const period = { at: toDuration(start), for: toDuration(length), think: thinkTimeFor(2 * latency) };
  return { name: 'heavy load', end, faults, periods: [period] };
}

export function createLongestOutage(context: FaultContext): Incident | undefined {
  const { draw, nodes, profile } = context;
  if (!hasPeers(context) || !context.allows('partition')) return undefined;
  const length = Math.min(Math.max(LONG_OUTAGE_MS.max, 15 * profile.scaleMs), MAX_OVERSPENDING * affordableMs(profile));
  const isolate = (at: number) => [{ at: toDuration(at), ...cut(context, { isolate: draw.pick(nodes) }, length) }];
  const outage = createLongOutage(context, length, isolate);
  return { ...outage, name: 'the longest outage', isAlone: true, backoffMs: 2 * length };
}

/** Outlasts leases, sessions, retry limits and other timeouts, with work in progress when it begins. */
export function createLongOutage(
  context: FaultContext,
  length: number,
  createFaults?: (at: number) => FaultEntry[],
): Incident {
  const { draw, start, clients } = context;
  const scale = Math.min(context.scale, length / 10);
  const at = start + scale * draw.between(1, 3);
  // Clients keep their pace for a moment at both ends, and otherwise send a few requests or none.
  const pause = draw.chance(0.3) ? toDuration(length) : thinkTimeFor((length * clients.length) / 12);
  const lull = { at: toDuration(at + 2 * scale), for: toDuration(length - 3 * scale), think: pause };
  return {
    name: 'a long outage',
    end: at + length + 2 * scale,
    faults: createFaults?.(at) ?? Array.from({ length: draw.pick([1, 2]) }, () => drawLongFault(context, at, length)),
    periods: [burstAt(context, at), lull],
  };
}

function drawLongFault(context: FaultContext, at: number, length: number): FaultEntry {
  const { draw, scale, nodes, leaders, profile, allows } = context;
  const { routineMessages } = profile;
  const stop = (target: string): FaultEntry =>
    hasPeers(context) && draw.chance(0.6)
      ? cutOff(context, target, length)
      : { for: toDuration(length), [allows('crash') && draw.chance(0.5) ? 'crash' : 'pause']: target };
  if (!isNonEmpty(routineMessages) || draw.chance(0.25))
    return { at: toDuration(at), ...stop(draw.pick(draw.pick([nodes, leaders]))) };
  // A rare message might not be sent in time.
  const [message] = draw.sample(Object.keys(routineMessages), 1, (type) => Math.sqrt(routineMessages[type]!));
  if (draw.chance(0.6)) {
    const when = { message, since: toDuration(at), nth: draw.pick([1, 1, 2]), ...drawReaction(context) };
    return { when, ...stop(draw.pick(['sender', 'receiver'])) };
  }
  const effect =
    allows('loss') && draw.chance(0.5)
      ? { for: toDuration(length), loss: 1 }
      : { for: toDuration(2 * scale), delay: toDuration(length), overtake: allows('reorder') };
  return { at: toDuration(at), ...effect, only: { message } };
}
