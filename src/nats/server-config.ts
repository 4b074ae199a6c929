import { type BrokerPlan, incarnationPermissions, incarnationUser } from './broker.js';
import type { NatsCredentials } from './client.js';
import { DEFAULT_BROKER_OPTIONS } from './embedded-broker/options.js';
import { createJoinUsers, type JoinUsers } from './join-users.js';
import { LOOPBACK_ADDRESS } from './listen-address.js';

/** A nats-server's users are fixed at startup, so this many are created in advance for each node. */
export const MAX_INCARNATIONS_PER_NODE = 100;

/** The NATS account of the run's users, and the system account, which receives their connection events. */
export const RUN_ACCOUNT = 'RUN';
const SYSTEM_ACCOUNT = 'SYS';

export interface ServerUsers {
  harness: NatsCredentials;
  system: NatsCredentials;
  /** A user without any permissions, for testing that violations are reported. */
  probe: NatsCredentials;
  /** Keyed by user name. */
  incarnations: Map<string, NatsCredentials>;
  /** Keyed by node. */
  join: Map<string, JoinUsers>;
}

/** Creates the users for a run. `newPassword` must return a fresh password on each call. */
export function createServerUsers(plan: BrokerPlan, newPassword: () => string): ServerUsers {
  const incarnations = new Map<string, NatsCredentials>();
  for (const node of plan.nodes) {
    for (let incarnation = 1; incarnation <= MAX_INCARNATIONS_PER_NODE; incarnation++) {
      const user = incarnationUser(node, incarnation);
      incarnations.set(user, { user, password: newPassword() });
    }
  }
  return {
    harness: { user: 'harness', password: newPassword() },
    system: { user: 'system', password: newPassword() },
    probe: { user: 'nobody', password: newPassword() },
    incarnations,
    join: createJoinUsers(plan.run, plan.external?.nodes ?? [], newPassword),
  };
}

/**
 * Returns the nats-server configuration for one run, as JSON (a subset of the server's format). The server writes its
 * port to a file in `folder`. Each user has only the permissions that the run needs.
 */
export function formatServerConfig(plan: BrokerPlan, users: ServerUsers, folder: string): string {
  const incarnations = plan.nodes.flatMap((node) =>
    Array.from({ length: MAX_INCARNATIONS_PER_NODE }, (_, i) => {
      const { publish, subscribe } = incarnationPermissions(plan.run, node, i + 1);
      const permissions = { publish: { allow: publish }, subscribe: { allow: subscribe } };
      return { ...users.incarnations.get(incarnationUser(node, i + 1))!, permissions };
    }),
  );
  const probe = { ...users.probe, permissions: { publish: { deny: ['>'] }, subscribe: { deny: ['>'] } } };
  const joining = [...users.join.values()].flatMap(({ ticket, session }) => [ticket, session]);
  const { host, port } = plan.external?.listen ?? LOOPBACK_ADDRESS;
  const limits = DEFAULT_BROKER_OPTIONS;
  const config = {
    host,
    port: port === 0 ? -1 : port,
    ports_file_dir: folder,
    max_payload: limits.maxPayload,
    max_control_line: limits.maxControlLine,
    max_pending: limits.maxPending,
    max_subscriptions: limits.maxSubscriptions,
    authorization: { timeout: limits.authTimeout / 1000 },
    ping_interval: `${limits.pingInterval}ms`,
    ping_max: limits.maxPingsOut,
    // Long enough that a paused node is not disconnected.
    write_deadline: '60s',
    accounts: {
      [SYSTEM_ACCOUNT]: { users: [users.system] },
      [RUN_ACCOUNT]: { users: [users.harness, probe, ...incarnations, ...joining] },
    },
    system_account: SYSTEM_ACCOUNT,
  };
  return JSON.stringify(config, null, 1);
}
