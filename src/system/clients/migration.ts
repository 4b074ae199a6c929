import type { ClientOperation } from './operation.js';

/** What a node lists under `features` in `init_ok` if it can migrate accounts. */
export const MIGRATION_FEATURE = 'migration';

/** The most accounts that the harness puts into one migration. */
export const MAX_ACCOUNTS_PER_MIGRATION = 500;

/** The arguments of the operation that a spec names under `migration`. */
export interface MigrationArguments extends Record<string, unknown> {
  accounts: string[];
  from: string;
  to: string;
}

/** Returns a system's operation for migrating accounts, if it has one. */
export function findMigrationOperation(
  operations: Readonly<Record<string, ClientOperation>>,
): { name: string; operation: ClientOperation } | undefined {
  const name = Object.keys(operations).find((one) => operations[one]!.feature === MIGRATION_FEATURE);
  return name === undefined ? undefined : { name, operation: operations[name]! };
}
