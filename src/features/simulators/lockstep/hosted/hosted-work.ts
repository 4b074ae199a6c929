import { memorySink } from '../../../../history/io/recorder/sinks.js';
import { digestRun } from '../../../../run/divergence.js';
import { simulate } from '../../../../run/simulate.js';
import type { Scenario } from '../../../../scenario/scenario.js';
import { enableHosting, HostingError, withHostedNodes } from './hosting.js';

const reproducedDigests = new Set<string>();

/**
 * Calls `work` in a worker, with hosting enabled. The worker must first reproduce, once, the digest that a known
 * scenario had in the programs' own processes. Throws HostingError.
 */
export function performHosted<Result>(openKnown: () => Scenario, digest: string, work: () => Result): Promise<Result> {
  return enableHosting(() => {
    if (!reproducedDigests.has(digest) && digestRun(withHostedNodes(() => recordHistory(openKnown()))) !== digest)
      throw new HostingError('hosting changes the run');
    reproducedDigests.add(digest);
    return work();
  });
}

function recordHistory(scenario: Scenario): Uint8Array {
  const sink = memorySink();
  simulate(scenario, sink);
  return sink.bytes();
}
