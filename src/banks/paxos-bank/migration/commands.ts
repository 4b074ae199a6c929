import type { EventFields } from '../../../hosts/node-api/message.js';
import { type ClusterBankConfig, createClusterLookup } from '../../common/cluster/config.js';
import type { LogCommand } from '../../common/paxos/accept-log.js';
import type { CrossClusterCommand } from '../../common/paxos/two-phase-commit.js';
import { MAX_MIGRATION_ACCOUNTS } from '../config.js';
import type { MovedOutcome } from './outcomes.js';

/** A migration as the client requested it. */
export interface MigrateRequest {
  tx: string;
  accounts: string[];
  from: string;
  to: string;
}

/** A migration as a transaction between its source, which coordinates it, and its target. */
export interface MigrationCommand extends CrossClusterCommand {
  kind: 'migration';
  /** Only in the source's log. The target learns the accounts from the batches. */
  accounts?: readonly string[];
}

/** The state of a frozen account. `epoch` counts its moves, including the one in progress. */
export interface AccountCopy {
  account: string;
  version: number;
  balance: number;
  epoch: number;
}

/** Part `batch` (from 1) of the `of` parts of the data that a migration moves. */
export interface MigrationBatch {
  batch: number;
  of: number;
  copies: readonly AccountCopy[];
  outcomes: readonly MovedOutcome[];
}

/** The entry in the target's log that stages a batch. */
export interface BatchCommand extends LogCommand, MigrationBatch {
  kind: 'batch';
  migration: MigrationCommand;
}

export function isMigrationCommand(command: LogCommand): command is MigrationCommand {
  return command.kind === 'migration';
}

export function migrationCommandOf({ tx, accounts, from, to }: MigrateRequest): MigrationCommand {
  return { tx, kind: 'migration', clusters: [from, to], accounts };
}

export function batchCommandOf(
  migration: MigrationCommand,
  { batch, of, copies, outcomes }: MigrationBatch,
): BatchCommand {
  return { tx: `${migration.tx}/${batch}`, kind: 'batch', migration, batch, of, copies, outcomes };
}

/** Validates a `migrate` request to a node of `cluster`. Returns the error text, or undefined if it is valid. */
export function checkMigrateRequest(
  { tx, accounts, from, to }: EventFields,
  cluster: string,
  config: ClusterBankConfig,
): string | undefined {
  if (typeof tx !== 'string' || tx === '') return 'a migration requires a tx';
  if (from !== cluster) return `the migration is from ${from}, but this node is in ${cluster}`;
  if (typeof to !== 'string' || !Object.hasOwn(config.groups, to)) return `there is no cluster ${to}`;
  if (to === from) return 'the source and the target must be different clusters';
  if (!Array.isArray(accounts) || accounts.length === 0 || accounts.length > MAX_MIGRATION_ACCOUNTS)
    return `a migration must have between 1 and ${MAX_MIGRATION_ACCOUNTS} accounts`;
  const clusterOf = createClusterLookup(config);
  const unknown = accounts.findIndex((account) => typeof account !== 'string' || clusterOf(account) === undefined);
  if (unknown >= 0) return `there is no account ${JSON.stringify(accounts[unknown])}`;
  return new Set(accounts).size < accounts.length ? 'a migration must not name an account twice' : undefined;
}
