import { type BrokerPlan, incarnationPermissions, incarnationUser } from './broker.js';
import type { NatsCredentials } from './client.js';

/** Lives of one node that a nats-server knows beforehand: its users are fixed when it starts. */
export const MAX_INCARNATIONS_PER_NODE = 100;

/** Name of the account that a run's users share, and of the one that hears what happens to their connections. */
export const RUN_ACCOUNT = 'RUN';
const SYSTEM_ACCOUNT = 'SYS';

export interface ServerUsers {
  harness: NatsCredentials;
  system: NatsCredentials;
  /** May do nothing at all. */
  probe: NatsCredentials;
  /** By user name. */
  incarnations: Map<string, NatsCredentials>;
}

/** Users for the harness and for every life; `password` makes a fresh one at each call. */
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
  };
}

/**
 * The configuration of a nats-server for one run: a loopback socket on a port of its choice, which it tells in a file,
 * and nobody may do more than the run needs. Its format is a superset of JSON.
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
  const config = {
    host: '127.0.0.1',
    port: -1,
    ports_file_dir: folder,
    max_payload: 8 * 1024 * 1024,
    max_pending: 256 * 1024 * 1024,
    max_subscriptions: 10_000,
    // A node that is stopped for a while is not cut off.
    write_deadline: '60s',
    accounts: {
      [SYSTEM_ACCOUNT]: { users: [users.system] },
      [RUN_ACCOUNT]: { users: [users.harness, probe, ...incarnations] },
    },
    system_account: SYSTEM_ACCOUNT,
  };
  return JSON.stringify(config, null, 1);
}
