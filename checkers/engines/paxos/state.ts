import type { ConsensusSpec } from '../../../src/history/consensus-spec.js';
import { holdersOf } from '../../../src/history/groups.js';
import type { History } from '../../../src/history/history.js';
import { appendCompact } from '../../../src/support/collections.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { joinWithAnd } from '../../../src/support/text/format-text.js';
import { createFindings, step } from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { excludeIfPeersReport, excludeSamePrograms, nodesOmittingEvent } from '../../evidence/events/omitted-events.js';
import {
  createInstanceMap,
  isLowerBallot,
  type ObservedBallot,
  type PaxosInstance,
  type PaxosValue,
  parseBallot,
  valuesDiffer,
} from '../../evidence/protocols/paxos-fields.js';

/** What is known about one ballot in one cluster. */
export interface BallotState {
  group: number;
  ballot: ObservedBallot;
  /**
   * The slots that the candidate reported as missing: all slots above `beyond`, and the decisions of the `open` ones.
   */
  missing?: { beyond: number; open: ReadonlySet<number> };
  /** The ballot's leader, and the event at which it started leading. */
  leader?: { node: string; row: number };
  /** Each acceptor's first promise for this ballot. */
  promises: Map<string, PaxosPromise>;
  /** All promise messages, including repeated ones. */
  messages: number[];
}

/** An acceptor's promise to a candidate. */
export interface PaxosPromise {
  row: number;
  node: string;
  to: string;
  ballot: ObservedBallot;
  /** The reported vote for each slot key. */
  reportedVotes: Map<string, { ballot: ObservedBallot; value: PaxosValue }>;
}

/** Whether a promise reports a vote for the slot in the given ballot or a higher one. */
export function promiseReportsVote(
  { reportedVotes }: PaxosPromise,
  { key }: PaxosInstance,
  ballot: ObservedBallot,
): boolean {
  const reported = reportedVotes.get(key);
  return reported !== undefined && !isLowerBallot(reported.ballot, ballot);
}

/** The proposal and votes for one slot in one ballot. A long run has hundreds of thousands, so keep it small. */
export interface VoteTally {
  group: number;
  instance: PaxosInstance;
  ballot: ObservedBallot;
  value: PaxosValue;
  /** True if the ballot also proposed a different value, so it is unknown which value the votes were for. */
  isDisputed: boolean;
  /** Each node's first proposal of and first vote for a different value in the same ballot. Only reports use them. */
  dissent?: { node: string; row: number; value: PaxosValue; action: string }[];
  proposal: { node: string; row: number } | undefined;
  /** Each voter's first vote event. */
  votes: number[];
  /** The vote event that completed a quorum, if any. */
  chosen: number | undefined;
  /** All messages that carry one of the votes: vote messages, including repeated ones, and promises that report one. */
  messages: number[];
  /** True once a node has treated the value as chosen, and may have known that it is. */
  isLearned: boolean;
}

/** Returns the leader of the tally's ballot. */
export function proposerOf({ proposal, ballot }: VoteTally): string {
  return proposal?.node ?? ballot.node;
}

export function isChosen({ chosen }: VoteTally): boolean {
  return chosen !== undefined;
}

/** Returns the event at which a node first voted in the tally, if it did. */
export function voteRowOf(history: History, { votes }: Pick<VoteTally, 'votes'>, node: string): number | undefined {
  return votes.find((row) => nodeAt(history, row) === node);
}

/** Among the tallies of one slot, returns the one with the highest ballot in which the node voted. */
export function latestVoteOf(history: History, tallies: readonly VoteTally[], node: string): VoteTally | undefined {
  const voted = tallies.filter((tally) => voteRowOf(history, tally, node) !== undefined);
  return voted.sort((a, b) => (isLowerBallot(a.ballot, b.ballot) ? 1 : -1))[0];
}

