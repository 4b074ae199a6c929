import { createEventQueue } from '../../../hosts/sim/event-queue.js';
import type { IncarnationContext } from '../../../hosts/sim/incarnation.js';
import { createLateEffects } from './late-effects.js';

function setup(rate = 1) {
  const queue = createEventQueue();
  const effects = createLateEffects({
    clock: { monotonic: () => queue.now() * rate, rate: () => rate } as IncarnationContext['clock'],
    after: (delay, action) => queue.schedule(queue.now() + delay, action),
  });
  const applied: string[] = [];
  function addStep(line: string): void {
    const frame = { words: line.split(' '), payload: Buffer.alloc(0) };
    effects.add([frame], () => applied.push(`${line} at ${queue.now()}`));
  }
  return { queue, effects, applied, addStep };
}

test('a step that did not run ahead takes effect at once', () => {
  const { applied, addStep } = setup();
  addStep('stdout');
  expect(applied).toEqual(['stdout at 0']);
});

test('steps take effect in order, and none before its time', () => {
  const { queue, applied, addStep } = setup();
  for (const line of ['done 50', 'stdout', 'done 20', 'done 80']) addStep(line);
  while (queue.step());
  expect(applied).toEqual(['done 50 at 50', 'stdout at 50', 'done 20 at 50', 'done 80 at 80']);
});

test("the time is that of the machine's clock", () => {
  const { queue, applied, addStep } = setup(0.5);
  addStep('done 50');
  queue.step();
  expect(applied).toEqual(['done 50 at 100']);
});

test('only the frames that are still held are listed', () => {
  const { queue, effects, addStep } = setup();
  addStep('done 50');
  addStep('done 80');
  queue.step();
  expect(effects.listFrames().map(({ words }) => words)).toEqual([['done', '80']]);
});
