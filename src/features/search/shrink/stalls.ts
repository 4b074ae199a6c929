import type { History } from '../../../history/history.js';
import { readStallEvents, type StallEvent } from '../../../history/stall-events.js';
import { formatScenarioDuration } from '../../../hosts/node-api/duration.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { ddminAsync } from '../../../support/ddmin.js';
import { hasStallableNodes } from '../../simulators/stalls/plan.js';
import type { ShrinkCandidate } from './candidate.js';
import type { CandidateTester } from './candidate-tester.js';

/** A longer list explains a failure less well than random stalls do. */
const MAX_LISTED_STALLS = 12;
const MAX_TRIED_LINES = 12;
const RACING_OPERATIONS = 20;
const RACE_SEEDS = 12;
/** The lengths descend, so that the shortest that still fails is kept. */
const ROUND_LENGTHS_NS = [10e6, 5e6, 2e6, 1e6];

/** Returns a failing run's `stalls` for a candidate, which has no `targets` to turn them off. */
export function readStallSetting(scenario: Scenario, history: History): Pick<ShrinkCandidate, 'stalls'> {
  const { stalls } = scenario.source as Pick<ShrinkCandidate, 'stalls'>;
  if (stalls !== undefined) return { stalls };
  if (readStallEvents(history).length > 0) return { stalls: 'random' };
  return hasStallableNodes(scenario) ? { stalls: 'off' } : {};
}

/**
 * Tries the first few operations all at once, without faults. A race often needs no more, and such runs are so short that
 * many seeds cost less than one run of the whole scenario.
 */
export async function findShortRace(
  candidate: ShrinkCandidate,
  history: History,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  if (candidate.stalls !== 'random') return undefined;
  const operations = candidate.operations
    .slice(0, RACING_OPERATIONS)
    .map((operation, index) => ({ ...operation, client: `c${index + 1}`, after: 0 }));
  const spread = { ...candidate, operations, faults: [] };
  // Threads race only within a node, and only if their requests arrive together.
  const focused = { ...spread, network: {}, operations: operations.map((one) => ({ ...one, at: operations[0].at })) };
  return (
    (await findStallingLine(focused, readStallEvents(history), tester, 0)) ??
    (await tester.search(focused, RACE_SEEDS)) ??
    tester.search(spread, RACE_SEEDS)
  );
}

/** A line of the user's own explains more than an address, or a line of a library, whose path has a version. */
export const isOwnLine = (at: string): boolean => /:\d/.test(at) && !at.includes('@');

/** Tries a stall at every pass through a single line, for each line among `stalls`. */
async function findStallingLine(
  candidate: ShrinkCandidate,
  stalls: readonly StallEvent[],
  tester: CandidateTester,
  seeds: number,
): Promise<ShrinkCandidate | undefined> {
  const longest = new Map(stalls.toSorted((a, b) => a.length - b.length).map(({ at, length }) => [at, length]));
  const trials = [...longest]
    .sort(([a, x], [b, y]) => Number(isOwnLine(b)) - Number(isOwnLine(a)) || y - x)
    .slice(0, MAX_TRIED_LINES)
    .map(([at, length]) => ({ ...candidate, stalls: [{ at, for: formatScenarioDuration(length) }] }));
  let found: ShrinkCandidate | undefined;
  for (const [index, trial] of trials.entries()) found ??= await tester.search(trial, seeds, trials.slice(index + 1));
  return found;
}

/**
 * Tries the candidate without stalls, which most bugs do not need, and then with a stall at every pass through a single line.
 * Such a failure no longer depends on which pass stalls, so it survives the removal of operations and nodes.
 */
export async function reduceStalls(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  seeds: number,
): Promise<ShrinkCandidate | undefined> {
  if (candidate.stalls === undefined || candidate.stalls === 'off') return undefined;
  const stalls = candidate.stalls === 'random' ? await observeStalls(candidate, tester) : [];
  const withoutStalls = await tester.search({ ...candidate, stalls: 'off' }, seeds);
  // A long stall at every pass would stop the node.
  const areLong = typeof candidate.stalls === 'object' && !Array.isArray(candidate.stalls);
  if (withoutStalls === undefined && areLong) return minimizeStalls(candidate, tester);
  return withoutStalls ?? findStallingLine(candidate, stalls, tester, seeds / 4);
}

/** Lists the stalls of the failing run one by one, removes those that it does not need, and simplifies the others. */
export async function minimizeStalls(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  const withStalls = (stalls: readonly Partial<StallEvent>[]): ShrinkCandidate => ({
    ...candidate,
    stalls: stalls.length === 0 ? 'off' : stalls.map(toScenarioStall),
  });
  const fails = async (stalls: readonly Partial<StallEvent>[]) =>
    (await tester.fails(withStalls(stalls))) !== undefined;
  if (candidate.stalls === undefined || candidate.stalls === 'off') return candidate;
  const all = await observeStalls(candidate, tester);
  if (!(await fails(all))) return candidate;
  const needed = await ddminAsync(all, fails);
  if (needed.length > MAX_LISTED_STALLS) return candidate;

  async function applyEach(stalls: Partial<StallEvent>[], changes: readonly object[]): Promise<Partial<StallEvent>[]> {
    let best = stalls;
    for (const index of stalls.keys()) {
      for (const change of changes) {
        const changed = best.with(index, { ...best[index], ...change });
        if (await fails(changed)) best = changed;
      }
    }
    return best;
  }
  // A longer and more frequent stall can make others unnecessary, which only shifted an operation into it.
  const longest = all.reduce((max, { length }) => Math.max(max, length), 0);
  const broader = await applyEach(needed, [{ life: undefined }, { nth: undefined }, { length: longest }]);
  // No stall gets longer than the run has allowed, because it could then cause a timeout by itself.
  const roundings = ROUND_LENGTHS_NS.filter((length) => length < longest).map((length) => ({ length }));
  return withStalls(await applyEach(await ddminAsync(broader, fails), roundings));
}

async function observeStalls(candidate: ShrinkCandidate, tester: CandidateTester): Promise<StallEvent[]> {
  const run = await tester.fails(candidate);
  return run === undefined ? [] : readStallEvents(run.log);
}

export function toScenarioStall({ node, life, at, nth, length }: Partial<StallEvent>): ScenarioFields {
  return { node, ...(life && { life }), at, ...(nth && { nth }), for: formatScenarioDuration(length!) };
}
