import { CLUSTER_BANK_CONFIG_SCHEMA, type ClusterBankConfig } from '../common/cluster/config.js';

/** The configuration that a node of paxos-bank receives in `init`. */
export interface PaxosBankConfig extends ClusterBankConfig {
  /** Maximum number of accounts in one batch of a migration. Present only if the scenario sets it. */
  migrationBatch?: number;
  /** How long a transfer waits for its locks. Present only if the scenario sets it. */
  lockWaitMs?: number;
}

export const DEFAULT_MIGRATION_BATCH = 100;
/** Maximum number of accounts in one migration. One log entry names them all. */
export const MAX_MIGRATION_ACCOUNTS = 1000;

/** JSON Schema of `config` in a scenario. */
export const PAXOS_BANK_CONFIG_SCHEMA = {
  ...CLUSTER_BANK_CONFIG_SCHEMA,
  properties: {
    ...CLUSTER_BANK_CONFIG_SCHEMA.properties,
    lockWaitMs: {
      description: 'How long a transfer waits for its locks, in milliseconds.',
      type: 'integer',
      minimum: 0,
      // A transfer may wait in both clusters, and its client gives up after 3 s.
      maximum: 1000,
      default: 0,
    },
    migrationBatch: {
      description: 'Maximum number of accounts in one batch of a migration.',
      type: 'integer',
      minimum: 1,
      maximum: MAX_MIGRATION_ACCOUNTS,
      default: DEFAULT_MIGRATION_BATCH,
    },
  },
};
