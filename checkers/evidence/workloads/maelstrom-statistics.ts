import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { DECLINED, operationEffectsOf } from '../calls/operation-effects.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../calls/operations.js';
import { rowsOfKind } from '../events/event-index.js';
import { stableLatencies } from './stable-latency.js';

/** The figures that Maelstrom reports for a test. A scenario's `targets` refer to them. */
export interface MaelstromStatistics {
  /** The operations of the clients, without the harness's setup and final reads. */
  operations: OutcomeCounts;
  byOperation: Record<string, OutcomeCounts>;
  /** The compare-and-sets among the failed operations that found another value. Absent if there are none. */
  failedComparisons?: number;
  /** The share of the invoked operations that succeeded, or are among those. Absent if there were none. */
  availability?: number;
  /** `clients` has a client at either end, and `servers` is the rest. Absent for an imported log, which has no messages. */
  messages?: Record<'all' | 'clients' | 'servers', MessageCounts>;
  /** Absent unless an element of a set became stable. */
  stableLatencyMs?: Quantiles;
}

export interface OutcomeCounts {
  count: number;
  ok: number;
  fail: number;
  /** Includes the operations that were still open at the end. */
  info: number;
}

interface MessageCounts {
  sent: number;
  received: number;
  /** Messages sent per operation. Absent if there were no operations. */
  perOperation?: number;
}

type Quantiles = Record<'min' | 'median' | 'p95' | 'p99' | 'max', number>;

/** Computes the statistics of any history. O(events + total size of the reads). */
export const maelstromStatisticsOf: (history: History) => MaelstromStatistics = oncePerHistory((history) => {
  const { operations, byOperation } = countOutcomes(history);
  const failedComparisons = countFailedComparisons(history);
  const latencies = (stableLatencies(history) ?? []).toSorted((a, b) => a - b);
  return {
    operations,
    byOperation,
    ...(failedComparisons > 0 && { failedComparisons }),
    ...(operations.count > 0 && { availability: (operations.ok + failedComparisons) / operations.count }),
    ...(history.header.host !== 'import' && { messages: countMessages(history, operations.count) }),
    ...(latencies.length > 0 && { stableLatencyMs: quantilesOf(latencies) }),
  };
});

/** Returns the statistics if a report should show them: for Maelstrom's workloads, and for scenarios with targets. */
export function reportedStatisticsOf(history: History): MaelstromStatistics | undefined {
  const { spec, scenario } = history.header;
  const hasTargets = (scenario as { targets?: unknown } | null)?.targets !== undefined;
  return traitsOf(spec).reportsMessageStatistics || hasTargets ? maelstromStatisticsOf(history) : undefined;
}

function countOutcomes(history: History): Pick<MaelstromStatistics, 'operations' | 'byOperation'> {
  const { count, ending, args, isHarness } = clientOperationsOf(history);
  const noOutcomes = (): OutcomeCounts => ({ count: 0, ok: 0, fail: 0, info: 0 });
  const operations = noOutcomes();
  const byName = new Map<string, OutcomeCounts>();
  for (let i = 0; i < count; i++) {
    if (isHarness(i)) continue;
    const outcome = ending[i] === ENDED_OK ? 'ok' : ending[i] === ENDED_FAIL ? 'fail' : 'info';
    for (const counts of [operations, byName.getOrInsertComputed(String(args(i).do), noOutcomes)]) {
      counts.count++;
      counts[outcome]++;
    }
  }
  return { operations, byOperation: Object.fromEntries([...byName].sort(([a], [b]) => (a < b ? -1 : 1))) };
}

function countFailedComparisons(history: History): number {
  const { ending } = clientOperationsOf(history);
  return operationEffectsOf(history).filter((effect, i) => effect === DECLINED && ending[i] === ENDED_FAIL).length;
}

function countMessages(history: History, operations: number): NonNullable<MaelstromStatistics['messages']> {
  const { processes, participants, process, to, ref } = history;
  const clients = new Set(processes.filter(({ role }) => role === 'client').map(({ participant }) => participant));
  const hasClient = (send: number) =>
    clients.has(processes[process[send]].participant) || clients.has(participants[to[send]]);
  const sends = [...rowsOfKind(history, 'relay', 'send')];
  const delivered = Array.from(rowsOfKind(history, 'relay', 'deliver'), (row) => ref[row]);
  const countWhere = (matches: (send: number) => boolean): MessageCounts => {
    const sent = sends.filter(matches).length;
    const received = delivered.filter(matches).length;
    return { sent, received, ...(operations > 0 && { perOperation: sent / operations }) };
  };
  return {
    all: countWhere(() => true),
    clients: countWhere(hasClient),
    servers: countWhere((send) => !hasClient(send)),
  };
}

/** Uses Maelstrom's definition of a quantile, so that both tools agree on whether a target is met. */
function quantilesOf(sorted: readonly number[]): Quantiles {
  const at = (quantile: number) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * quantile))];
  return { min: at(0), median: at(0.5), p95: at(0.95), p99: at(0.99), max: at(1) };
}
