import { HARNESS } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { isChosen, type Poll, type Round } from '../consensus/watch.js';
import { followPaxos } from '../consensus.js';
import { grouped } from '../evidence/kept.js';
import { nodeAt } from '../evidence/lives.js';
import { oncePerHistory } from '../evidence/once-per-history.js';
import { type Instance, instancesOf, isBelow } from '../evidence/paxos-words.js';
import { type Holding, holdingsOf } from '../evidence/postings.js';
import { rowsOf } from '../evidence/rows.js';

export type Trail = NonNullable<ReturnType<typeof trailOf>>;

/**
 * The way of each transaction through the logs of its clusters; undefined where there are none. Many rules see only what came
 * of a mistake: no answer, a copy that is behind, an old balance. The files of this folder tell where it began. They say what the
 * record shows, never what a program must have done, and change no verdict; nothing is read before a violation is put into words.
 */
export const trailOf = oncePerHistory((history: History) => {
  const { consensus: spec } = history.header.spec;
  if (spec === undefined) return undefined;
  const watch = followPaxos(history, spec, history.length);
  const polls = [...watch.polls.values()].flat().sort((a, b) => begunAt(a) - begunAt(b));
  const pollsByTx = grouped(polls, ({ value }) => value.tx);
  const said = rowsOf(history, 'relay', 'send').filter((row) => nodeAt(history, row) !== HARNESS);
  const sends = grouped(said, (row) => transactionIn(history, row));
  const deliveries = grouped(rowsOf(history, 'relay', 'deliver'), (row) => history.ref[row]);
  const holdings = grouped(holdingsOf(history), ({ node, account }) => `${node} ${account}`);
  const executions = grouped(rowsOf(history, 'node', spec.events.execute), (row) => {
    return `${watch.groupOf(nodeAt(history, row))} ${instancesOf([history.body(row)])?.[0][0].key}`;
  });
  const pollsFor = (group: number, tx: string) => (pollsByTx.get(tx) ?? []).filter((poll) => poll.group === group);
  return {
    history,
    spec,
    watch,
    /** All of them, and those of a transaction, in the order in which they began. */
    polls,
    pollsFor,
    /** What its cluster has chosen last for a transaction. */
    lastChosen: (group: number, tx: string) => pollsFor(group, tx).findLast(isChosen),
    /** Rows of the messages that name a transaction, and of the first delivery of one: Infinity where it never came. */
    sendsAbout: (tx: string) => sends.get(tx) ?? [],
    cameAt: (send: number) => deliveries.get(send)?.[0] ?? Number.POSITIVE_INFINITY,
    /** Rows at which nodes carried out an instance. */
    executionsOf: (group: number, { key }: Instance) => executions.get(`${group} ${key}`) ?? [],
    /** What a node has held, freed and changed of an account. */
    holdingsAt: (node: string, account: string): readonly Holding[] => holdings.get(`${node} ${account}`) ?? [],
    /** The highest ballot that somebody had come to lead before a row. */
    leaderAt(group: number, row: number) {
      let latest: Round | undefined;
      for (const round of watch.rounds.values()) {
        const isLed = round.group === group && round.leader !== undefined && round.leader.row < row;
        if (isLed && (latest === undefined || isBelow(latest.ballot, round.ballot))) latest = round;
      }
      return latest && { ...latest.leader!, ballot: latest.ballot };
    },
  };
});

/** The row of its proposal. Who is alone in its cluster sends none, and votes. */
export function begunAt({ proposal, votes }: Poll): number {
  return proposal?.row ?? Math.min(...votes.values());
}

/** The transaction that a message names, itself or in what it passes on. */
export function transactionIn(history: History, row: number): string | undefined {
  const body = history.body(row);
  const parts = [body, ...Object.values(body)] as ({ tx?: unknown } | null)[];
  return parts.map((part) => part?.tx).find((tx) => typeof tx === 'string');
}

/** For whom a node held an account at a row, if for anybody. */
export function lockOn({ holdingsAt }: Trail, node: string, account: string, row: number): Holding | undefined {
  const last = holdingsAt(node, account).findLast((one) => one.row < row);
  return last?.does === 'hold' ? last : undefined;
}
