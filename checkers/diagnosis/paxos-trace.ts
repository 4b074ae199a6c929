import { HARNESS } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { groupByKey } from '../analysis/collections.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { nodeAt } from '../analysis/incarnations.js';
import { oncePerHistory } from '../analysis/once-per-history.js';
import { isLowerBallot, type PaxosInstance, parseInstances } from '../analysis/paxos-fields.js';
import { type AccountAction, accountActionsOf } from '../analysis/postings.js';
import { readPaxosState } from '../consensus/checker.js';
import { type BallotState, isChosen, type VoteTally } from '../consensus/state.js';

export type PaxosTrace = NonNullable<ReturnType<typeof paxosTraceOf>>;

/**
 * The way of each transaction through the logs of its clusters; undefined where there are none. Many rules see only what came
 * of a mistake: no answer, a copy that is behind, an old balance. The files of this folder tell where it began. They say what the
 * record shows, never what a program must have done, and change no verdict; nothing is read before a violation is put into words.
 */
export const paxosTraceOf = oncePerHistory((history: History) => {
  const { consensus: spec } = history.header.spec;
  if (spec === undefined) return undefined;
  const paxos = readPaxosState(history, spec, history.length);
  const tallies = [...paxos.tallies.values()].flat().sort((a, b) => proposalRowOf(a) - proposalRowOf(b));
  const talliesByTx = groupByKey(tallies, ({ value }) => value.tx);
  const nodeSends = rowsOfKind(history, 'relay', 'send').filter((row) => nodeAt(history, row) !== HARNESS);
  const sends = groupByKey(nodeSends, (row) => transactionNamedBy(history, row));
  const deliveries = groupByKey(rowsOfKind(history, 'relay', 'deliver'), (row) => history.ref[row]);
  const holdings = groupByKey(accountActionsOf(history), ({ node, account }) => `${node} ${account}`);
  const executions = groupByKey(rowsOfKind(history, 'node', spec.events.execute), (row) => {
    return `${paxos.groupOf(nodeAt(history, row))} ${parseInstances([history.body(row)])?.[0][0].key}`;
  });
  const talliesFor = (group: number, tx: string) =>
    (talliesByTx.get(tx) ?? []).filter((tally) => tally.group === group);
  return {
    history,
    spec,
    paxos,
    /** All of them, and those of a transaction, in the order in which they began. */
    tallies,
    talliesFor,
    /** What its cluster has chosen last for a transaction. */
    lastChosen: (group: number, tx: string) => talliesFor(group, tx).findLast(isChosen),
    /** Rows of the messages that name a transaction, and of the first delivery of one: Infinity where it never came. */
    sendsAbout: (tx: string) => sends.get(tx) ?? [],
    deliveredAt: (send: number) => deliveries.get(send)?.[0] ?? Number.POSITIVE_INFINITY,
    /** Rows at which nodes carried out an instance. */
    executionsOf: (group: number, { key }: PaxosInstance) => executions.get(`${group} ${key}`) ?? [],
    /** What a node has held, freed and changed of an account. */
    holdingsAt: (node: string, account: string): readonly AccountAction[] => holdings.get(`${node} ${account}`) ?? [],
    /** The highest ballot that somebody had come to lead before a row. */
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

/** The row of its proposal. Who is alone in its cluster sends none, and votes. */
export function proposalRowOf({ proposal, votes }: VoteTally): number {
  return proposal?.row ?? Math.min(...votes.values());
}

/** The transaction that a message names, itself or in what it passes on. */
export function transactionNamedBy(history: History, row: number): string | undefined {
  const body = history.body(row);
  const parts = [body, ...Object.values(body)] as ({ tx?: unknown } | null)[];
  return parts.map((part) => part?.tx).find((tx) => typeof tx === 'string');
}

/** For whom a node held an account at a row, if for anybody. */
export function lockHeldAt(
  { holdingsAt }: PaxosTrace,
  node: string,
  account: string,
  row: number,
): AccountAction | undefined {
  const last = holdingsAt(node, account).findLast((one) => one.row < row);
  return last?.action === 'hold' ? last : undefined;
}
