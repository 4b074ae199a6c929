import * as fc from 'fast-check';
import { createEventQueue } from './event-queue.js';

test('runs actions in time order, then scheduling order, including those scheduled by other actions', async () => {
  const plan = fc.array(fc.record({ time: fc.nat(20), cancel: fc.boolean(), later: fc.option(fc.nat(20)) }), {
    maxLength: 60,
  });
  await fc.assert(
    fc.property(plan, (items) => {
      const queue = createEventQueue();
      const done: [time: number, number: number][] = [];
      const expected: [time: number, number: number][] = [];
      let number = 0;
      const schedule = (time: number, later: number | null, cancel: boolean): void => {
        const id = number++;
        const at = Math.max(time, queue.now());
        const timer = queue.schedule(time, () => {
          expect(queue.now()).toBe(at);
          done.push([at, id]);
          if (later !== null) schedule(later, null, false);
        });
        if (cancel) timer.cancel();
        else expected.push([at, id]);
      };
      for (const { time, later, cancel } of items) schedule(time, later, cancel);
      while (queue.step());
      expect(done).toEqual([...expected].sort((a, b) => a[0] - b[0] || a[1] - b[1]));
    }),
    { seed: 1, numRuns: 300 },
  );
});
