/** What a machine's kernel exchanges with the network. See "Network frames" in links/native/README.md. */

export interface SocketAddress {
  host: string;
  port: number;
}

export type SocketProtocol = 'tcp' | 'udp';

export interface AddressPair {
  from: SocketAddress;
  to: SocketAddress;
}

export interface ConnectSegment extends AddressPair {
  kind: 'connect';
  /** Set if the client has chosen its port. See PortHolder. */
  reuse?: number;
  /** Set if the kernel of a paused server has accepted it already. */
  isEstablished?: true;
}

export interface ListenOptions {
  backlog: number;
  /** See PortHolder. */
  reuse: number;
}

/** What travels on a connection, in order. */
export type TcpSegment =
  | ConnectSegment
  | { kind: 'accepted' }
  /** `isClosed` tells `close` from `shutdown`. */
  | { kind: 'fin'; isClosed?: true }
  | { kind: 'data'; bytes: Uint8Array }
  | { kind: 'credit'; size: number }
  | { kind: 'reset'; reason?: 'timeout' | 'unreachable' };

export type UdpDatagram = { kind: 'datagram'; bytes: Uint8Array } & AddressPair;

/** ICMP's "port unreachable", from a closed UDP port to the sender of a datagram. */
export type PortRefusal = { kind: 'refused' } & AddressPair;

/** Keepalive, which is off if `idle` is 0, and TCP_USER_TIMEOUT. Times are in ns. */
export interface TcpTimeouts {
  idle: number;
  interval: number;
  count: number;
  user: number;
  /** TCP_SYNCNT, if the program has set it. */
  synRetries?: number;
}

/** An `id` names the machine's own end of a connection. It is even if the machine connected, and otherwise odd. */
export type SocketInput = (TcpSegment & { id: number }) | UdpDatagram | PortRefusal;

export type SocketOutput =
  | SocketInput
  | { kind: 'listen'; protocol: SocketProtocol; at: SocketAddress; options?: ListenOptions }
  | { kind: 'overflow'; id: number }
  | { kind: 'window'; id: number; isFull: boolean }
  | { kind: 'timeouts'; id: number; timeouts: TcpTimeouts };

export function isLocalhost({ host }: SocketAddress): boolean {
  return host === '::1' || host.startsWith('127.');
}

/** A program gets its packets in batches, this many ns apart, because each batch costs a step. */
export const INTERRUPT_INTERVAL = 1e6;
