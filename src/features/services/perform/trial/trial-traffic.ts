import { ADAPTER_NAME } from '../../../../history/event.js';
import type { TrafficExchange } from '../../../../history/exchange.js';
import type { WireMessage } from '../../../simulators/network/wire.js';
import type { MemberRunPorts } from './member-run-ports.js';

/**
 * The network traffic of the running members, divided at the start of the current trial. An exchange is a request with its reply. In a
 * trial of `book`, `sent` has the client's POST and the SQL statements that follow, and `earlier` has a worker's polls from before.
 */
export interface TrialTraffic {
  /** The exchanges of the current trial. */
  sent: TrafficExchange[];
  /** What `keepRecentExchanges` has kept from before the current trial. */
  earlier: TrafficExchange[];
  /** Calls `listener` with each message, before any fault acts on it. There is at most one listener, so this replaces any other. */
  listen(listener: (message: WireMessage) => void): void;
  /** Like `listen`, but only for the first message that matches. The listener is removed before `action` runs, so that may set another. */
  listenOnce(matches: (message: WireMessage) => boolean, action: (message: WireMessage) => void): void;
  stopListening(): void;
  /** Calls `watcher` with each message until the returned function is called. Unlike a listener, it is not replaced by the next one. */
  watch(watcher: (message: WireMessage) => void): () => void;
  /** Moves the exchanges that are worth keeping to `earlier`, and empties `sent`. */
  beginTrial(): void;
}

/** Starts to collect exchanges. Each is added when its request is sent, and the protocol's decoder later fills in its reply. */
export function watchTrialTraffic(wire: MemberRunPorts['members']['wire']): TrialTraffic {
  let currentListener: ((message: WireMessage) => void) | undefined;
  const watchers = new Set<(message: WireMessage) => void>();
  const traffic: TrialTraffic = {
    sent: [],
    earlier: [],
    listen(listener) {
      currentListener = listener;
    },
    listenOnce(matches, action) {
      traffic.listen((message) => {
        if (!matches(message)) return;
        traffic.stopListening();
        action(message);
      });
    },
    stopListening() {
      currentListener = undefined;
    },
    watch(watcher) {
      watchers.add(watcher);
      return () => void watchers.delete(watcher);
    },
    beginTrial() {
      watchers.clear();
      traffic.earlier = keepRecentExchanges([...traffic.earlier, ...traffic.sent]);
      traffic.sent = [];
    },
  };
  wire.watch((message) => {
    if (!message.isReply) traffic.sent.push(message.exchange);
    for (const watcher of watchers) watcher(message);
    currentListener?.(message);
  });
  return traffic;
}

const MAX_RECENT_EXCHANGES = 500;

/**
 * The members' traffic from before a request shows when the next poll is due, and which blocking reads are open. So this keeps their
 * latest exchanges and all unanswered ones. It drops the requests of the adapter, which plays the clients.
 */
export function keepRecentExchanges(exchanges: readonly TrafficExchange[]): TrafficExchange[] {
  const own = exchanges.filter(({ from }) => from !== ADAPTER_NAME);
  return own.filter(({ outcome }, i) => outcome === 'unanswered' || i >= own.length - MAX_RECENT_EXCHANGES);
}

/**
 * Returns the exchanges of a trace: those `sent` during it, after some `earlier` ones. They are copies, because the decoders go on changing
 * them, as when a later request wakes a blocking read.
 */
export function collectTrace(
  earlier: readonly TrafficExchange[],
  sent: readonly TrafficExchange[],
  { isIdle }: { isIdle: boolean },
): TrafficExchange[] {
  // An idle trace shows what is routine, such as polls. So it must not include the work of earlier requests, but only the open reads.
  const before = isIdle ? earlier.filter(({ outcome }) => outcome === 'unanswered') : earlier;
  return [...before, ...sent].map((one) => ({ ...one }));
}
