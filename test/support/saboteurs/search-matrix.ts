import { SYSTEMS } from '../../../src/banks/registry.js';
import { scenarioOfSeed } from '../../../src/features/search/explore/scenario-source.js';
import { evaluateExploration } from '../../../src/features/search/explore/search-obligations.js';
import type { SeedTally } from '../../../src/features/search/explore/tally.js';
import { searchPolicyOf, trySeeds } from '../../../src/features/search/explore/try-seeds.js';
import { measureProfile } from '../../../src/features/search/generate/pilot.js';
import { createPilotScenario, searchSetupsOf } from '../../../src/features/search/generate/setups.js';
import type { NodeProgram } from '../../../src/hosts/node-api/program.js';
import type { System } from '../../../src/system/system.js';
import { replicatedNodeOf } from './correct-nodes.js';
import { LEGAL } from './legal.js';
import { type ProgramWrapper, RECOVERY_SABOTEURS } from './recovery-saboteurs.js';
import { SABOTEURS, sabotageProgram } from './saboteurs.js';

/** One search of the matrix: a system whose nodes have a behavior, and whose timers are multiplied by `factor`. */
export interface SearchCell {
  name: string;
  system: string;
  behavior: string;
  factor: number;
  mustPass: boolean;
}

/** A generated workload ends at a time, so no saboteur can know its last operation. */
const { 'loses all state after the last operation': _, ...REQUEST_SABOTEURS } = SABOTEURS;
const USUAL_OPERATIONS = 60;

const BEHAVIORS: Record<string, ProgramWrapper> = {
  'is correct': (_system, correct) => correct,
  ...RECOVERY_SABOTEURS,
};
for (const [behavior, saboteur] of Object.entries(REQUEST_SABOTEURS))
  BEHAVIORS[behavior] = (system, correct) => sabotageProgram(system, correct, saboteur(USUAL_OPERATIONS));

export const SEARCH_CELLS: readonly SearchCell[] = Object.keys(SYSTEMS).flatMap((system) =>
  Object.keys(BEHAVIORS).flatMap((behavior) =>
    [1, 10, 100].map((factor) => ({
      name: `${system} node that ${behavior} (timers x${factor})`,
      system,
      behavior,
      factor,
      mustPass: behavior === 'is correct' || system in LEGAL[behavior as keyof typeof LEGAL],
    })),
  ),
);

/** A search stops at its first failure, so this wide margin costs nothing. */
export const SEEDS_TO_FAIL = 200;

/** Searches as `explore SYSTEM` does: the pilot, and then generated scenarios up to the first failure. */
export function searchCell(cell: SearchCell, firstSeed: number, seeds: number): SeedTally {
  const system = createSystem(cell);
  const setups = searchSetupsOf(system);
  const pilot = createPilotScenario(system, setups[0]!);
  const { stop, tally } = trySeeds(() => pilot, pilot.seed, 1, undefined, undefined, { failFast: true });
  if (stop !== undefined) return tally;
  const source = { ...pilot, generator: { setups, profile: measureProfile(pilot) } };
  const scenarioOf = (seed: number) => scenarioOfSeed(source, seed);
  return trySeeds(scenarioOf, firstSeed, seeds, undefined, undefined, searchPolicyOf(source, true)).tally;
}

/** Returns a message if the search has the wrong verdict. An undecided search is wrong for every cell. */
export function findWrongVerdict({ name, mustPass }: SearchCell, tally: SeedTally): string[] {
  const { kind, because } = evaluateExploration({ verdict: 'pass' }, tally, { isGenerated: true });
  if (kind === (mustPass ? 'as expected' : 'not as expected')) return [];
  return [`${name} must ${mustPass ? 'pass' : 'fail'}, but the result is: ${because}`];
}

function createSystem({ system: name, behavior, factor }: SearchCell): System {
  const system: System = SYSTEMS[name]!;
  const { maxIdleMs } = system;
  const correct = multiplyTimers(replicatedNodeOf(system), factor);
  let current = correct;
  const program: NodeProgram<unknown> = (node, config) => current(node, config as never);
  return {
    ...system,
    ...(maxIdleMs && { maxIdleMs: (config) => factor * maxIdleMs(config) }),
    // A saboteur's state belongs to one run. Every run, in the pilot too, looks up the program before its nodes start.
    get program() {
      current = BEHAVIORS[behavior]!(system, correct);
      return Object.assign(program, correct.features && { features: correct.features });
    },
  };
}

function multiplyTimers(correct: NodeProgram<never>, factor: number): NodeProgram<never> {
  const program: NodeProgram<never> = (node, config) =>
    correct(
      { ...node, after: (ms, action) => node.after(ms * factor, action), now: () => node.now() / factor },
      config,
    );
  return Object.assign(program, correct.features && { features: correct.features });
}
