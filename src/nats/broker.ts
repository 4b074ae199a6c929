import type { NatsCredentials } from './client.js';
import type { BrokerClientError } from './client-error.js';
import type { JoinUsers } from './join-users.js';
import type { ListenAddress } from './listen-address.js';
import { eventSubject, inSubject, outSubject } from './subjects.js';

/** The participants of a run. The broker restricts each incarnation of each node to its own subjects. */
export interface BrokerPlan {
  /** The run's id, which is the second token of all of its subjects. */
  run: string;
  nodes: readonly string[];
  /** The nodes that `touchstone join` starts, and where the broker must listen for them. */
  external?: { nodes: readonly string[]; listen?: ListenAddress | undefined } | undefined;
}

/** The NATS broker of one run. */
export interface Broker {
  readonly kind: 'embedded' | 'server' | 'url';
  /** The URL, without credentials. */
  readonly url: string;
  /** The URLs for other machines, best first. Absent if that is `url`. */
  readonly publicUrls?: readonly string[];
  /** The users for `touchstone join`, by node. Absent on the user's broker. */
  readonly joinUsers?: ReadonlyMap<string, JoinUsers>;
  /** Whether the broker restricts each client to its own subjects, or clients must be trusted. */
  readonly identities: 'enforced' | 'trusted';
  /** The harness's credentials, which have all permissions. Undefined if the broker requires no login. */
  readonly harness: NatsCredentials | undefined;
  /** Returns the credentials of one incarnation of a node. Resolves once the broker accepts them. */
  credentialsFor(node: string, incarnation: number): Promise<NatsCredentials | undefined>;
  /** Drops the connections of all nodes, as a broker restart would. Absent if this broker does not support it. */
  disconnectNodes?(): void;
  /**
   * Reports client errors that this broker can observe; a `url` broker observes none. `user` is `<node>.<incarnation>`.
   */
  onClientError(listener: (clientError: BrokerClientError) => void): void;
  /** Reports that the broker stopped unexpectedly or failed to start. */
  onCrash(listener: (problem: string) => void): void;
  stop(): Promise<void>;
}

/** Returns the user name with which an incarnation of a node logs in. */
export function incarnationUser(node: string, incarnation: number): string {
  return `${node}.${incarnation}`;
}

/**
 * Parses a name from `incarnationUser`; `life` is the incarnation. Returns undefined for other users, such as the
 * harness.
 */
export function parseIncarnationUser(user: string): { node: string; life: number } | undefined {
  const match = /^([^.]+)\.([1-9][0-9]*)$/.exec(user);
  return match === null ? undefined : { node: match[1]!, life: Number(match[2]) };
}

/** Returns an incarnation's permissions: it may publish and subscribe only to its own subjects. */
export function incarnationPermissions(
  run: string,
  node: string,
  incarnation: number,
): { publish: string[]; subscribe: string[] } {
  return {
    publish: [`${outSubject(run, node, incarnation)}.*`, eventSubject(run, node, incarnation)],
    subscribe: [inSubject(run, node, incarnation)],
  };
}
