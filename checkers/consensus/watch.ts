import { holdersOf } from '../../src/history/groups.js';
import type { ConsensusSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { kept } from '../evidence/kept.js';
import { leavingOut } from '../evidence/left-out.js';
import { firstAbove } from '../evidence/numbers.js';
import { type Ballot, differ, type Instance, isBelow, type Value } from '../evidence/paxos-words.js';
import { createFindings, step } from '../verdict/findings.js';
import type { Step } from '../verdict/verdict.js';

/** A ballot in its cluster. */
export interface Round {
  group: number;
  ballot: Ballot;
  /** What its candidate has said that it lacks: all beyond a number, and the ends of these. */
  lacks?: { beyond: number; open: ReadonlySet<number> };
  /** Who leads it, and since which row. */
  leader?: { node: string; row: number };
  /** Nodes that have promised it, each with its first promise. */
  promises: Map<string, Pledge>;
}

/** The promise of a node to a candidate. */
export interface Pledge {
  row: number;
  node: string;
  to: string;
  ballot: Ballot;
  /** By instance: the vote that it tells of; undefined where that names no ballot. */
  tells: Map<string, { ballot: Ballot; value: Value } | undefined>;
}

/** Whether a promise tells its candidate of a vote in this ballot, or in a higher one. */
export function hasTold({ tells }: Pledge, { key }: Instance, ballot: Ballot): boolean {
  const told = tells.get(key);
  return told !== undefined && !isBelow(told.ballot, ballot);
}

/** What was proposed and voted for in one ballot, for one instance. */
export interface Poll {
  group: number;
  instance: Instance;
  ballot: Ballot;
  value: Value;
  /** Another value was proposed in the same ballot: nobody can say which of them the votes were for. */
  isDisputed?: boolean;
  proposal?: { node: string; row: number };
  /** Nodes that have voted, each with the row of its first vote. */
  votes: Map<string, number>;
  /** Row of the vote by which it came to be chosen, if it did. */
  chosen?: number;
}

export function isChosen({ chosen }: Poll): boolean {
  return chosen !== undefined;
}

/** Of the polls of an instance, the one of the highest ballot in which a node has voted. */
export function latestVote(polls: readonly Poll[], node: string): Poll | undefined {
  return polls.filter(({ votes }) => votes.has(node)).sort((a, b) => (isBelow(a.ballot, b.ballot) ? 1 : -1))[0];
}

/** What a node says in a ballot. */
export interface Told {
  row: number;
  node: string;
  group: number;
  ballot: Ballot;
  instances: readonly [Instance, Record<string, unknown>][];
}

/** All that is known of the run so far: the rules look at each message and event in its light. */
export type Watch = ReturnType<typeof createWatch>;

export function createWatch(history: History, { events, ordered = '' }: ConsensusSpec) {
  const { names, nodes, ofNode } = holdersOf(history.header);
  const untold = leavingOut(history, events.vote);
  const alone = nodes.flatMap(([node, ...others], group): [number, string][] =>
    others.length === 0 && untold.has(node) ? [[group, node]] : [],
  );
  const silent = new Map(alone);
  const polls = new Map<string, Poll[]>();
  const rounds = new Map<string, Round>();
  const pollsOf = (group: number, { key }: Pick<Instance, 'key'>) => polls.get(`${group} ${key}`) ?? [];
  const upTo = nodes.map(() => 0);
  /** By cluster: the instances that have polls, in the order of their numbers. */
  const logs = new Map<number, { numbers: number[]; instances: Instance[] }>();
  const logOf = (group: number) => kept(logs, group, () => ({ numbers: [], instances: [] }));
  return {
    ...createFindings(history),
    groupOf: ofNode,
    /** The phase whose instances are carried out in order. */
    ordered,
    /** Nodes that never tell by local events what they vote for as leaders. */
    untold,
    /** By cluster: such a node that has led there. Who is alone leads without a word to anybody. */
    silent,
    /** By cluster and instance. */
    polls,
    /** By cluster and ballot. */
    rounds,
    /** By node, over all its lives: the highest ballot it has promised. */
    promised: new Map<string, Pledge>(),
    /** By process: the last entry that it has carried out. */
    executed: new Map<number, { number: number; row: number }>(),
    isMajority: (count: number, group: number) => count * 2 > nodes[group].length,
    /** `1 of 3 nodes`. */
    shareOf: (count: number, group: number) => `${count} of ${nodes[group].length} nodes`,
    nameCluster: (group: number) => names[group] || 'the cluster',
    /** `entry 7 of g1`. */
    nameInstance: (group: number, { key }: Instance) => (names[group] ? `${key} of ${names[group]}` : key),
    roundOf: (group: number, ballot: Ballot) =>
      kept(rounds, `${group} ${ballot.key}`, (): Round => ({ group, ballot, promises: new Map() })),
    pollsOf,
    /** The poll of an instance in a ballot, a new one if need be. */
    pollOf(group: number, instance: Instance, ballot: Ballot, value: Value): Poll {
      const all = kept(polls, `${group} ${instance.key}`, () => {
        const { numbers, instances } = logOf(group);
        const place = firstAbove(numbers, instance.number);
        numbers.splice(place, 0, instance.number);
        instances.splice(place, 0, instance);
        return [];
      });
      const known = all.find((poll) => poll.ballot.key === ballot.key);
      if (known === undefined) all.push({ group, instance, ballot, value, votes: new Map() });
      return known ?? all[all.length - 1];
    },
    /** Where leaders do not tell their own votes, whatever was proposed may be. */
    mayBeChosen: (group: number, instance: Instance, value: Value) =>
      pollsOf(group, instance).some(
        (poll) => (isChosen(poll) || silent.has(group)) && (poll.isDisputed || !differ(poll.value, value)),
      ),
    /** The instances above one number, up to another. */
    instancesIn(group: number, above: number, last = Number.POSITIVE_INFINITY): Instance[] {
      const { numbers, instances } = logOf(group);
      return instances.slice(firstAbove(numbers, above), firstAbove(numbers, last));
    },
    /** Up to which number all that is carried out in order has been chosen. */
    chosenUpTo(group: number): number {
      while (pollsOf(group, { key: `${ordered || 'number'} ${upTo[group] + 1}` }).some(isChosen)) upTo[group]++;
      return upTo[group];
    },
  };
}

/** `ballot 2 of n1`. */
export function nameBallot({ number, node }: Ballot): string {
  return `ballot ${number}${node === '' ? '' : ` of ${node}`}`;
}

/** The votes or promises that there were, by the rows in which they were given. */
export function stepOf(what: 'votes' | 'promises', given: Iterable<number>): Step {
  const rows = [...given];
  const none = `there were no ${what} of others`;
  return rows.length === 0 ? step(none) : step(`the ${what} that there were`, ...rows);
}
