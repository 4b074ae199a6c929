import { isUnconditional } from '../../checkers/analysis/recovery.js';
import { LONG_SILENCE } from '../../checkers/analysis/thresholds.js';
import { clusterOf } from '../features/clusters/adapter/api/members.js';
import { trialsOf } from '../features/services/definition/trials.js';
import { isFinalAnswerCode } from '../history/error-codes.js';
import { traitsOf } from '../history/traits.js';
import type { Scenario } from '../scenario/scenario.js';

/** How the harness waits for a system once its faults have ended. Durations are in ns. */
export interface Patience {
  /** `limits.patience`. */
  total: number;
  /** A request may have been dropped, so it is repeated. These two double with each attempt. */
  firstTimeout: number;
  firstPause: number;
  /** False if a node may ignore requests, as long as another one serves them. */
  needsEveryNode: boolean;
  /** Whether an error shows that the system serves an operation, so that waiting would not change it. */
  acceptsError(operation: string, code: unknown): boolean;
}

/** Leaves room for about five attempts. */
const FIRST_ATTEMPT_SHARE = 1 / 30;

const USUAL_TIMEOUT = 5e9;

/** An adapter gives up before its client does, and must still wait for as long as `progress` needs to accuse a member. */
const TIMEOUT_PER_SILENCE = 4 / 3;

/**
 * Members have a short default timeout, so that their clients get to send several requests during a fault. It cannot distinguish a
 * slow member from a silent one. A simulation without faults can afford a timeout that does.
 */
export function withPatientClients(scenario: Scenario): Scenario {
  const { definition, limits, faults, network, live } = scenario;
  const trials = trialsOf(scenario);
  const source: Record<string, unknown> = Object(scenario.source);
  const isStated = (Object(source.limits).timeout ?? definition.limits?.timeout) !== undefined;
  const mayHaveFaults = faults.length > 0 || network.loss > 0 || (live ?? trials) !== undefined;
  // Generated steps measure the members, or test them for one thing.
  const isProbe = source.generated === true && scenario.workload === undefined;
  // What looks like the silence of a console may be a wrong pattern, however long it lasts.
  const isConsole = clusterOf(definition)?.members.terminal === true;
  if (!traitsOf(definition.spec).hasShortTimeout || isConsole || isStated || mayHaveFaults || isProbe) return scenario;
  const timeout = Math.ceil(TIMEOUT_PER_SILENCE * (limits.patience ?? LONG_SILENCE));
  return { ...scenario, limits: { ...limits, timeout: Math.max(timeout, limits.timeout) } };
}

/** Returns undefined if the scenario has no `limits.patience`. */
export function patienceOf({
  limits,
  checks,
  definition,
}: Pick<Scenario, 'limits' | 'checks' | 'definition'>): Patience | undefined {
  const { patience: total, timeout, quiet } = limits;
  if (total === undefined) return undefined;
  const firstAttempt = Math.ceil(total * FIRST_ATTEMPT_SHARE);
  // A console cannot drop a request, and a slow member is still working on it, so a second one would only queue.
  const { hasAdapterErrors } = traitsOf(definition.spec);
  const isSlow = clusterOf(definition)?.members.terminal === true || (hasAdapterErrors && timeout > USUAL_TIMEOUT);
  return {
    total,
    firstTimeout: isSlow ? timeout : Math.min(timeout, firstAttempt),
    firstPause: Math.min(quiet, firstAttempt),
    needsEveryNode: checks.find(({ name }) => name === 'progress')?.options.everyNode !== false,
    acceptsError: (operation, code) => isFinalAnswerCode(code) && !isUnconditional(definition.spec, operation),
  };
}
