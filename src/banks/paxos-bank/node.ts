import { displayNameOfAccount } from '../../history/account-names.js';
import { errorBody } from '../../hosts/node-api/errors.js';
import type { Body, Message } from '../../hosts/node-api/message.js';
import type { Handlers, NodeProgram } from '../../hosts/node-api/program.js';
import { MIGRATION_FEATURE } from '../../system/clients/migration.js';
import { createClusterAccounts, type TransferCommand } from '../common/cluster/accounts.js';
import { createClusterLookup, createRequestValidator } from '../common/cluster/config.js';
import { createFinalReadHandlers } from '../common/cluster/final-read-handlers.js';
import type { LogCommand } from '../common/paxos/accept-log.js';
import type { TransactionStore } from '../common/paxos/participant.js';
import { type CrossClusterCommand, createTwoPhaseCommit } from '../common/paxos/two-phase-commit.js';
import type { PaxosBankConfig } from './config.js';
import { createLockWaits } from './lock-waits.js';
import { checkMigrateRequest, type MigrateRequest, migrationCommandOf } from './migration/commands.js';
import { createMigrationProtocol, type MigrationProtocol } from './migration/protocol.js';
import { createMigratingStore } from './migration/store.js';
import type { PaxosBankReadMode } from './operations.js';

/** The coordinator aborts after this many requests for a vote. */
const MAX_PREPARE_ATTEMPTS = 10;

const READ_MODES: readonly PaxosBankReadMode[] = ['leader', 'linearizable', 'eventual', 'own-writes'];

/** A client's request. `forwardedBy` is the follower that forwarded it, if any. */
interface ClientRequest extends Message {
  forwardedBy?: string;
}

