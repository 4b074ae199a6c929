import { countParts, type ShrinkCandidate } from './candidate.js';
import { type CandidateTester, FEW_SEEDS, MANY_SEEDS } from './candidate-tester.js';
import { makeFaultsExplicit } from './explicit-faults.js';
import { selectNodeFaults } from './freeze.js';
import { minimizeFaults, minimizeOperations } from './minimize.js';
import { freezeSchedule } from './schedule.js';
import {
  configSimplifications,
  foldOntoFewerNodes,
  minimizeMigrations,
  networkSimplifications,
  operationSimplifications,
  removeUnusedNodes,
  renumberClients,
  type Simplification,
  sortOperations,
  streamSimplifications,
  valueSimplifications,
} from './simplify.js';
import { searchSlices } from './slice-search.js';
import { findShortRace, minimizeStalls, reduceStalls } from './stalls.js';
import type { ShrinkStrategy } from './strategy.js';

export const SEARCH_STRATEGY: ShrinkStrategy = {
  guess: async (whole, run, tester, faultCount) =>
    (await findFailingPrefix({ ...whole, faults: [] }, tester, faultCount > FEW_FAULTS ? 0 : FEW_SEEDS)) ??
    findShortRace(whole, run.log, tester),
  // The passes that shorten runs come first, because they make all later ones cheaper.
  passes: [
    (candidate, tester) => reduceStalls(candidate, tester, 0),
    searchSlices,
    (candidate, tester) => reduceStalls(candidate, tester, FEW_SEEDS),
    (candidate, tester) => foldOntoFewerNodes(candidate, tester, FEW_SEEDS),
    minimizeMigrations,
    (candidate, tester) => applySimplifications(candidate, networkSimplifications(candidate), tester, FEW_SEEDS),
    removeRandomness,
    removeUnusedNodes,
    searchSlices,
    freezeSchedule,
    reduceToFixpoint,
    (candidate, _tester, createCleaner) => makeFaultsExplicit(candidate, createCleaner()),
    (candidate, _tester, createCleaner) => cleanUp(candidate, createCleaner()),
  ],
  remembersResults: false,
  alwaysShortensWaits: true,
};

/** The longest prefix of the operations that is tried without any faults. If it fails, nothing else is needed. */
const MAX_PREFIX_LENGTH = 8;
/** A failure that followed more faults than this probably needs one, so such a prefix is tried with only one seed. */
const FEW_FAULTS = 3;

/** Returns the shortest failing prefix of the operations, trying lengths 1, 2, 4 and so on. */
async function findFailingPrefix(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
  seeds: number,
): Promise<ShrinkCandidate | undefined> {
  for (let count = 1; count <= candidate.operations.length && count <= MAX_PREFIX_LENGTH; count *= 2) {
    const found = await tester.search({ ...candidate, operations: candidate.operations.slice(0, count) }, seeds);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Makes the candidate easier to read: rounds numbers, renumbers clients, and drops settings that are not needed. */
async function cleanUp(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  const simplifications = [
    ...streamSimplifications(candidate),
    ...valueSimplifications(candidate, tester.keepsArguments),
    sortOperations,
    renumberClients,
  ];
  const best = await applySimplifications(candidate, simplifications, tester, 0);
  return minimizeStalls(await applySimplifications(best, configSimplifications(best), tester, 0), tester);
}

/** Removes faults, operations and nodes, and simplifies operations, until the candidate stops getting smaller. */
async function reduceToFixpoint(candidate: ShrinkCandidate, tester: CandidateTester): Promise<ShrinkCandidate> {
  let best = await minimizeOperations(await minimizeFaults(candidate, tester), tester);
  best = (await removeUnusedNodes(best, tester)) ?? best;
  best = await applySimplifications(best, operationSimplifications(best), tester, 0);
  return countParts(best) < countParts(candidate) ? reduceToFixpoint(best, tester) : best;
}

/** Applies the simplifications in order, keeping each one after which the candidate still fails. */
async function applySimplifications(
  candidate: ShrinkCandidate,
  simplifications: readonly Simplification[],
  tester: CandidateTester,
  seeds: number,
): Promise<ShrinkCandidate> {
  let best = candidate;
  for (const [i, simplify] of simplifications.entries()) {
    const [simpler] = listSimpler(best, [simplify]);
    if (simpler === undefined) continue;
    best = (await tester.search(simpler, seeds, listSimpler(best, simplifications.slice(i + 1)))) ?? best;
  }
  return best;
}

/** Yields the result of each simplification that changes the candidate. */
function* listSimpler(
  candidate: ShrinkCandidate,
  simplifications: readonly Simplification[],
): Generator<ShrinkCandidate> {
  const unchanged = JSON.stringify(candidate);
  for (const simplify of simplifications) {
    const simpler = simplify(candidate);
    if (JSON.stringify(simpler) !== unchanged) yield simpler;
  }
}

/** Tries a network without randomness: constant delay, immediate consumption, and no faults on messages. */
async function removeRandomness(
  candidate: ShrinkCandidate,
  tester: CandidateTester,
): Promise<ShrinkCandidate | undefined> {
  for (const faults of [[], selectNodeFaults(candidate.faults)]) {
    for (const network of [{ inbox: '0ms' }, { delay: '1ms', inbox: '0ms' }]) {
      const quiet = { ...candidate, network, faults, seed: 1 };
      if (await tester.fails(quiet)) return quiet;
    }
  }
  return await tester.search({ ...candidate, network: { ...candidate.network, inbox: '0ms' } }, MANY_SEEDS);
}
