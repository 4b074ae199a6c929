import { escapeTerminal } from '../../../report/escape.js';
import { formatElapsed } from '../../../report/format.js';
import type { BankOperationKind, OperationKind } from '../../../report/measured-operations.js';
import { formatRate, formatThroughput } from '../../../report/throughput.js';
import { alignColumns } from '../../../support/text/display-width.js';
import { formatThousands, pluralize } from '../../../support/text/pluralize.js';
import {
  type BenchmarkFigures,
  type FaultRecovery,
  LATENCY_KEYS,
  type OperationFigures,
  RESHARDING_PHASES,
  type ReshardingFigures,
  type ReshardingPhase,
} from './figures.js';

const KIND_LABELS: Readonly<Record<BankOperationKind, string>> = {
  withinCluster: 'within a cluster',
  crossShard: 'cross-shard',
  write: 'write',
  read: 'read',
  snapshot: 'snapshot',
};

/** Returns the kinds of a bank in their fixed order, then the operations of a user's system. */
function kindsOf({ byKind }: BenchmarkFigures): OperationKind[] {
  return [...new Set([...Object.keys(KIND_LABELS), ...Object.keys(byKind).sort()])] as OperationKind[];
}

function labelOf(kind: OperationKind): string {
  return KIND_LABELS[kind as BankOperationKind] ?? kind.replace('operation ', '');
}

const MAX_LISTED_FAULTS = 10;

/** Formats the figures as lines of plain text, which the terminal, Markdown and HTML reports all show. */
export function formatBenchmarkFigures(figures: BenchmarkFigures): string[] {
  const { transactions, ok, failed, refused, messagesPerTransaction, failures, faults } = figures;
  const refusals = refused > 0 ? ` (${formatThousands(refused)} refused)` : '';
  const neverStarted = kindsOf(figures).reduce(
    (rest, kind) => rest - (figures.byKind[kind]?.transactions ?? 0),
    transactions,
  );
  const moreFaults = faults.length - MAX_LISTED_FAULTS;
  return [
    ...labeled('throughput', [formatThroughput(figures)]),
    ...labeled('transactions', [
      `${formatThousands(transactions)} in ${formatMs(figures.durationMs)}: ${formatThousands(ok)} ok${refusals}, ${formatThousands(failed)} failed`,
    ]),
    ...labeled(
      'failures',
      failures.map(({ reason, count }) => `${formatThousands(count)} × ${escapeTerminal(reason)}`),
    ),
    ...labeled(
      'messages',
      messagesPerTransaction === null ? [] : [`${messagesPerTransaction.toFixed(1)} per transaction`],
    ),
    ...labeled('faults', [
      ...faults.slice(0, MAX_LISTED_FAULTS).map(formatRecovery),
      ...(moreFaults > 0 ? [`and ${moreFaults} more (--json lists them)`] : []),
    ]),
    '',
    ...formatLatencyTable(figures, neverStarted),
    ...(neverStarted > 0
      ? ['', `The latencies are understated, because ${pluralize(neverStarted, 'operation')} never started.`]
      : []),
    ...(figures.resharding === undefined ? [] : ['', ...formatResharding(figures.resharding, figures.targetTps)]),
    ...(figures.virtualTime
      ? ['', 'All times are virtual: the simulator counts network and disk delays and timers, but no CPU time.']
      : []),
  ];
}

function labeled(label: string, lines: readonly string[]): string[] {
  return lines.map((line, nth) => `${(nth === 0 ? label : '').padEnd(14)}${line}`);
}

const formatMs = (ms: number): string => formatElapsed(ms * 1e6);

function formatRecovery({ label, startMs, endMs, recoveryMs, latencyLimitMs, unknown }: FaultRecovery): string {
  const fault = `${escapeTerminal(label)} at ${formatMs(Math.max(0, startMs))}${endMs === undefined ? '' : ` for ${formatMs(endMs - startMs)}`}`;
  const limit = latencyLimitMs === undefined ? '' : ` (latency limit ${formatMs(latencyLimitMs)})`;
  if (unknown !== undefined) return `${fault}: effect unknown, because ${unknown}${limit}`;
  if (recoveryMs === null) return `${fault}: no recovery before the workload ended${limit}`;
  return `${fault}: ${recoveryMs === 0 ? 'no visible effect' : `recovered ${formatMs(recoveryMs)} after it began`}${limit}`;
}

