/**
 * Finds where a transaction stopped in two-phase commit over Paxos. Each cluster logs an entry, whose execution locks the accounts
 * (`hold`), and then a decision, which applies the change (`post`) or drops it (`release`). A tally holds the votes for one value
 * in one slot and ballot. Its `chosen` is an event or undefined, so `chosen! < end` is false if there was never a quorum.
 */

import { formatAccount } from '../../src/history/account-names.js';
import type { History } from '../../src/history/history.js';
import { type Explanation, step } from '../base/findings.js';
import { formatTimes } from '../base/format-times.js';
import { formatBallot, quorumStep, type VoteTally } from '../engines/paxos/state.js';
import {
  lockHeldAt,
  type PaxosTrace,
  paxosTraceOf,
  proposalRowOf,
  proposalStep,
  transactionNamedBy,
} from '../engines/paxos/trace.js';
import { involvedGroupsOf } from '../evidence/bank/transfer-groups.js';
import { type TransferRequest, transferRequestsOf } from '../evidence/bank/transfer-requests.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import {
  freezeHeldAt,
  type MigrationEvent,
  migrationStep,
  observedMigrationsOf,
} from '../evidence/protocols/migrations.js';
import { formatPaxosValue, isLowerBallot } from '../evidence/protocols/paxos-fields.js';
import {
  type CommitAction,
  type CrossClusterTransaction,
  commitActionStep,
  crossClusterTransactionsOf,
  firstCommitAction,
} from '../evidence/protocols/two-phase-commit.js';
import { ownershipTimelineOf } from '../evidence/replicas/ownership.js';
import { extendCause } from './extend-cause.js';

/** A transfer or a migration. A migration also has an entry and a decision in the logs of both its clusters. */
type TracedRequest = Pick<TransferRequest, 'tx' | 'row'> & { accounts: readonly string[]; groups: readonly number[] };

/** How far one cluster's part of a transaction had progressed before the event `end`. */
interface ClusterProgress {
  trace: PaxosTrace;
  request: TracedRequest;
  group: number;
  end: number;
  /** The most advanced tallies for the transaction's log entry and for its commit or abort decision. */
  entry: VoteTally | undefined;
  decision: VoteTally | undefined;
  /** The transaction's two-phase commit actions, in all clusters. */
  actions: readonly CommitAction[];
}

/**
 * The stages at which a transaction can get stuck, in order. The earliest stuck stage in either cluster is the cause,
 * because the other cluster may only be waiting for it.
 */
const STAGES: readonly ((progress: ClusterProgress) => Explanation | undefined)[] = [
  (progress) => (progress.entry === undefined ? notProposed(progress) : undefined),
  (progress) => notChosen(progress, progress.entry),
  (progress) => notExecuted(progress, progress.entry),
  decidedInWrongSlot,
  (progress) => notChosen(progress, progress.decision),
  (progress) => notExecuted(progress, progress.decision),
  decisionNotReceived,
  notDecided,
];

/** Explains where a transaction was stuck before the event `end`. Returns undefined if nothing shows that it was stuck. */
export function explainStuckTransaction(history: History, tx: string, end = history.length): Explanation | undefined {
  const trace = paxosTraceOf(history);
  const request = findRequest(history, tx);
  if (trace === undefined || request === undefined) return undefined;
  const { paxos } = trace;
  const { groups } = request;
  // If a leader does not report its own votes, it is unknown what was chosen.
  if (groups.some((group) => group < 0 || paxos.silentLeaders.has(group))) return undefined;
  const actions = (crossClusterTransactionsOf(history).get(request.tx)?.actions ?? []).filter(({ row }) => row < end);
  const clusters = groups.map((group): ClusterProgress => {
    const tallies = trace.talliesFor(group, request.tx).filter((tally) => proposalRowOf(tally) < end);
    const [entry, decision] = [true, false].map((isEntry) => {
      const all = tallies.filter(({ instance }) => (instance.phase === paxos.ordered) === isEntry);
      const executed = all.find((tally) => tally.chosen! < end && trace.executionsOf(group, tally.instance)[0] < end);
      return executed ?? all.find(({ chosen }) => chosen! < end) ?? all.at(-1);
    });
    return { trace, request, group, end, entry, decision, actions };
  });
  return STAGES.flatMap((stage) => clusters.map(stage)).find((cause) => cause !== undefined);
}

