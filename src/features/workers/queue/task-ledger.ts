import { MAX_DELIVERIES } from './limits.js';
import type { TaskReport } from './messages.js';

/** The first report that ends a task, with its position in the stream of reports. */
export interface ReceivedReport {
  report: TaskReport;
  sequence: number;
}

interface OpenTask {
  /** The sequence number of the task's message in the work queue, or an upper bound. Absent if it must be queued. */
  queuedAt?: number | undefined;
  received?: ReceivedReport | undefined;
  lastFailure?: string;
  rejections: number;
}

/** Tasks are settled in order, so this limits the results that wait in memory for an earlier one. */
export const MAX_OPEN_TASKS = 20_000;
const MAX_REJECTIONS = 3;

/**
 * The coordinator's record of its tasks. Tasks below `settled` are finished, those from `issued` on have not been queued,
 * and those in between are open. Each task is settled once, in order, however many reports arrive for it.
 */
export interface TaskLedger {
  readonly settled: number;
  readonly issued: number;
  /** The number of open tasks that have a result. */
  readonly received: number;
  /** Issues new tasks until `window` of them lack a result. */
  issue(window: number): void;
  /** Takes back the last tasks, as far as they were queued after `delivered` and have no result. */
  withdraw(delivered: number): void;
  /** Records that an earlier coordinator has queued all tasks up to `index`, at or before `queuedAt`. */
  adopt(index: number, queuedAt: number): void;
  /** Returns the tasks that must be published. Call `markQueued` for each. */
  listUnqueued(): number[];
  markQueued(index: number, queuedAt: number): void;
  /** Ignores a report about a task that is not open or already has a result. */
  record(report: TaskReport, sequence: number): void;
  /**
   * Queues the tasks again that the server regards as acknowledged, up to `ackFloor`, but that have no result. The floor
   * must have been read before the reports, because a worker reports first and acknowledges afterward.
   */
  requeueLost(ackFloor: number): void;
  /** Returns the report of the task that must be settled next, if it has arrived. */
  peek(): ReceivedReport | undefined;
  /** Settles the next task, with or without a result. */
  settle(): void;
  /** Discards the invalid result of the next task and queues the task again. Returns false if it has failed too often. */
  reject(): boolean;
  /** Returns why the next task used up its deliveries, as a clause. */
  describeExhaustion(): string;
  /** Returns the first report that a coordinator would need to resume from `settled`. `next` is the first unread one. */
  firstNeededReport(next: number): number;
}

/** TaskLedger describes the three counts. */
interface TaskTable {
  settled: number;
  issued: number;
  received: number;
  open: Map<number, OpenTask>;
  /** The open tasks that must be published. */
  unqueued: Set<number>;
}

export function createTaskLedger(total: number, firstTask = 0): TaskLedger {
  const open = new Map<number, OpenTask>();
  const unqueued = new Set<number>();
  const table: TaskTable = { settled: firstTask, issued: firstTask, received: 0, open, unqueued };
  const peek = () => open.get(table.settled)?.received;

  return {
    get settled() {
      return table.settled;
    },
    get issued() {
      return table.issued;
    },
    get received() {
      return table.received;
    },
    issue: (window) => issueTasks(table, window, total),
    withdraw: (delivered) => withdrawTasks(table, delivered),
    adopt(index, queuedAt) {
      if (index >= Math.min(total, table.settled + MAX_OPEN_TASKS)) return;
      while (table.issued <= index) open.set(table.issued++, { queuedAt, rejections: 0 });
    },
    listUnqueued: () => [...unqueued],
    markQueued(index, queuedAt) {
      unqueued.delete(index);
      open.get(index)!.queuedAt = queuedAt;
    },
    record: (report, sequence) => recordReport(table, report, sequence),
    requeueLost(ackFloor) {
      for (const [index, task] of open)
        if (task.received === undefined && task.queuedAt !== undefined && task.queuedAt <= ackFloor)
          requeue(table, index);
    },
    peek,
    settle() {
      if (peek() !== undefined) table.received--;
      unqueued.delete(table.settled);
      open.delete(table.settled++);
    },
    reject: () => rejectNextResult(table),
    describeExhaustion() {
      const { lastFailure = 'each worker died or lost its connection' } = open.get(table.settled)!;
      return `a range was given up after ${MAX_DELIVERIES} deliveries (${lastFailure})`;
    },
    firstNeededReport(next) {
      let first = next;
      for (const task of open.values()) first = Math.min(first, task.received?.sequence ?? first);
      return first;
    },
  };
}

function issueTasks(table: TaskTable, window: number, total: number): void {
  const { open, unqueued } = table;
  const room = Math.min(window - (open.size - table.received), MAX_OPEN_TASKS - open.size);
  const end = Math.min(total, table.issued + room);
  while (table.issued < end) {
    unqueued.add(table.issued);
    open.set(table.issued++, { rejections: 0 });
  }
}

function withdrawTasks(table: TaskTable, delivered: number): void {
  while (table.issued > table.settled) {
    const last = table.open.get(table.issued - 1)!;
    if (last.received !== undefined || last.queuedAt === undefined || last.queuedAt <= delivered) return;
    table.open.delete(--table.issued);
  }
}

function recordReport(table: TaskTable, report: TaskReport, sequence: number): void {
  const task = table.open.get(report.index);
  if (task === undefined || task.received?.report.type === 'done') return;
  if (report.type === 'failed') task.lastFailure = `on ${report.worker}, ${report.cause ?? 'no cause was given'}`;
  else if (report.type !== 'returned') {
    if (task.received === undefined) table.received++;
    task.received = { report, sequence };
    table.unqueued.delete(report.index);
  } else if (task.received === undefined) requeue(table, report.index);
}

function rejectNextResult(table: TaskTable): boolean {
  const task = table.open.get(table.settled)!;
  if (++task.rejections >= MAX_REJECTIONS) return false;
  task.received = undefined;
  table.received--;
  requeue(table, table.settled);
  return true;
}

function requeue({ open, unqueued }: TaskTable, index: number): void {
  open.get(index)!.queuedAt = undefined;
  unqueued.add(index);
}
