import type { SocketAddress } from './packets.js';

/** A TCP connection to this address reaches the port `target` of the same host, unless a program listens on the address itself. */
export interface PortForward extends SocketAddress {
  target: number;
}

export interface NetworkLayout {
  /** The IPv4 address of each machine that may use the network. Any other machine may only connect to itself. */
  addresses: Readonly<Record<string, string>>;
  /** Further host names, each with its address. */
  aliases?: Readonly<Record<string, string>>;
  /** Whether NAME_SERVER answers for all those names. No fault reaches it. */
  hasNameServer?: boolean;
  /** Addresses that can move, each with the machine to which it leads at first. They take only TCP. */
  floating?: Readonly<Record<string, string>>;
  /** The first that matches applies. */
  forwards?: readonly PortForward[];
  /** Whether a port of `localhost` leads to whichever machine listens on it. */
  sharesLocalhost?: boolean;
}