function findRequest(history: History, tx: string): TracedRequest | undefined {
  const transfer = transferRequestsOf(history).get(tx);
  if (transfer !== undefined)
    return {
      tx,
      row: transfer.row,
      accounts: [transfer.account, transfer.to],
      groups: involvedGroupsOf(history, transfer),
    };
  const migration = observedMigrationsOf(history).migrations.get(tx);
  return migration && { ...migration, accounts: [...migration.accounts], groups: [migration.source, migration.target] };
}

/**
 * Explains why a system did not settle, given the last send of its most repeated message. The cause is either a stuck
 * transaction (the one that the message names, or else the first one left prepared) or that the message goes to the wrong
 * node of another cluster.
 */
export function explainUnsettled(history: History, repeated: number, end: number): Explanation | undefined {
  const tx = repeated < 0 ? undefined : transactionNamedBy(history, repeated);
  const isOpen = (one: CrossClusterTransaction) =>
    one.clusters.some(
      (group) =>
        firstCommitAction(one, 'hold', group) &&
        !firstCommitAction(one, 'post', group) &&
        !firstCommitAction(one, 'release', group),
    );
  const stuck = tx ?? [...crossClusterTransactionsOf(history).values()].find(isOpen)?.tx;
  const trace = paxosTraceOf(history);
  const cause = stuck === undefined ? undefined : explainStuckTransaction(history, stuck, end);
  if (trace === undefined || cause !== undefined || tx === undefined) return cause;
  const group = trace.paxos.groupOf(recipientOf(history, repeated));
  const leader = trace.leaderAt(group, end);
  if (leader === undefined || leader.node === nodeAt(history, repeated)) return undefined;
  const isForLeader = (row: number) =>
    history.type[row] === history.type[repeated] && recipientOf(history, row) === leader.node;
  if (trace.sendsAbout(tx).some(isForLeader))
    return explainMisdirectedReply(trace, tx, leader.node, nodeAt(history, repeated));
  return [
    `the message was never sent to ${leader.node}, the leader of ${trace.paxos.formatCluster(group)}`,
    step(`${leader.node} becomes leader`, leader.row),
  ];
}

/** Detects a leader that keeps receiving a request but replies only to other nodes of the requester's cluster. */
function explainMisdirectedReply(
  trace: PaxosTrace,
  tx: string,
  leader: string,
  requester: string,
): Explanation | undefined {
  const { history, paxos } = trace;
  const isReply = (row: number) => paxos.groupOf(recipientOf(history, row)) === paxos.groupOf(requester);
  const replies = trace.sendsAbout(tx).filter((row) => nodeAt(history, row) === leader && isReply(row));
  const last = replies.at(-1);
  if (last === undefined || replies.some((row) => recipientOf(history, row) === requester)) return undefined;
  const reply = `its ${history.types[history.type[last]]} to ${recipientOf(history, last)}`;
  return [`${leader} sent ${reply} and never to ${requester}`, step(`${leader} sends ${reply}`, last)];
}

/** Explains what an operation was waiting for at the event `end`: its transaction or, for a read, the account's leader. */
export function explainWaitingOperation(history: History, operation: number, end: number): Explanation | undefined {
  const [clause, ...steps] = findBlocker(history, operation, end) ?? [];
  // The obstacle may have cleared after the client stopped waiting. In that case "never" needs a qualifier.
  const isFinal = clause === findBlocker(history, operation, history.length)?.[0];
  return clause === undefined ? undefined : [isFinal ? clause : `while the client waited, ${clause}`, ...steps];
}

