import type { History } from '../../src/history/history.js';
import { nodeAt } from '../analysis/incarnations.js';
import { clientOperationsOf } from '../analysis/operations.js';
import { ownershipTimelineOf } from '../analysis/ownership.js';
import { formatPaxosValue, isLowerBallot } from '../analysis/paxos-fields.js';
import { involvedGroupsOf } from '../analysis/transfer-groups.js';
import { type TransferRequest, transferRequestsOf } from '../analysis/transfer-requests.js';
import {
  type CommitAction,
  type CrossClusterTransaction,
  commitActionStep,
  crossClusterTransactionsOf,
  firstCommitAction,
} from '../atomic-commit/two-phase-commit.js';
import { formatBallot, quorumStep, type VoteTally } from '../consensus/state.js';
import { formatTimes } from '../core/counted.js';
import { type Explanation, step, withCause } from '../core/findings.js';
import { lockHeldAt, type PaxosTrace, paxosTraceOf, proposalRowOf, transactionNamedBy } from './paxos-trace.js';

/** One cluster's share of a transaction, as far as it had come before the row `end`. */
interface ClusterProgress {
  trace: PaxosTrace;
  request: TransferRequest;
  group: number;
  end: number;
  /** The polls that count for its entry and for the decision on it. */
  entry: VoteTally | undefined;
  decision: VoteTally | undefined;
  /** Of two-phase commit, in all clusters. */
  actions: readonly CommitAction[];
}

/** What a transaction goes through, in this order: one cluster may only be waiting for the other, which has come less far. */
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

/** Where a transaction had got stuck before a row; undefined where nothing shows that it had. */
export function explainStuckTransaction(history: History, tx: string, end = history.length): Explanation | undefined {
  const [trace, request] = [paxosTraceOf(history), transferRequestsOf(history).get(tx)];
  if (trace === undefined || request === undefined) return undefined;
  const { paxos } = trace;
  const groups = involvedGroupsOf(history, request);
  // Where leaders do not tell their own votes, nobody knows what was chosen.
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

/**
 * What kept a system from rest, in which the message of this row was sent again and again: the transaction that it names, or else the
 * first that was left prepared; or that it goes to the wrong node of another cluster.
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
  const [trace, cause] = [
    paxosTraceOf(history),
    stuck === undefined ? undefined : explainStuckTransaction(history, stuck, end),
  ];
  if (trace === undefined || cause !== undefined || tx === undefined) return cause;
  const group = trace.paxos.groupOf(recipientOf(history, repeated));
  const leader = trace.leaderAt(group, end);
  if (leader === undefined || leader.node === nodeAt(history, repeated)) return undefined;
  const isForLeader = (row: number) =>
    history.type[row] === history.type[repeated] && recipientOf(history, row) === leader.node;
  if (trace.sendsAbout(tx).some(isForLeader))
    return explainMisdirectedReply(trace, tx, leader.node, nodeAt(history, repeated));
  return [
    `it never went to ${leader.node}, which leads ${trace.paxos.formatCluster(group)}`,
    step(`${leader.node} is elected`, leader.row),
  ];
}

/** A leader hears of a transaction again and again, and speaks of it only to another node of the asker's cluster. */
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
  const sent = `${leader} sent its ${history.types[history.type[last]]} to ${recipientOf(history, last)}`;
  return [`${sent}, and never to ${requester}`, step(sent, last)];
}

/** What an operation was waiting for at a row: its transaction, or of a read the leader of its account. */
export function explainWaitingOperation(history: History, operation: number, end: number): Explanation | undefined {
  const [clause, ...steps] = findBlocker(history, operation, end) ?? [];
  // What never happened by then may have happened later.
  const isFinal = clause === findBlocker(history, operation, history.length)?.[0];
  return clause === undefined ? undefined : [isFinal ? clause : `as long as the client waited: ${clause}`, ...steps];
}

function findBlocker(history: History, operation: number, end: number): Explanation | undefined {
  const { tx, account, amount } = clientOperationsOf(history).args(operation);
  if (amount !== undefined) return explainStuckTransaction(history, String(tx), end);
  const [trace, group] = [paxosTraceOf(history), ownershipTimelineOf(history).ofAccount(String(account), end)];
  if (trace === undefined || group < 0 || trace.paxos.silentLeaders.has(group)) return undefined;
  const leader = trace.leaderAt(group, end);
  if (leader === undefined) return [`nobody ever came to lead ${trace.paxos.formatCluster(group)}`];
  const { node, ballot, row } = leader;
  const lock = lockHeldAt(trace, node, String(account), end);
  if (lock !== undefined) {
    const held = `${node} held account ${account} for ${lock.tx}`;
    return withCause(explainStuckTransaction(history, lock.tx, end), held, step(held, lock.row));
  }
  const isIdle = !trace.tallies.some((tally) => tally.ballot.key === ballot.key && proposalRowOf(tally) < end);
  return [
    `${node} had been elected and reports no lock on account ${account}${isIdle ? '; no transaction had gone through its ballot yet' : ''}`,
    step(`${node} is elected`, row),
  ];
}

