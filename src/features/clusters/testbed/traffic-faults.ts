import { type ChannelConditions, createChannelConditions } from '../../../run/relay/channel-conditions.js';
import { combineDecisions } from '../../../run/relay/message-outcome.js';
import type { Relay } from '../../../run/relay/relay.js';
import type { MessageInfo } from '../../../system/faults/fault.js';
import type { RoutePorts } from '../../simulators/network/routes.js';
import type { WireListener } from '../../simulators/network/wire.js';
import type { DecodedWireMessage } from '../traffic/conversation.js';
import { matchesExchange } from '../traffic/protocols.js';

/** Applies a scenario's `network` and its message faults to the packets between members. */
export function createPacketFaults(
  members: readonly string[],
  seed: number,
  { filter, network }: Relay,
): Required<Pick<RoutePorts, 'decide' | 'hasTotalLoss'>> {
  const conditions = new Map<string, ChannelConditions | undefined>();
  return {
    decide(packet) {
      const { from, to, nth } = packet;
      if (!members.includes(from) || !members.includes(to)) return undefined;
      const key = `${from}->${to}`;
      if (!conditions.has(key)) conditions.set(key, createChannelConditions(network, seed, from, to));
      // A partition acts through StreamNetwork.cut.
      const outcome = combineDecisions(filter.onSend(packet).filter(({ why }) => why !== 'partition'));
      conditions.get(key)?.(outcome, nth);
      return outcome;
    },
    hasTotalLoss: (from, to) =>
      !network.isSpared?.() &&
      (network.loss === 1 || filter.alwaysDrops({ from, to, type: 'tcp', nth: 0 })) &&
      [from, to].every((name) => members.includes(name)),
  };
}

/** Passes decoded requests to the faults and steps whose patterns name them. */
export function createWireFaults({ filter, triggers, watcher }: Relay): WireListener {
  const counts = new Map<string, number>();
  return ({ from, to, exchange, isReply, nats }: DecodedWireMessage, hasArrived, release) => {
    if (exchange.message === undefined || (isReply && hasArrived)) return undefined;
    const isNamedBy = (text: string) => matchesExchange(text, exchange);
    if (isReply)
      return combineDecisions(filter.onReply({ from: to, to: from, type: '', nth: 0, exchange, isNamedBy, release }));
    const key = `${from}->${to}`;
    if (!hasArrived) counts.set(key, (counts.get(key) ?? 0) + 1);
    const nth = counts.get(key)!;
    const isForwarded = nats?.isDelivery;
    const message: MessageInfo = { from, to, type: '', nth, exchange, isNamedBy, isForwarded, release };
    if (hasArrived) return void triggers.onArrival(message);
    const decisions = filter.onSend(message);
    watcher.onSend(message);
    return combineDecisions(decisions);
  };
}
