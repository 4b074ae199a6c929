import { holdersOf } from '../../../history/groups.js';
import type { History } from '../../../history/history.js';
import { type ConsensusCounters, countConsensus } from './consensus.js';
import { countLocks, type LockCounters } from './locks.js';
import type { CounterSource } from './source.js';
import { countTransactions, type TransactionCounters } from './transactions.js';
import { countTwoPhaseCommits, type TwoPhaseCounters } from './two-phase-commit.js';

interface UptimeCounters {
  startTimeMs: number | null;
  uptimeMs: number | null;
}

/**
 * The performance counters of one node, as docs/reference/benchmarks.md#counters-per-node defines them. A counter is null if it does not apply to
 * the system, or if the history lacks the evidence for it.
 */
export interface NodeCounters
  extends TransactionCounters,
    TwoPhaseCounters,
    ConsensusCounters,
    LockCounters,
    UptimeCounters {
  node: string;
  cluster: string | null;
  meanTransactionMs: number | null;
  meanTwoPhaseMs: number | null;
}

/** Derives the counters of every node in one pass over the first `length` events. */
export function computeNodeCounters(history: History, length = history.length): NodeCounters[] {
  const { header, participants } = history;
  const holders = holdersOf(header);
  const clusterOf = participants.map((name) => holders.ofNode(name));
  const actorOf = history.processes.map(({ participant }) => history.participantOf(participant));
  const transactions = countTransactions(history);
  const twoPhase = countTwoPhaseCommits(history, clusterOf);
  const consensus = countConsensus(history, clusterOf);
  const locks = countLocks(history, clusterOf);
  const uptime = measureUptime(history, history.time[length - 1] ?? 0);

  for (let row = 0; row < length; row++) {
    const process = history.process[row]!;
    if (process < 0) continue;
    const actor = actorOf[process]!;
    transactions.observe(row, actor);
    twoPhase.observe(row, actor);
    consensus.observe(row, actor);
    locks.observe(row, actor);
    uptime.observe(row, actor);
  }

  return header.nodes.map((name) => {
    const node = history.participantOf(name);
    const counters = {
      node: name,
      cluster: header.groups === undefined ? null : holders.names[clusterOf[node]!]!,
      ...transactions.countersOf(node),
      ...twoPhase.countersOf(node),
      ...consensus.countersOf(node),
      ...locks.countersOf(node),
      ...uptime.countersOf(node),
    };
    return {
      ...counters,
      meanTransactionMs: meanOf(counters.transactionTimeMs, counters.transactionsTimed),
      meanTwoPhaseMs: meanOf(counters.twoPhaseTimeMs, counters.twoPhaseTimed),
    };
  });
}

function meanOf(sum: number | null, count: number | null): number | null {
  return sum === null || !count ? null : sum / count;
}

/** Measures when the latest incarnation of each node started, and how long it ran. */
function measureUptime(history: History, now: number): CounterSource<UptimeCounters> {
  const start = history.kindOf('run', 'start');
  const ends = ['crash', 'exit', 'stop'].map((name) => history.kindOf('run', name));
  const latest = new Map<number, { process: number; startedAt: number; endedAt?: number }>();
  return {
    observe(row, actor) {
      const kind = history.kind[row]!;
      if (kind === start) latest.set(actor, { process: history.process[row]!, startedAt: history.time[row]! });
      if (!ends.includes(kind)) return;
      const incarnation = latest.get(actor);
      if (incarnation?.process === history.process[row]!) incarnation.endedAt ??= history.time[row]!;
    },
    countersOf(node) {
      const incarnation = latest.get(node);
      if (incarnation === undefined) return { startTimeMs: null, uptimeMs: null };
      const { startedAt, endedAt = now } = incarnation;
      return { startTimeMs: startedAt / 1e6, uptimeMs: (endedAt - startedAt) / 1e6 };
    },
  };
}
