import { callUserCode, runningUserCheck, runUserCheck } from './user-code-guards.js';

test('a timer knows which checker started it', async () => {
  const label = new Promise((resolve) =>
    runUserCheck('the checker "mine"', 60, () => setTimeout(() => resolve(runningUserCheck.getStore()))),
  );
  expect([runningUserCheck.getStore(), await label]).toEqual([undefined, 'the checker "mine"']);
});

test('a check that is slow outside its calls gets more time', () => {
  const code = () => 'done';
  let attempts = 0;
  const check = () => {
    if (++attempts === 1) for (;;);
    return callUserCode(code, code);
  };
  expect(runUserCheck('the model', 0.1, check)).toBe('done');
});
