import type { MessageInfo } from '../../../run/faults/fault.js';
import {
  type BaselineNetwork,
  type ChannelConditions,
  createChannelConditions,
} from '../../../run/relay/channel-conditions.js';
import type { ConditionWatcher } from '../../../run/relay/conditions.js';
import type { FaultInjector } from '../../../run/relay/fault-injector.js';
import { combineDecisions, type MessageOutcome } from '../../../run/relay/message-outcome.js';
import type { WireListener } from '../../clusters/capture/live-decoding.js';

/** Applies a scenario's `network` and its message faults to the packets between members. */
export function createPacketFaults(
  members: readonly string[],
  { network, seed }: { network: BaselineNetwork; seed: number },
  injector: FaultInjector,
): (packet: MessageInfo) => MessageOutcome | undefined {
  const conditions = new Map<string, ChannelConditions | undefined>();
  return (packet) => {
    const { from, to, nth } = packet;
    if (!members.includes(from) || !members.includes(to)) return undefined;
    const key = `${from}->${to}`;
    if (!conditions.has(key)) conditions.set(key, createChannelConditions(network, seed, from, to));
    // A partition acts through StreamNetwork.cut.
    const outcome = combineDecisions(injector.onSend(packet).filter(({ why }) => why !== 'partition'));
    conditions.get(key)?.(outcome, nth);
    return outcome;
  };
}

/** Passes decoded requests to the faults and steps whose patterns name them. */
export function createWireFaults(injector: FaultInjector, watcher: ConditionWatcher): WireListener {
  const counts = new Map<string, number>();
  return ({ from, to, exchange, isReply, nats }, hasArrived, release) => {
    if (exchange.message === undefined || (isReply && hasArrived)) return undefined;
    if (isReply) return combineDecisions(injector.onReply({ from: to, to: from, type: '', nth: 0, exchange, release }));
    const key = `${from}->${to}`;
    if (!hasArrived) counts.set(key, (counts.get(key) ?? 0) + 1);
    const message = { from, to, type: '', nth: counts.get(key)!, exchange, isForwarded: nats?.isDelivery, release };
    if (hasArrived) return void injector.triggers.onArrival(message);
    const decisions = injector.onSend(message);
    watcher.onSend(message);
    return combineDecisions(decisions);
  };
}
