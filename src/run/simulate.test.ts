import { join } from 'node:path';
import { memorySink } from '../history/io/recorder/sinks.js';
import { withSeed } from '../scenario/overrides.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { openScenario } from './open-scenario.js';
import { simulate } from './simulate.js';
import { checkInSimulation, runInSimulation } from './simulate-in-memory.js';

const contention = openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml'));
const historyBytes = (seed: number): Buffer => {
  const sink = memorySink();
  simulate(withSeed(contention, seed), sink);
  return Buffer.from(sink.bytes());
};

test('produces identical bytes for the same seed, and a different run for another seed', () => {
  expect(historyBytes(5).equals(historyBytes(5))).toBe(true);
  expect(historyBytes(5).equals(historyBytes(6))).toBe(false);
});

test('a run of only the workload ends early, and does not pass', () => {
  const whole = checkInSimulation(contention);
  const workload = checkInSimulation(contention, Infinity, undefined, { skipsSettling: true });
  expect(workload.log!.length).toBeLessThan(whole.log!.length);
  expect([whole.verdict.verdict, workload.verdict.verdict]).toEqual(['pass', 'unknown']);
});

test('rejects a scenario that requires a broker', () => {
  expect(() => runInSimulation({ ...contention, host: 'nats' })).toThrow('requires host: nats; run it without --sim');
});

test('throws the OS error if the disk is full, instead of blaming a node', () => {
  const full = Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
  for (const capacity of [0, 100_000]) {
    let written = 0;
    const sink = {
      ...memorySink(),
      write(chunk: Uint8Array) {
        written += chunk.length;
        if (written > capacity) throw full;
      },
    };
    expect(() => simulate(contention, sink)).toThrow(full);
  }
});
