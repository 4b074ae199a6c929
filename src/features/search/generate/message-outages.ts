/**
 * One type of message does not arrive for hundreds of timeouts, while all others do. A node that waits for it must neither give up
 * nor decide alone. The first seeds that get this plan go through all types in turn: first each is lost, and then each is held,
 * so that it arrives long after the nodes have moved on. Later seeds repeat that, but rarely.
 */

import { toDuration } from './draws.js';
import { cutOff } from './fault-entries.js';
import { drawRunBasis, type GeneratedScenario, generateIncident, type RunBasis } from './generate.js';
import type { FaultContext, FaultEntry } from './ingredient.js';
import { createLongOutage } from './node-incidents.js';
import { affordableMs, LONGEST_HIDDEN_TIMEOUT_MS } from './time-scales.js';

const SEEDS = { first: 4, every: 3 };
/** After the first pass, only one in this many of those seeds gets an outage. */
const LATER_TURNS = 10;
const TIMERS_PER_OUTAGE = 250;
/** A search has many such runs, so busy nodes get a shorter outage. */
const BUDGETS_PER_OUTAGE = 2;
/** Held messages are those of this many time scales, which is enough for their sender to give up. */
const HELD_SCALES = 15;

interface MessageOutage {
  message: string;
  kind: 'lost' | 'held';
}

export function generateMessageOutage(run: RunBasis): GeneratedScenario | undefined {
  const outage = chooseOutage(run);
  if (outage === undefined) return undefined;
  const { pilot, profile, seed } = run;
  const quiet = run.setups.filter(({ isQuiet }) => isQuiet).map(({ isQuiet: _, ...setup }) => setup);
  // The cost of waiting was measured on the pilot's cluster.
  const setups =
    quiet.length > 0 ? quiet : run.setups.filter(({ nodes, isEdge }) => nodes === pilot.nodes.length && !isEdge);
  if (setups.length === 0) return undefined;
  const sized = drawRunBasis({ ...run, setups }, seed);
  const context = { ...sized.context, scale: profile.scaleMs };
  const wanted = Math.max(
    TIMERS_PER_OUTAGE * Math.max(profile.scaleMs, ...profile.timersMs),
    LONGEST_HIDDEN_TIMEOUT_MS,
  );
  const length = quiet.length > 0 ? wanted : Math.min(wanted, BUDGETS_PER_OUTAGE * affordableMs(profile));
  const incident = createLongOutage(context, length, (at) => listFaults(context, outage, at, length));
  return generateIncident(
    { ...sized, context, meanDelay: Math.min(sized.meanDelay, 1) },
    {
      ...incident,
      name: `${outage.message} ${outage.kind} for ${Math.round(length / 1000)} s`,
      end: incident.end + (outage.kind === 'held' ? HELD_SCALES * context.scale : 0),
      isAlone: true,
      backoffMs: 2 * length,
    },
  );
}

function chooseOutage({ seed, pilot, profile, context }: RunBasis): MessageOutage | undefined {
  const turn = (seed - SEEDS.first) / SEEDS.every;
  if (!Number.isInteger(turn) || turn < 0) return undefined;
  const { background = [] } = pilot.definition.spec;
  // The rarest come first, because the storms seldom hit them.
  const types = Object.entries(profile.routineMessages)
    .filter(([type]) => !background.includes(type))
    .sort(([, a], [, b]) => a - b)
    .map(([type]) => type);
  const kinds: MessageOutage['kind'][] = context.allows('loss') ? ['lost', 'held'] : ['held'];
  const outages = kinds.flatMap((kind) => types.map((message) => ({ message, kind })));
  if (turn < outages.length) return outages[turn];
  return turn % LATER_TURNS === 0 ? outages[(turn / LATER_TURNS) % outages.length] : undefined;
}

function listFaults(context: FaultContext, { message, kind }: MessageOutage, at: number, length: number): FaultEntry[] {
  const { draw, scale, leaders, profile, allows } = context;
  // The burst of requests begins a moment before `at`.
  const start = toDuration(Math.max(0, at - scale / 2));
  const effect =
    kind === 'lost'
      ? { for: toDuration(length), loss: 1 }
      : {
          for: toDuration(Math.min(HELD_SCALES * scale, length / 2)),
          delay: toDuration(length),
          overtake: allows('reorder'),
        };
  const needsFailover = profile.failoverMessages.includes(message) && allows('partition');
  const failover = needsFailover ? [{ at: toDuration(at), ...cutOff(context, draw.pick(leaders)) }] : [];
  return [{ at: start, ...effect, only: { message } }, ...failover];
}
