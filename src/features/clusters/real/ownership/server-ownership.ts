/**
 * Decides whether a store's server is one that the run has started. That a member listens on the port proves nothing, because it may
 * be a forwarder. So the server names its own end of an open session, and the kernel says which process holds that socket.
 *
 * Behind `ssh -L 5432:localhost:5432`, the server names the ports 5432 and 40112. The member holds a connection on 5432 too, but its
 * peer has another port, so the server is foreign. A process ID would not do: MySQL and NATS report none, and each container
 * has a process 1.
 */

import type { ListeningSocket } from '../../members/listening-ports.js';
import type { ServerEnd } from '../../stores/server-probe.js';

/** A socket that listens or is connected. A Unix socket has only a `name`, which a client's end lacks. */
export interface HeldSocket {
  isListening: boolean;
  local?: ListeningSocket;
  peer?: ListeningSocket;
  name?: string;
  /** The member whose process holds it. */
  member?: string | undefined;
  /** Set if Touchstone holds it, as for a proxy. */
  isTouchstone?: boolean;
  /** Returns true if the system does not show whether its process stems from a member, as for another user's. */
  isHidden(): Promise<boolean>;
}

export interface OwnershipEvidence {
  member: string;
  sockets: readonly HeldSocket[];
  /** The sockets of this machine before any member started. */
  earlier: readonly HeldSocket[];
  /** Where the members listen. */
  addresses: readonly ListeningSocket[];
  /** The ports that the run has chosen at random, which no other server is likely to have. */
  randomPorts: readonly number[];
}

/** Returns a clause on why the server is not the run's, or undefined if it is. */
export async function whyServerIsForeign(end: ServerEnd, evidence: OwnershipEvidence): Promise<string | undefined> {
  const isAtEnd = ({ local, name }: HeldSocket) => (local ? local.port === end.port : name === end.socketName);
  const candidates = evidence.sockets.filter(
    (one) => !one.isListening && isAtEnd(one) && (end.peerPort === undefined || one.peer?.port === end.peerPort),
  );
  // Where the holder is hidden, it is enough that the server began to listen on this machine during the run.
  const isNew = !evidence.earlier.some((one) => one.isListening && isAtEnd(one));
  const isOwn =
    candidates.some(({ member }) => member !== undefined) ||
    (isNew && (await Promise.all(candidates.map((one) => one.isHidden()))).includes(true));
  if (!isOwn) {
    const place = end.port === undefined ? 'a Unix socket' : `port ${end.port}`;
    return `the server that answers there listens on ${place}, in a process that no member has started`;
  }

  // Without the peer's port, a forwarder that has the server's port would pass. But it needs a connection to its target.
  const isExact = !end.isAssumed && (end.peerPort !== undefined || evidence.randomPorts.includes(end.port ?? 0));
  const target = isExact ? undefined : findOutsideTarget(evidence);
  return target && `${evidence.member} is connected to ${target.host}:${target.port}, which no member has started`;
}

/** Returns an address outside the run to which the member has opened a connection. */
function findOutsideTarget({ member, sockets, addresses }: OwnershipEvidence): ListeningSocket | undefined {
  const listeners = sockets.flatMap((one) => (one.isListening && (one.member ?? one.isTouchstone) && one.local) || []);
  const hosts = ['127.0.0.1', '::1', ...addresses.map(({ host }) => host)];
  const isInside = ({ host, port }: ListeningSocket) =>
    [...listeners, ...addresses].some(
      (one) => one.port === port && (['0.0.0.0', '::'].includes(one.host) ? hosts.includes(host) : one.host === host),
    );
  const wasAccepted = ({ local }: HeldSocket) => listeners.some(({ port }) => port === local!.port);
  return sockets.find(
    (one) => one.member === member && !one.isListening && one.peer && !wasAccepted(one) && !isInside(one.peer),
  )?.peer;
}