/** The tallies of one cluster. */
function createClusterLog() {
  return {
    bySlot: createInstanceMap<VoteTally[]>(),
    byTx: new Map<string, VoteTally[]>(),
    /** The slots that have tallies, sorted by number. */
    numbers: [] as number[],
    instances: [] as PaxosInstance[],
  };
}

/** A parsed Paxos message or local event. */
export interface PaxosEvent {
  row: number;
  node: string;
  group: number;
  ballot: ObservedBallot;
  instances: readonly [PaxosInstance, Record<string, unknown>][];
}

/** A leader may crash before its first vote, so the other leaders with its program show whether it would have reported one. */
function findNodesWithoutVoteEvents(history: History, kind: string): Set<string> {
  const reportingLeaders = new Set<string>();
  for (const row of rowsOfKind(history, 'node', kind)) {
    const node = nodeAt(history, row);
    if (!reportingLeaders.has(node) && parseBallot(history.body(row).ballot)?.node === node) reportingLeaders.add(node);
  }
  return excludeSamePrograms(history, nodesOmittingEvent(history, kind), reportingLeaders);
}

/** The Paxos state of all clusters, as reconstructed from the events read so far. Includes the findings builder. */
export type PaxosState = ReturnType<typeof createPaxosState>;

export function createPaxosState(history: History, { events, ordered = '' }: ConsensusSpec) {
  const { names, nodes, ofNode } = holdersOf(history.header);
  const withoutVoteEvents = findNodesWithoutVoteEvents(history, events.vote);
  const nodesWithout = (kind = '') => excludeIfPeersReport(history, kind, nodesOmittingEvent(history, kind));
  const alone = nodes.flatMap(([node, ...others], group): [number, string][] =>
    others.length === 0 && withoutVoteEvents.has(node) ? [[group, node]] : [],
  );
  const silentLeaders = new Map(alone);
  const slots: VoteTally[][] = [];
  const ballots = new Map<string, BallotState>();
  const logs = new Map<number, ReturnType<typeof createClusterLog>>();
  const logOf = (group: number) => logs.getOrInsertComputed(group, createClusterLog);
  const talliesOf = (group: number, slot: Pick<PaxosInstance, 'phase' | 'number'>) =>
    logOf(group).bySlot.get(slot) ?? [];
  const isMajority = (count: number, group: number) => count * 2 > nodes[group].length;
  const findings = createFindings(history);
  const unreadable: number[] = [];
  const upTo = nodes.map(() => 0);
  return {
    ...findings,
    groupOf: ofNode,
    /** The phase whose slots must be executed in order. */
    ordered,
    /** Nodes that never emit a local event for the votes they cast as leader. */
    withoutVoteEvents,
    /** Nodes whose program does not report the slots that it executes. */
    withoutExecutions: nodesWithout(events.execute),
    /** Nodes whose program does not report the changes that it puts on hold. */
    withoutHolds: nodesWithout(history.header.spec.postings?.hold),
    /**
     * For each cluster: a leader that is in `withoutVoteEvents`, if there has been one. The only node of a single-node
     * cluster counts from the start, because it leads without sending any message.
     */
    silentLeaders,
    /** The Paxos messages and events that could not be parsed. The state is incomplete from the first one on. */
    unreadable,
    markUnreadable: (row: number) => void unreadable.push(row),
    /** The tallies of each slot of each cluster. The slots are in order of first appearance. */
    slots,
    /** Keyed by cluster and ballot. */
    ballots,
    /** Each node's highest promise, across all its incarnations. */
    promised: new Map<string, PaxosPromise>(),
    /** The last slot that each process executed. */
    executed: new Map<number, { number: number; row: number }>(),
    isMajority,
    /** Formats a count as `1 of 3 nodes`. */
    formatFraction: (count: number, group: number) => `${count} of ${nodes[group].length} nodes`,
    formatCluster: (group: number) => names[group] || 'the cluster',
    /** Formats a slot as `slot 7 of g1`, or as `decision slot 7 of g1` if it belongs to another phase than the ordered one. */
    formatSlot(group: number, { phase, number }: Pick<PaxosInstance, 'phase' | 'number'>): string {
      const slot = phase === ordered || phase === '' ? `slot ${number}` : `${phase} slot ${number}`;
      return names[group] ? `${slot} of ${names[group]}` : slot;
    },
    ballotStateOf: (group: number, ballot: ObservedBallot) =>
      ballots.getOrInsertComputed(
        `${group} ${ballot.key}`,
        (): BallotState => ({ group, ballot, promises: new Map(), messages: [] }),
      ),
    talliesOf,
    getOrCreateTally(group: number, instance: PaxosInstance, ballot: ObservedBallot, value: PaxosValue): VoteTally {
      const known = talliesOf(group, instance).find((tally) => tally.ballot.key === ballot.key);
      if (known !== undefined) return known;
      const tally: VoteTally = {
        group,
        instance,
        ballot,
        value,
        isDisputed: false,
        proposal: undefined,
        votes: [],
        chosen: undefined,
        messages: [],
        isLearned: false,
      };
      const { bySlot, byTx, numbers, instances } = logOf(group);
      const created = [tally];
      const slot = bySlot.getOrCreate(instance, () => created);
      if (slot === created) {
        slots.push(slot);
        const position = firstAbove(numbers, instance.number);
        numbers.splice(position, 0, instance.number);
        instances.splice(position, 0, instance);
      } else slot.push(tally);
      if (value.tx !== null) byTx.set(value.tx, appendCompact(byTx.get(value.tx), tally));
      return tally;
    },
    talliesOfTx: (group: number, tx: string) => logOf(group).byTx.get(tx) ?? [],
    /** Returns the tallies of a slot whose votes may be for the value. */
    talliesOfValue: (group: number, instance: PaxosInstance, value: PaxosValue) =>
      talliesOf(group, instance).filter((tally) => tally.isDisputed || !valuesDiffer(tally.value, value)),
    /** Returns a leader whose unreported vote would complete a quorum in one of the tallies, if there is one. */
    findSilentVoter(group: number, candidates: readonly VoteTally[]): string | undefined {
      if (isMajority(1, group)) return silentLeaders.get(group);
      const tally = candidates.find((one) => {
        if (!withoutVoteEvents.has(proposerOf(one))) return false;
        const voters = new Set([proposerOf(one), ...one.messages.map((send) => nodeAt(history, send))]);
        return isMajority(voters.size, group);
      });
      return tally && proposerOf(tally);
    },
    /** Marks a rule as not checked, because its verdict depends on a vote that a leader does not report. */
    skipForSilentLeader: (rule: string, leader: string) =>
      findings.unjudged(rule, 'unsupported', `leader ${leader} does not report its own votes`),
    /** Returns the slots with `above < number <= last`. */
    instancesIn(group: number, above: number, last = Number.POSITIVE_INFINITY): PaxosInstance[] {
      const { numbers, instances } = logOf(group);
      return instances.slice(firstAbove(numbers, above), firstAbove(numbers, last));
    },
    /** Returns the length of the chosen prefix of the ordered log. */
    chosenUpTo(group: number): number {
      while (talliesOf(group, { phase: ordered, number: upTo[group] + 1 }).some(isChosen)) upTo[group]++;
      return upTo[group];
    },
  };
}

/** Formats a ballot as `ballot (2, n1)`, or as `ballot 2` if it names no node. */
export function formatBallot({ number, node }: ObservedBallot): string {
  return node === '' ? `ballot ${number}` : `ballot (${number}, ${node})`;
}

/** Builds the step that lists the votes or promises that were cast, such as `n1 and n2 vote`. */
export function quorumStep({ history }: PaxosState, verb: 'vote' | 'promise', events: Iterable<number>): ViolationStep {
  const rows = [...events];
  if (rows.length === 0) return step(`no other node ${verb}s`);
  const nodes = rows.map((row) => nodeAt(history, row));
  return step(`${joinWithAnd(nodes)} ${verb}${nodes.length === 1 ? 's' : ''}`, ...rows);
}
