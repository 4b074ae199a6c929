/**
 * Limits what nodes and client processes may publish. specs/README.md documents the limits for node authors.
 *
 * Correct traffic has three causes: timers, client requests and faults. A flood has none, because it feeds itself. So each kind
 * of traffic has an allowance that only those causes raise:
 *
 * - Time refills it, enough for a heartbeat and its reply on every channel in every millisecond.
 * - A message between nodes refills the allowance for local events.
 * - A request adds to its savings, more so on a slow network, where a message is retransmitted until its reply arrives.
 * - During a fault, time also pays for retransmitting every request. What is sent then may arrive at once when the fault ends,
 *   so the replies to it are added to the savings at that moment.
 *
 * On a slow machine, time pays for all that a flood manages to send. But a flood that multiplies also sends faster than it reads,
 * at any speed. So the backlog has an allowance too, which time does not refill.
 *
 * The nodes share these allowances. What a process sends to a client causes no further traffic, so it counts against that process.
 *
 * The allowances protect the harness. No finite history distinguishes an endless flood from a burst that is merely large, so a run
 * that exceeds one is aborted, and accuses nobody. `limits.traffic` multiplies them all. The limits on one message are fixed,
 * but they accuse nobody either.
 */

import { payloadSize } from '../../hosts/node-api/envelope.js';
import type { Packet } from '../relay/channels.js';
import type { TrafficObserver } from '../relay/relay.js';
import { formatFlood } from './allowance.js';
import { createIncarnationLimits, type IncarnationLimitOptions } from './incarnation-limits.js';
import { createSharedLimits, type SharedLimitOptions } from './shared-limits.js';

export interface FloodLimit extends TrafficObserver {
  /** Counts a publication before the relay reads it, and returns whether the relay should. A local event has no `to`. */
  admitPublication(from: string, incarnation: number, bytes: number, to?: string): boolean;
  /** Counts a forbidden action that the broker has reported, and returns whether it is within the limit. */
  admitBrokerError(node: string, incarnation: number): boolean;
  /** Counts a delivery to a node. */
  onDelivery(from: string, node: string, incarnation: number, payload: Packet['payload']): void;
}

export interface FloodLimitOptions extends Omit<SharedLimitOptions & IncarnationLimitOptions, 'onExceeded'> {
  services: readonly string[];
  /** Called at most once, with a text that says what to do. Nothing is admitted afterwards. */
  onFlood(why: string): void;
}

/** Limit on the bytes published in a whole run. A larger history would be impractical to check. */
export const MAX_RUN_BYTES = 2 ** 31;

export function createFloodLimit(options: FloodLimitOptions): FloodLimit {
  const nodes = new Set(options.nodes);
  const servers = new Set([...nodes, ...options.services]);
  let hasFlooded = false;
  function stop(why: string): void {
    if (!hasFlooded) options.onFlood(why);
    hasFlooded = true;
  }
  const onExceeded = (traffic: string) => stop(formatFlood(traffic, options.factor));
  const shared = createSharedLimits({ ...options, onExceeded });
  const incarnations = createIncarnationLimits({ ...options, onExceeded });
  let totalBytes = 0;

  return {
    admitPublication(from, incarnation, bytes, to) {
      const isShared = nodes.has(from) && (to === undefined || servers.has(to));
      if (hasFlooded || incarnations.isCutOff(from, incarnation)) return false;
      if (!isShared && !incarnations.admit(from, incarnation, bytes)) return false;
      totalBytes += bytes;
      if (totalBytes > MAX_RUN_BYTES)
        stop(
          `the nodes published more than ${MAX_RUN_BYTES} bytes, which is the most that a history can hold. Shorten the run`,
        );
      return true;
    },
    admitBrokerError: incarnations.admitBrokerError,
    onSend({ from, to, type, isBackground, payload }) {
      if (!nodes.has(from) || !servers.has(to)) return;
      const bytes = payloadSize(payload);
      shared.charge(nodes.has(to) ? 'messages' : 'services', from, type, bytes);
      if (!isBackground) shared.charge('foreground', from, type, bytes);
      shared.charge('backlog', from, type, bytes);
    },
    onReport: (node, kind, bytes) => shared.charge('events', node, kind, bytes),
    onMalformed(from, bytes) {
      if (nodes.has(from)) shared.charge('messages', from, 'malformed', bytes);
    },
    onOversized(from, why) {
      stop(
        `the output of ${from} exceeded Touchstone's limit (${why}). Send less at a time, in smaller and flatter messages`,
      );
    },
    onDelivery(from, node, incarnation, payload) {
      if (from !== node) incarnations.countDelivery(node, incarnation);
      if (!servers.has(from)) shared.countRequest(payloadSize(payload));
    },
    onFaultEnd: shared.grantDeferred,
  };
}
