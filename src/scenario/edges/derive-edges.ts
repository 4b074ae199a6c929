/**
 * Derives the edge scenarios of a bank or a system file from its operations, their meanings and schemas, and the marks of its
 * specification. They depend on nothing else, so a name always stands for the same scenario.
 *
 * Each varies one thing that ordinary workloads leave alone, and some then add crashes. It assumes only what the node protocol or a
 * mark states. A node may answer an unusual request with an error, but a wrong result is found by the system's checks, as in any run.
 */

import { BASIC_CHECKS } from '../../../checkers/registry.js';
import { parseExactJson } from '../../history/json/exact-json.js';
import { REVISION } from '../../history/revision.js';
import { stringifyExactJson } from '../../support/exact-numbers.js';
import { isOfNodeProtocol, requirementsOf } from '../../system/requirements.js';
import type { EdgeSetup, System } from '../../system/system.js';
import {
  createEdgeBasis,
  drawCall,
  type Edge,
  type EdgeBasis,
  type EdgeOptions,
  type Fields,
  tryFirstRequest,
} from './basis.js';
import { injectToleratedFaults } from './faults.js';
import { listTestedOperations, rejectInvalidRequests } from './invalid-requests.js';
import { useOneClient } from './one-client.js';
import { interruptRecovery } from './restarts.js';
import { retryLate } from './retries.js';
import { contendForKeys, crowdLock, loseReplies, repeatRequests, runLong, useOtherSize } from './unusual-loads.js';
import {
  addUnknownFields,
  dumpLaterPage,
  queryOutcomes,
  repeatInit,
  startFromZero,
  useLargeNumbers,
  useOddIds,
} from './unusual-requests.js';

export interface EdgeScenario {
  /** Such as `reference-edge-odd-ids`. That of a `should` begins with `should-edge-`. */
  name: string;
  /** What it tests. */
  comment: string;
  /** The scenario, without its key `system`. */
  document: Fields & { scenario: string };
}

/** A design may need three nodes, so a system file gets smaller clusters only if it lists them. */
const DEFAULT_SETUPS: readonly EdgeSetup[] = [{ nodes: 3 }, { nodes: 4 }, { nodes: 11 }];

const VARIATIONS: readonly ((basis: EdgeBasis) => Edge[])[] = [
  useOneClient,
  runLong,
  contendForKeys,
  crowdLock,
  loseReplies,
  addUnknownFields,
  useLargeNumbers,
  startFromZero,
  useOddIds,
  interruptRecovery,
  retryLate,
  repeatRequests,
  repeatInit,
  queryOutcomes,
  dumpLaterPage,
  rejectInvalidRequests,
  injectToleratedFaults,
];

/** Servers and Maelstrom's workloads are not bound by the node protocol. Without a safety check, nothing could judge a result. */
export function hasEdgeScenarios(system: System): boolean {
  const extendsWorkload = system.inheritsScenariosOf !== undefined && system.specifications === undefined;
  const hasSafetyCheck = system.spec.checks.some((name) => !BASIC_CHECKS.includes(name));
  return requirementsOf(system).some(isOfNodeProtocol) && !extendsWorkload && hasSafetyCheck;
}

export function deriveEdgeScenarios(system: System, options: EdgeOptions = {}): EdgeScenario[] {
  if (!hasEdgeScenarios(system)) return [];
  const [usual, ...others] = (system.edgeSetups ?? DEFAULT_SETUPS).map((setup) =>
    createEdgeBasis(system, setup, options),
  );
  const edges = [...VARIATIONS.flatMap((vary) => vary(usual)), ...others.flatMap(useOtherSize)];
  return edges.map(({ name, title, comment, requirements, keys }) => {
    const names = requirements.length === 0 ? undefined : requirements.map((one) => one.name);
    const document = { scenario: title, revision: REVISION, generated: true, requirements: names, ...keys };
    return {
      name: `${requirements[0]?.level === 'should' ? 'should' : 'reference'}-edge-${name}`,
      comment,
      // This drops the keys that are undefined.
      document: parseExactJson(stringifyExactJson(document)),
    };
  });
}

/** Returns a sentence for each operation that some edge cases leave out, because they must know its request in advance. */
export function listEdgeOmissions(system: System, options: EdgeOptions = {}): string[] {
  if (!hasEdgeScenarios(system)) return [];
  const basis = createEdgeBasis(system, (system.edgeSetups ?? DEFAULT_SETUPS)[0], options);
  return listTestedOperations(basis).flatMap((name) => {
    const why = tryFirstRequest(basis, drawCall(basis, name, basis.nodes[0], { round: 0 }), 't');
    if (typeof why !== 'string') return [];
    const cases = basis.updates.includes(name)
      ? 'Invalid requests, repeated requests and lost replies'
      : 'Invalid requests';
    return `${cases} of ${name}: its request cannot be built before a run (${why}).`;
  });
}

export function isEdgeName(name: string): boolean {
  return /^(reference|should)-edge-/.test(name);
}
