import { holdersOf } from '../../history/groups.js';
import { MIGRATION_FEATURE, type MigrationArguments } from '../../system/clients/migration.js';
import { accountsInArguments } from '../../system/clients/operation.js';
import type { OperationRequest } from '../../system/clients/session.js';
import { hasAdminClient } from '../header.js';
import type { RunContext } from './run-context.js';

/** Follows the migrations among a run's operations, whichever client performs them. */
export interface MigrationTracker {
  /** The accounts of each transfer that has been invoked. It is kept only in a run that may need it for a plan. */
  readonly transfers: readonly (readonly string[])[];
  /** Returns the accounts that any migration has named. */
  accounts(): string[];
  onInvoke(request: OperationRequest): void;
  onSuccess(client: string, request: OperationRequest): void;
  /** Returns the nodes that may know the outcome of an operation. */
  nodesInvolved(request: OperationRequest): readonly string[];
}

export function createMigrationTracker({ scenario, header, placement }: RunContext): MigrationTracker {
  const initial = holdersOf(header);
  /** The targets of all migrations of each account. One that was not acknowledged may still have taken effect. */
  const targets = new Map<string, Set<string>>();
  const transfers: string[][] = [];
  const mayPlan = hasAdminClient(scenario);
  const nodesOf = (cluster: string) => placement.latest.nodesOf(cluster) ?? [];

  function possibleHolders(account: string): readonly string[] {
    const first = initial.nodes[initial.ofAccount(account)] ?? header.nodes;
    return [...first, ...[...(targets.get(account) ?? [])].flatMap(nodesOf)];
  }

  return {
    transfers,
    accounts: () => [...targets.keys()],
    onInvoke(request) {
      const migration = migrationIn(request);
      if (migration !== undefined) {
        for (const account of migration.accounts)
          targets.set(account, (targets.get(account) ?? new Set<string>()).add(migration.to));
      } else if (mayPlan) {
        const accounts = accountsInArguments(request.operation, request.arguments);
        if (accounts.length > 1) transfers.push(accounts);
      }
    },
    onSuccess(client, request) {
      const migration = migrationIn(request);
      if (migration === undefined) return;
      for (const account of migration.accounts) placement.of(client).learn(account, migration.to);
    },
    nodesInvolved(request) {
      const migration = migrationIn(request);
      if (migration !== undefined) return [...new Set([migration.from, migration.to].flatMap(nodesOf))];
      const accounts = accountsInArguments(request.operation, request.arguments);
      return accounts.length === 0 ? header.nodes : [...new Set(accounts.flatMap(possibleHolders))];
    },
  };
}

function migrationIn({ operation, arguments: args }: OperationRequest): MigrationArguments | undefined {
  return operation.feature === MIGRATION_FEATURE ? (args as MigrationArguments) : undefined;
}