function findBlocker(history: History, operation: number, end: number): Explanation | undefined {
  const { tx, account, accounts, amount } = clientOperationsOf(history).args(operation);
  if (amount !== undefined || accounts !== undefined) return explainStuckTransaction(history, String(tx), end);
  const trace = paxosTraceOf(history);
  const group = ownershipTimelineOf(history).ofAccount(String(account), end);
  if (trace === undefined || group < 0 || trace.paxos.silentLeaders.has(group)) return undefined;
  const leader = trace.leaderAt(group, end);
  if (leader === undefined) return [`${trace.paxos.formatCluster(group)} never elected a leader`];
  const { node, ballot, row } = leader;
  const lock = lockHeldAt(trace, node, String(account), end);
  if (lock !== undefined) {
    const held = `${node} had locked account ${formatAccount(history, account)} for ${lock.tx}`;
    return extendCause(
      explainStuckTransaction(history, lock.tx, end),
      held,
      step(`${node} locks account ${formatAccount(history, account)} for ${lock.tx}`, lock.row),
    );
  }
  const freeze = freezeHeldAt(history, node, String(account), end);
  if (freeze !== undefined) {
    const frozen = `${node} had frozen account ${formatAccount(history, account)} for migration ${freeze.tx}`;
    return extendCause(explainStuckTransaction(history, freeze.tx, end), frozen, migrationStep(history, freeze));
  }
  const isIdle = !trace.tallies.some((tally) => tally.ballot.key === ballot.key && proposalRowOf(tally) < end);
  return [
    `${node} was the leader and reported no lock on account ${formatAccount(history, account)} to wait for${isIdle ? ', but it had not yet proposed anything in its ballot' : ''}`,
    step(`${node} becomes leader`, row),
  ];
}

function notProposed(progress: ClusterProgress): Explanation | undefined {
  const { trace, request, group, end, actions } = progress;
  const { history, paxos } = trace;
  const sends = trace
    .sendsAbout(request.tx)
    .filter((row) => row < end && paxos.groupOf(recipientOf(history, row)) === group);
  // An aborted transaction no longer needs to be prepared.
  if (actions.some(({ kind }) => kind === 'abort')) return undefined;
  const rollback = observedMigrationsOf(history)
    .migrations.get(request.tx)
    ?.events.find((event) => event.kind === 'rollback' && event.row < end);
  if (rollback !== undefined) return rollbackNotLearned(progress, rollback, sends);
  const held = actions.find(({ kind }) => kind === 'hold');
  if (sends.length === 0)
    return held && [`${paxos.formatCluster(group)} was never asked to prepare ${request.tx}`, commitActionStep(held)];
  const { leader, cause } = traceDelivery(progress, sends);
  if (leader === undefined) return cause;
  const [suffix, ...steps] = findObstacle(progress, leader);
  return [`${cause[0]} but never proposed it${suffix}`, cause[1], ...steps];
}

/** The target of a migration that was rolled back need not prepare, but it must learn that it can discard its copies. */
function rollbackNotLearned(
  progress: ClusterProgress,
  rollback: MigrationEvent,
  sends: readonly number[],
): Explanation | undefined {
  const { trace, request, group, end } = progress;
  const { history, paxos } = trace;
  const events = observedMigrationsOf(history)
    .migrations.get(request.tx)!
    .events.filter((event) => event.group === group && event.row < end);
  if (events.length === 0 || events.some(({ kind }) => kind !== 'stage')) return undefined;
  const isFromSource = (row: number) => paxos.groupOf(nodeAt(history, row)) === rollback.group;
  const notices = sends.filter((row) => row > rollback.row && isFromSource(row));
  const delivery = notices.length === 0 ? undefined : traceDelivery(progress, notices);
  if (delivery?.leader !== undefined) return [`${delivery.cause[0]} but never logged the rollback`, delivery.cause[1]];
  const isRequest = (row: number) =>
    paxos.groupOf(nodeAt(history, row)) === group && paxos.groupOf(recipientOf(history, row)) === rollback.group;
  const hasAsked = trace.sendsAbout(request.tx).some((row) => row > rollback.row && row < end && isRequest(row));
  const why = hasAsked ? '' : `, and did not ask ${paxos.formatCluster(rollback.group)} about ${request.tx} again`;
  return [`${paxos.formatCluster(group)} never learned of the rollback${why}`];
}

/**
 * Describes what happened to the given messages. `leader` is the node that received one of them while it led the
 * cluster.
 */
