import { type OutcomeCounts, reportedStatisticsOf } from '../../../checkers/evidence/workloads/maelstrom-statistics.js';
import type { History } from '../../history/history.js';
import { traitsOf } from '../../history/traits.js';
import { formatThousands } from '../../support/text/pluralize.js';

/** Formats Maelstrom's statistics, or nothing if they do not apply to the history. The lines are not escaped. */
export function formatMaelstromSummary(history: History): string[] {
  const statistics = reportedStatisticsOf(history);
  if (statistics?.availability === undefined) return [];
  const { operations, byOperation, failedComparisons, availability, messages, stableLatencyMs } = statistics;
  const compared = failedComparisons
    ? `; ${formatThousands(failedComparisons)} of the failures found another value`
    : '';
  // Rounding down reserves 100% for runs in which every operation succeeded.
  const lines = [
    `availability: ${Math.floor(availability * 10_000) / 100}% (${formatOutcomes(operations)}${compared})`,
    ...Object.entries(byOperation).map(([name, counts]) => `${name}: ${formatOutcomes(counts)}`),
  ];
  if (messages !== undefined && traitsOf(history.header.spec).recordsPeerMessages) {
    const parts = Object.entries(messages).map(([name, { perOperation }]) => `${name} ${perOperation!.toFixed(2)}`);
    lines.push(`messages per operation: ${parts.join(', ')}`);
  }
  if (stableLatencyMs !== undefined) {
    const parts = Object.entries(stableLatencyMs).map(([name, ms]) => `${name} ${formatThousands(ms)} ms`);
    lines.push(`stable latency: ${parts.join(', ')}`);
  }
  return lines;
}

function formatOutcomes({ ok, fail, info }: OutcomeCounts): string {
  return `${formatThousands(ok)} ok, ${formatThousands(fail)} fail, ${formatThousands(info)} info`;
}
