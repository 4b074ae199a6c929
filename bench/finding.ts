import { rulesInReportOrder } from '../checkers/core/violation-order.js';
import { SYSTEMS } from '../src/catalog/registry.js';
import { generateScenario } from '../src/explore/generate/generate.js';
import { measureProfile } from '../src/explore/generate/pilot.js';
import { createPilotScenario, searchSetupsOf } from '../src/explore/generate/setups.js';
import { checkInSimulation, EventLimitError } from '../src/run/simulate.js';
import type { System } from '../src/system-api/system.js';

/** A mutant that floods the network would otherwise use up the benchmark's time. Such a run counts as a miss. */
const MAX_EVENTS = 200_000;

/**
 * Searches for each built-in mutant with generated scenarios alone, and prints the seeds and CPU seconds to its first failure,
 * pilot runs included. `only` selects the mutants whose `system/name` starts with one of its words.
 */
export async function benchFinding(only: readonly string[] = [], seeds = 200): Promise<void> {
  const mutants = Object.values(SYSTEMS)
    .flatMap((system) => Object.keys(system.mutants).map((mutant) => ({ system, mutant })))
    .filter(
      ({ system, mutant }) => only.length === 0 || only.some((word) => `${system.name}/${mutant}`.startsWith(word)),
    );
  let found = 0;
  for (const { system, mutant } of mutants) {
    const before = process.cpuUsage();
    const failure = findFirstFailure(system, mutant, seeds);
    const { user, system: kernel } = process.cpuUsage(before);
    const result = failure === undefined ? 'not found' : `seed ${failure.seed}, ${failure.rule}`;
    console.log(
      `${`${system.name}/${mutant}`.padEnd(50)} ${((user + kernel) / 1e6).toFixed(1).padStart(6)} CPU s  ${result}`,
    );
    if (failure !== undefined) found++;
  }
  console.log(`found ${found} of ${mutants.length} mutants within ${seeds} seeds each`);
}

function findFirstFailure(system: System, mutant: string, seeds: number): { seed: number; rule: string } | undefined {
  const setups = searchSetupsOf(system);
  const reference = createPilotScenario(system, setups[0]!);
  const pilot = { ...reference, nodes: reference.nodes.map(({ id }) => ({ id, run: { mutant } })) };
  const space = { pilot, setups, profile: measureProfile(pilot) };
  for (let seed = 1; seed <= seeds; seed++) {
    try {
      const [rule] = rulesInReportOrder(checkInSimulation(generateScenario(space, seed), MAX_EVENTS).checks);
      if (rule !== undefined) return { seed, rule };
    } catch (error) {
      if (!(error instanceof EventLimitError)) throw error;
    }
  }
  return undefined;
}