function formatLatencyTable(figures: BenchmarkFigures, neverStarted: number): string[] {
  const toRow = (label: string, { transactions, failed, latencyMs }: OperationFigures): string[] => [
    label,
    formatThousands(transactions),
    formatThousands(failed),
    ...LATENCY_KEYS.map((key) => latencyMs[key]?.toFixed(latencyMs[key] < 100 ? 2 : 0) ?? '-'),
  ];
  const rows = [
    ['latency in ms', 'count', 'failed', ...LATENCY_KEYS.map((key) => (key === 'p999' ? 'p99.9' : key))],
    toRow('all', figures),
    ...kindsOf(figures).flatMap((kind) => (figures.byKind[kind] ? [toRow(labelOf(kind), figures.byKind[kind])] : [])),
  ];
  const count = formatThousands(neverStarted);
  if (neverStarted > 0) rows.push(['never started', count, count, ...LATENCY_KEYS.map(() => '-')]);
  return alignColumns(rows, 'right');
}

/** A plan fits its own transfers best. If later ones cross shards this much more often, it had too few to learn from. */
const OVERFIT_MARGIN = 0.1;
/** The share of fewer transfers is mostly noise. */
const MIN_TRANSFERS = 100;

function formatResharding(resharding: ReshardingFigures, targetTps: number | null): string[] {
  const { moves, plannedMoves, plannedCrossShardShare: planned, migrationMs, startMs, after } = resharding;
  const formatShare = (share: number | null) => (share === null ? '-' : `${(100 * share).toFixed(1)}%`);
  const toRow = (label: string, format: (phase: ReshardingPhase) => string): string[] => [
    label,
    ...RESHARDING_PHASES.map((phase) => format(resharding[phase])),
  ];
  const moved =
    moves === null
      ? `the run ended before ${pluralize(plannedMoves, 'planned move')} finished`
      : `moved ${formatThousands(moves)} of ${pluralize(plannedMoves, 'planned account')} in ${formatMs(migrationMs)}`;
  const notes = [
    after.transfers < MIN_TRANSFERS && 'Few transfers ran after the migration. Raise --transactions or --duration.',
    planned !== null &&
      moves === plannedMoves &&
      after.transfers >= MIN_TRANSFERS &&
      (after.crossShardShare ?? 0) > planned + OVERFIT_MARGIN &&
      `The plan predicted ${formatShare(planned)}, but it had few transfers per account to learn from. Raise --transactions.`,
    targetTps !== null && 'The rate limit caps the throughput. Use --tps 0 to see what resharding gains.',
  ];
  return [
    ...labeled('resharding', [`at ${formatMs(startMs)}: ${moved}`]),
    '',
    ...alignColumns(
      [
        ['migration', ...RESHARDING_PHASES],
        toRow('cross-shard share', ({ crossShardShare }) => formatShare(crossShardShare)),
        toRow('throughput', ({ tps }) => (tps === null ? '-' : formatRate(tps))),
        toRow('p99 in ms', ({ latencyMs }) => latencyMs.p99?.toFixed(2) ?? '-'),
        toRow('transactions', ({ transactions }) => formatThousands(transactions)),
        toRow('failed', ({ failed }) => formatThousands(failed)),
      ],
      'right',
    ),
    ...notes.filter((note) => note !== false),
  ];
}

/** Flattens the figures for CSV columns and JUnit properties. Only resharding adds names. */
export function flattenBenchmarkFigures(figures: BenchmarkFigures): Record<string, string> {
  const { refused, unanswered, tps, targetTps, durationMs, messagesPerTransaction } = figures;
  const entriesOf = (prefix: string, group: OperationFigures | undefined) => [
    ...(['transactions', 'ok', 'failed'] as const).map((key) => [`${prefix}${key}`, group?.[key] ?? 0] as const),
    ...LATENCY_KEYS.map((key) => [`${prefix}latencyMs.${key}`, group?.latencyMs[key] ?? null] as const),
  ];
  const numbers = [
    ...Object.entries({ tps, targetTps, durationMs, messagesPerTransaction, refused, unanswered }),
    ...entriesOf('', figures),
    ...kindsOf(figures).flatMap((kind) => entriesOf(`${kind}.`, figures.byKind[kind])),
    ...(figures.resharding === undefined ? [] : flattenResharding(figures.resharding)),
  ];
  return {
    virtualTime: String(figures.virtualTime),
    ...Object.fromEntries(
      numbers.map(([name, value]) => [name, value === null ? '' : String(Number(value.toFixed(3)))]),
    ),
  };
}

function flattenResharding({ before, during, after, ...totals }: ReshardingFigures): [string, number | null][] {
  const phases = Object.entries({ before, during, after }).flatMap(([name, { latencyMs, ...phase }]) =>
    Object.entries({ ...phase, 'latencyMs.p50': latencyMs.p50, 'latencyMs.p99': latencyMs.p99 }).map(
      ([key, value]) => [`${name}.${key}`, value] as const,
    ),
  );
  return [...Object.entries(totals), ...phases].map(([key, value]) => [`resharding.${key}`, value]);
}
