import { MEMORY_WALLET, payFrom, useServices, WALLET } from '../../support/examples/compared-services.js';

// Each case needs one mechanism of the comparison, so its test fails if that mechanism does nothing.

const { testCases, testWith, runOnWallet } = useServices('simulated');

testCases([
  [WALLET, 'mode=locking-adapter', 'pay + pay', 3, /"pay \+ pay" was not tested for races/],
  [MEMORY_WALLET, 'mode=memory-race', 'pay + pay', 1, /is 5 instead of 10/],
]);

testWith(WALLET)('a hold alone shows a lost update, with its statements', async () => {
  const trials = { races: [[payFrom('c1'), payFrom('c2')]], wait: '100ms', first: 'pay held at SET total' };
  expect(await runOnWallet('split-update', { trials, limits: { patience: '1s' } })).toEqual([
    1,
    expect.stringMatching(/^FAIL.*\(pay held at SET total\).*is 5 instead of 10.*GET total/),
  ]);
});
