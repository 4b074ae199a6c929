import * as fc from 'fast-check';
import type { TaskReport } from './messages.js';
import { createTaskLedger, MAX_OPEN_TASKS, type TaskLedger } from './task-ledger.js';

const report = (index: number, type: TaskReport['type'] = 'done'): TaskReport => ({ index, type, worker: 'w1' });

/** Returns a ledger whose tasks are queued with the sequence numbers 1, 2 and so on. */
function queuedLedger(tasks: number): TaskLedger {
  const ledger = createTaskLedger(tasks);
  ledger.issue(tasks);
  for (const index of ledger.listUnqueued()) ledger.markQueued(index, index + 1);
  return ledger;
}

function settleAll(ledger: TaskLedger): number[] {
  const settled: number[] = [];
  for (; ledger.peek() !== undefined; ledger.settle()) settled.push(ledger.peek()!.report.index);
  return settled;
}

test('settles each task once and in order, whatever is reported and how often', async () => {
  const anyReport = fc.tuple(fc.nat(7), fc.constantFrom('done', 'failed', 'returned', 'exhausted'));
  await fc.assert(
    fc.property(fc.array(anyReport, { maxLength: 40 }), (noise) => {
      const ledger = queuedLedger(5);
      const reports = [...noise.map(([index, type]) => report(index, type)), ...[4, 3, 2, 1, 0].map((i) => report(i))];
      const settled = reports.flatMap((one, sequence) => {
        ledger.record(one, sequence);
        return settleAll(ledger);
      });
      expect([settled, ledger.received, ledger.listUnqueued()]).toEqual([[0, 1, 2, 3, 4], 0, []]);
    }),
  );
});

test('keeps a bounded number of tasks open while the first one is missing', () => {
  const ledger = createTaskLedger(1e9);
  ledger.issue(4);
  expect(ledger.listUnqueued()).toEqual([0, 1, 2, 3]);
  for (let index = 1; index < 2 * MAX_OPEN_TASKS; index++) {
    ledger.record(report(index), index);
    ledger.issue(4);
  }
  expect(ledger.issued).toBe(MAX_OPEN_TASKS);
});

test('queues a task again if it was returned, or acknowledged without a result', () => {
  const ledger = queuedLedger(5);
  ledger.record(report(4, 'returned'), 1);
  ledger.record(report(0), 2);
  ledger.record(report(3, 'failed'), 3);
  ledger.requeueLost(2);
  expect(ledger.listUnqueued()).toEqual([4, 1]);
});

test('withdraws only the last tasks that no worker has fetched', () => {
  const ledger = queuedLedger(6);
  ledger.withdraw(4);
  expect(ledger.issued).toBe(4);
  ledger.record(report(2), 1);
  ledger.withdraw(0);
  expect(ledger.issued).toBe(3);
});

test('prefers a result to the report that the deliveries are used up, and names the last failure', () => {
  const ledger = queuedLedger(2);
  ledger.record({ ...report(0, 'failed'), cause: 'it crashed' }, 1);
  for (const one of [report(1, 'exhausted'), report(1), report(0, 'exhausted')]) ledger.record(one, 2);
  expect(ledger.describeExhaustion()).toBe('a range was given up after 6 deliveries (on w1, it crashed)');
  ledger.settle();
  expect(ledger.peek()?.report.type).toBe('done');
});

test('repeats a task with an invalid result twice', () => {
  const ledger = queuedLedger(1);
  const attempts = [1, 2, 3].map((sequence) => {
    ledger.record(report(0), sequence);
    return ledger.reject();
  });
  expect(attempts).toEqual([true, true, false]);
});

test('keeps the reports that a checkpoint does not cover', () => {
  const ledger = queuedLedger(3);
  ledger.record(report(2), 7);
  ledger.record(report(0), 8);
  settleAll(ledger);
  expect(ledger.firstNeededReport(9)).toBe(7);
});

test("adopts an earlier coordinator's tasks without queueing them, unless the index is absurd", () => {
  const ledger = createTaskLedger(1e9, 10);
  ledger.adopt(1e8, 50);
  ledger.adopt(12, 50);
  ledger.issue(4);
  expect(ledger.listUnqueued()).toEqual([13]);
});
