import { holdersOf } from '../../src/history/groups.js';
import type { ConsensusSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../analysis/collections.js';
import { firstAbove } from '../analysis/numbers.js';
import { nodesOmittingEvent } from '../analysis/omitted-events.js';
import {
  isLowerBallot,
  type ObservedBallot,
  type PaxosInstance,
  type PaxosValue,
  valuesDiffer,
} from '../analysis/paxos-fields.js';
import { createFindings, step } from '../core/findings.js';
import type { ViolationStep } from '../core/verdict.js';

/** A ballot in its cluster. */
export interface BallotState {
  group: number;
  ballot: ObservedBallot;
  /** What its candidate has said that it lacks: all beyond a number, and the ends of these. */
  missing?: { beyond: number; open: ReadonlySet<number> };
  /** Who leads it, and since which row. */
  leader?: { node: string; row: number };
  /** Nodes that have promised it, each with its first promise. */
  promises: Map<string, PaxosPromise>;
}

/** The promise of a node to a candidate. */
export interface PaxosPromise {
  row: number;
  node: string;
  to: string;
  ballot: ObservedBallot;
  /** By instance: the vote that it tells of; undefined where that names no ballot. */
  reportedVotes: Map<string, { ballot: ObservedBallot; value: PaxosValue } | undefined>;
}

/** Whether a promise tells its candidate of a vote in this ballot, or in a higher one. */
export function promiseReportsVote(
  { reportedVotes }: PaxosPromise,
  { key }: PaxosInstance,
  ballot: ObservedBallot,
): boolean {
  const reported = reportedVotes.get(key);
  return reported !== undefined && !isLowerBallot(reported.ballot, ballot);
}

/** What was proposed and voted for in one ballot, for one instance. */
export interface VoteTally {
  group: number;
  instance: PaxosInstance;
  ballot: ObservedBallot;
  value: PaxosValue;
  /** Another value was proposed in the same ballot: nobody can say which of them the votes were for. */
  isDisputed?: boolean;
  proposal?: { node: string; row: number };
  /** Nodes that have voted, each with the row of its first vote. */
  votes: Map<string, number>;
  /** Row of the vote by which it came to be chosen, if it did. */
  chosen?: number;
}

export function isChosen({ chosen }: VoteTally): boolean {
  return chosen !== undefined;
}

/** Of the polls of an instance, the one of the highest ballot in which a node has voted. */
export function latestVoteOf(tallies: readonly VoteTally[], node: string): VoteTally | undefined {
  return tallies.filter(({ votes }) => votes.has(node)).sort((a, b) => (isLowerBallot(a.ballot, b.ballot) ? 1 : -1))[0];
}

/** What a node says in a ballot. */
export interface PaxosEvent {
  row: number;
  node: string;
  group: number;
  ballot: ObservedBallot;
  instances: readonly [PaxosInstance, Record<string, unknown>][];
}

/** All that is known of the run so far: the rules look at each message and event in its light. */
export type PaxosState = ReturnType<typeof createPaxosState>;

export function createPaxosState(history: History, { events, ordered = '' }: ConsensusSpec) {
  const { names, nodes, ofNode } = holdersOf(history.header);
  const withoutVoteEvents = nodesOmittingEvent(history, events.vote);
  const alone = nodes.flatMap(([node, ...others], group): [number, string][] =>
    others.length === 0 && withoutVoteEvents.has(node) ? [[group, node]] : [],
  );
  const silentLeaders = new Map(alone);
  const tallies = new Map<string, VoteTally[]>();
  const ballots = new Map<string, BallotState>();
  const talliesOf = (group: number, { key }: Pick<PaxosInstance, 'key'>) => tallies.get(`${group} ${key}`) ?? [];
  const upTo = nodes.map(() => 0);
  /** By cluster: the instances that have polls, in the order of their numbers. */
  const logs = new Map<number, { numbers: number[]; instances: PaxosInstance[] }>();
  const logOf = (group: number) => getOrCreate(logs, group, () => ({ numbers: [], instances: [] }));
  return {
    ...createFindings(history),
    groupOf: ofNode,
    /** The phase whose instances are carried out in order. */
    ordered,
    /** Nodes that never tell by local events what they vote for as leaders. */
    withoutVoteEvents,
    /** By cluster: such a node that has led there. Who is alone leads without a word to anybody. */
    silentLeaders,
    /** By cluster and instance. */
    tallies,
    /** By cluster and ballot. */
    ballots,
    /** By node, over all its lives: the highest ballot it has promised. */
    promised: new Map<string, PaxosPromise>(),
    /** By process: the last entry that it has carried out. */
    executed: new Map<number, { number: number; row: number }>(),
    isMajority: (count: number, group: number) => count * 2 > nodes[group].length,
    /** `1 of 3 nodes`. */
    formatFraction: (count: number, group: number) => `${count} of ${nodes[group].length} nodes`,
    formatCluster: (group: number) => names[group] || 'the cluster',
    /** `entry 7 of g1`. */
    formatSlot: (group: number, { key }: PaxosInstance) => (names[group] ? `${key} of ${names[group]}` : key),
    ballotStateOf: (group: number, ballot: ObservedBallot) =>
      getOrCreate(ballots, `${group} ${ballot.key}`, (): BallotState => ({ group, ballot, promises: new Map() })),
    talliesOf,
    /** The poll of an instance in a ballot, a new one if need be. */
    getOrCreateTally(group: number, instance: PaxosInstance, ballot: ObservedBallot, value: PaxosValue): VoteTally {
      const all = getOrCreate(tallies, `${group} ${instance.key}`, () => {
        const { numbers, instances } = logOf(group);
        const position = firstAbove(numbers, instance.number);
        numbers.splice(position, 0, instance.number);
        instances.splice(position, 0, instance);
        return [];
      });
      const known = all.find((tally) => tally.ballot.key === ballot.key);
      if (known === undefined) all.push({ group, instance, ballot, value, votes: new Map() });
      return known ?? all[all.length - 1];
    },
    /** Where leaders do not tell their own votes, whatever was proposed may be. */
    mayBeChosen: (group: number, instance: PaxosInstance, value: PaxosValue) =>
      talliesOf(group, instance).some(
        (tally) =>
          (isChosen(tally) || silentLeaders.has(group)) && (tally.isDisputed || !valuesDiffer(tally.value, value)),
      ),
    /** The instances above one number, up to another. */
    instancesIn(group: number, above: number, last = Number.POSITIVE_INFINITY): PaxosInstance[] {
      const { numbers, instances } = logOf(group);
      return instances.slice(firstAbove(numbers, above), firstAbove(numbers, last));
    },
    /** Up to which number all that is carried out in order has been chosen. */
    chosenUpTo(group: number): number {
      while (talliesOf(group, { key: `${ordered || 'number'} ${upTo[group] + 1}` }).some(isChosen)) upTo[group]++;
      return upTo[group];
    },
  };
}

/** `ballot 2 of n1`. */
export function formatBallot({ number, node }: ObservedBallot): string {
  return `ballot ${number}${node === '' ? '' : ` of ${node}`}`;
}

/** The votes or promises that there were, by the rows in which they were given. */
export function quorumStep(what: 'votes' | 'promises', eventRows: Iterable<number>): ViolationStep {
  const rows = [...eventRows];
  const none = `there were no ${what} of others`;
  return rows.length === 0 ? step(none) : step(`the ${what} that there were`, ...rows);
}
