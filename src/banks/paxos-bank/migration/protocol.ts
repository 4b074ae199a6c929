import type { Body } from '../../../hosts/node-api/message.js';
import type { Handlers, NodeContext } from '../../../hosts/node-api/program.js';
import type { ClusterAccounts, TransferCommand } from '../../common/cluster/accounts.js';
import type { LogCommand } from '../../common/paxos/accept-log.js';
import type { CommitExtension, CrossClusterCommand, TwoPhaseCommit } from '../../common/paxos/two-phase-commit.js';
import type { PaxosBankConfig } from '../config.js';
import { type BatchCommand, isMigrationCommand, type MigrationBatch, type MigrationCommand } from './commands.js';
import { type AccountPlacement, createPlacementHints } from './placement.js';
import { createMigrationSource, type MigrationSource } from './source.js';
import type { MigratingStore } from './store.js';
import { createMigrationTarget } from './target.js';

/**
 * Live migration. A migration is a two-phase commit that its source coordinates. The source prepares by freezing the
 * accounts, and the target fetches and stages copies of them before it prepares and votes.
 */
export interface MigrationProtocol extends Pick<MigrationSource, 'enqueue'> {
  extension: CommitExtension<Body>;
  /** Returns the cluster that probably owns an account. */
  ownerOf(account: string): string;
  /** Whether an account is about to leave this cluster or to arrive. A transfer must not start on it. */
  isMoving(account: string): boolean;
  /** Whether this node knows of any migration of an account that its cluster does not own. */
  hasMoved(account: string): boolean;
  /** Returns the field of an error reply that names an account's new owner, if this node knows one. */
  redirectFor(account: string): { owners?: Record<string, string> };
  /** Call this whenever the node has executed an entry or a decision that has a result. */
  onResult(command: LogCommand, result: Body): void;
  handlers: Handlers;
}

/** The messages of two-phase commit. For a migration they start with MIGRATE- instead of 2PC-. */
const COMMIT_STEPS = ['PREPARE', 'PREPARED', 'COMMIT', 'ABORT', 'ACK'];

export function createMigrationProtocol(
  node: NodeContext,
  config: PaxosBankConfig,
  accounts: ClusterAccounts,
  store: MigratingStore,
  commit: TwoPhaseCommit<Body>,
): MigrationProtocol {
  const placement = createPlacementHints(config, accounts);
  const source = createMigrationSource(node, config, store, commit);
  const target = createMigrationTarget(node, config.patienceMs, store, commit);
  /** Requests for a vote whose receiver is about to arrive, by tx. */
  const deferredVotes = new Map<string, CrossClusterCommand>();
  let isRetryScheduled = false;

  /** Only a prepared migration locks an account that this cluster does not own for longer than one entry. */
  const isArriving = (account: string) =>
    !accounts.owns(account) &&
    (!commit.log.areUnlocked([account]) || placement.find(account).cluster === accounts.cluster);
  const isLeaving = (account: string) => store.isFrozen(account) || source.isReserved(account);

  function admitTransfer(command: CrossClusterCommand): boolean {
    const { to } = command as CrossClusterCommand & TransferCommand;
    if (accounts.owns(to) && !isLeaving(to)) return true;
    // The source may have acknowledged the migration already, and then the transfer should succeed.
    if (isArriving(to)) deferredVotes.set(command.tx, command);
    else node.send(commit.otherLeaderOf(command), { type: '2PC-DECLINE', command, placements: [placement.find(to)] });
    return false;
  }

  /** Retries what was waiting for a lock. It runs from a timer, because the log releases locks after `onResult`. */
  function retryBlocked(): void {
    isRetryScheduled = false;
    source.startUnblocked();
    const commands = [...deferredVotes.values()];
    deferredVotes.clear();
    for (const command of commands) commit.handlePrepare(command);
  }

  /** Tells the other clusters the new owner, so that their next transfer to each account finds it. */
  function announce({ accounts: moved, clusters }: MigrationCommand): void {
    const placements = moved!.map(placement.find);
    for (const [name, { nodes }] of Object.entries(config.groups))
      if (!clusters.includes(name)) for (const id of nodes) node.send(id, { type: 'MIGRATE-NOTICE', placements });
  }

  const learn = (body: Body) => placement.learn(body.placements as AccountPlacement[]);

  return {
    enqueue: source.enqueue,
    ownerOf: (account) => placement.find(account).cluster,
    isMoving: (account) => isLeaving(account) || isArriving(account),
    hasMoved: (account) => placement.find(account).epoch > 0 || isArriving(account),
    redirectFor(account) {
      const { cluster, epoch } = placement.find(account);
      return epoch === 0 || cluster === accounts.cluster || isArriving(account)
        ? {}
        : { owners: { [account]: cluster } };
    },
    onResult(command, result) {
      if (isMigrationCommand(command)) source.forget(command.tx);
      if (!commit.log.isServing) return;
      if (result.type === 'migrate_ok' && command.accounts !== undefined) announce(command as MigrationCommand);
      if (command.kind === 'batch' && store.staged.has((command as BatchCommand).migration.tx)) {
        target.advance((command as BatchCommand).migration);
        target.startResendTimer();
      }
      if (isRetryScheduled || (!source.hasQueue() && deferredVotes.size === 0)) return;
      isRetryScheduled = true;
      node.after(0, retryBlocked);
    },
    extension: {
      encode(body) {
        if (!isMigrationCommand(body.command)) return body;
        const { tx, kind, clusters } = body.command;
        return { type: body.type.replace('2PC-', 'MIGRATE-'), command: { tx, kind, clusters } };
      },
      preparesFirst: isMigrationCommand,
      admit(command) {
        if (!isMigrationCommand(command)) return admitTransfer(command);
        target.advance(command);
        return false;
      },
      inheritedOutcome: store.outcomes.inherited,
      onServing: target.startResendTimer,
    },
    handlers: {
      ...Object.fromEntries(COMMIT_STEPS.map((step) => [`MIGRATE-${step}`, commit.handlers[`2PC-${step}`]!])),
      'MIGRATE-FETCH': commit.leaderHandler((command, state, _share, { batch }) => {
        if (state === 'prepared') source.sendBatch(command as MigrationCommand, batch as number);
        else if (state === 'abort') node.send(commit.otherLeaderOf(command), { type: 'MIGRATE-ABORT', command });
      }),
      'MIGRATE-BATCH': commit.leaderHandler((command, state, _share, body) => {
        if (state === undefined) target.receive(command as MigrationCommand, body as Body & MigrationBatch);
      }),
      'MIGRATE-NOTICE': ({ body }) => learn(body),
      '2PC-DECLINE': commit.leaderHandler((command, _state, _share, body) => {
        learn(body);
        commit.abort(command);
      }),
    },
  };
}
