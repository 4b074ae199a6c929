import { keyedRandom } from '../../hosts/node-api/random.js';
import type { ClientOperation } from './operation.js';
import { createRunPlacement } from './placement.js';

type Operations = Readonly<Record<string, ClientOperation>>;

/** The meanings of the operations that open and close an interactive transaction. */
export type TransactionBoundary = 'begin' | 'commit' | 'abort';

export function boundaryOf({ meaning }: ClientOperation): TransactionBoundary | undefined {
  const means = meaning?.means;
  return means === 'begin' || means === 'commit' || means === 'abort' ? means : undefined;
}

export function findBoundary(operations: Operations, boundary: TransactionBoundary): string | undefined {
  return Object.keys(operations).find((name) => boundaryOf(operations[name]) === boundary);
}

/** Keeps the unique values of boundaries apart from those of steps and probes. */
const FIRST_ORDINAL = 200_000;

/** Returns the arguments of the nth `begin`, `commit` or `abort` that Touchstone adds to a request. Most have none besides `txn`. */
export function drawBoundaryArguments(operation: ClientOperation, client: string, at: string, nth: number) {
  return operation.draw({
    ...{ at, client, ordinal: FIRST_ORDINAL + nth, nodes: [at], accounts: [], amount: [1, 1] },
    placement: createRunPlacement({ names: [''], nodes: [[at]], ofNode: () => 0, ofAccount: () => 0 }, [at]).latest,
    draw: (purpose) => keyedRandom(1, purpose, client)(nth),
  });
}
