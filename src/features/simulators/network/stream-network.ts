/**
 * TCP and UDP between simulated machines.
 *
 * A connection is ordered and lossless. A partition holds its data until it heals or an end times out, and drops
 * datagrams unless UDP must be lossless. The kernel of a paused or crashed program still answers.
 * A machine without power is silent, and afterward resets the connections that it has forgotten.
 * Data that arrives together is joined, and only a fault splits it.
 */

import type { RouteTraffic } from '../../../history/traffic-events.js';
import { addIfAbsent } from '../../../support/collections.js';
import { type ConnectionPorts, createTcpConnection } from './connection.js';
import { createDatagramTransport } from './datagram-transport.js';
import { createDeadEndLog, type DeadEnd } from './dead-ends.js';
import { createPacketExchanges, type PacketExchanges } from './exchanges.js';
import { createMachineKernel, type MachineKernel } from './kernel.js';
import type { NetworkLayout } from './layout.js';
import {
  isLocalhost,
  type SocketAddress,
  type SocketInput,
  type SocketOutput,
  type SocketProtocol,
} from './packets.js';
import type { ReplyRule } from './reply-loss.js';
import { createMachineRoute, type MachineRoute, RETRANSMISSION_TIME, type RoutePorts } from './routes.js';
import type { NetworkTap } from './tap.js';
import type { PortHolder } from './time-wait.js';
import { createTrafficMeter } from './traffic-meter.js';
import { NO_PROTOCOLS, type WireListener, type WireProtocols } from './wire.js';

type MachineChannel = readonly [from: string, to: string];

export interface StreamNetworkOptions extends RoutePorts {
  layout: NetworkLayout;
  onTraffic(routes: RouteTraffic[]): void;
  tap?: NetworkTap | undefined;
  protocols?: WireProtocols | undefined;
  /** Connections are decoded during the run only if this is set. */
  onMessage?: WireListener | undefined;
  /** See partial-requests.ts. */
  mayLoseRequests?: boolean | undefined;
}

export interface StreamNetwork {
  readonly layout: NetworkLayout;
  readonly exchanges: PacketExchanges;
  /** Connects a program that has started. `receive` is never called during a call to the network. */
  attach(machine: string, receive: (input: SocketInput) => void): void;
  send(machine: string, output: SocketOutput): void;
  /** A paused machine is still passed its input, and must queue it. */
  pause(machine: string, isPaused: boolean): void;
  /** Disconnects a program that has ended. After a power loss, the machine is silent until the next `attach`. */
  detach(machine: string, losesPower: boolean): void;
  /** Cuts exactly these channels, and restores all others. */
  cut(channels: readonly MachineChannel[]): void;
  listCuts(): MachineChannel[];
  /** Adds a machine that shares the address of `host`, and whose `localhost` leads there. Its connections are neither captured nor decoded. */
  addGuest(machine: string, host: string): void;
  /** Resets a machine's connections to those of `peers` that are other machines. The data in flight is lost. */
  resetConnections(machine: string, peers: readonly string[]): void;
  /** Drops them in silence instead. See ConnectionEnd.drop. */
  dropConnections(machine: string, peers: readonly string[], resetsAt: number): void;
  /** Returns how many connections `dropConnections` has dropped for a machine. */
  countDropped(machine: string): number;
  /** Makes new connections to a floating address reach this machine. */
  moveAddress(address: string, machine: string): void;
  /** Returns how many packets have been stopped on these channels since the start of the run. */
  countHits(channels: readonly MachineChannel[]): number;
  /** Splits the data between a machine and the others with this probability, or ends that. The highest probability applies. */
  split(machine: string, probability: number, isActive: boolean): void;
  /** Returns how often data from or to these machines has been split since the start of the run. */
  countSplits(machines: readonly string[]): number;
  /** Makes a machine lose the replies or requests that the rule chooses. Returns the function that ends that. */
  loseReplies(machine: string, rule: ReplyRule): () => void;
  /** Returns the connections in TIME_WAIT that the machine's earlier programs have left on a port. */
  listTimeWait(machine: string, port: number): PortHolder[];
  /** Returns how much of an end's data its peer has acknowledged, or undefined if the end is not open. */
  countAcknowledgedBytes(machine: string, id: number): number | undefined;
  /** Calls `onTraffic` with what it has not been given yet. */
  flushTraffic(): void;
  /** Returns the other machines to which a machine has open connections. */
  listPeers(machine: string): string[];
  listDeadEnds(): DeadEnd[];
  /** Returns where the machine's running program has listened. */
  listListeners(machine: string, protocol: SocketProtocol): SocketAddress[];
}

