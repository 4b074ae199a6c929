import type { SearchSetup, System } from '../../../systems/api/system.js';
import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { systemLocator } from '../../run/open-system.js';
import { parseScenario } from '../../scenario/parse.js';
import type { Scenario } from '../../scenario/scenario.js';
import { createDraws, type Draws, toDuration } from './draws.js';
import { type FaultChoice, stateFaultChoice } from './fault-model.js';

/** What the faults of a real cluster are drawn from. It takes the place of a pilot's profile. */
export interface MemberSpace {
  setup: SearchSetup;
  /** The kinds of fault that the system tolerates and this machine can inject. */
  kinds: string[];
  hasLeader: boolean;
}

/** Real servers take seconds to notice a failure, and the outages must be both shorter and longer than that. */
const OUTAGE_MS = [300, 7000] as const;
const GAP_MS = [300, 2500] as const;
/** Outages follow each other until one ends after this time. */
const MIN_RUN_MS = 10_000;
const RECOVERY_MS = 2000;
/** The mean number of operations per second that the clients try to perform together. */
const LOADS = [100, 200, 400];

/** Returns the scenario that names the system of a search. It is never run. */
export function createMemberPilot(system: System, setup: SearchSetup, faults: FaultChoice = {}): Scenario {
  return parseMemberScenario(system, setup, {
    scenario: `generated scenarios for ${system.name}`,
    workload: {},
    ...stateFaultChoice(faults),
  });
}

/** Generates the scenario of a seed: a steady workload, and a series of outages of one or two kinds, some of which overlap. */
export function generateMemberScenario(pilot: Scenario, space: MemberSpace, seed: number): Scenario {
  const draw = createDraws(seed, 'cluster');
  const members = [...pilot.nodes.map(({ id }) => id), ...pilot.definition.spec.members!.others];
  const kinds = draw.sample(space.kinds, draw.pick([1, 1, 2]), (kind) => (kind === 'partition' ? 2 : 1));
  const faults = [];
  let end = kinds.length === 0 ? MIN_RUN_MS : 0;
  for (let at = draw.between(...GAP_MS); end < MIN_RUN_MS; ) {
    const kind = draw.pick(kinds);
    const lasts = draw.chance(0.5) ? draw.between(...OUTAGE_MS) : draw.magnitude(...OUTAGE_MS);
    const target = (kind === 'partition' ? drawPartition : drawVictims)(draw, members, space.hasLeader);
    faults.push({ at: toDuration(at), for: toDuration(lasts), [kind]: target });
    end = Math.max(end, at + lasts);
    at = draw.chance(0.25) ? at + lasts / 2 : end + draw.between(...GAP_MS);
  }
  const clients = Math.max(6, pilot.nodes.length * draw.pick([2, 4]));
  const weights = Object.entries(pilot.workload!.mix).map(([name, weight]) => [name, weight * draw.pick([1, 1, 3])]);
  return parseMemberScenario(pilot.definition, space.setup, {
    scenario: `${pilot.system} with ${kinds.join(', ') || 'no faults'}`,
    seed,
    workload: {
      clients,
      duration: toDuration(end + RECOVERY_MS),
      think: { uniform: ['0ms', toDuration((2000 * clients) / draw.pick(LOADS))] },
      mix: Object.fromEntries(weights),
    },
    tolerates: pilot.tolerates,
    ...(faults.length > 0 && { faults }),
  });
}

function drawVictims(draw: Draws, members: readonly string[], hasLeader: boolean): string | string[] {
  if (members.length === 1) return members[0]!;
  const majority = draw.sample(members, Math.floor(members.length / 2) + 1);
  return draw.pick([draw.pick(members), majority, 'all', ...(hasLeader ? ['leader', 'leader', 'all but leader'] : [])]);
}

function drawPartition(draw: Draws, members: readonly string[], hasLeader: boolean): unknown {
  const shuffled = draw.sample(members, members.length);
  const [one, other] = shuffled;
  const target = hasLeader && draw.chance(0.7) ? 'leader' : one;
  return draw.pick([
    { isolate: target },
    { isolate: target },
    [[one], [other]],
    ...(members.length > 3 ? [{ minority: target }, { bridge: one }, { majorities: shuffled }] : []),
  ]);
}

function parseMemberScenario(system: System, { nodes, config }: SearchSetup, fields: object): Scenario {
  const document = { system: systemLocator(system), nodes: { count: nodes }, ...(config && { config }), ...fields };
  return parseScenario(JSON.stringify(document), systemLocator(system), SCENARIO_CONTEXT, system);
}
