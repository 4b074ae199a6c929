import { ANOMALY_DESCRIPTIONS } from '../../../checkers/engines/transactions/anomalies.js';
import type { SeedTally } from '../../../src/features/search/explore/tally.js';
import type { CampaignAnalysis } from '../campaign.js';
import { ANOMALY_COUNT_PREFIX } from './tally.js';
import { TAMPER_METHODS } from './tamper-certificate.js';

/**
 * Counts the seeds that produced each anomaly, and the certificates per tamper method. With enough seeds, no count may
 * be 0.
 */
export function summarizeTransactionCoverage(
  tallies: ReadonlyMap<string, SeedTally>,
  minSeeds: number,
): CampaignAnalysis {
  const anomalies: Record<string, number> = Object.fromEntries(
    Object.keys(ANOMALY_DESCRIPTIONS).map((name) => [name, 0]),
  );
  const certificates: Record<string, number> = Object.fromEntries(
    Object.entries(TAMPER_METHODS).flatMap(([kind, methods]) => methods.map((method) => [`${kind}: ${method}`, 0])),
  );
  for (const { counts = {} } of tallies.values()) {
    for (const [counter, count] of Object.entries(counts)) {
      const isAnomaly = counter.startsWith(ANOMALY_COUNT_PREFIX);
      const group = isAnomaly ? anomalies : certificates;
      const name = isAnomaly ? counter.slice(ANOMALY_COUNT_PREFIX.length) : counter;
      group[name] = (group[name] ?? 0) + count;
    }
  }
  const seeds = Math.min(...[...tallies.values()].map(({ runs }) => runs));
  const problems =
    seeds < minSeeds
      ? []
      : [
          ...listUncovered(anomalies, 'seed produced'),
          ...listUncovered(certificates, 'certificate was tampered with as in'),
        ];
  const sorted = Object.fromEntries(Object.entries(certificates).sort(([a], [b]) => (a < b ? -1 : 1)));
  return { problems, figures: { 'seeds per anomaly': anomalies, certificates: sorted } };
}

function listUncovered(counts: Readonly<Record<string, number>>, phrase: string): string[] {
  return Object.entries(counts).flatMap(([name, count]) => (count === 0 ? [`no ${phrase} ${name}`] : []));
}
