import type { History } from '../../history/history.js';
import { readStallEvents, type StallEvent } from '../../history/stall-events.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ddminAsync } from '../../support/ddmin.js';
import { hasGoroutines } from '../user-programs.js';
import { formatScenarioDuration, type ScenarioFields, type ShrinkCandidate } from './candidate.js';
import type { CandidateTester } from './candidate-tester.js';

/** A longer list explains a failure less well than random stalls do. */
const MAX_LISTED_STALLS = 12;
/** The lengths descend, so that the shortest that still fails is kept. */
const SIMPLIFICATIONS = [
  { life: undefined },
  { nth: undefined },
  ...[20, 10, 5, 2, 1].map((ms) => ({ length: ms * 1e6 })),
];

/** Returns a failing run's `stalls` for a candidate, which has no `targets` to turn them off. */
export function readStallSetting(scenario: Scenario, history: History): Pick<ShrinkCandidate, 'stalls'> {
  const { stalls } = scenario.source as Pick<ShrinkCandidate, 'stalls'>;
  if (stalls !== undefined) return { stalls };
  if (readStallEvents(history).length > 0) return { stalls: 'random' };
  return hasGoroutines(scenario) ? { stalls: 'off' } : {};
}

/** Tries the candidate without stalls. Most bugs need none. */
export async function removeStalls(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  seeds: number,
): Promise<ShrinkCandidate | undefined> {
  if (candidate.stalls === undefined || candidate.stalls === 'off') return undefined;
  return tester.search({ ...candidate, stalls: 'off' }, seeds);
}

/**
 * Replaces the stalls with one at every pass through a single line. The failure then no longer depends on which pass
 * stalls, so it survives the removal of operations and nodes.
 */
export async function isolateStalledLine(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  const stalls = await observeStalls(candidate, tester);
  const longest = new Map(stalls.toSorted((a, b) => a.length - b.length).map(({ at, length }) => [at, length]));
  // A line of the user's own explains more than one of a library, whose path has a version.
  const lines = [...longest.keys()].reverse().sort((a, b) => Number(a.includes('@')) - Number(b.includes('@')));
  for (const at of lines) {
    const found = await tester.search(
      { ...candidate, stalls: [{ at, for: formatScenarioDuration(longest.get(at)!) }] },
      2,
    );
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Lists the stalls of the failing run one by one, removes those that it does not need, and simplifies the others. */
export async function minimizeStalls(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  const withStalls = (stalls: readonly Partial<StallEvent>[]): ShrinkCandidate => ({
    ...candidate,
    stalls: stalls.length === 0 ? 'off' : stalls.map(toScenarioStall),
  });
  const fails = async (stalls: readonly Partial<StallEvent>[]) =>
    (await tester.fails(withStalls(stalls))) !== undefined;
  const all = await observeStalls(candidate, tester);
  if (candidate.stalls === undefined || candidate.stalls === 'off' || !(await fails(all))) return candidate;
  let needed: Partial<StallEvent>[] = await ddminAsync(all, fails);
  if (needed.length > MAX_LISTED_STALLS) return candidate;
  for (const index of needed.keys()) {
    for (const change of SIMPLIFICATIONS) {
      const simpler = needed.with(index, { ...needed[index], ...change } as Partial<StallEvent>);
      if (await fails(simpler)) needed = simpler;
    }
  }
  return withStalls(needed);
}

async function observeStalls(candidate: ShrinkCandidate, tester: CandidateTester): Promise<StallEvent[]> {
  const run = candidate.stalls === undefined || candidate.stalls === 'off' ? undefined : await tester.fails(candidate);
  return run === undefined ? [] : readStallEvents(run.log);
}

function toScenarioStall({ node, life, at, nth, length }: Partial<StallEvent>): ScenarioFields {
  return { node, ...(life && { life }), at, ...(nth && { nth }), for: formatScenarioDuration(length!) };
}
