import type { ShrinkCandidate } from './candidate.js';
import type { CandidateTester, FailingRun } from './candidate-tester.js';
import { freezeMessageOutcomes, selectNodeFaults } from './freeze.js';
import { minimizeFaults } from './minimize.js';
import { broadenFault } from './simplify.js';

/** At most this many failing schedules of the same operations are compared, found among `MAX_SEEDS` seeds. */
const MAX_SCHEDULES = 4;
const MAX_SEEDS = 30;
/** A list of at most this many faults is not worth merging. */
const FEW_FAULTS = 2;
/** A longer list of faults is too hard to read to be useful. */
export const MAX_READABLE_FAULTS = 3;
/** Every message is matched against every fault, so freezing all messages of a busy system would take minutes. */
export const MAX_FROZEN_FAULTS = 300;

/**
 * Replaces network randomness with explicit faults on individual messages. Other seeds may fail with fewer faults, so
 * this tries several failing seeds, and several base delays for each, and returns the candidate with the fewest faults.
 */
export async function freezeSchedule(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  if (candidate.network.inbox !== '0ms' || isAlreadyExplicit(candidate)) return undefined;
  let smallest: ShrinkCandidate | undefined;
  let frozenCount = 0;
  const seeded = [candidate, ...Array.from({ length: MAX_SEEDS }, (_, i) => ({ ...candidate, seed: i + 1 }))];
  for (let i = 0; i < seeded.length && frozenCount < MAX_SCHEDULES; i++) {
    const run = await tester.fails(seeded[i], seeded.slice(i + 1));
    const reduced = run && (await freezeAndMinimize(seeded[i], run, tester));
    if (reduced === undefined) continue;
    frozenCount++;
    if (smallest === undefined || reduced.faults.length < smallest.faults.length) smallest = reduced;
    if (smallest.faults.length <= Math.max(1, candidate.faults.length)) return smallest;
  }
  // A long list of delays explains the failure less well than a random network does.
  return smallest === undefined || smallest.faults.length > MAX_READABLE_FAULTS ? undefined : smallest;
}

/** Whether freezing would gain nothing: all links have the same constant delay, and there are only a few faults. */
function isAlreadyExplicit({ network, faults }: ShrinkCandidate): boolean {
  const { delay = '0ms', inbox: _inbox, ...rest } = network;
  return typeof delay === 'string' && Object.keys(rest).length === 0 && faults.length <= FEW_FAULTS;
}

async function freezeAndMinimize(
  candidate: ShrinkCandidate,
  { log }: FailingRun,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  const order = candidate.network.order === undefined ? {} : { order: candidate.network.order };
  let smallest: ShrinkCandidate | undefined;
  for (const baseDelayMs of [0, 1, 5]) {
    const network = { ...(baseDelayMs > 0 && { delay: `${baseDelayMs}ms` }), inbox: '0ms', ...order };
    const faults = [...selectNodeFaults(candidate.faults), ...freezeMessageOutcomes(log, baseDelayMs * 1e6)];
    const frozen = { ...candidate, network, faults };
    if (faults.length > MAX_FROZEN_FAULTS || !(await tester.fails(frozen))) continue;
    const fewer = await minimizeFaults(frozen, tester);
    const reduced = fewer.faults.length > FEW_FAULTS ? await mergeFaults(fewer, tester) : fewer;
    if (smallest === undefined || reduced.faults.length < smallest.faults.length) smallest = reduced;
  }
  return smallest;
}

/**
 * Replaces several single-message faults with one broader fault, such as one on a whole link, if the run still fails.
 */
async function mergeFaults(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  let best = candidate;
  for (const fault of candidate.faults) {
    for (const broader of best.faults.length > 1 && best.faults.includes(fault) ? broadenFault(fault) : []) {
      const faults = best.faults.map((other) => (other === fault ? broader : other));
      if (!(await tester.fails({ ...best, faults }))) continue;
      const fewer = await minimizeFaults({ ...best, faults }, tester);
      if (fewer.faults.length < best.faults.length) best = fewer;
    }
  }
  return best;
}
