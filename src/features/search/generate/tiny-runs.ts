/**
 * A search against a user's model can refute only a small history, and many bugs show only before the first requests have used up a
 * small state. So these runs are tiny, as Lincheck's are: a few operations in turn, then two or three clients at once, then reads.
 */

import { createDraws, type Draws, toDuration } from './draws.js';
import { chooseRequirements, type GeneratedScenario, type RunBasis } from './generate.js';
import type { FaultEntry, PeriodEntry } from './ingredient.js';
import { favorUpdates, thinkTimeFor } from './load.js';
import { deriveScenario } from './setups.js';
import { affordableMs } from './time-scales.js';

/** The first seed has only this many operations in turn, because a difference there is the plainest. */
const OPERATIONS_OF_ONE_CLIENT = 30;
const LONGEST_WAIT_MS = 130_000;

export function generateTinyRun(run: RunBasis): GeneratedScenario | undefined {
  const { pilot, profile, seed, setup, meanDelay, context } = run;
  const { model } = pilot.definition;
  if (model === undefined) return undefined;
  const draw = createDraws(seed, 'tiny run');
  const isOfNodes = profile.shape.subject === 'nodes';
  const clients = seed === 1 ? 1 : Math.max(3, Math.min(setup.nodes, 5));
  /** An operation has usually ended by then. */
  const turn = Math.max(2 * profile.latencyMs, 6 * context.hop);
  const periods: PeriodEntry[] = [];
  let elapsed = profile.startupMs;

  function addPeriod(length: number, load: Omit<PeriodEntry, 'at' | 'for'>): void {
    periods.push({ at: toDuration(elapsed), for: toDuration(length), ...load });
    elapsed += length;
  }

  function addRound(): void {
    addPeriod(turn * (draw.pick([0, 1, 2, 3, 5]) + 0.5), {
      think: toDuration(turn),
      senders: 1,
      contend: draw.chance(0.2),
    });
    if (model!.model.anytime !== undefined && draw.chance(0.5)) {
      const wait = draw.magnitude(
        100,
        Math.max(200, isOfNodes ? Math.min(LONGEST_WAIT_MS, affordableMs(profile)) : 6000),
      );
      addPeriod(wait, { think: toDuration(2 * wait) });
    }
    // A client sends its next request as soon as it has a reply, which may overtake what the first has left to do.
    const spread = Math.max(0.2, draw.pick([0.1, 0.1, 1]) * context.hop);
    addPeriod(draw.pick([turn / 4, turn / 2]), {
      think: thinkTimeFor(spread),
      senders: draw.pick([2, 3, 3]),
      contend: draw.chance(0.3),
    });
    addPeriod(1.5 * turn, { think: thinkTimeFor(turn), readers: clients });
  }

  if (clients === 1) addPeriod(turn * OPERATIONS_OF_ONE_CLIENT, { think: toDuration(turn) });
  // Members take long to start, so their runs have more rounds.
  else for (let rounds = isOfNodes ? draw.pick([1, 2, 3]) : 4; rounds > 0; rounds--) addRound();
  const faults = clients > 1 && isOfNodes ? drawSlowLink(run, draw, turn) : [];
  const name = clients === 1 ? 'one request at a time' : 'a few concurrent requests';
  const timing = { clients, think: toDuration(2 * elapsed), periods, duration: toDuration(elapsed) };
  const scenario = deriveScenario(pilot, setup.nodes, {
    scenario: `${pilot.definition.name} with ${name}${faults.length > 0 ? ' and a slow link' : ''}`,
    seed,
    config: setup.config,
    workload: {
      ...run.workload,
      ...timing,
      mix: favorUpdates(setup.mix ?? pilot.workload!.mix, pilot.definition),
      calm: undefined,
      readBack: true,
    },
    ...(isOfNodes && { network: { delay: { exponential: toDuration(meanDelay) } } }),
    ...(faults.length > 0 && { faults }),
    ...(profile.shape.subject === 'simulatedMembers' && { stalls: 'random' }),
    ...chooseRequirements(run, { durationMs: elapsed }),
  });
  return { scenario, ingredients: [name] };
}

/** One node then hears of an update several operations later than the others. */
function drawSlowLink({ context, profile }: RunBasis, draw: Draws, turn: number): FaultEntry[] {
  if (context.nodes.length < 2 || !context.allows('delay') || !draw.chance(0.4)) return [];
  const [from, to] = draw.sample(context.nodes, 2);
  return [
    {
      at: toDuration(profile.startupMs),
      delay: toDuration(turn * draw.between(0.5, 2)),
      only: { from, to },
      optional: true,
    },
  ];
}
