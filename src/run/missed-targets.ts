import {
  type MaelstromStatistics,
  maelstromStatisticsOf,
} from '../../checkers/evidence/workloads/maelstrom-statistics.js';
import type { History } from '../history/history.js';
import type { ScenarioTarget } from '../scenario/scenario.js';
import { formatThousands, pluralize } from '../support/text/pluralize.js';
import type { UnmetExpectation } from './result.js';

/** Compares the statistics of a complete run with the scenario's targets. */
export function findMissedTargets(targets: readonly ScenarioTarget[], history: History): UnmetExpectation[] {
  return targets.flatMap((target) => {
    const summary = describeMiss(target, maelstromStatisticsOf(history));
    return summary === undefined ? [] : [{ where: target.where, summary, events: [] }];
  });
}

/** A target that cannot be measured is not met. */
function describeMiss({ name, limit }: ScenarioTarget, statistics: MaelstromStatistics): string | undefined {
  const { operations, failedComparisons = 0, availability, messages, stableLatencyMs } = statistics;
  if (availability === undefined) return `${name} could not be measured, because no operation was invoked`;
  const invoked = pluralize(operations.count, 'operation');
  if (name === 'availability') {
    if (availability >= limit) return undefined;
    const ok = operations.ok + failedComparisons;
    const fail = operations.fail - failedComparisons;
    const info = operations.info;
    const share = Math.floor(availability * 10_000) / 100;
    return `availability was ${share}% (${formatThousands(ok)} of ${invoked} succeeded; ${fail} fail, ${info} info), but the target is at least ${Number((limit * 100).toPrecision(10))}%`;
  }
  if (name === 'messagesPerOperation') {
    if (messages === undefined) return `${name} could not be measured, because the history has no messages`;
    const { sent, perOperation } = messages.servers;
    if (perOperation! < limit) return undefined;
    return `the servers sent ${perOperation!.toFixed(2)} messages per operation (${formatThousands(sent)} for ${invoked}), but the target is below ${limit}`;
  }
  if (stableLatencyMs === undefined) return `${name} could not be measured, because no element became stable`;
  const [label, ms] =
    name === 'maxStableLatency' ? ['maximum', stableLatencyMs.max] : ['median', stableLatencyMs.median];
  return ms < limit ? undefined : `the ${label} stable latency was ${ms} ms, but the target is below ${limit} ms`;
}