function traceDelivery(
  { trace, request, group, end }: ClusterProgress,
  sends: readonly number[],
): { leader?: string; cause: Explanation } {
  const { history, paxos, leaderAt, deliveredAt } = trace;
  const cluster = paxos.formatCluster(group);
  const latest = leaderAt(group, end);
  if (latest === undefined) return { cause: [`${cluster} never elected a leader`] };
  const delivered = sends.filter((row) => deliveredAt(row) < end);
  const atLeader = delivered.find((row) => recipientOf(history, row) === leaderAt(group, deliveredAt(row))?.node);
  const last = atLeader ?? delivered.at(-1) ?? sends.at(-1)!;
  const message = `the ${history.types[history.type[last]]} message for ${request.tx}`;
  const to = recipientOf(history, last);
  if (atLeader !== undefined)
    return {
      leader: to,
      cause: [
        `${to}, the leader of ${cluster}, received ${message}`,
        step(`${to} receives ${message}`, deliveredAt(last)),
      ],
    };
  const sent = step(`${nodeAt(history, last)} sends ${message} to ${to}`, last);
  if (delivered.length === 0)
    return {
      cause: [
        `${message} was sent to ${cluster} ${formatTimes(sends.length)}, never arrived, and was not sent again`,
        sent,
      ],
    };
  const reached = [...new Set(delivered.map((row) => recipientOf(history, row)))].join(', ');
  const why = `${message} reached only non-leaders (${reached}). The latest leader of ${cluster} is ${latest.node}`;
  return { cause: [why, step(`${latest.node} becomes leader`, latest.row), sent] };
}

/** Looks for circumstances that may explain why a leader did not propose. The text is a suffix for "never proposed it". */
function findObstacle({ trace, request, group, end }: ClusterProgress, leader: string): Explanation {
  const { history } = trace;
  const { accounts } = request;
  const [lock] = accounts.flatMap((account) => lockHeldAt(trace, leader, account, end) ?? []);
  if (lock !== undefined) {
    const target = `account ${formatAccount(history, lock.account)} for ${lock.tx}`;
    return [` or its abort. It had locked ${target}`, step(`${leader} locks ${target}`, lock.row)];
  }
  const [freeze] = accounts.flatMap((account) => freezeHeldAt(history, leader, account, end) ?? []);
  if (freeze !== undefined)
    return [
      `. It had frozen account ${formatAccount(history, freeze.account)} for migration ${freeze.tx}`,
      migrationStep(history, freeze),
    ];
  const before = trace.tallies.filter((tally) => tally.group === group && proposalRowOf(tally) < end);
  const requests = before.flatMap(({ value }) => transferRequestsOf(history).get(value.tx ?? '') ?? []);
  const [refusal] = accounts.flatMap((account): Explanation[] => {
    const other = requests.findLast((one) => one.account === account || one.to === account);
    const refused = `${other?.tx}, the previous transfer on account ${formatAccount(history, account)}, had been refused`;
    return other?.refused === undefined
      ? []
      : [[refused, step(`${other.client}'s transfer ${other.tx} is refused`, other.refused)]];
  });
  const last = before.at(-1);
  if (last === undefined || !(last.chosen! < end) || proposalRowOf(last) > request.row) return extendCause(refusal, '');
  const slot = trace.paxos.formatSlot(group, last.instance);
  return extendCause(
    refusal,
    `. It proposed nothing after ${slot}, although that slot was chosen`,
    step(`a quorum chooses ${slot}`, last.chosen),
  );
}

function notChosen(
  { trace, request, group, end }: ClusterProgress,
  tally: VoteTally | undefined,
): Explanation | undefined {
  if (tally === undefined || tally.chosen! < end) return undefined;
  const { paxos } = trace;
  const other = paxos.talliesOf(group, tally.instance).find(({ chosen }) => chosen! < end);
  const votes = tally.votes.filter((row) => row < end);
  const instead = other === undefined ? '' : `. The slot went to ${formatPaxosValue(other.value)}`;
  return [
    `${request.tx} was proposed for ${paxos.formatSlot(group, tally.instance)} but never reached a quorum (votes from ${paxos.formatFraction(votes.length, group)})${instead}`,
    proposalStep(trace, tally),
    quorumStep(paxos, 'vote', votes),
  ];
}

