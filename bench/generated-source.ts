import { createSilentContext } from '../src/app/context.js';
import { type OptionFlags, parseRunRequest } from '../src/app/options/run-request.js';
import { createExplorationCollector } from '../src/features/search/explore/collector.js';
import type { ScenarioSource } from '../src/features/search/explore/scenario-source.js';
import { exploreSystem } from '../src/features/search/session/explore-system.js';

/** Returns the scenarios that `explore SYSTEM --sim` generates with these flags. It runs the pilot, but no seed. */
export async function planGeneratedSource(system: string, flags: OptionFlags = {}): Promise<ScenarioSource> {
  const request = await parseRunRequest({ ...flags, sim: true, failFast: false, shrink: false });
  const context = createSilentContext({
    program: ['touchstone'],
    env: process.env,
    interruptible: (work) => work(new AbortController().signal),
  });
  let source: ScenarioSource | undefined;
  await exploreSystem(system, request, context, {
    async search({ scenario }) {
      source = scenario;
      return { exploration: createExplorationCollector({ firstSeed: 1, seeds: 0 }).finish() };
    },
  });
  if (source === undefined) throw new Error(`the pilot run of ${system} did not complete`);
  return source;
}
