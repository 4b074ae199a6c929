import type { Timer } from '../../hosts/node-api/program.js';
import { type BaselineNetwork, type ChannelConditions, createChannelConditions } from './channel-conditions.js';
import { type ChannelQueue, createChannels, type GateDecision, type Packet } from './channels.js';
import type { FaultInjector } from './fault-injector.js';
import { type AttributedDecision, combineDecisions } from './message-outcome.js';
import type { Receivers } from './receivers.js';

/**
 * The relay's second stage. It puts each packet on its channel and applies the baseline network conditions and the faults.
 * Messages to and from the harness are exempt from both. Those to and from a service are only delayed.
 */
export interface PacketRouter {
  route(packet: Packet): void;
  /** Releases the held packets that no fault blocks any longer. */
  resume(): void;
  /** Returns the number of packets on the channels, excluding background messages. */
  inFlight(): number;
  /** The same, including them. */
  allInFlight(): number;
  /** Returns the latest arrival time of any packet so far, in ns. */
  latestDue(): number;
}

export interface PacketRouterOptions {
  seed: number;
  nodes: readonly string[];
  harness: string;
  services: readonly string[];
  participants: readonly string[];
  network: BaselineNetwork;
  /** Undefined if the scenario has no faults, which saves two calls per message. */
  injector: Pick<FaultInjector, 'onSend' | 'onArrival'> | undefined;
  receivers: Receivers;
  now(): number;
  schedule(time: number, action: () => void): Timer;
}

interface Channel {
  queue: ChannelQueue;
  /** The number of messages sent on the channel. */
  sent: number;
  /** Undefined if the channel is ideal, as all channels of clients are. */
  conditions: ChannelConditions | undefined;
}

const NO_DECISIONS: readonly AttributedDecision[] = [];

export function createPacketRouter(options: PacketRouterOptions): PacketRouter {
  const { injector, receivers, now, schedule } = options;
  const nodes = new Set(options.nodes);
  const services = new Set(options.services);
  const faultsOf = ({ from, to }: Packet) =>
    from === options.harness || to === options.harness ? undefined : injector;
  const channels = createChannels({ now, schedule, gate, arrive: receivers.arrive });
  /** Indexed by sender, then by receiver. */
  const channelTable = new Map(options.participants.map((id) => [id, new Map<string, Channel>()]));
  let latestDue = 0;

  function channelBetween(from: string, to: string): Channel {
    const outgoing = channelTable.get(from)!;
    let channel = outgoing.get(to);
    if (channel === undefined) {
      channel = { queue: channels.open(), sent: 0, conditions: conditionsBetween(from, to) };
      outgoing.set(to, channel);
    }
    return channel;
  }

  function conditionsBetween(from: string, to: string): ChannelConditions | undefined {
    const { network, seed } = options;
    if (nodes.has(from) && nodes.has(to)) return createChannelConditions(network, seed, from, to);
    const isServiceChannel = (nodes.has(from) && services.has(to)) || (services.has(from) && nodes.has(to));
    return isServiceChannel
      ? createChannelConditions({ ...network, loss: 0, duplicate: 0 }, seed, from, to)
      : undefined;
  }

  function route(packet: Packet): void {
    const { from, to } = packet;
    if (!channelTable.has(to)) return receivers.recordDrop(packet, 'nobody');
    const channel = channelBetween(from, to);
    packet.nth = ++channel.sent;
    if (from === options.harness || to === options.harness) return channels.send(packet, channel.queue);

    const outcome = combineDecisions(faultsOf(packet)?.onSend(packet) ?? NO_DECISIONS);
    channel.conditions?.(outcome, packet.nth);
    if (outcome.dropped !== undefined) return receivers.recordDrop(packet, outcome.dropped);
    if (outcome.held !== undefined) receivers.recordHold(packet, outcome.held);
    packet.due += outcome.delay;
    packet.overtakes = outcome.overtake;
    const { copies, copyDelay } = outcome;
    latestDue = Math.max(latestDue, packet.due + copyDelay);
    channels.send(packet, channel.queue);
    for (let copy = 1; copy <= copies; copy++)
      channels.send(
        { ...packet, copy, ...(copyDelay > 0 && { due: packet.due + copyDelay, overtakes: true }) },
        channel.queue,
      );
  }

  /** Consults the faults again on arrival, because a partition also affects the packets that are already in flight. */
  function gate(packet: Packet): GateDecision {
    const faults = faultsOf(packet);
    if (faults === undefined) return 'pass';
    const outcome = combineDecisions(faults.onArrival(packet));
    if (outcome.dropped !== undefined) {
      receivers.recordDrop(packet, outcome.dropped);
      return 'drop';
    }
    return outcome.held === undefined ? 'pass' : 'hold';
  }

  return {
    route,
    resume: channels.resume,
    inFlight: channels.count,
    allInFlight: channels.countAll,
    latestDue: () => latestDue,
  };
}
