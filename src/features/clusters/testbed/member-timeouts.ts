import { LONG_SILENCE } from '../../../../checkers/evidence/availability/thresholds.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { hasUnplannedSteps } from '../../../scenario/section.js';
import { clusterOf } from '../adapter/api/members.js';

const USUAL_TIMEOUT = 5e9;

/** An adapter gives up before its client does, and must still wait for as long as `progress` needs to accuse a member. */
const TIMEOUT_PER_SILENCE = 4 / 3;

/**
 * Members have a short default timeout, so that their clients get to send several requests during a fault. It cannot distinguish a
 * slow member from a silent one. A simulation without faults can afford a timeout that does.
 */
export function withPatientClients(scenario: Scenario): Scenario {
  const { definition, limits, faults, network } = scenario;
  const source: Record<string, unknown> = Object(scenario.source);
  const isStated = (Object(source.limits).timeout ?? definition.limits?.timeout) !== undefined;
  const mayHaveFaults = faults.length > 0 || network.loss > 0 || hasUnplannedSteps(scenario);
  // Generated steps measure the members, or test them for one thing.
  const isProbe = source.generated === true && scenario.workload === undefined;
  // What looks like the silence of a console may be a wrong pattern, however long it lasts.
  const isConsole = clusterOf(definition)?.members.terminal === true;
  if (isConsole || isStated || mayHaveFaults || isProbe) return scenario;
  const timeout = Math.ceil(TIMEOUT_PER_SILENCE * (limits.patience ?? LONG_SILENCE));
  return { ...scenario, limits: { ...limits, timeout: Math.max(timeout, limits.timeout) } };
}

/** A console cannot drop a request, and a slow member is still working on it. */
export function queuesRequests({ definition, limits }: Scenario): boolean {
  return clusterOf(definition)?.members.terminal === true || limits.timeout > USUAL_TIMEOUT;
}
