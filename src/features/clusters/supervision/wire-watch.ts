import { addIfAbsent } from '../../../support/collections.js';
import type { WireMessage } from '../../simulators/network/wire.js';

/** Shows the members' decoded traffic to the trials of a run. */
export interface WireWatch {
  /** `listener` gets each message as it is sent, before any fault acts on it. */
  watch(listener: (message: WireMessage) => void): void;
  /** Returns the pairs of machines of which the first has connected to the second. */
  listConnections(): [string, string][];
  /** It includes the requests that `lose-request` has discarded. */
  countLostReplies(): number;
}

export function createWireWatch(): WireWatch & { observe(message: WireMessage): void; noteLostReply(): void } {
  const routes = new Set<string>();
  const connections: [string, string][] = [];
  let listener: ((message: WireMessage) => void) | undefined;
  let lostReplies = 0;
  return {
    observe(message) {
      const { from, to, isFromClient } = message;
      if (isFromClient && addIfAbsent(routes, `${from} ${to}`)) connections.push([from, to]);
      listener?.(message);
    },
    noteLostReply: () => void lostReplies++,
    watch: (given) => void (listener = given),
    listConnections: () => connections,
    countLostReplies: () => lostReplies,
  };
}
