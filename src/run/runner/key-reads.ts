import type { SetupRequest } from '../../system/system.js';
import type { ReadRound, RoundReader } from './read-in-rounds.js';

/** Every node gets every request, unless that makes more requests than this. Each then goes to fewer nodes. */
const MAX_REQUESTS = 256;

/**
 * Reads a state that consists of independent keys. A request that no node has served is repeated, because in some designs
 * only the leader serves reads. It is given up after `maxStandstill` ns without progress.
 */
export function readEveryKey(
  requests: readonly SetupRequest[],
  nodes: readonly string[],
  { quiet, settle }: { quiet: number; settle: number },
  maxStandstill: number,
): RoundReader {
  const unserved = new Set(requests);
  const copies = Math.max(1, Math.floor(MAX_REQUESTS / requests.length));
  return {
    timeout: settle + maxStandstill,
    supersedesEarlierRounds: false,
    round: () => readUnserved(unserved, nodes, copies),
    pauseAfterRound: (standstill) => (unserved.size === 0 || standstill >= maxStandstill ? undefined : quiet),
  };
}

/** Removes the requests that a node serves from `unserved`. */
function* readUnserved(unserved: Set<SetupRequest>, nodes: readonly string[], copies: number): ReadRound {
  const pending = [...unserved];
  // A node that does not reply would cost one timeout for each of its remaining requests.
  const unresponsive = new Set<string>();
  for (const [index, request] of pending.entries()) {
    let served = 0;
    for (let turn = 0; turn < nodes.length && served < copies; turn++) {
      const node = nodes[(index + turn) % nodes.length]!;
      if (unresponsive.has(node)) continue;
      const completion = yield { node, ...request };
      if (completion?.kind === 'ok') served++;
      else if (completion?.timedOut) unresponsive.add(node);
    }
    if (served > 0) unserved.delete(request);
  }
  return unserved.size < pending.length;
}
