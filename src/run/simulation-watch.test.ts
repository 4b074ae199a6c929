import { observeActivities } from '../support/activity.js';
import { watchSimulation } from './simulation-watch.js';

afterEach(() => observeActivities(undefined));

function startWatch() {
  const details: (string | undefined)[] = [];
  observeActivities(undefined, (detail) => details.push(detail));
  let now = 0;
  const watch = watchSimulation(
    7,
    () => 1.5e9,
    () => now,
  );
  function step(node: string, ms: number, isStartup = false): void {
    watch.onStep(node, isStartup);
    now += ms;
  }
  return { details, watch, step };
}

test('a short run says nothing', () => {
  const { details, watch, step } = startWatch();
  for (const node of ['n1', 'n2', 'n1']) step(node, 10);
  watch.end();
  expect(details).toEqual([]);
});

test('an announced run shows its time before its first step', () => {
  const { details, watch } = startWatch();
  watch.announce();
  watch.end();
  expect(details).toEqual(['seed 7 at 1.500 virtual s', undefined]);
});

test('names a native program before it starts, and later the one that takes the most time', () => {
  const { details, watch, step } = startWatch();
  step('n1', 1, true);
  step('n2', 200);
  for (let i = 0; i < 10; i++) step('n1', 10);
  watch.end();
  expect(details).toEqual([
    'seed 7 at 1.500 virtual s, n1 is busy',
    'seed 7 at 1.500 virtual s, n2 is busy',
    undefined,
  ]);
});
