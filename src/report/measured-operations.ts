import { ownershipTimelineOf } from '../../checkers/evidence/replicas/ownership.js';
import { ADMIN_CLIENT } from '../history/event.js';
import type { History } from '../history/history.js';

/** A sharded system has the first two kinds, and any other system has `write`. */
export type OperationKind = BankOperationKind | `operation ${string}`;

/** A user's system has one kind for each of its operations instead of these. */
export type BankOperationKind = 'withinCluster' | 'crossShard' | 'write' | 'read' | 'snapshot';

/** The part of a history that a benchmark measures. Times are in ns on the history's clock. */
export interface MeasuredPeriod {
  /** The start of the workload, and therefore of its warm-up. */
  origin: number;
  start: number;
  end: number;
  /** The index of the first event after the warm-up. */
  firstRow: number;
}

export function findMeasuredPeriod(history: History): MeasuredPeriod {
  const find = (kind: number): number => history.kind.subarray(0, history.length).indexOf(kind);
  const healed = find(history.kindOf('run', 'healed'));
  const end = history.time[healed >= 0 ? healed : history.length - 1] ?? 0;
  const firstInvoke = find(history.kindOf('client', 'invoke'));
  // The workload starts when the last participant is ready.
  const lastReady = firstInvoke < 0 ? -1 : history.kind.lastIndexOf(history.kindOf('run', 'ready'), firstInvoke);
  const origin = Math.min(history.time[lastReady] ?? history.time[firstInvoke] ?? end, end);
  const warmedUp = find(history.kindOf('run', 'warmed-up'));
  if (warmedUp >= 0) return { origin, start: history.time[warmedUp]!, end, firstRow: warmedUp };
  // A run that was interrupted during its warm-up has nothing to measure.
  const hasWarmup = recordedWorkload(history).warmup !== undefined;
  return hasWarmup
    ? { origin, start: end, end, firstRow: history.length }
    : { origin, start: origin, end, firstRow: 0 };
}

/** Returns the workload of the recorded scenario, in scenario syntax. */
export function recordedWorkload({ header }: History): Record<string, unknown> {
  return (header.scenario as { workload?: Record<string, unknown> } | null)?.workload ?? {};
}

/** An operation that started after the warm-up. */
export interface MeasuredOperation {
  kind: OperationKind;
  /** When the operation was due, which under paced load may be long before it was sent. */
  start: number;
  end: number;
  /** `open` means that the history ends before the operation does. */
  outcome: 'ok' | 'fail' | 'info' | 'open';
  /** The index of the event that ended the operation, or -1. */
  row: number;
}

/** Yields the measured operations in the order in which they ended. Only the open ones are kept in memory. */
export function* measuredOperations(history: History, period: MeasuredPeriod): Generator<MeasuredOperation> {
  const clients = new Set(history.header.clients.filter((client) => client !== ADMIN_CLIENT));
  const isClient = history.processes.map(({ participant }) => clients.has(participant));
  const kindOf = createClassifier(history);
  const open = new Map<number, Pick<MeasuredOperation, 'kind' | 'start'>>();
  for (let row = period.firstRow; row < history.length; row++) {
    const { v, k } = history.kinds[history.kind[row]!]!;
    if (v !== 'client' || isClient[history.process[row]!] !== true) continue;
    if (k === 'invoke') {
      const body = history.body(row);
      const start = typeof body.intended === 'number' ? body.intended : history.time[row]!;
      open.set(row, { kind: kindOf(body, row), start });
      continue;
    }
    const started = open.get(history.ref[row]!);
    if (started === undefined) continue;
    open.delete(history.ref[row]!);
    yield { ...started, end: history.time[row]!, outcome: k as MeasuredOperation['outcome'], row };
  }
  for (const started of open.values())
    yield { ...started, end: history.time[history.length - 1]!, outcome: 'open', row: -1 };
}

/** Returns a function that classifies an operation by its arguments. Only operations that move money have an amount. */
function createClassifier(history: History): (invocation: Record<string, unknown>, row: number) => OperationKind {
  const { header } = history;
  const { ofAccount } = ownershipTimelineOf(history);
  const { snapshots } = header.spec;
  return ({ do: name, amount, from, to }, row) => {
    if (header.custom !== undefined) return `operation ${name}`;
    if (snapshots !== undefined && (name === snapshots.begin || name === snapshots.collect)) return 'snapshot';
    if (amount === undefined) return 'read';
    if (header.groups === undefined) return 'write';
    return ofAccount(String(from), row) === ofAccount(String(to), row) ? 'withinCluster' : 'crossShard';
  };
}

/** Counts the measured operations that were due but never started. */
export function countNeverStarted(history: History, { firstRow }: MeasuredPeriod): number {
  const kind = history.kindOf('run', 'skipped');
  let count = 0;
  for (let row = firstRow; row < history.length; row++)
    if (history.kind[row] === kind) count += Number(history.body(row).operations ?? 0);
  return count;
}
