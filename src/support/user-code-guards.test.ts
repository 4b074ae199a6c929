import { runningUserCheck, runUserCheck } from './user-code-guards.js';

test('a timer knows which checker started it', async () => {
  const label = new Promise((resolve) =>
    runUserCheck('the checker "mine"', () => setTimeout(() => resolve(runningUserCheck.getStore()))),
  );
  expect([runningUserCheck.getStore(), await label]).toEqual([undefined, 'the checker "mine"']);
});