function notProposed(progress: ClusterProgress): Explanation | undefined {
  const { trace, request, group, end, actions } = progress;
  const { history, paxos } = trace;
  const sends = trace
    .sendsAbout(request.tx)
    .filter((row) => row < end && paxos.groupOf(recipientOf(history, row)) === group);
  // What is aborted need not be prepared any more.
  if (actions.some(({ kind }) => kind === 'abort')) return undefined;
  const held = actions.find(({ kind }) => kind === 'hold');
  if (sends.length === 0)
    return held && [`nobody ever asked ${paxos.formatCluster(group)} to prepare ${request.tx}`, commitActionStep(held)];
  const { leader, cause } = traceDelivery(progress, sends);
  if (leader === undefined) return cause;
  const [suffix, ...steps] = findObstacle(progress, leader);
  return [`${cause[0]}, and never proposed it${suffix}`, cause[1], ...steps];
}

/** Whether one of these messages reached who led the cluster just then, and in words what became of them. */
function traceDelivery(
  { trace, request, group, end }: ClusterProgress,
  sends: readonly number[],
): { leader?: string; cause: Explanation } {
  const { history, paxos, leaderAt, deliveredAt: cameAt } = trace;
  const cluster = paxos.formatCluster(group);
  const latest = leaderAt(group, end);
  if (latest === undefined) return { cause: [`nobody ever came to lead ${cluster}`] };
  const delivered = sends.filter((row) => cameAt(row) < end);
  const atLeader = delivered.find((row) => recipientOf(history, row) === leaderAt(group, cameAt(row))?.node);
  const last = atLeader ?? delivered.at(-1) ?? sends.at(-1)!;
  const [message, to] = [`the ${history.types[history.type[last]]} for ${request.tx}`, recipientOf(history, last)];
  if (atLeader !== undefined)
    return { leader: to, cause: [`${to}, leader of ${cluster}, got ${message}`, step(`${to} gets it`, cameAt(last))] };
  const sent = step('it is sent', last);
  if (delivered.length === 0)
    return {
      cause: [
        `${message} to ${cluster} was sent ${formatTimes(sends.length)}, never came, and was not sent again`,
        sent,
      ],
    };
  const reached = [...new Set(delivered.map((row) => recipientOf(history, row)))].join(', ');
  const why = `${message} reached only ${reached}, not leading then; the latest leader of ${cluster} is ${latest.node}`;
  return { cause: [why, step(`${latest.node} is elected`, latest.row), sent] };
}

/** What else was so when a leader did not propose, as the rest of a sentence. */
function findObstacle({ trace, request, group, end }: ClusterProgress, leader: string): Explanation {
  const { history } = trace;
  const accounts = [request.account, request.to];
  const [lock] = accounts.flatMap((account) => lockHeldAt(trace, leader, account, end) ?? []);
  if (lock !== undefined) {
    const held = `held account ${lock.account} for ${lock.tx}`;
    return [`, nor its abort: it ${held}`, step(`${leader} ${held}`, lock.row)];
  }
  const before = trace.tallies.filter((tally) => tally.group === group && proposalRowOf(tally) < end);
  const requests = before.flatMap(({ value }) => transferRequestsOf(history).get(value.tx ?? '') ?? []);
  const [refusal] = accounts.flatMap((account): Explanation[] => {
    const other = requests.findLast((one) => one.account === account || one.to === account);
    const refused = `${other?.tx}, the last to use account ${account}, had been refused`;
    return other?.refused === undefined ? [] : [[refused, step(refused, other.refused)]];
  });
  const last = before.at(-1);
  if (last === undefined || !(last.chosen! < end) || proposalRowOf(last) > request.row) return withCause(refusal, '');
  const { key } = last.instance;
  return withCause(
    refusal,
    `, nor anything else after ${key}, though that had been chosen`,
    step(`${key} is chosen`, last.chosen),
  );
}

