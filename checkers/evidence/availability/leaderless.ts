import { holdersOf } from '../../../src/history/groups.js';
import type { RoleSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { rowsOfKind } from '../events/event-index.js';
import { incarnationEndKindsOf, nodeAt } from '../events/incarnations.js';
import { type ClusterHealth, createClusterHealth } from './cluster-health.js';

// A cluster has a leader while a node that reported the role is running and reaches a majority. Those reports are optional,
// so a message that only a leader causes also proves that there is one. The time in between is a leaderless period. Only its
// healthy part counts against the cluster, because nobody can be elected without a connected majority.

/** The longest time for which a cluster could have elected a leader, but did not. Times are in ns. */
export interface LeaderlessPeriod {
  /** Empty if the system has no named clusters. */
  cluster: string;
  start: number;
  duration: number;
  /** The part of `duration` in which a majority was running and connected. */
  healthy: number;
  /** The election timeout. Undefined if the configuration does not state it. */
  timeout: number | undefined;
  /** The number of ballots in a row that elected nobody. */
  ballots: number;
}

/** Correct nodes lose a few elections in a row to split votes and lost messages. */
const MIN_TIMEOUTS = 10;
/** In ms, for nodes with a protocol of their own. It is the longest timeout that the Raft paper recommends. */
const ASSUMED_TIMEOUT_MS = 300;

interface Cluster {
  nodes: readonly string[];
  role: RoleSpec;
  timeout: number;
}

/** A leaderless period, from one event to another. */
interface Gap {
  from: number;
  to: number;
  /** False if the history ends first. */
  endsWithLeader?: boolean;
  healthy: number;
}

/** Returns one period for each cluster that was leaderless for many times its timeout. O(events x clusters). */
export function findLeaderlessPeriods(history: History): LeaderlessPeriod[] {
  const { header, time } = history;
  const { spec, config } = header;
  const role = spec.roles?.leader;
  if (role === undefined || !traitsOf(spec).recordsPeerMessages) return [];
  const stated = typeof config.patienceMs === 'number' ? config.patienceMs * 1e6 : undefined;
  const timeout = stated ?? ASSUMED_TIMEOUT_MS * 1e6;
  const { names, nodes } = holdersOf(header);
  const leaders = new Set(Array.from(rowsOfKind(history, 'node', role.gained), (row) => nodeAt(history, row)));
  return names.flatMap((name, index) => {
    const cluster = { nodes: nodes[index], role, timeout };
    const reportsLeaders = cluster.nodes.some((node) => leaders.has(node));
    if (!reportsLeaders && spec.consensus === undefined) return [];
    const gap = findLongestGap(history, cluster);
    if (gap.healthy < MIN_TIMEOUTS * timeout) return [];
    const ballots = countFailedBallots(history, cluster, gap);
    // A single ballot may have elected a leader that reports nothing and is idle.
    if (!reportsLeaders && ballots < 2) return [];
    // The nodes may have a longer timeout than the assumed one. Only their failed ballots show how often it expired.
    if (stated === undefined && ballots < MIN_TIMEOUTS) return [];
    const start = time[gap.from];
    const end = time[gap.to];
    return { cluster: name, start, duration: end - start, healthy: gap.healthy, timeout: stated, ballots };
  });
}

function findLongestGap(history: History, cluster: Cluster): Gap {
  const { time } = history;
  const health = createClusterHealth(history, cluster.nodes, cluster.timeout);
  const hasLeaderAfter = createLeaderTracker(history, cluster, health);
  let longest: Gap = { from: 0, to: 0, healthy: 0 };
  let gap: Gap | undefined;
  for (let row = 0; row < history.length; row++) {
    if (gap !== undefined) {
      gap.to = row;
      if (time[row] > time[row - 1] && health.hasHealthyMajority()) gap.healthy += time[row] - time[row - 1];
      if (gap.healthy > longest.healthy) longest = gap;
    }
    health.onEvent(row);
    if (hasLeaderAfter(row)) {
      if (gap !== undefined) gap.endsWithLeader = true;
      gap = undefined;
    } else if (gap === undefined) {
      gap = { from: row, to: row, healthy: 0 };
      health.forgetLostTypes();
    }
  }
  return longest;
}

/** Returns a function that must be called for each event in order, and tells whether the cluster then has a leader. */
function createLeaderTracker(history: History, { nodes, role }: Cluster, health: ClusterHealth) {
  const { consensus, background } = history.header.spec;
  const send = history.kindOf('relay', 'send');
  const gained = history.kindOf('node', role.gained);
  const ending = new Set([...incarnationEndKindsOf(history), history.kindOf('node', role.lost ?? '')]);
  const signsOfLeader = new Set(consensus && [...consensus.messages.propose, consensus.messages.commit, ...background]);
  const leaders = new Set<string>();
  return (row: number): boolean => {
    const kind = history.kind[row];
    const node = history.process[row] < 0 ? '' : nodeAt(history, row);
    if (kind === gained && nodes.includes(node)) leaders.add(node);
    else if (ending.has(kind)) leaders.delete(node);
    else if (kind === send && isWithinCluster(history, nodes, row)) {
      const type = history.types[history.type[row]];
      if (signsOfLeader.has(type) && health.arrivesInTime(row)) return true;
      // A candidate does not lead, even if it never reported that it had resigned.
      if (type === consensus?.messages.prepare) leaders.delete(node);
    }
    for (const leader of leaders) if (health.reachesMajority(leader)) return true;
    return false;
  };
}

function isWithinCluster(history: History, nodes: readonly string[], send: number): boolean {
  return nodes.includes(nodeAt(history, send)) && nodes.includes(history.participants[history.to[send]]);
}

/** Counts the ballots, or Raft's terms, that first appeared between the last election and the end of the gap. */
function countFailedBallots(history: History, { nodes, role }: Cluster, gap: Gap): number {
  const { consensus } = history.header.spec;
  const send = history.kindOf('relay', 'send');
  const gained = history.kindOf('node', role.gained);
  const seen = new Set<string>();
  const failed = new Set<string>();
  const latestByNode = new Map<string, string>();
  for (let row = 0; row <= gap.to; row++) {
    if (history.kind[row] === gained && row < gap.from && nodes.includes(nodeAt(history, row))) failed.clear();
    if (history.kind[row] !== send || !isWithinCluster(history, nodes, row)) continue;
    if (consensus !== undefined && history.types[history.type[row]] !== consensus.messages.prepare) continue;
    const { ballot, term } = history.body(row);
    // Candidates that compete with the same number count as one ballot, as they do in a term of Raft.
    const [number] = [ballot ?? term].flat();
    if (number === undefined) continue;
    const key = JSON.stringify(number);
    if (!seen.has(key)) failed.add(key);
    seen.add(key);
    latestByNode.set(nodeAt(history, row), key);
  }
  const winner = gap.endsWithLeader && history.process[gap.to] >= 0 ? nodeAt(history, gap.to) : '';
  failed.delete(latestByNode.get(winner) ?? '');
  return failed.size;
}
