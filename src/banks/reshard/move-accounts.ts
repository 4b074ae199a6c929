import { MAX_ACCOUNTS_PER_MIGRATION, type MigrationArguments } from '../../system/clients/migration.js';
import type { PlacementMap } from '../../system/clients/placement.js';

export interface RequestedMove {
  account: string;
  to: string;
}

export interface MovePorts {
  /** Must reflect a migration's result, and any owners that its replies named, by the time the migration is done. */
  placement: Pick<PlacementMap, 'ownerOf'>;
  /** Performs one migration and reports whether it was acknowledged. */
  migrate(migration: MigrationArguments, done: (isMoved: boolean) => void): void;
  /** Calls `then` after `ns` nanoseconds. */
  wait(ns: number, then: () => void): void;
}

/** The mover gives up on an account after this many migrations of it have failed or timed out. */
const MAX_ROUNDS = 4;
/** Leaves time for an election, or for a migration that timed out to finish. */
const PAUSE_BETWEEN_ROUNDS_NS = 250e6;

/**
 * Moves accounts from wherever they are, one migration at a time. Calls `done` with the moves that it gave up on.
 *
 * Each round groups the remaining accounts anew. If a migration took effect but its reply was lost, the source refuses
 * the next one and names the new owner, and those accounts drop out.
 */
export function moveAccounts(
  moves: readonly RequestedMove[],
  { placement, migrate, wait }: MovePorts,
  done: (unmoved: RequestedMove[]) => void,
): void {
  const isPending = ({ account, to }: RequestedMove) => placement.ownerOf(account) !== to;

  function runRound(round: number, pending: readonly RequestedMove[]): void {
    const migrations = groupIntoMigrations(pending, placement);
    const failed: RequestedMove[] = [];

    function runNext(): void {
      const migration = migrations.shift();
      if (migration === undefined) return finishRound(round, failed.filter(isPending));
      migrate(migration, (isMoved) => {
        if (!isMoved) failed.push(...migration.accounts.map((account) => ({ account, to: migration.to })));
        runNext();
      });
    }
    runNext();
  }

  function finishRound(round: number, unmoved: RequestedMove[]): void {
    if (unmoved.length === 0 || round === MAX_ROUNDS) done(unmoved);
    else wait(PAUSE_BETWEEN_ROUNDS_NS, () => runRound(round + 1, unmoved.filter(isPending)));
  }

  runRound(1, moves.filter(isPending));
}

/** Groups moves by source and target, and splits groups that are too large for one migration. */
function groupIntoMigrations(moves: readonly RequestedMove[], placement: MovePorts['placement']): MigrationArguments[] {
  const migrations: MigrationArguments[] = [];
  const latestByRoute = new Map<string, MigrationArguments>();
  for (const { account, to } of moves) {
    const from = placement.ownerOf(account)!;
    const route = `${from} ${to}`;
    let migration = latestByRoute.get(route);
    if (migration === undefined || migration.accounts.length === MAX_ACCOUNTS_PER_MIGRATION) {
      migration = { accounts: [], from, to };
      latestByRoute.set(route, migration);
      migrations.push(migration);
    }
    migration.accounts.push(account);
  }
  return migrations;
}
