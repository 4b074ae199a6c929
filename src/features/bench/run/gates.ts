import { operationEffectsOf, UNANSWERED } from '../../../../checkers/evidence/calls/operation-effects.js';
import { clientOperationsOf } from '../../../../checkers/evidence/calls/operations.js';
import { parseDurationFlag } from '../../../app/options/numbers.js';
import { UsageError } from '../../../app/usage-error.js';
import type { History } from '../../../history/history.js';
import { findMeasuredPeriod, measuredOperations } from '../../../report/measured-operations.js';
import type { UnmetExpectation } from '../../../run/result.js';
import { formatThousands } from '../../../support/text/pluralize.js';
import type { BenchmarkFigures } from '../report/figures.js';
import { type BenchFlags, parseNumberFlag } from './bench-flags.js';
import { MAX_BENCH_TPS } from './build-workload.js';

/** The limits that a benchmark must meet to exit with 0. */
export interface BenchGates {
  minTps: number | undefined;
  maxP99Ms: number | undefined;
}

/** `rate` is the workload's target, if it has one. Throws UsageError. */
export function parseGateFlags(flags: BenchFlags, rate: number | undefined): BenchGates {
  const minTps = flags.minTps === undefined ? undefined : parseNumberFlag('--min-tps', flags.minTps, MAX_BENCH_TPS);
  if (minTps !== undefined && rate !== undefined && minTps > rate) {
    const source = flags.tps === undefined ? 'the preset' : '--tps';
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--min-tps')} ${minTps} cannot be met, because ${nameOf(source)} limits the load to ${rate} per second. Raise ${nameOf('--tps')}, or remove the limit with ${nameOf('--tps')} 0.`,
    );
  }
  const maxP99Ms = flags.maxP99 === undefined ? undefined : parseDurationFlag('--max-p99', flags.maxP99, 'ms').ns / 1e6;
  return { minTps, maxP99Ms };
}

export function findUnmetGates(
  { minTps, maxP99Ms }: BenchGates,
  figures: BenchmarkFigures,
  history: History,
): UnmetExpectation[] {
  const problems = {
    '--min-tps': minTps === undefined ? undefined : checkThroughput(minTps, figures),
    '--max-p99': maxP99Ms === undefined ? undefined : checkLatency(maxP99Ms, figures, history),
  };
  return Object.entries(problems).flatMap(([where, summary]) => (summary ? [{ where, summary, events: [] }] : []));
}

function checkThroughput(minTps: number, { tps }: BenchmarkFigures): string | undefined {
  if (tps >= minTps) return undefined;
  return `the throughput was ${Math.floor(tps * 10) / 10} tps, but it must be at least ${minTps} tps`;
}

function checkLatency(
  maxMs: number,
  { latencyMs: { p99 }, unanswered, transactions }: BenchmarkFigures,
  history: History,
): string | undefined {
  if (p99 === null) return 'no operation started after the warm-up, so there is no latency to compare';
  // Round as the table does, unless that would hide the excess.
  const shown = Number(p99.toFixed(2)) > maxMs ? Number(p99.toFixed(2)) : p99;
  if (p99 > maxMs) return `the p99 latency was ${shown} ms, but it must be at most ${maxMs} ms`;
  // An operation without a result has no upper bound on its latency, however quickly it failed.
  const late = transactions - countAnsweredWithin(history, maxMs);
  if (late * 100 <= transactions) return undefined;
  const share = (count: number) => `${formatThousands(count)} of ${formatThousands(transactions)} operations`;
  return unanswered * 100 > transactions
    ? `${share(unanswered)} got no reply, but 99% must get one within ${maxMs} ms`
    : `${share(late)} failed or took longer than ${maxMs} ms, but 99% must succeed within that time`;
}

function countAnsweredWithin(history: History, maxMs: number): number {
  const { end: rows } = clientOperationsOf(history);
  const effects = operationEffectsOf(history);
  const answered = new Set(rows.filter((_, operation) => effects[operation] !== UNANSWERED));
  let count = 0;
  for (const { row, start, end } of measuredOperations(history, findMeasuredPeriod(history)))
    if (answered.has(row) && Math.round(end - start) / 1e6 <= maxMs) count++;
  return count;
}
