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

export function createTaskLedger(total: number, firstTask = 0): TaskLedger {
  let settled = firstTask;
  let issued = firstTask;
  let received = 0;
  const open = new Map<number, OpenTask>();
  const unqueued = new Set<number>();

  function issue(window: number): void {
    const room = Math.min(window - (open.size - received), MAX_OPEN_TASKS - open.size);
    const end = Math.min(total, issued + room);
    while (issued < end) {
      unqueued.add(issued);
      open.set(issued++, { rejections: 0 });
    }
  }

  function withdraw(delivered: number): void {
    for (; issued > settled; open.delete(--issued)) {
      const last = open.get(issued - 1)!;
      if (last.received !== undefined || last.queuedAt === undefined || last.queuedAt <= delivered) return;
    }
  }

  function adopt(index: number, queuedAt: number): void {
    if (index >= Math.min(total, settled + MAX_OPEN_TASKS)) return;
    while (issued <= index) open.set(issued++, { queuedAt, rejections: 0 });
  }

  function listUnqueued(): number[] {
    return [...unqueued];
  }

  function markQueued(index: number, queuedAt: number): void {
    unqueued.delete(index);
    open.get(index)!.queuedAt = queuedAt;
  }

  function record(report: TaskReport, sequence: number): void {
    const task = open.get(report.index);
    if (task === undefined || task.received?.report.type === 'done') return;
    if (report.type === 'failed') task.lastFailure = `on ${report.worker}, ${report.cause ?? 'no cause was given'}`;
    else if (report.type !== 'returned') {
      if (task.received === undefined) received++;
      task.received = { report, sequence };
      unqueued.delete(report.index);
    } else if (task.received === undefined) requeue(report.index);
  }

  function requeueLost(ackFloor: number): void {
    for (const [index, task] of open)
      if (task.received === undefined && task.queuedAt !== undefined && task.queuedAt <= ackFloor) requeue(index);
  }

  function peek(): ReceivedReport | undefined {
    return open.get(settled)?.received;
  }

  function settle(): void {
    if (peek() !== undefined) received--;
    unqueued.delete(settled);
    open.delete(settled++);
  }

  function reject(): boolean {
    const task = open.get(settled)!;
    if (++task.rejections >= MAX_REJECTIONS) return false;
    task.received = undefined;
    received--;
    requeue(settled);
    return true;
  }

  function describeExhaustion(): string {
    const { lastFailure = 'each worker died or lost its connection' } = open.get(settled)!;
    return `a range was given up after ${MAX_DELIVERIES} deliveries (${lastFailure})`;
  }

  function firstNeededReport(next: number): number {
    let first = next;
    for (const task of open.values()) first = Math.min(first, task.received?.sequence ?? first);
    return first;
  }

  function requeue(index: number): void {
    open.get(index)!.queuedAt = undefined;
    unqueued.add(index);
  }

  return {
    get settled() {
      return settled;
    },
    get issued() {
      return issued;
    },
    get received() {
      return received;
    },
    issue,
    withdraw,
    adopt,
    listUnqueued,
    markQueued,
    record,
    requeueLost,
    peek,
    settle,
    reject,
    describeExhaustion,
    firstNeededReport,
  };
}
