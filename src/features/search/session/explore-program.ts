import type { AppContext } from '../../../app/context.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { createOutputDirectory } from '../../../app/reports/output-paths.js';
import { saveScenarioDocument } from '../../../app/scenario-files.js';
import { buildProgramScenario } from '../../courses/inputs/program-scenario.js';
import { programOf } from '../../courses/program/section.js';
import { type ExploredScenario, type ExploreHooks, exploreScenario } from './explore-scenario.js';

/** A run starts several interpreters, so it takes about a second. */
const DEFAULT_SEEDS = 100;

/**
 * Simulates the program of `--program` with many seeds, which without `--input` generate their own inputs. Like the search of a system, it
 * stops at the first failure and shrinks it.
 */
export function exploreWholeProgram(
  system: unknown,
  request: RunRequest,
  context: AppContext,
  hooks?: ExploreHooks,
): Promise<ExploredScenario> {
  const scenario = buildProgramScenario(system, request, true);
  createOutputDirectory(request.out);
  // The report gives a command for each failing seed, which needs a file.
  const file = programOf(scenario)!.isGenerated
    ? scenario.system
    : saveScenarioDocument(scenario, request.out, 'program');
  const { failFast = true, shrink = true, seeds = request.for === undefined ? DEFAULT_SEEDS : undefined } = request;
  const search = { ...request, failFast, shrink, seeds, config: undefined };
  return exploreScenario({ ...scenario, file }, search, context, hooks);
}
