import { HARNESS } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { step } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import type { ViolationStep } from '../../base/verdict.js';
import { type AccountAction, accountActionsOf } from '../../evidence/bank/postings.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import {
  formatPaxosValue,
  isLowerBallot,
  type PaxosInstance,
  parseInstances,
} from '../../evidence/protocols/paxos-fields.js';
import { readPaxosState } from './replay.js';
import { type BallotState, isChosen, type VoteTally } from './state.js';

export type PaxosTrace = NonNullable<ReturnType<typeof paxosTraceOf>>;

/**
 * Indexes each transaction's path through the Paxos logs of its clusters. Undefined if the system does not use Paxos.
 *
 * Many rules see only a symptom: a missing reply, a lagging replica, a stale balance. The modules in diagnosis/ use the
 * trace to find the cause. They state only what the history shows and never affect a verdict. The trace is built lazily,
 * when the first violation is formatted.
 */
export const paxosTraceOf = oncePerHistory((history: History) => {
  const { consensus: spec } = history.header.spec;
  if (spec === undefined) return undefined;
  const paxos = readPaxosState(history, spec, history.length);
  const tallies = paxos.slots.flat().sort((a, b) => proposalRowOf(a) - proposalRowOf(b));
  const talliesByTx = Map.groupBy(tallies, ({ value }) => value.tx);
  const nodeSends = rowsOfKind(history, 'relay', 'send').filter((row) => nodeAt(history, row) !== HARNESS);
  const sends = Map.groupBy(nodeSends, (row) => transactionNamedBy(history, row));
  const deliveries = Map.groupBy(rowsOfKind(history, 'relay', 'deliver'), (row) => history.ref[row]);
  const holdings = Map.groupBy(accountActionsOf(history), ({ node, account }) => `${node} ${account}`);
  const executions = Map.groupBy(rowsOfKind(history, 'node', spec.events.execute), (row) => {
    return `${paxos.groupOf(nodeAt(history, row))} ${parseInstances([history.body(row)])?.[0][0].key}`;
  });
  const talliesFor = (group: number, tx: string) =>
    (talliesByTx.get(tx) ?? []).filter((tally) => tally.group === group);
  return {
    history,
    spec,
    paxos,
    /** All tallies, and the tallies of one transaction in one cluster, in proposal order. */
    tallies,
    talliesFor,
    /** Returns the last tally that a cluster chose for a transaction. */
    lastChosen: (group: number, tx: string) => talliesFor(group, tx).findLast(isChosen),
    /** Returns the sends of all messages that name a transaction. */
    sendsAbout: (tx: string) => sends.get(tx) ?? [],
    /** Returns the first delivery of a message, or Infinity if it was never delivered. */
    deliveredAt: (send: number) => deliveries.get(send)?.[0] ?? Number.POSITIVE_INFINITY,
    /** Returns the events at which nodes executed a slot. */
    executionsOf: (group: number, { key }: PaxosInstance) => executions.get(`${group} ${key}`) ?? [],
    /** Returns a node's locks, releases and changes of an account. */
    holdingsAt: (node: string, account: string): readonly AccountAction[] => holdings.get(`${node} ${account}`) ?? [],
    /** Returns the leader of the highest ballot that had a leader before the given event. */
    leaderAt(group: number, row: number) {
      let latest: BallotState | undefined;
      for (const ballotState of paxos.ballots.values()) {
        const isLed = ballotState.group === group && ballotState.leader !== undefined && ballotState.leader.row < row;
        if (isLed && (latest === undefined || isLowerBallot(latest.ballot, ballotState.ballot))) latest = ballotState;
      }
      return latest && { ...latest.leader!, ballot: latest.ballot };
    },
  };
});

/** Returns the proposal event. A single-node cluster sends no proposal, so its first vote is used instead. */
export function proposalRowOf({ proposal, votes }: VoteTally): number {
  return proposal?.row ?? Math.min(...votes);
}

/** Builds the step `n1 proposes t for slot 1 of g1`. */
export function proposalStep({ paxos }: PaxosTrace, tally: VoteTally): ViolationStep {
  const { group, instance, ballot, value, proposal } = tally;
  const proposer = proposal?.node ?? (ballot.node || 'the leader');
  return step(
    `${proposer} proposes ${formatPaxosValue(value)} for ${paxos.formatSlot(group, instance)}`,
    proposalRowOf(tally),
  );
}

/** Returns the transaction that a message names, either at the top level or in a nested object. */
export function transactionNamedBy(history: History, row: number): string | undefined {
  const body = history.body(row);
  const parts = [body, ...Object.values(body)] as ({ tx?: unknown } | null)[];
  return parts.map((part) => part?.tx).find((tx) => typeof tx === 'string');
}

/** Returns the lock that a node held on an account at the given event, if any. */
export function lockHeldAt(
  { holdingsAt }: PaxosTrace,
  node: string,
  account: string,
  row: number,
): AccountAction | undefined {
  const last = holdingsAt(node, account).findLast((one) => one.row < row);
  return last?.action === 'hold' ? last : undefined;
}
