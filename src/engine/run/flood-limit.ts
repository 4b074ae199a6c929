/**
 * The number of messages that the nodes of a Maelstrom system may deliver to each other in a run. The publish quota cannot
 * stop nodes that answer each message with several, because every delivery raises it.
 */
export const FLOOD_LIMITS = {
  initial: 100_000,
  perSecond: 10_000,
  /** Each client request adds this many for each ordered pair of nodes, and `perRequest`. */
  perRequestAndChannel: 4,
  perRequest: 100,
  /** How much unused allowance can be saved for later. */
  maxSaved: Infinity,
  unit: 'messages between nodes',
};

/**
 * The same for the packets of simulated members. Computing takes no virtual time, so nothing else slows a flood down. A request
 * and its reply can bounce between two members about 600 times a second.
 */
export function packetLimitsOf(memberCount: number): typeof FLOOD_LIMITS {
  const perSecond = 500 * memberCount * (memberCount - 1);
  const unit = 'packets between members';
  return { initial: 30_000, maxSaved: 30_000, perSecond, perRequestAndChannel: 2, perRequest: 20, unit };
}

/** Counts a delivery to a node, from another node or from a client. */
export type FloodLimit = (from: string, isFromNode: boolean) => void;

/**
 * `onFlood` is called at most once, with the node that sent the most. `why` completes a sentence whose subject is that node.
 */
export function createFloodLimit(
  nodeCount: number,
  now: () => number,
  onFlood: (node: string, why: string) => void,
  { initial, perSecond, perRequest, perRequestAndChannel, maxSaved, unit } = FLOOD_LIMITS,
): FloodLimit {
  const sent = new Map<string, number>();
  let total = 0;
  let allowance = initial;
  let seconds = 0;
  let hasFlooded = false;

  return (from, isFromNode) => {
    if (!isFromNode) return void (allowance += perRequest + perRequestAndChannel * nodeCount ** 2);
    sent.set(from, (sent.get(from) ?? 0) + 1);
    total++;
    const before = seconds;
    seconds = now() / 1e9;
    allowance = Math.min(maxSaved, allowance + perSecond * (seconds - before)) - 1;
    if (allowance >= 0 || hasFlooded) return;
    hasFlooded = true;
    const [node, count] = [...sent].reduce((top, entry) => (entry[1] > top[1] ? entry : top));
    onFlood(node, `flooded the network: it sent ${count} of the ${total} ${unit} in ${seconds.toFixed(1)} s`);
  };
}
