import { ERROR_CODES } from '../../../history/error-codes.js';
import type { History } from '../../../history/history.js';
import { type CounterSource, matchSend, readField } from './source.js';

export interface TwoPhaseCounters {
  /** Transfers for which the node sent any message of two-phase commit, and whose first prepare came from its cluster. */
  twoPhaseAsCoordinator: number | null;
  twoPhaseAsParticipant: number | null;
  twoPhaseCommits: number | null;
  twoPhaseAborts: number | null;
  /** The sum of the times from a transfer's first prepare until the node first sent, received or acknowledged the decision. */
  twoPhaseTimeMs: number | null;
  twoPhaseTimed: number | null;
}

type Decision = 'commits' | 'aborts';

interface Transaction {
  startedAt: number;
  /** The cluster that sent the first prepare message, or -1 if a client did. */
  coordinator: number;
  /** The latest decision that anyone sent. An acknowledgement does not say which decision it confirms. */
  decision?: Decision;
  /** Those who take part, and whether each has learned the outcome. */
  isFinishedAt: Map<number, boolean>;
}

/** Counts each node's part in two-phase commit. `clusterOf` has the cluster of each participant, or -1 for a client. */
export function countTwoPhaseCommits(history: History, clusterOf: readonly number[]): CounterSource<TwoPhaseCounters> {
  const { atomicCommit: names, messages } = history.header.spec;
  const { kind, ref, time } = history;
  const send = history.kindOf('relay', 'send');
  const deliver = history.kindOf('relay', 'deliver');
  const isPrepare = matchSend(history, names?.prepare);
  const isVote = matchSend(history, names?.vote);
  const isCommit = matchSend(history, names?.commit);
  const isDecision = matchSend(history, names?.commit, names?.abort);
  const isAcknowledgement = matchSend(history, names?.acknowledge);
  const isError = matchSend(history, 'error');
  const totals = history.participants.map(() => ({ coordinator: 0, participant: 0, commits: 0, aborts: 0, ns: 0 }));
  const transactions = new Map<string, Transaction>();

  function readTx(message: number): string | undefined {
    if (history.tx[message] !== -1) return history.txName(history.tx[message]!);
    const tx = readField(history.body(message).command, 'tx');
    return typeof tx === 'string' ? tx : undefined;
  }

  /** Whether a message answers a prepare with a vote to abort. Errors that only ask for a retry are not votes. */
  function isRefusal(row: number): boolean {
    if (!isPrepare(ref[row]!) || isVote(row) || isCommit(row)) return false;
    return !isError(row) || history.body(row).code === ERROR_CODES.abort.code;
  }

  function finish(transaction: Transaction | undefined, node: number, decision: Decision, row: number): void {
    if (transaction?.isFinishedAt.get(node) !== false) return;
    transaction.isFinishedAt.set(node, true);
    totals[node]![decision]++;
    totals[node]!.ns += time[row]! - transaction.startedAt;
  }

  function onSend(row: number, sender: number): void {
    const refuses = isRefusal(row);
    if (!refuses && !isPrepare(row) && !isVote(row) && !isDecision(row) && !isAcknowledgement(row)) return;
    const tx = readTx(refuses ? ref[row]! : row);
    if (tx === undefined) return;
    if (!transactions.has(tx)) {
      const coordinator = isPrepare(row) ? clusterOf[sender]! : -1;
      transactions.set(tx, { startedAt: time[row]!, coordinator, isFinishedAt: new Map() });
    }
    const transaction = transactions.get(tx)!;
    if (!transaction.isFinishedAt.has(sender)) {
      transaction.isFinishedAt.set(sender, false);
      totals[sender]![clusterOf[sender] === transaction.coordinator ? 'coordinator' : 'participant']++;
    }
    if (refuses || isDecision(row)) transaction.decision = isCommit(row) ? 'commits' : 'aborts';
    else if (!isAcknowledgement(row)) return;
    if (transaction.decision !== undefined) finish(transaction, sender, transaction.decision, row);
  }

  return {
    observe(row, actor) {
      if (kind[row] === send) return onSend(row, actor);
      const message = ref[row]!;
      if (kind[row] === deliver && isDecision(message))
        finish(transactions.get(readTx(message) ?? ''), actor, isCommit(message) ? 'commits' : 'aborts', row);
    },
    countersOf(node) {
      const { coordinator, participant, commits, aborts, ns } = totals[node]!;
      const ifRecorded = (value: number) => (names === undefined || send < 0 ? null : value);
      const clientsCoordinate = names !== undefined && messages[names.prepare]?.from === 'client';
      return {
        twoPhaseAsCoordinator: clientsCoordinate ? null : ifRecorded(coordinator),
        twoPhaseAsParticipant: ifRecorded(participant),
        twoPhaseCommits: ifRecorded(commits),
        twoPhaseAborts: ifRecorded(aborts),
        twoPhaseTimeMs: ifRecorded(ns / 1e6),
        twoPhaseTimed: ifRecorded(commits + aborts),
      };
    },
  };
}