function notChosen(
  { trace: { paxos }, request, group, end }: ClusterProgress,
  tally: VoteTally | undefined,
): Explanation | undefined {
  if (tally === undefined || tally.chosen! < end) return undefined;
  const other = paxos.talliesOf(group, tally.instance).find(({ chosen }) => chosen! < end);
  const votes = [...tally.votes.values()].filter((row) => row < end);
  const instead = other === undefined ? '' : `; ${formatPaxosValue(other.value)} was chosen there`;
  return [
    `${request.tx} was proposed as ${paxos.formatSlot(group, tally.instance)}, and never chosen, with the votes of ${paxos.formatFraction(votes.length, group)}${instead}`,
    step('it is proposed', proposalRowOf(tally)),
    quorumStep('votes', votes),
  ];
}

function notExecuted(
  { trace, request, group, end }: ClusterProgress,
  tally: VoteTally | undefined,
): Explanation | undefined {
  const { paxos } = trace;
  if (tally === undefined || trace.executionsOf(group, tally.instance)[0] < end) return undefined;
  const chosen = `${request.tx} was chosen as ${paxos.formatSlot(group, tally.instance)}`;
  const gap = paxos.chosenUpTo(group) + 1;
  if (gap >= tally.instance.number)
    return [`${chosen}, and no node reports to have carried that out`, step(chosen, tally.chosen)];
  const tried = paxos.talliesOf(group, { key: `${paxos.ordered} ${gap}` });
  const isSkipped = tried.every(({ ballot }) => isLowerBallot(ballot, tally.ballot));
  const why = isSkipped
    ? `nothing, not even a no-op, was proposed in ${formatBallot(tally.ballot)}`
    : 'no majority ever voted';
  return [
    `${chosen}, and waits behind a gap: for ${paxos.ordered} ${gap} ${why}`,
    step(`what had been proposed for number ${gap}`, tried.at(-1)?.proposal?.row),
    step(chosen, tally.chosen),
  ];
}

function decidedInWrongSlot({ trace, request, group, entry, decision }: ClusterProgress): Explanation | undefined {
  if (entry === undefined || decision === undefined || decision.instance.number === entry.instance.number)
    return undefined;
  return [
    `${request.tx} was prepared as ${trace.paxos.formatSlot(group, entry.instance)}, and its decision proposed under number ${decision.instance.number} instead of the same one`,
    step('it is prepared', proposalRowOf(entry)),
    step('the decision is proposed', proposalRowOf(decision)),
  ];
}

/** Somebody has decided, and this cluster has not followed. */
function decisionNotReceived(progress: ClusterProgress): Explanation | undefined {
  if (!isInDoubt(progress)) return undefined;
  const { trace, request, group, actions } = progress;
  const ended = actions.find(
    (action) => action.group !== group && (action.kind === 'post' || action.kind === 'release'),
  );
  const unsent = `nobody ever sent ${trace.paxos.formatCluster(group)} the decision on ${request.tx}`;
  return explainUnhandled(progress, ['commit', 'abort']) ?? (ended && [unsent, commitActionStep(ended)]);
}

/** Nobody has decided: a vote has not been given, or the coordinator has made nothing of it. */
function notDecided(progress: ClusterProgress): Explanation | undefined {
  const { trace, request, group, actions } = progress;
  if (!isInDoubt(progress)) return undefined;
  const prepare = actions.find(({ kind, to = '' }) => kind === 'prepare' && trace.paxos.groupOf(to) === group);
  if (prepare === undefined) return explainUnhandled(progress, ['vote']);
  if (actions.some((action) => action.kind === 'vote' && action.group === group)) return undefined;
  return [
    `${trace.paxos.formatCluster(group)} prepared ${request.tx}, and never sent its vote`,
    step('it is asked', prepare.row),
  ];
}

function isInDoubt({ group, decision, actions }: ClusterProgress): boolean {
  return decision === undefined && actions.some((action) => action.kind === 'hold' && action.group === group);
}

/** What became of the messages by which a cluster was to come to its decision. */
function explainUnhandled(progress: ClusterProgress, kinds: readonly CommitAction['kind'][]): Explanation | undefined {
  const { trace, group, actions } = progress;
  const messages = actions.filter(({ kind, to = '' }) => kinds.includes(kind) && trace.paxos.groupOf(to) === group);
  if (messages.length === 0) return undefined;
  const { leader, cause } = traceDelivery(
    progress,
    messages.map(({ row }) => row),
  );
  return leader === undefined ? cause : [`${cause[0]}, and never proposed a decision`, cause[1]];
}

function recipientOf({ participants, to }: History, row: number): string {
  return participants[to[row]];
}
