import type { SubjectPermission } from './permissions.js';

/** A user of the embedded broker, with its permissions. */
export interface BrokerUser {
  user: string;
  password: string;
  publish?: SubjectPermission;
  subscribe?: SubjectPermission;
  /** Never disconnect this user as a slow consumer. Pause the clients that publish to it instead. */
  backpressure?: boolean;
}

export interface EmbeddedBrokerOptions {
  /** The address to listen on. */
  host: string;
  /** 0 selects a free port. */
  port: number;
  /** If there are no users and no token, any client may connect and has all permissions. */
  users: readonly BrokerUser[];
  /** A token that grants all permissions. */
  token?: string;
  maxPayload: number;
  maxControlLine: number;
  /** Bytes that may be queued for a client before it is disconnected as a slow consumer. */
  maxPending: number;
  /** The limit per connection. */
  maxSubscriptions: number;
  /** Milliseconds within which a client must send CONNECT, if a login is required. */
  authTimeout: number;
  pingInterval: number;
  /** Unanswered pings before a client is disconnected as stale. */
  maxPingsOut: number;
}

/** The configuration of nats-server and the simulators take their limits from here too. */
export const DEFAULT_BROKER_OPTIONS: Readonly<EmbeddedBrokerOptions> = {
  host: '127.0.0.1',
  port: 0,
  users: [],
  maxPayload: 8 * 1024 * 1024,
  maxControlLine: 4096,
  // On nats-server this limit also covers the harness, which receives from all nodes at once.
  maxPending: 256 * 1024 * 1024,
  maxSubscriptions: 10_000,
  authTimeout: 10_000,
  pingInterval: 120_000,
  maxPingsOut: 2,
};