/** The reference node of paxos-bank: one replica of its cluster's accounts. */
export const program: NodeProgram<PaxosBankConfig> = (node, config) => {
  const clusters = Object.fromEntries(Object.entries(config.groups).map(([name, { nodes }]) => [name, nodes]));
  const clusterOf = createClusterLookup(config);
  const validator = createRequestValidator(node.id, config);
  /** Requests that are waiting for the result of a transfer or migration, by tx. A client that retries has several. */
  const waiting = new Map<string, ClientRequest[]>();
  const nameOf = (account: string) => displayNameOfAccount(config, account);
  /** Requests that this node has forwarded to a leader, as "client msg_id". */
  const forwarded = new Set<string>();
  /** Reads that are waiting for an account to be unlocked. */
  let blockedReads: (() => void)[] = [];

  const accounts = createClusterAccounts(node, config);
  const state = createMigratingStore(node, accounts);
  const store: TransactionStore<Body> = {
    ...state,
    execute: (command) => replyToWaiting(command, state.execute(command)),
    commit: (command, share) => replyToWaiting(command, state.commit(command, share)),
    abort: (command) => replyToWaiting(command, state.abort(command)),
    refuse: (command) => replyToWaiting(command, state.refuse(command)),
  };
  const { heartbeatMs, patienceMs, checkpointEvery } = config;
  const { lockWaitMs = 0 } = config;
  const lockWaits = createLockWaits(lockWaitMs, {
    after: node.after,
    isLocked: (account) => !log.areUnlocked([account]),
    hasBegun: (tx) => log.isInProgress(tx) || outcome(tx) !== undefined,
  });
  /** Undefined while the log recovers from disk. */
  let migration!: MigrationProtocol;
  const { log, outcome, begin, refuse, handlePrepare, handlers } = createTwoPhaseCommit(
    node,
    {
      clusters,
      heartbeatMs,
      patienceMs,
      checkpointEvery,
      resendMs: patienceMs,
      maxPrepareAttempts: MAX_PREPARE_ATTEMPTS,
    },
    store,
    (commit) => {
      migration = createMigrationProtocol(node, config, accounts, state, commit);
      return {
        ...migration.extension,
        admit: (command) => migration.extension.admit(command) && lockReceiver(command),
      };
    },
  );

  function lockReceiver(command: CrossClusterCommand): boolean {
    const status = lockWaits.acquire(command.tx, accounts.keys(command), () => handlePrepare(command));
    if (status === 'expired') refuse(command);
    return status === 'ready';
  }

  function replyToWaiting(command: LogCommand, result: Body): Body {
    const { tx, clusters } = command as TransferCommand;
    // A request may have waited here since before its account moved away. A participant has only half of the result.
    if (clusters?.[1] !== accounts.cluster) for (const request of waiting.get(tx) ?? []) reply(request, result);
    migration?.onResult(command, result);
    lockWaits.wake();
    waiting.delete(tx);
    const reads = blockedReads;
    blockedReads = [];
    for (const read of reads) read();
    return result;
  }

  /** Replies to the client, through the forwarding node if there was one. */
  function reply({ forwardedBy, src, body }: ClientRequest, result: Body): void {
    if (forwardedBy === undefined) node.reply({ src, dest: node.id, body }, result);
    else node.send(forwardedBy, { type: 'ANSWER', to: src, answers: body.msg_id, answer: result });
  }

  /** Wraps a handler so that it runs only on the serving leader. A follower forwards the request instead. */
  function onLeader(serve: (request: ClientRequest) => void): (request: ClientRequest) => void {
    return (request) => {
      const { forwardedBy, src, body } = request;
      if (log.isServing) serve(request);
      else if (forwardedBy === undefined && log.leader !== undefined && log.leader !== node.id) {
        forwarded.add(`${src} ${body.msg_id}`);
        node.send(log.leader, { type: 'FORWARD', from: src, question: body });
      } else {
        const error = errorBody('temporarilyUnavailable', `${node.id} knows of no leader in its cluster`);
        reply(request, { ...error, ...migration.redirectFor(String(body.account ?? body.from)) });
      }
    };
  }

  /** Replies to a request for an account that this cluster does not own. */
  function redirect(request: ClientRequest, account: string, isConfirmed = false): void {
    const error = errorBody('temporarilyUnavailable', `account ${nameOf(account)} has moved or is moving`);
    if (migration.hasMoved(account)) reply(request, { ...error, ...migration.redirectFor(account) });
    else if (isConfirmed) reply(request, errorBody('malformedRequest', validator.checkAccount(account)!));
    // Error 12 is final, and a deposed leader may not know that the account has moved here.
    else log.confirmLeadership(() => redirect(request, account, true));
  }

  const transfer = onLeader((request) => {
    const { tx, from, to, amount } = request.body as Body & TransferCommand;
    if (!accounts.owns(from)) return redirect(request, from);
    const earlierResult = state.outcomes.replyTo(tx, outcome(tx));
    if (earlierResult !== undefined) return reply(request, earlierResult);
    const moving = log.isInProgress(tx) ? undefined : [from, to].find(migration.isMoving);
    if (moving !== undefined) return reply(request, errorBody('txnConflict', `account ${nameOf(moving)} is moving`));
    const pair = [accounts.cluster, migration.ownerOf(to)] as const;
    const clusters = pair[0] === pair[1] ? {} : { clusters: pair };
    const locks = lockWaits.acquire(tx, accounts.keys({ tx, from, to, ...clusters }), () => transfer(request));
    if (locks === 'expired') reply(request, errorBody('txnConflict', `an account stayed locked for ${lockWaitMs} ms`));
    if (locks !== 'ready') return;
    waiting.set(tx, [...(waiting.get(tx) ?? []), request]);
    if (begin({ tx, from, to, amount, ...clusters })) return;
    waiting.delete(tx);
    reply(request, errorBody('txnConflict', `another transfer has locked account ${nameOf(from)} or ${nameOf(to)}`));
  });

  const migrate = onLeader((request) => {
    const command = migrationCommandOf(request.body as Body & MigrateRequest);
    const earlierResult = outcome(command.tx)?.result;
    if (earlierResult !== undefined) return reply(request, earlierResult);
    waiting.set(command.tx, [...(waiting.get(command.tx) ?? []), request]);
    migration.enqueue(command, () => {
      waiting.set(
        command.tx,
        (waiting.get(command.tx) ?? []).filter((other) => other !== request),
      );
      reply(request, errorBody('txnConflict', `an account of migration ${command.tx} is still locked`));
    });
  });

  const readAtLeader = onLeader((request) => {
    const { account, read } = request.body as unknown as { account: string; read: PaxosBankReadMode };
    if (read === 'leader') return replyWithBalance(request, account);
    const readWhenUnlocked = (): void => {
      // The other cluster may already have committed and acknowledged a transfer that is only prepared here.
      // Likewise, a frozen account may already belong to the target of its migration.
      if (accounts.held().some((hold) => hold.account === account) || state.isFrozen(account))
        blockedReads.push(readWhenUnlocked);
      else replyWithBalance(request, account);
    };
    log.confirmLeadership(readWhenUnlocked);
  });

  function replyWithBalance(request: ClientRequest, account: string): void {
    if (!accounts.owns(account)) return redirect(request, account);
    const result = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
    // Sync first, so that a read after a restart cannot return an older balance than this one.
    log.whenDurable(() => reply(request, result));
  }

  function checkRequest(body: Body): string | undefined {
    if (body.type === 'transfer') return validator.checkTransfer(body);
    if (body.type === 'migrate') return checkMigrateRequest(body, accounts.cluster, config);
    if (clusterOf(String(body.account)) === undefined) return validator.checkAccount(body.account);
    return validator.checkRead(body, READ_MODES);
  }

  function handleRequest(request: ClientRequest): void {
    const { type, account, read, since } = request.body as Body & {
      account: string;
      read: PaxosBankReadMode;
      since?: number;
    };
    const problem = checkRequest(request.body);
    if (problem !== undefined) reply(request, errorBody('malformedRequest', problem));
    else if (type === 'transfer') transfer(request);
    else if (type === 'migrate') migrate(request);
    // A follower may not know yet that the account has moved here, so it leaves redirects to the leader.
    else if (!accounts.owns(account)) readAtLeader(request);
    else if (read === 'eventual' || (read === 'own-writes' && accounts.read(account).version >= since!))
      replyWithBalance(request, account);
    else readAtLeader(request);
  }

  return {
    ...handlers,
    ...migration.handlers,
    migrate: handleRequest,
    transfer: handleRequest,
    balance: handleRequest,
    FORWARD({ src, body }) {
      const { from, question } = body as Body & { from: string; question: Body };
      const handle = () => handleRequest({ src: from, dest: node.id, body: question, forwardedBy: src });
      if (question.type === 'balance') handle();
      // Ignore duplicates, even after a restart: one copy must not be proposed if another is rejected.
      else if (log.recordRequest(from, question.msg_id!)) log.whenDurable(handle);
    },
    ANSWER({ body }) {
      const { to, answers, answer } = body as Body & { to: string; answers: number; answer: Body };
      // Ignore a duplicate, and a reply to a request that an earlier incarnation forwarded.
      if (forwarded.delete(`${to} ${answers}`))
        node.reply({ src: to, dest: node.id, body: { type: '', msg_id: answers } }, answer);
    },
    ...createFinalReadHandlers(node, accounts, outcome),
  } satisfies Handlers;
};

program.features = [MIGRATION_FEATURE];