/** After this many ns, a router has reported that nobody has the address. */
const UNREACHABLE_DELAY = 1e6;

export function createStreamNetwork(options: StreamNetworkOptions): StreamNetwork {
  const { layout, now, schedule, tap } = options;
  const owners = new Map(Object.entries(layout.addresses).map(([machine, host]) => [host, machine]));
  const floating = new Map(Object.entries(layout.floating ?? {}));
  const dropCounts = new Map<string, number>();
  const guestHosts = new Map<string, string>();
  const kernels = new Map<string, MachineKernel>();
  const routes = new Map<string, MachineRoute>();
  const routesWithTotalLoss = new Set<MachineRoute>();
  const retries: (() => void)[] = [];
  const meter = createTrafficMeter(options, options.onTraffic);
  const exchanges = createPacketExchanges(now);
  const deadEnds = createDeadEndLog();
  const portOwnerOf = ({ name }: MachineKernel) => (layout.sharesLocalhost ? 'localhost' : name);
  let connections = 0;
  const ports: ConnectionPorts = {
    now,
    schedule,
    routeOf,
    isBlocked,
    meter,
    protocols: options.protocols ?? NO_PROTOCOLS,
    tap,
    onMessage: options.onMessage,
    mayLoseRequests: options.mayLoseRequests,
    nextConnection: () => ++connections,
    awaitChange: (retry) => retries.push(retry),
  };
  const udp = createDatagramTransport({ ...options, ...ports, findReceiver, deadEnds });

  function kernelOf(machine: string): MachineKernel {
    if (!kernels.has(machine)) kernels.set(machine, createMachineKernel(machine, now));
    return kernels.get(machine)!;
  }

  function routeOf(from: string, to: string): MachineRoute {
    const key = `${from}->${to}`;
    if (!routes.has(key)) routes.set(key, createMachineRoute(from, to, options));
    return routes.get(key)!;
  }

  function isBlocked(route: MachineRoute): boolean {
    if (route.isCut) return true;
    if (route.from === route.to) return false;
    if (!options.hasTotalLoss?.(route.from, route.to)) return false;
    if (addIfAbsent(routesWithTotalLoss, route)) awaitEndOfLoss(route);
    return true;
  }

  function awaitEndOfLoss(route: MachineRoute): void {
    schedule(now() + RETRANSMISSION_TIME, () => {
      routesWithTotalLoss.delete(route);
      if (!isBlocked(route)) announceChange();
    });
  }

  function findReceiver(sender: MachineKernel, protocol: SocketProtocol, to: SocketAddress): MachineKernel | undefined {
    if (!isLocalhost(to)) return owners.has(to.host) ? kernelOf(owners.get(to.host)!) : undefined;
    if (!layout.sharesLocalhost)
      return sender.listening[protocol].has(to.port) ? sender : kernelOf(guestHosts.get(sender.name) ?? sender.name);
    return [sender, ...kernels.values()].find(({ listening }) => listening[protocol].has(to.port)) ?? sender;
  }

  function connect(client: MachineKernel, { id, ...segment }: Extract<SocketOutput, { kind: 'connect' }>): void {
    const holder = floating.get(segment.to.host);
    // As behind a load balancer, the server sees a connection to its own address.
    if (holder !== undefined) segment.to = { ...segment.to, host: layout.addresses[holder]! };
    const forward = layout.forwards?.find(({ host, port }) => host === segment.to.host && port === segment.to.port);
    if (forward !== undefined && !findReceiver(client, 'tcp', forward)?.listening.tcp.has(forward.port))
      segment.to = { ...segment.to, port: forward.target };
    const own = guestHosts.has(client.name) ? { ...ports, tap: undefined, onMessage: undefined } : ports;
    const server = findReceiver(client, 'tcp', segment.to);
    const { receive } = client;
    deadEnds.noteAttempt({ from: client.name, ...segment.to }, server && portOwnerOf(server));
    if (server !== undefined) createTcpConnection(client, id, server, own).send(segment);
    else
      schedule(now() + UNREACHABLE_DELAY, () => {
        if (client.receive === receive) receive?.({ kind: 'reset', id, reason: 'unreachable' });
      });
  }

  function listen(kernel: MachineKernel, { protocol, at, options }: Extract<SocketOutput, { kind: 'listen' }>): void {
    kernel.listening[protocol].set(at.port, at);
    if (protocol === 'tcp') deadEnds.noteListener(portOwnerOf(kernel), at.port);
    if (options !== undefined) kernel.listenOptions.set(at.port, options);
  }

  function announceChange(): void {
    for (const { ends } of kernels.values()) for (const end of ends.values()) end.onNetworkChange();
    for (const retry of retries.splice(0)) retry();
  }

  return {
    layout,
    exchanges,
    attach(machine, receive) {
      const kernel = kernelOf(machine);
      kernel.receive = (input) => {
        exchanges.received(machine);
        receive(input);
      };
      kernel.hasPower = true;
      announceChange();
    },
    send(machine, output) {
      const kernel = kernelOf(machine);
      if (output.kind === 'data' || output.kind === 'datagram' || output.kind === 'fin') exchanges.sent(machine);
      if (output.kind === 'listen') listen(kernel, output);
      else if (output.kind === 'overflow') kernel.ends.get(output.id)?.overflow();
      else if (output.kind === 'window') kernel.ends.get(output.id)?.onWindow(output.isFull);
      else if (output.kind === 'datagram') udp.sendDatagram(kernel, output);
      else if (output.kind === 'refused') udp.sendRefusal(kernel, output);
      else if (output.kind === 'connect') connect(kernel, output);
      else if (output.kind === 'timeouts') kernel.ends.get(output.id)?.configure(output.timeouts);
      else {
        const { id, ...segment } = output;
        kernel.ends.get(id)?.send(segment);
      }
    },
    pause(machine, isPaused) {
      kernelOf(machine).isPaused = isPaused;
      if (isPaused) return;
      kernelOf(machine).acceptedInPause.clear();
      exchanges.received(machine);
    },
    detach(machine, losesPower) {
      const kernel = kernelOf(machine);
      kernel.receive = undefined;
      kernel.isPaused = false;
      if (losesPower) {
        kernel.hasPower = false;
        kernel.powerLosses++;
      }
      for (const map of [...Object.values(kernel.listening), kernel.listenOptions, kernel.acceptedInPause]) map.clear();
      for (const end of kernel.ends.values()) end.abandon();
      kernel.timeWait.onProgramEnd(losesPower);
    },
    cut(channels) {
      for (const route of routes.values()) route.isCut = false;
      for (const [from, to] of channels) routeOf(from, to).isCut = true;
      for (const route of routes.values())
        if (route.held.length > 0) schedule(now(), () => udp.releaseDatagrams(route));
      announceChange();
    },
    listCuts: () => [...routes.values()].flatMap(({ from, to, isCut }) => (isCut ? [[from, to] as const] : [])),
    addGuest(machine, host) {
      guestHosts.set(machine, host);
      layout.addresses = { ...layout.addresses, [machine]: layout.addresses[host]! };
    },
    resetConnections(machine, peers) {
      for (const { route, reset } of kernelOf(machine).ends.values())
        if (route.to !== machine && peers.includes(route.to)) schedule(now(), reset);
    },
    dropConnections(machine, peers, resetsAt) {
      for (const { route, drop } of kernelOf(machine).ends.values())
        if (route.to !== machine && peers.includes(route.to) && drop(resetsAt))
          dropCounts.set(machine, (dropCounts.get(machine) ?? 0) + 1);
    },
    countDropped: (machine) => dropCounts.get(machine) ?? 0,
    moveAddress: (address, machine) => void floating.set(address, machine),
    split(machine, probability, isActive) {
      const { splitProbabilities } = kernelOf(machine);
      if (isActive) splitProbabilities.push(probability);
      else splitProbabilities.splice(splitProbabilities.indexOf(probability), 1);
    },
    countSplits: (machines) =>
      [...routes.values()]
        .filter(({ from, to }) => machines.includes(from) || machines.includes(to))
        .reduce((sum, { splits }) => sum + splits, 0),
    loseReplies(machine, rule) {
      const { replyRules } = kernelOf(machine);
      replyRules.add(rule);
      return () => void replyRules.delete(rule);
    },
    listTimeWait: (machine, port) => kernelOf(machine).timeWait.listInherited(port),
    countAcknowledgedBytes: (machine, id) => kernelOf(machine).ends.get(id)?.countAcknowledgedBytes(),
    flushTraffic: meter.flush,
    countHits: (channels) => channels.reduce((sum, [from, to]) => sum + routeOf(from, to).hits, 0),
    listPeers(machine) {
      const peers = new Set(Array.from(kernelOf(machine).ends.values(), ({ route }) => route.to));
      return [...peers].filter((peer) => peer !== machine && !guestHosts.has(peer)).sort();
    },
    listDeadEnds: deadEnds.list,
    listListeners: (machine, protocol) => [...kernelOf(machine).listening[protocol].values()],
  };
}
