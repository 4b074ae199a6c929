import type { Timer } from '../../../hosts/node-api/program.js';
import { integerIn, keyedRandom } from '../../../hosts/node-api/random.js';
import type { MessageOutcome } from '../../../run/relay/message-outcome.js';
import type { MessageInfo } from '../../../system/faults/fault.js';
import type { TcpSegment, UdpDatagram } from './packets.js';

/** What a program relies on, although UDP does not guarantee it. On `localhost`, both hold in practice. */
export interface UdpGuarantees {
  isLossless: boolean;
  isOrdered: boolean;
}

export interface RoutePorts {
  udp?: UdpGuarantees | undefined;
  seed: number;
  now(): number;
  schedule(time: number, action: () => void): Timer;
  /** Returns what faults other than partitions do to a packet between two machines. Its type is its protocol. */
  decide?(packet: MessageInfo): MessageOutcome | undefined;
  /** Returns whether such faults drop every TCP packet at present. Asking triggers nothing. */
  hasTotalLoss?(from: string, to: string): boolean;
}

/** One direction between two machines, or the way from a machine to itself. */
export interface MachineRoute {
  readonly from: string;
  readonly to: string;
  isCut: boolean;
  /** How many packets a partition has stopped. */
  hits: number;
  /** Delivers each datagram that a partition holds, oldest first. */
  readonly held: (() => void)[];
  /** How often a fault has split data. */
  splits: number;
  /** Returns a random number that depends only on the time, so that what is sent together arrives together. */
  random(): number;
  /** Returns when a packet that is sent now arrives: once for TCP, and any number of times for UDP. */
  planArrivals(packet: TcpSegment | UdpDatagram): number[];
}

/** Linux waits at least this many ns before it sends a segment again. */
export const RETRANSMISSION_TIME = 200e6;
const LOOPBACK_LATENCY = 20e3;
const MIN_LATENCY = 100e3;
const MAX_LATENCY = 400e3;

export function createMachineRoute(from: string, to: string, ports: RoutePorts): MachineRoute {
  const sample = keyedRandom(ports.seed, 'route', `${from}->${to}`);
  const random = () => sample(ports.now());
  let count = 0;
  let lastDataAt = 0;
  let datagramDue = 0;
  return {
    from,
    to,
    isCut: false,
    hits: 0,
    held: [],
    splits: 0,
    random,
    planArrivals({ kind }) {
      if (from === to) return [ports.now() + LOOPBACK_LATENCY];
      const protocol = kind === 'datagram' ? 'udp' : 'tcp';
      const packet = kind === 'connect' ? kind : kind === 'data' || kind === 'datagram' ? 'data' : undefined;
      const silence = ports.now() - lastDataAt;
      if (packet === 'data') lastDataAt = ports.now();
      const outcome = ports.decide?.({ from, to, type: protocol, nth: ++count, packet, silence });
      const { delay = 0, copies = 0, copyDelay = 0, dropped } = outcome ?? {};
      const due = ports.now() + integerIn(random(), MIN_LATENCY, MAX_LATENCY) + delay;
      if (protocol === 'tcp') return [dropped ? due + RETRANSMISSION_TIME : due];
      if (dropped) return [];
      datagramDue = ports.udp?.isOrdered ? Math.max(datagramDue, due) : due;
      return [datagramDue, ...Array<number>(copies).fill(datagramDue + copyDelay)];
    },
  };
}
