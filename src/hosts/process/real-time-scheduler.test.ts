import { createRealTimeScheduler } from './real-time-scheduler.js';

test('runs actions in time order, then call order, and never early', async () => {
  const scheduler = createRealTimeScheduler();
  const done: string[] = [];
  const early: string[] = [];
  const start = scheduler.now();
  const plan: [string, number][] = [
    ['c', 3e6],
    ['a', 1e6],
    ['b1', 2e6],
    ['past', -5e6],
    ['b2', 2e6],
    ['now', 0],
  ];
  for (const [name, after] of plan) {
    scheduler.schedule(start + after, () => {
      if (scheduler.now() < start + after) early.push(name);
      done.push(name);
    });
  }
  expect(done).toEqual([]);
  await new Promise<void>((resolve) => void scheduler.schedule(start + 4e6, resolve));
  expect(done).toEqual(['past', 'now', 'a', 'b1', 'b2', 'c']);
  expect(early).toEqual([]);
});

test('skips canceled and cleared actions', async () => {
  const scheduler = createRealTimeScheduler();
  const done: string[] = [];
  const start = scheduler.now();
  const gone = scheduler.schedule(start + 1e6, () => done.push('gone'));
  scheduler.schedule(start + 1e6, () => done.push('stays'));
  gone.cancel();
  gone.cancel();
  await new Promise<void>((resolve) => void scheduler.schedule(start + 2e6, resolve));
  scheduler.schedule(start + 3e6, () => done.push('cleared'));
  scheduler.clear();
  await new Promise<void>((resolve) => void scheduler.schedule(start + 4e6, resolve));
  expect(done).toEqual(['stays']);
});

test('lets an action schedule and cancel others for the same time', async () => {
  const scheduler = createRealTimeScheduler();
  const done: string[] = [];
  const start = scheduler.now();
  await new Promise<void>((resolve) => {
    scheduler.schedule(start, () => {
      done.push('first');
      second.cancel();
      scheduler.schedule(start, () => done.push('third'));
      scheduler.schedule(start + 1e6, resolve);
    });
    const second = scheduler.schedule(start, () => done.push('second'));
  });
  expect(done).toEqual(['first', 'third']);
});
