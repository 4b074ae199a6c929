import type { Body } from '../../../hosts/node-api/message.js';
import type { NodeContext } from '../../../hosts/node-api/program.js';
import type { TwoPhaseCommit } from '../../common/paxos/two-phase-commit.js';
import { DEFAULT_MIGRATION_BATCH, type PaxosBankConfig } from '../config.js';
import type { MigrationBatch, MigrationCommand } from './commands.js';
import type { MigratingStore } from './store.js';

/** Bounds the size of a batch, however many transfers its accounts have had. */
const MAX_OUTCOMES_PER_BATCH = 250;
/** How many times `patienceMs` a migration waits for its accounts before its client has to retry. */
const MAX_WAIT_TICKS = 10;

/** The part of a migration that the leader of its source runs, besides coordinating two-phase commit. */
export interface MigrationSource {
  /** Starts a migration once its accounts are unlocked. Calls `onTimeout` instead if that takes too long. */
  enqueue(command: MigrationCommand, onTimeout: () => void): void;
  /** Whether any migration is waiting to freeze its accounts. */
  hasQueue(): boolean;
  /** Whether a migration is waiting to freeze the account. New transfers must not lock it, or they could starve it. */
  isReserved(account: string): boolean;
  /** Starts the waiting migrations whose accounts are unlocked, oldest first. */
  startUnblocked(): void;
  /** Sends the target a batch of a migration that is frozen. */
  sendBatch(command: MigrationCommand, batch: number): void;
  /** Forgets a migration that has been decided. */
  forget(tx: string): void;
}

/** A migration that has not frozen its accounts yet. */
interface QueuedMigration {
  command: MigrationCommand;
  accounts: ReadonlySet<string>;
  /** Emptied when the migration is proposed. Its requests must not fail after that, because it may still be chosen. */
  onTimeouts: (() => void)[];
}

export function createMigrationSource(
  node: NodeContext,
  { patienceMs, migrationBatch = DEFAULT_MIGRATION_BATCH }: PaxosBankConfig,
  store: MigratingStore,
  commit: TwoPhaseCommit<Body>,
): MigrationSource {
  const queue = new Map<string, QueuedMigration>();
  /** The batches of each migration that this node is sending, and the highest one that the target has requested. */
  const sending = new Map<string, { batches: MigrationBatch[]; requested: number }>();

  function startUnblocked(): void {
    for (const [tx, queued] of queue) {
      if (commit.outcome(tx) !== undefined) queue.delete(tx);
      else if (commit.log.isServing && commit.begin(queued.command)) queued.onTimeouts = [];
    }
  }

  function enqueue(command: MigrationCommand, onTimeout: () => void): void {
    const { tx } = command;
    const queued = queue.get(tx) ?? { command, accounts: new Set(command.accounts), onTimeouts: [] };
    if (!queue.has(tx))
      node.after(MAX_WAIT_TICKS * patienceMs, () => {
        if (queue.delete(tx) && commit.outcome(tx) === undefined) for (const action of queued.onTimeouts) action();
      });
    queue.set(tx, queued);
    queued.onTimeouts.push(onTimeout);
    startUnblocked();
  }

  /** Every leader computes the same batches, so a new one can continue where the last one stopped. */
  function splitIntoBatches(tx: string): MigrationBatch[] {
    const frozen = store.frozen.get(tx)!;
    const copies = frozen.map(({ copy }) => copy);
    const outcomes = frozen.flatMap(({ copy: { account }, transfers }) =>
      transfers.map((transfer) => store.outcomes.toMoved(account, transfer, commit.outcome(transfer)!)),
    );
    const of = Math.ceil(Math.max(copies.length / migrationBatch, outcomes.length / MAX_OUTCOMES_PER_BATCH));
    return Array.from({ length: of }, (_, i) => ({
      batch: i + 1,
      of,
      copies: copies.slice(i * migrationBatch, (i + 1) * migrationBatch),
      outcomes: outcomes.slice(i * MAX_OUTCOMES_PER_BATCH, (i + 1) * MAX_OUTCOMES_PER_BATCH),
    }));
  }

  return {
    startUnblocked,
    hasQueue: () => queue.size > 0,
    enqueue,
    isReserved: (account) =>
      queue.size > 0 && [...queue].some(([tx, { accounts }]) => accounts.has(account) && !commit.outcome(tx)),
    sendBatch(command, batch) {
      const { tx } = command;
      const progress = sending.get(tx) ?? { batches: splitIntoBatches(tx), requested: 0 };
      sending.set(tx, progress);
      if (batch > progress.requested) commit.restartTimeout(tx);
      progress.requested = Math.max(progress.requested, batch);
      node.send(commit.otherLeaderOf(command), { type: 'MIGRATE-BATCH', command, ...progress.batches[batch - 1]! });
    },
    forget: (tx) => void sending.delete(tx),
  };
}
