import type { TcpSegment, UdpDatagram } from './packets.js';

/** Watches a simulated network, or the proxies between real members. It must not change a packet, or call the host. */
export type NetworkTap = (packet: TappedPacket) => void;

/**
 * A packet as it leaves a machine, or as it reaches a socket. The data that arrives on a connection is a prefix of what was
 * sent, but may be cut differently. A datagram arrives as the same object, any number of times.
 */
export type TappedPacket = { time: number; hasArrived: boolean; from: string; to: string } & (
  | (TappedEnd & { content: TcpSegment })
  | { connection?: undefined; content: UdpDatagram }
);

/** The sender of a segment. */
export interface TappedEnd {
  /** Numbers the run's connections from 1. */
  connection: number;
  isClient: boolean;
}

export function joinTaps(first: NetworkTap | undefined, second: NetworkTap | undefined): NetworkTap | undefined {
  if (first === undefined || second === undefined) return first ?? second;
  return (packet) => {
    first(packet);
    second(packet);
  };
}

/** Returns a tap that collects which machines have connected to which, as pairs of client and server. */
export function createConnectionLog(): { tap: NetworkTap; list(): [string, string][] } {
  const pairs = new Map<string, [string, string]>();
  return {
    tap: ({ content, from, to }) => content.kind === 'connect' && pairs.set(`${from} ${to}`, [from, to]),
    list: () => [...pairs.values()],
  };
}
