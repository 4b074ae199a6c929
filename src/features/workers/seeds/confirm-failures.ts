import { setImmediate } from 'node:timers/promises';
import type { Requirements } from '../../../app/options/run-request.js';
import { type ScenarioSource, scenarioOfSeed } from '../../search/explore/scenario-source.js';
import { listNewFailingSeeds, type SeedTally } from '../../search/explore/tally.js';
import { type SeedBatchResult, trySeeds, withoutHungSeed } from '../../search/explore/try-seeds.js';

/** A failure that a worker reported, and that the same seed does not cause on this machine. */
export interface UnrepeatedFailure {
  seed: number;
  cause: string;
}

/** The reason for a broken run can differ on every seed, and the coordinator cannot repeat them all. */
const MAX_CONFIRMED_REASONS = 10;

/**
 * Repeats the failing seeds of a worker's batch that the report would list, and returns the first that does not fail
 * in the same way. `earlier` holds the results that have been counted.
 */
export async function findUnrepeatedFailure(
  scenario: ScenarioSource,
  { tally, stop }: SeedBatchResult,
  earlier: SeedTally,
  requirements: Requirements | undefined,
): Promise<UnrepeatedFailure | undefined> {
  const repeat = (seed: number) => trySeeds(() => scenarioOfSeed(scenario, seed), seed, 1, earlier, requirements);
  for (const seed of withoutHungSeed(listNewFailingSeeds(tally, earlier), stop)) {
    const repeated = repeat(seed).tally;
    for (const group of ['rules', 'unmet'] as const)
      for (const [key, { seeds, summary }] of Object.entries(tally[group]))
        if (seeds.includes(seed) && !Object.hasOwn(repeated[group], key))
          return { seed, cause: seeds[0] === seed ? `${key}: ${summary}` : key };
    // A simulation blocks the event loop, which must keep announcing the job.
    await setImmediate();
  }
  const broken = findNewBrokenRun(tally, earlier);
  for (const seed of withoutHungSeed(broken === undefined ? [] : [broken.seed], stop))
    if (Object.keys(repeat(seed).tally.broken).length === 0) return broken;
  if (stop?.reason !== 'not-simulable' || repeat(stop.seed).stop?.reason === 'not-simulable') return undefined;
  return { seed: stop.seed, cause: stop.message };
}

/** The reason for a broken run may hold a path, so a repetition can show only whether the run breaks at all. */
function findNewBrokenRun({ broken }: SeedTally, earlier: SeedTally): UnrepeatedFailure | undefined {
  if (Object.keys(earlier.broken).length >= MAX_CONFIRMED_REASONS) return undefined;
  const cause = Object.keys(broken).find((reason) => !Object.hasOwn(earlier.broken, reason));
  return cause === undefined ? undefined : { seed: broken[cause]!.seeds[0]!, cause };
}

/** Puts a cause on one line. Both ends stay, because a stack trace names its error at either, depending on the language. */
export function shortenCause(cause: string, maxLength: number): string {
  const line = cause.trim().replace(/\s+/g, ' ');
  const half = maxLength / 2;
  return line.length > maxLength ? `${line.slice(0, half)} … ${line.slice(-half)}` : line;
}
