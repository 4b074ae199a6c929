/**
 * A client that moves to another node must wait until its writes have reached that node. So clients move by default only if
 * nothing in the scenario can make them wait until they time out, and no target limits their latency.
 */
import { revisionOf } from '../../../history/revisions.js';
import type { PlannedFault } from '../../../runtime/faults/fault.js';
import type { DurationDistribution } from '../../../runtime/node-api/duration.js';
import { sum } from '../../../support/numbers.js';
import type { Scenario } from '../scenario.js';

/** The share of `limits.timeout` that the scenario may use up. The rest is for retransmissions and slow nodes. */
const TIMEOUT_SHARE = 0.25;
/** An exponential delay exceeds this multiple of its mean once in 20,000 messages. */
const EXPONENTIAL_TAIL = 10;

/** Applies the system's `defaultRoute` to a workload that has no `route`. */
export function withDefaultRoute(scenario: Scenario): Scenario {
  const { workload, definition, source, network, faults, limits, targets } = scenario;
  const route = definition?.defaultRoute;
  if (!workload || !route || 'route' in Object(source).workload || !revisionOf(scenario).movingCustomers)
    return scenario;
  const longestWait = network.loss > 0 ? Infinity : longestOf(network.delay) + sum(faults.map(longestWaitBehind));
  if (targets !== undefined || longestWait > TIMEOUT_SHARE * limits.timeout) return scenario;
  return { ...scenario, workload: { ...workload, route } };
}

function longestWaitBehind({ fault, options, lasts = Infinity }: PlannedFault): number {
  if (fault === 'duplicate') return 0;
  return fault === 'delay' ? longestOf(Object(options).span) : lasts;
}

function longestOf(delay: DurationDistribution): number {
  if ('constant' in delay) return delay.constant;
  return 'uniform' in delay ? delay.uniform[1] : EXPONENTIAL_TAIL * delay.exponential;
}
