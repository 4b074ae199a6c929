import type { Body } from '../../../hosts/node-api/message.js';
import type { NodeContext } from '../../../hosts/node-api/program.js';
import type { TwoPhaseCommit } from '../../common/paxos/two-phase-commit.js';
import { batchCommandOf, type MigrationBatch, type MigrationCommand } from './commands.js';
import type { MigratingStore } from './store.js';

/** The part of a migration that the leader of its target runs before it votes. */
export interface MigrationTarget {
  /** Requests the next batch, or prepares the migration if all are staged and its accounts are unlocked. */
  advance(command: MigrationCommand): void;
  /** Proposes a batch if it is the next one. */
  receive(command: MigrationCommand, batch: MigrationBatch): void;
  /** Repeats the requests for batches while any migration is staged but not prepared. */
  startResendTimer(): void;
}

export function createMigrationTarget(
  node: NodeContext,
  resendMs: number,
  store: MigratingStore,
  commit: TwoPhaseCommit<Body>,
): MigrationTarget {
  let isTimerRunning = false;

  const nextBatchOf = ({ tx }: MigrationCommand) => (store.staged.get(tx)?.length ?? 0) + 1;

  function advance(command: MigrationCommand, recipients: readonly string[] = [commit.otherLeaderOf(command)]): void {
    const batch = nextBatchOf(command);
    const of = store.staged.get(command.tx)?.[0]?.of ?? 1;
    if (batch > of) commit.begin(command);
    else for (const recipient of recipients) node.send(recipient, { type: 'MIGRATE-FETCH', command, batch });
  }

  /** A new leader of the source does not resend old decisions. The repeated request is how the target learns of them. */
  function startResendTimer(): void {
    if (isTimerRunning || store.staged.size === 0) return;
    isTimerRunning = true;
    node.after(resendMs, () => {
      isTimerRunning = false;
      if (!commit.log.isServing) return;
      for (const [tx, [first]] of store.staged)
        if (commit.outcome(tx) === undefined) advance(first!.migration, commit.otherNodesOf(first!.migration));
      startResendTimer();
    });
  }

  return {
    advance,
    startResendTimer,
    receive(command, batch) {
      if (batch.batch === nextBatchOf(command)) commit.log.propose(batchCommandOf(command, batch), []);
    },
  };
}
