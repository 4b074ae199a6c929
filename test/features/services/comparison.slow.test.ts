import { MEMORY_WALLET, useServices, WALLET } from '../../support/examples/compared-services.js';

// Each case needs one mechanism of the comparison, so its test fails if that mechanism does nothing.

const { testCases } = useServices('simulated');

testCases([
  [WALLET, 'mode=locking-adapter', 'pay + pay', 3, /"pay \+ pay" was not tested for races/],
  [MEMORY_WALLET, 'mode=memory-race', 'pay + pay', 1, /is 5 instead of 10/],
]);