function notExecuted(
  { trace, request, group, end }: ClusterProgress,
  tally: VoteTally | undefined,
): Explanation | undefined {
  const { paxos } = trace;
  if (tally === undefined || trace.executionsOf(group, tally.instance)[0] < end) return undefined;
  const slot = paxos.formatSlot(group, tally.instance);
  const chosen = `${request.tx} was chosen for ${slot}`;
  const chosenStep = step(`a quorum chooses ${request.tx} for ${slot}`, tally.chosen);
  const gap = paxos.chosenUpTo(group) + 1;
  if (gap >= tally.instance.number) return [`${chosen}, but no node reported executing it`, chosenStep];
  const tried = paxos.talliesOf(group, { phase: paxos.ordered, number: gap });
  const isSkipped = tried.every(({ ballot }) => isLowerBallot(ballot, tally.ballot));
  const why = isSkipped
    ? `${formatBallot(tally.ballot)} proposed nothing for slot ${gap}, not even a no-op`
    : `slot ${gap} never reached a quorum`;
  const lastProposal = tried.at(-1)?.proposal;
  return [
    `${chosen} but is blocked by a gap in the log: ${why}`,
    step(`${lastProposal?.node} proposes a value for slot ${gap}`, lastProposal?.row),
    chosenStep,
  ];
}

function decidedInWrongSlot({ trace, request, group, entry, decision }: ClusterProgress): Explanation | undefined {
  if (entry === undefined || decision === undefined || decision.instance.number === entry.instance.number)
    return undefined;
  return [
    `${request.tx} was prepared in ${trace.paxos.formatSlot(group, entry.instance)}, but its decision was proposed with slot number ${decision.instance.number} instead of ${entry.instance.number}`,
    proposalStep(trace, entry),
    proposalStep(trace, decision),
  ];
}

/** A decision exists, but this cluster has not acted on it. */
function decisionNotReceived(progress: ClusterProgress): Explanation | undefined {
  if (!isInDoubt(progress)) return undefined;
  const { trace, request, group, actions } = progress;
  const ended = actions.find(
    (action) => action.group !== group && (action.kind === 'post' || action.kind === 'release'),
  );
  const unsent = `the decision on ${request.tx} was never sent to ${trace.paxos.formatCluster(group)}`;
  return explainUnhandled(progress, ['commit', 'abort']) ?? (ended && [unsent, commitActionStep(ended)]);
}

/** No decision exists: either a participant has not voted, or the coordinator has not acted on the vote. */
function notDecided(progress: ClusterProgress): Explanation | undefined {
  const { trace, request, group, actions } = progress;
  if (!isInDoubt(progress)) return undefined;
  const prepare = actions.find(({ kind, to = '' }) => kind === 'prepare' && trace.paxos.groupOf(to) === group);
  if (prepare === undefined) return explainUnhandled(progress, ['vote']);
  if (actions.some((action) => action.kind === 'vote' && action.group === group)) return undefined;
  return [
    `${trace.paxos.formatCluster(group)} prepared ${request.tx} but never sent its vote`,
    commitActionStep(prepare),
  ];
}

function isInDoubt({ group, decision, actions }: ClusterProgress): boolean {
  return decision === undefined && actions.some((action) => action.kind === 'hold' && action.group === group);
}

/** Explains what happened to the messages that should have led a cluster to log its decision. */
function explainUnhandled(progress: ClusterProgress, kinds: readonly CommitAction['kind'][]): Explanation | undefined {
  const { trace, group, actions } = progress;
  const messages = actions.filter(({ kind, to = '' }) => kinds.includes(kind) && trace.paxos.groupOf(to) === group);
  if (messages.length === 0) return undefined;
  const { leader, cause } = traceDelivery(
    progress,
    messages.map(({ row }) => row),
  );
  return leader === undefined ? cause : [`${cause[0]} but never proposed a decision`, cause[1]];
}

function recipientOf({ participants, to }: History, row: number): string {
  return participants[to[row]];
}
