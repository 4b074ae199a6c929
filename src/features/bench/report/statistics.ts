import type { History } from '../../../history/history.js';
import { isErrorCodeWhy, WHY_NO_REPLY, WHY_TIMEOUT } from '../../../history/recorded-why.js';
import {
  countNeverStarted,
  findMeasuredPeriod,
  type MeasuredOperation,
  type MeasuredPeriod,
  measuredOperations,
  type OperationKind,
} from '../../../report/measured-operations.js';
import { measuredDuration, perSecond, recordedRate } from '../../../report/throughput.js';
import type { BenchmarkFigures, BenchmarkInterval } from './figures.js';
import { measureRecoveries } from './recovery.js';
import { createReshardingTally } from './resharding.js';
import { createOperationTally, type OperationTally } from './tally.js';

/** Computes the figures of a benchmark from its history alone, in time linear in the history's length. */
export function computeBenchmarkFigures(history: History): BenchmarkFigures {
  const period = findMeasuredPeriod(history);
  const targetTps = recordedRate(history);
  const overall = createOperationTally();
  const byKind = new Map<OperationKind, OperationTally>();
  const series = createSeriesBuilder(period, targetTps);
  const resharding = createReshardingTally(history, period);
  const neverStarted = countNeverStarted(history, period);
  const failures = new Map<string, number>(neverStarted > 0 ? [['never started', neverStarted]] : []);
  let refused = 0;
  let unanswered = neverStarted;

  for (const operation of measuredOperations(history, period)) {
    if (!byKind.has(operation.kind)) byKind.set(operation.kind, createOperationTally());
    byKind.get(operation.kind)!.add(operation);
    overall.add(operation);
    series.add(operation);
    resharding?.add(operation);
    if (operation.outcome === 'ok') {
      if (history.body(operation.row).result === 'refused') refused++;
      continue;
    }
    const reason = failureReasonOf(history, operation);
    if (UNANSWERED_REASONS.includes(reason)) unanswered++;
    const key =
      failures.has(reason) || failures.size < MAX_REASONS || UNANSWERED_REASONS.includes(reason) ? reason : 'other';
    failures.set(key, (failures.get(key) ?? 0) + 1);
  }

  const started = overall.figures();
  const transactions = started.transactions + neverStarted;
  const duration = measuredDuration(period.end - period.start, transactions, targetTps);
  return {
    transactions,
    ok: started.ok,
    failed: started.failed + neverStarted,
    tps: perSecond(started.ok, duration),
    latencyMs: started.latencyMs,
    refused,
    unanswered,
    targetTps,
    durationMs: duration / 1e6,
    virtualTime: history.header.host === 'sim',
    byKind: Object.fromEntries([...byKind].map(([kind, tally]) => [kind, tally.figures()])),
    failures: [...failures].map(([reason, count]) => ({ reason, count })).sort((a, b) => b.count - a.count),
    messagesPerTransaction: started.transactions === 0 ? null : countMessages(history, period) / started.transactions,
    faults: measureRecoveries(history, period),
    series: series.finish(),
    ...(resharding && { resharding: resharding.figures() }),
  };
}

/** Nodes choose the text of their errors, so further reasons are counted together. */
const MAX_REASONS = 20;
const STILL_OPEN = 'still open at the end';
const UNANSWERED_REASONS = [WHY_TIMEOUT, WHY_NO_REPLY, STILL_OPEN];

/** Numbers are masked, so that errors which differ only in an account or a transaction count as one reason. */
function failureReasonOf(history: History, { outcome, row }: MeasuredOperation): string {
  if (outcome === 'open') return STILL_OPEN;
  const why = history.why(row) || 'no reason given';
  return isErrorCodeWhy(why) ? why : why.replace(/\d+/g, '*');
}

function countMessages(history: History, { firstRow, start, end }: MeasuredPeriod): number {
  const send = history.kindOf('relay', 'send');
  let count = 0;
  for (let row = firstRow; row < history.length && history.time[row]! <= end; row++)
    if (history.kind[row] === send && history.time[row]! >= start) count++;
  return count;
}

const MAX_INTERVALS = 100;
const MIN_INTERVAL_NS = 10e6;
/** With fewer paced operations in an interval, steady load looks uneven. */
const MIN_OPERATIONS_PER_INTERVAL = 5;

/** Divides the period into equal intervals. Operations must be added in the order in which they ended. */
function createSeriesBuilder({ origin, start, end }: MeasuredPeriod, targetTps: number | null) {
  const width = Math.max(MIN_INTERVAL_NS, targetTps ? (MIN_OPERATIONS_PER_INTERVAL * 1e9) / targetTps : 0);
  const count = Math.min(MAX_INTERVALS, Math.ceil((end - start) / width));
  const edge = (nth: number): number => start + ((end - start) * nth) / count;
  const intervals: BenchmarkInterval[] = [];
  let tally = createOperationTally();

  function closeInterval(): void {
    const { ok, failed, latencyMs } = tally.figures();
    intervals.push({
      startMs: (edge(intervals.length) - origin) / 1e6,
      endMs: (edge(intervals.length + 1) - origin) / 1e6,
      ok,
      failed,
      p50Ms: latencyMs.p50,
      p99Ms: latencyMs.p99,
      maxMs: latencyMs.max,
    });
    tally = createOperationTally();
  }

  return {
    add(operation: MeasuredOperation): void {
      while (intervals.length < count - 1 && operation.end >= edge(intervals.length + 1)) closeInterval();
      tally.add(operation);
    },
    finish(): BenchmarkInterval[] {
      while (intervals.length < count) closeInterval();
      return intervals;
    },
  };
}
