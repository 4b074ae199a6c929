import { keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { REGISTER_KINDS } from '../../../test/generators/linearizability/register-histories.js';
import {
  compareRegisterSearch,
  type RegisterTrial,
  tryToRefuteRegister,
} from '../../../test/support/linearizability/register-twin.js';

function runTrials(seed: string, count: number, trial: (below: (bound: number) => number) => RegisterTrial) {
  const random = randomSequence(keyedRandom(1, seed, 'registers'));
  const trials = Array.from({ length: count }, () => trial((bound) => Math.floor(random() * bound)));
  return (outcome: RegisterTrial['outcome']) => trials.filter((one) => one.outcome === outcome);
}

test.each(REGISTER_KINDS)('agrees with brute force on tiny histories of a %s', (kind) => {
  const withOutcome = runTrials(kind, 1500, (below) => compareRegisterSearch(kind, 9, below));
  expect(withOutcome('wrong').slice(0, 1)).toEqual([]);
  expect(withOutcome('unknown').length).toBe(0);
  expect(withOutcome('violation').length).toBeGreaterThan(200);
  expect(withOutcome('linearizable').length).toBeGreaterThan(200);
});

test.each(REGISTER_KINDS)('refutes no window or projection of a linearizable %s', (kind) => {
  const withOutcome = runTrials(kind, 300, (below) => tryToRefuteRegister(kind, 25, below));
  expect(withOutcome('wrong').slice(0, 1)).toEqual([]);
  expect(withOutcome('linearizable').length).toBe(300);
});
