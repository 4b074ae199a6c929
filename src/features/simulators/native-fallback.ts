import type { AppContext } from '../../app/context.js';
import type { RunRequest } from '../../app/options/run-request.js';
import { LinkLimitError, NotSimulableError } from '../../hosts/sim/not-simulable-error.js';
import type { Report } from '../../report/report.js';
import { recordInSimulation } from '../../run/simulate.js';
import { withSimulator } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { isAutomaticSimulator } from '../../scenario/simulator-choice.js';
import { redactUrls } from '../../support/redact.js';
import { whyNativeLinkUnavailable } from './native/build.js';
import { canRunNatively, hasNativeNodes } from './native/native-nodes.js';

/**
 * Implements `--simulator auto`. A language's link may refuse a program at any point of any run. The work then starts again
 * with `simulator: native` in its scenario, so that its histories, shrunk scenarios and jobs all carry the choice.
 */

type Choice = Pick<Scenario, 'simulator'>;

/** Returns if the native simulator can take over after `error`. Otherwise throws it, with the remedy if there is one. */
export function ensureNativeFallback(error: unknown, choice: Choice): asserts error is LinkLimitError {
  if (!(error instanceof LinkLimitError) || !isAutomaticSimulator(choice)) throw error;
  const obstacle = whyNativeLinkUnavailable();
  if (obstacle !== undefined) throw new NotSimulableError(`${error.message}\n${obstacle}`);
}

export function describeNativeFallback({ reason, subject }: LinkLimitError): string {
  return redactUrls(`Note: ${subject} runs with --simulator native, because ${reason}.`);
}

/** Calls `work`, and calls it again with a request for the native simulator if a language's link refuses a program. */
export async function withNativeFallback<Result>(
  request: RunRequest,
  { onNotice }: Pick<AppContext, 'onNotice'>,
  work: (request: RunRequest) => Result | Promise<Result>,
  scenario: Choice = {},
): Promise<Result> {
  try {
    return await work(request);
  } catch (error) {
    ensureNativeFallback(error, { simulator: request.simulator ?? scenario.simulator });
    onNotice(describeNativeFallback(error));
    return work({ ...request, simulator: 'native', flags: { ...request.flags, simulator: 'native' } });
  }
}

const MAX_PROBE_EVENTS = 2000;

/** Runs the start of a scenario, so that most refusals come before the work is divided. Throws LinkLimitError. */
export function probeLanguageLinks(scenario: Scenario): void {
  if (
    hasNativeNodes(scenario) ||
    !isAutomaticSimulator(scenario) ||
    !scenario.nodes.some(({ run }) => canRunNatively(run))
  )
    return;
  try {
    recordInSimulation(scenario, MAX_PROBE_EVENTS, { skipsSettling: true });
  } catch (error) {
    // The real run reports any other error.
    if (error instanceof LinkLimitError) throw error;
  }
}

/** Returns a planned scenario as it ran. A single run may have fallen back to the native simulator. */
export function withReportedSimulator(scenario: Scenario, { isNative }: Report): Scenario {
  return isNative && !hasNativeNodes(scenario) ? withSimulator(scenario, 'native') : scenario;
}
