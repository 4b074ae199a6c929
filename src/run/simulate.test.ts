import { join } from 'node:path';
import { memorySink } from '../history/io/recorder/sinks.js';
import type { HistorySink } from '../history/recorder.js';
import { withNodeCommand, withSeed } from '../scenario/overrides.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { openScenario } from './open-scenario.js';
import { runInSimulation, simulate } from './simulate.js';

const contention = openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml'));
const historyBytes = (seed: number): Buffer => {
  const sink = memorySink();
  simulate(withSeed(contention, seed), sink);
  return Buffer.from(sink.bytes());
};

test('the same seed gives the same bytes, and another seed gives another run', () => {
  expect(historyBytes(5).equals(historyBytes(5))).toBe(true);
  expect(historyBytes(5).equals(historyBytes(6))).toBe(false);
});

test('a program of its own cannot be simulated, and neither can a scenario that asks for a broker', () => {
  expect(() => runInSimulation(withNodeCommand(contention, ['python3', 'node.py']))).toThrow(
    'n1 is a program of its own (python3 node.py); it can only run on a broker',
  );
  expect(() => runInSimulation({ ...contention, host: 'nats' })).toThrow('asks for host: nats; leave --sim out');
});

test('a disk that is full ends the run with what the machine says, and is laid at no node', () => {
  const full = Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
  for (const capacity of [0, 100_000]) {
    let written = 0;
    const sink: HistorySink = {
      write(chunk) {
        written += chunk.length;
        if (written > capacity) throw full;
      },
      close() {},
    };
    expect(() => simulate(contention, sink)).toThrow(full);
  }
});
