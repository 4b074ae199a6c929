import { isDeepStrictEqual } from 'node:util';
import type { FinalRead } from '../../../systems/api/system.js';
import { readUntilCaughtUp } from './catch-up-reads.js';
import type { RunComponents } from './dispatch.js';
import { readEveryKey } from './key-reads.js';
import type { ReadRound, RoundReader } from './read-in-rounds.js';
import type { RunContext } from './run-context.js';

/** One operation on one node. `value` is the comparable part of its result, and is absent if there was no result. */
interface Reading {
  node: string;
  operation: string;
  value?: unknown;
  /** See FinalRead.isComplete. */
  isBehind?: boolean;
}

/** The pause between two rounds starts at `limits.quiet` and doubles up to this multiple of it. */
const MAX_PAUSE = 4;
/** Nodes that still differ after this many times `limits.quiet` without any change are not expected to converge. */
const MAX_STANDSTILL = 20;
/**
 * If the other nodes agree, a node that returns errors is given up on after this many times `limits.quiet` without any
 * change. In some designs only the leader serves reads.
 */
const MAX_STANDSTILL_WITH_ERRORS = 3;
/** A node that is behind but keeps working off its backlog is awaited for this many times `limits.patience`. */
const MAX_PATIENT_WAITS = 100;

/** Returns the reader for a system's final reads. A run that has not settled gets only one round. */
export function createRoundReader(
  run: RunContext,
  components: RunComponents,
  finalRead: FinalRead,
  isSettled: boolean,
): RoundReader {
  const { createCatchUpReader, requestsFor } = finalRead;
  const { nodes, workloadRevision } = run.header;
  const { limits } = run.scenario;
  const { ended } = components.clients;
  const maxStandstill = isSettled ? (limits.patience ?? MAX_STANDSTILL * limits.quiet) : 0;
  if (requestsFor !== undefined)
    return readEveryKey(workloadRevision === 1 ? [] : requestsFor(ended), nodes, limits, maxStandstill);
  if (createCatchUpReader === undefined) return readUntilAgreed(run, components, finalRead, maxStandstill);
  return readUntilCaughtUp(
    new Map(nodes.map((node) => [node, createCatchUpReader(ended, workloadRevision)])),
    limits,
    maxStandstill,
  );
}

/** Reads every node until they agree. Checkers use the last round as the final state. */
function readUntilAgreed(
  { system, header, scenario }: RunContext,
  { supervisor, clients }: RunComponents,
  { operations, isComplete, mayLag, comparable = (result) => result }: FinalRead,
  maxStandstill: number,
): RoundReader {
  const { quiet, settle, patience } = scenario.limits;
  let readings: Reading[] = [];
  let rounds = 0;

  function supports(node: string, operation: string): boolean {
    const { feature } = system.operations[operation]!;
    return feature === undefined || supervisor.supports(node, feature);
  }

  return {
    get timeout() {
      const waits = readings.some(({ isBehind }) => isBehind) ? MAX_PATIENT_WAITS : 1;
      return Math.max(settle, waits * (patience ?? 0));
    },
    supersedesEarlierRounds: true,
    round() {
      const previous = readings;
      readings = header.nodes.flatMap((node) =>
        operations.filter((operation) => supports(node, operation)).map((operation) => ({ node, operation })),
      );
      rounds++;
      return takeReadings(readings, previous, (result) => ({
        value: comparable(result),
        isBehind:
          isComplete?.(result, clients.ended) === false ||
          (patience !== undefined && mayLag?.(result, clients.ended) === true),
      }));
    },
    pauseAfterRound(standstill) {
      if (standstill >= Math.min(standstillAllowed(readings) * quiet, maxStandstill)) return undefined;
      return Math.min(2 ** (rounds - 1), MAX_PAUSE) * quiet;
    },
  };
}

/** Fills in `readings`. The round has made progress if they differ from the previous ones. */
function* takeReadings(
  readings: readonly Reading[],
  previous: readonly Reading[],
  interpret: (result: Record<string, unknown>) => Pick<Reading, 'value' | 'isBehind'>,
): ReadRound {
  for (const reading of readings) {
    const completion = yield { node: reading.node, operation: reading.operation, arguments: {} };
    if (completion?.kind === 'ok') Object.assign(reading, interpret(completion.result));
  }
  return !isDeepStrictEqual(readings, previous);
}

/** Returns how long to wait for these readings to change, in multiples of `limits.quiet`, or Infinity if they must. */
function standstillAllowed(readings: readonly Reading[]): number {
  if (readings.some(({ isBehind }) => isBehind)) return Infinity;
  const firstValues = new Map<string, unknown>();
  for (const reading of readings) {
    if (!('value' in reading)) continue;
    if (!firstValues.has(reading.operation)) firstValues.set(reading.operation, reading.value);
    else if (!isDeepStrictEqual(reading.value, firstValues.get(reading.operation))) return Infinity;
  }
  if (readings.some(({ operation }) => !firstValues.has(operation))) return Infinity;
  return readings.every((reading) => 'value' in reading) ? 0 : MAX_STANDSTILL_WITH_ERRORS;
}
