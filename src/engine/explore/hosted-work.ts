import { memorySink } from '../../history/io/recorder/sinks.js';
import { enableHosting, HostingError, withHostedNodes } from '../../runtime/hosts/sim/lockstep/hosted/hosting.js';
import { simulate } from '../run/simulate.js';
import type { Scenario } from '../scenario/scenario.js';
import { digestRun } from './determinism.js';

/** Each retry costs a new worker, so hosting stops if it fails more often than this. */
export const MAX_RETRIED_SHARE = 0.05;

let isHostingConfirmed = false;

/**
 * Calls `work` in a worker, with hosting enabled. Before its first work, the worker must reproduce the digest that a known
 * scenario had in the programs' own processes. Throws HostingError.
 */
export function performHosted<Result>(openKnown: () => Scenario, digest: string, work: () => Result): Promise<Result> {
  return enableHosting(() => {
    isHostingConfirmed ||= digestRun(withHostedNodes(() => recordHistory(openKnown()))) === digest;
    if (!isHostingConfirmed) throw new HostingError('hosting changes the run');
    return work();
  });
}

function recordHistory(scenario: Scenario): Uint8Array {
  const sink = memorySink();
  simulate(scenario, sink);
  return sink.bytes();
}
