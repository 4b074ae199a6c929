import type { LaunchedProgram } from '../../hosts/sim/incarnation.js';
import {
  createSimulator,
  type NetworkPorts,
  type Simulator,
  type SimulatorOptions,
} from '../../hosts/sim/simulator.js';
import type { LinkCommand } from './lockstep/environment.js';
import type { LinkContext } from './lockstep/link-kind.js';
import { startLockstepNode } from './lockstep/node.js';
import type { NetworkLayout } from './network/layout.js';
import type { NetworkListener } from './network/network-listener.js';
import type { UdpGuarantees } from './network/routes.js';
import { createStreamNetwork, type StreamNetwork } from './network/stream-network.js';
import type { NetworkTap } from './network/tap.js';
import type { WireProtocols } from './network/wire.js';

export interface NetworkOptions {
  seed: number;
  /** The addresses of the machines. By default each can only connect to itself. */
  layout?: NetworkLayout;
  tap?: NetworkTap | undefined;
  /** By default, the network takes the contents of connections for plain bytes. */
  protocols?: WireProtocols;
  /** Whether the listener gets the messages on the machines' connections. */
  decodesTraffic?: boolean;
  /** Whether a fault may have to keep all parts of a decoded request from its receiver. */
  mayLoseRequests?: boolean;
  udp?: UdpGuarantees | undefined;
}

export interface MachineSimulatorOptions extends Omit<SimulatorOptions, 'programs'>, NetworkOptions {
  programs: Readonly<Record<string, SimulatorOptions['programs'][string] | LinkCommand>>;
}

export interface MachineSimulator extends Omit<Simulator, 'start'> {
  readonly network: StreamNetwork;
  /** `command` is for a machine that `programs` does not list. */
  start(node: string, incarnation: number, command?: LinkCommand | LaunchedProgram): void;
}

/** Creates a simulator for a caller that chooses the machines' commands and addresses itself. */
export function createMachineSimulator(options: MachineSimulatorOptions, listener: NetworkListener): MachineSimulator {
  const programs = Object.fromEntries(
    Object.entries(options.programs).map(([node, one]) => [node, 'command' in one ? linkProgram(one) : one]),
  );
  let network!: StreamNetwork;
  const connect = (ports: NetworkPorts) => (network = connectMachines(options, ports));
  const simulator = createSimulator({ ...options, programs, connect }, listener);
  return {
    ...simulator,
    network,
    start: (node, incarnation, one) =>
      simulator.start(node, incarnation, one && 'command' in one ? linkProgram(one) : one),
  };
}

/** The program must run in a simulator whose network comes from `connectMachines`. */
export function linkProgram(command: LinkCommand): LaunchedProgram {
  return { start: (context, bootDelay) => startLockstepNode(command, context as LinkContext, bootDelay) };
}

export function connectMachines(options: NetworkOptions, ports: NetworkPorts): StreamNetwork {
  const { now, schedule } = ports;
  const listener: () => NetworkListener | undefined = ports.listener;
  const { seed, udp, layout = { addresses: {} }, protocols, mayLoseRequests, tap } = options;
  return createStreamNetwork({
    seed,
    now,
    schedule,
    udp,
    layout,
    protocols,
    decide: (packet) => listener()?.packetSent?.(packet),
    hasTotalLoss: (from, to) => listener()?.hasTotalLoss?.(from, to) === true,
    onTraffic: (routes) => listener()?.traffic?.(routes),
    mayLoseRequests,
    onMessage: options.decodesTraffic ? (...event) => listener()?.wireMessage?.(...event) : undefined,
    tap: tap && ((packet) => listener() && tap(packet)),
  });
}
