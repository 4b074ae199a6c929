import { ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { CHECKERS } from '../../../../checkers/registry.js';
import { withInvariantsCheck } from '../../../../checkers/verdict/run-checkers.js';
import type { AppContext } from '../../../app/context.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { ensureDirectoryWritable } from '../../../app/reports/output-paths.js';
import { type PlannedRun, planRuns } from '../../../app/run/plan-runs.js';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { searchHostOf } from '../../../run/host-traits.js';
import { ownCheckersOf } from '../../../run/open-system.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { isDrivenBySection } from '../../../scenario/section.js';

/** Applies the request to a scenario, and chooses its host. Throws UsageError or ScenarioError. */
export function planExploration(
  scenario: Scenario,
  request: RunRequest,
  context: AppContext,
  isRemote = false,
): PlannedRun {
  if (isDrivenBySection(scenario))
    throw new UsageError(
      (nameOf) =>
        `${scenario.file} has trials, which choose their own schedules and faults, so it cannot be explored or shrunk. Use "run", or "conform" with ${nameOf('--seeds')}.`,
    );
  const { repeatsRuns } = searchHostOf(scenario.definition, request.sim === true || scenario.host === 'sim');
  if (request.saveFailures !== undefined) {
    if (!repeatsRuns || request.nats !== undefined)
      throw new UsageError(
        (nameOf) =>
          `a run in real time cannot be repeated exactly, so it cannot be kept as a test. Remove ${nameOf('--save-failures')}.`,
      );
    ensureDirectoryWritable(request.saveFailures, '--save-failures');
  }
  if (!repeatsRuns && request.shrink === true)
    throw new UsageError(
      (nameOf) =>
        `a run of real servers cannot be repeated exactly, so it cannot be shrunk. Remove ${nameOf('--shrink')}, or add ${nameOf('--sim')}.`,
    );
  const sim = request.sim === true || (request.nats === undefined && repeatsRuns);
  if (sim && scenario.host === 'nats')
    throw new UsageError(
      (nameOf) =>
        `${scenario.file} sets host: nats, so it cannot be simulated. Add ${nameOf('--nats')} to explore on brokers.`,
    );
  const [planned] = planRuns([scenario], { ...request, sim }, context, { mayWriteNothing: true, isRemote });
  validateShrinking(scenario, request);
  return planned;
}

function validateShrinking({ checks, definition }: Scenario, { shrink, rules, shrinkTimeout, nats }: RunRequest): void {
  if (shrink !== true) {
    if (rules !== undefined)
      throw new UsageError(
        (nameOf) => `${nameOf('--rule')} selects what to shrink, so it requires ${nameOf('--shrink')}.`,
      );
    if (shrinkTimeout !== undefined)
      throw new UsageError((nameOf) =>
        shrink === false
          ? `${nameOf('--shrink-timeout')} has no effect, because shrinking is turned off. Remove one of the two.`
          : `${nameOf('--shrink-timeout')} requires ${nameOf('--shrink')}.`,
      );
    return;
  }
  if (nats !== undefined)
    throw new UsageError(
      (nameOf) =>
        `${nameOf('--shrink')} cannot be combined with ${nameOf('--nats')}, because a run on a broker cannot be repeated exactly.`,
    );
  const checkerOf = (name: string) => ownCheckersOf(definition).get(name) ?? CHECKERS[name]!;
  const knownRules = withInvariantsCheck(checks).flatMap(({ name }) =>
    Object.keys(checkerOf(name).rules).map((rule) => `${name}/${rule}`),
  );
  const unknownRule = rules?.find((rule) => !knownRules.includes(ruleOfFinding(rule)));
  if (unknownRule !== undefined)
    throw unknownValueError(
      'rule',
      unknownRule,
      knownRules,
      (nameOf) => ` Put the scenario before ${nameOf('--rule')}.`,
    );
}
