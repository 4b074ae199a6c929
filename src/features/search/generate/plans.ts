/**
 * The kinds of run in a search, and the seeds that get them. Faults come in two forms:
 * - A storm is a stretch of short, random faults. It combines a few ingredients, such as isolated leaders and slow disks.
 * - An incident is one thing that happens to a healthy system, such as a deploy or a long outage.
 *
 * Cheap runs are chosen by chance. A search of members has only dozens of seeds, and may begin at any, so their plans recur at fixed
 * intervals. The strings that name a sequence of draws must stay, because each seed's scenario depends on them.
 */

import type { Scenario } from '../../../scenario/scenario.js';
import { hasStallableNodes } from '../../simulators/stalls/plan.js';
import { generateBacklog } from './backlog.js';
import { createDraws } from './draws.js';
import {
  drawRunBasis,
  type GeneratedScenario,
  generateContention,
  generateIncident,
  generateWithFaults,
  type RunBasis,
  type ScenarioSpace,
} from './generate.js';
import { drawMemberIncident, favoursIncidents } from './member-incidents.js';
import { generateMessageOutage } from './message-outages.js';
import { createLongestOutage, drawNodeIncident } from './node-incidents.js';
import type { RunShape } from './run-shape.js';
import { generateSlowLinks } from './slow-links.js';
import { originalSeedOf, reduceScenario } from './smaller-runs.js';
import { generateTinyRun } from './tiny-runs.js';

interface RunPlan {
  seeds: Partial<Record<RunShape['subject'], (run: RunBasis) => boolean>>;
  /** Returns undefined if the plan does not suit the system or its fault model. */
  generate(run: RunBasis): GeneratedScenario | undefined;
}

const MAX_STORM_NODES = 10;

/** A seed gets the first plan that selects it and suits the system. */
const RUN_PLANS: readonly RunPlan[] = [
  // Each type of message in turn is lost or held for long. The plan selects its own seeds.
  { seeds: { nodes: () => true }, generate: generateMessageOutage },
  {
    // An edge case needs no long run. The pilot's costs do not hold for a much larger cluster, so that gets the shortest.
    seeds: { nodes: (run) => run.setup.isEdge === true },
    generate: (run) =>
      run.setup.nodes > MAX_STORM_NODES ? generateContention(run, false) : generateWithFaults(run, { isShort: true }),
  },
  {
    // One incident and no storm, whose restarts would repair a stuck worker. The first is the longest outage.
    seeds: { realMembers: isIncidentDue, simulatedMembers: isIncidentDue },
    generate: (run) => generateIncident(run, drawMemberIncident(run, (run.seed - 1) / incidentInterval(run) - 1)),
  },
  {
    // The most updates during one outage. For members, it replaces concurrent requests and no storm.
    seeds: {
      nodes: (run) => isDue(run, { seed: 6, every: 30 }),
      simulatedMembers: (run) =>
        !isSlow(run) && isDue(run, { seed: 17, every: run.context.backends.length > 0 ? 36 : 12 }),
    },
    // With these intervals, every second such run is focused.
    generate: (run) => generateBacklog(run, run.seed % 60 === 6 || run.seed % 24 === 5),
  },
  {
    // The longest outage, which outlasts leases and retry limits.
    seeds: { nodes: (run) => isDue(run, { seed: 9, every: 50 }) },
    generate: (run) => generateIncident(run, createLongestOutage(run.context)),
  },
  {
    // A few operations, for a system with a model. It takes so many seeds that the rare plans must come before it.
    seeds: { nodes: ({ seed }) => seed % 2 === 1, realMembers: isTinyRunDue, simulatedMembers: isTinyRunDue },
    generate: generateTinyRun,
  },
  {
    // Chains of writes and reads that overtake a slow link, for the session guarantees and causal order.
    seeds: { nodes: areSlowLinksDue, realMembers: areSlowLinksDue, simulatedMembers: areSlowLinksDue },
    generate: generateSlowLinks,
  },
  {
    // Slow programs get requests all at once, with rests in between.
    seeds: { simulatedMembers: (run) => isSlow(run) && isDue(run, { seed: 3, every: 4 }) },
    generate: (run) => (run.setup.clients === 1 ? undefined : generateContention(run, true)),
  },
  {
    // Concurrent requests without faults expose races.
    seeds: {
      nodes: (run) => isDrawn(run, 'contention', hasStallableNodes(run.pilot) ? 0.4 : 0.03),
      realMembers: (run) => isDrawn(run, 'contention', 0.03),
      simulatedMembers: (run) => isDue(run, { seed: 1, every: 4 }),
    },
    generate: (run) => generateContention(run, false),
  },
  {
    // Heavy load or a long outage, often with a storm after it. It suits 15 to 30% of the seeds, depending on its cost.
    seeds: { nodes: () => true },
    generate: (run) =>
      generateIncident(run, drawNodeIncident({ ...run.context, draw: createDraws(run.seed, 'prelude') })),
  },
  {
    // Several storms, with a recovery after each. One shows an easy bug at less cost, so some seeds end there.
    seeds: { simulatedMembers: () => true },
    generate: (run) =>
      generateWithFaults(run, {
        isShort: isDue(run, { seed: 2, every: 2 }),
        wantsLongStalls: isDrawn(run, 'long stalls', 0.08),
      }),
  },
  // One storm.
  { seeds: { nodes: () => true, realMembers: () => true }, generate: generateWithFaults },
];

export function generateScenario(space: ScenarioSpace, seed: number): Scenario {
  return generateWithIngredients(space, seed).scenario;
}

export function generateWithIngredients(space: ScenarioSpace, seed: number): GeneratedScenario {
  const run = drawRunBasis(space, originalSeedOf(seed));
  let generated: GeneratedScenario | undefined;
  for (const { seeds, generate } of RUN_PLANS) if (seeds[run.profile.shape.subject]?.(run)) generated ??= generate(run);
  return { ...generated!, scenario: reduceScenario(space.pilot, generated!.scenario, seed) };
}

const isDrawn = ({ seed }: RunBasis, purpose: string, share: number) => createDraws(seed, purpose).chance(share);
const isSlow = ({ profile }: RunBasis) => profile.shape.minLimitsMs !== undefined;

/** The interval doubles for a cluster with a leader, because failovers leave far more to try in storms. */
function isDue(run: RunBasis, { seed, every }: { seed: number; every: number }): boolean {
  return (run.seed - seed) % (run.isLeaderCluster ? 2 * every : every) === 0;
}

function isTinyRunDue({ seed }: RunBasis): boolean {
  return seed % 4 === 3;
}

function areSlowLinksDue(run: RunBasis): boolean {
  return isDue(run, { seed: 2, every: 3 });
}

function isIncidentDue(run: RunBasis): boolean {
  return run.seed > 1 && run.seed % incidentInterval(run) === 1;
}

/** The intervals are odd, so that incidents displace all other plans alike. */
function incidentInterval({ context, profile, isLeaderCluster }: RunBasis): number {
  if (favoursIncidents(context, isLeaderCluster)) return profile.shape.subject === 'simulatedMembers' ? 3 : 7;
  return isLeaderCluster ? 15 : 7;
}
