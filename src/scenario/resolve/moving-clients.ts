/**
 * Session guarantees are at risk only if a client reaches another node before its writes do. It must then wait for them. So the
 * clients move by default only if nothing in the scenario can make them time out, and it does not measure their speed.
 */

import type { DurationDistribution } from '../../hosts/node-api/duration.js';
import { sum } from '../../support/numbers.js';
import type { PlannedFault } from '../../system/faults/fault.js';
import type { Scenario } from '../scenario.js';
import { MEASURING_KEYS } from './workload.js';

/** The share of `limits.timeout` that the scenario may use up. The rest is for retransmissions and slow nodes. */
const TIMEOUT_SHARE = 0.25;
/** An exponential delay exceeds this multiple of its mean once in 20,000 messages. */
const EXPONENTIAL_TAIL = 10;
/** Without a delay, every write arrives before its client. It is constant, so that it reorders nothing. In ns. */
const DEFAULT_DELAY: DurationDistribution = { constant: 10e6 };

/** In a system with `movesClients`, gives a workload without a `route` the route `any`, and the network a default delay. */
export function withMovingClients(scenario: Scenario): Scenario {
  const { workload, definition, network, faults, limits, targets } = scenario;
  if (!workload || !definition?.movesClients) return scenario;
  const written = Object(scenario.source);
  const isSet = (key: string) => written.workload[key] !== undefined;
  if (isSet('route') || MEASURING_KEYS.some(isSet) || targets !== undefined) return scenario;
  const delay = written.network?.delay === undefined ? DEFAULT_DELAY : network.delay;
  const longestWait = network.loss > 0 ? Infinity : longestOf(delay) + sum(faults.map(longestWaitBehind));
  if (longestWait > TIMEOUT_SHARE * limits.timeout) return scenario;
  return { ...scenario, workload: { ...workload, route: 'any' }, network: { ...network, delay } };
}

function longestWaitBehind({ fault, options, lasts = Infinity }: PlannedFault): number {
  if (fault === 'duplicate') return 0;
  return fault === 'delay' ? longestOf(Object(options).span) : lasts;
}

function longestOf(delay: DurationDistribution): number {
  if ('constant' in delay) return delay.constant;
  return 'uniform' in delay ? delay.uniform[1] : EXPONENTIAL_TAIL * delay.exponential;
}
