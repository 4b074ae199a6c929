/** The targets that every system has. Like roles, they stand for nodes that are known only when a fault begins. */

/** The node that has recently exchanged the most messages with other nodes. In most protocols, that is the leader. */
export const BUSIEST = 'busiest';

/** The first node that is not the leader, while there is one. Only systems with the role `leader` have this target. */
export const FOLLOWER = 'follower';

/** Every node, in a list of nodes. */
export const ALL_NODES = 'all';

/** The participants of what fired a fault's `when`. Where no message is involved, the sender is the node that acted. */
export interface TriggerParticipants {
  sender?: string;
  receiver?: string;
}

/** Returns X for the target `all but X`, or undefined for any other name. */
export function parseAllBut(name: string): string | undefined {
  return /^all but (?:the )?(.+)$/.exec(name)?.[1];
}
