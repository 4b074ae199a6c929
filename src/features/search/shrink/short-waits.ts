import { runMilestonesOf } from '../../../../checkers/evidence/events/incarnations.js';
import { formatScenarioDuration } from '../../../hosts/node-api/duration.js';
import { hasUserPrograms } from '../../../run/user-programs.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import type { FailingRun } from './candidate-tester.js';

/** Every failing run of a system that never settles or converges waits as long as it may, which would use up the budget. */
const SHORT_SETTLE_NS = 3e9;
const SHORT_PATIENCE_SHARE = 1 / 15;

/**
 * Returns the scenario with shorter waits at its end, or undefined if none can be shortened. The caller must make sure that
 * a failure does not stem from them.
 */
export function withShortWaits(scenario: Scenario, rule: string): Scenario | undefined {
  const { settle, patience } = scenario.limits;
  const shorter = {
    // A correct node of a user may need longer to settle than the reference does.
    ...(settle > SHORT_SETTLE_NS && !hasUserPrograms(scenario) && { settle: SHORT_SETTLE_NS }),
    ...(patience !== undefined && !isAboutWaiting(rule) && { patience: Math.ceil(patience * SHORT_PATIENCE_SHARE) }),
  };
  if (Object.keys(shorter).length === 0) return undefined;
  const source = scenario.source as ScenarioFields;
  const written = Object.entries(shorter).map(([name, ns]) => [name, formatScenarioDuration(ns)]);
  return {
    ...scenario,
    limits: { ...scenario.limits, ...shorter },
    source: { ...source, limits: { ...(source.limits as ScenarioFields), ...Object.fromEntries(written) } },
  };
}

/** Whether the violation cites an event of the waits at the end of the run. */
export function showsAfterHealing({ log, violation }: FailingRun): boolean {
  const { healed } = runMilestonesOf(log);
  return violation.events.some((row) => healed >= 0 && row > healed);
}

/** Whether the violation shows so soon after the workload that the waits of `scenario` leave time for it. */
export function showsWithinWaits(
  { log, violation }: FailingRun,
  { limits: { quiet, patience = 0 } }: Scenario,
): boolean {
  const { healed } = runMilestonesOf(log);
  return healed < 0 || violation.events.every((row) => log.time[row]! <= log.time[healed]! + quiet + patience);
}

function isAboutWaiting(rule: string): boolean {
  return (
    rule.startsWith('progress/') ||
    rule.startsWith('stats/') ||
    rule.startsWith('invariants/converges') ||
    rule === 'replica-agreement/final-reads'
  );
}

/** Returns `limits` with the patience of `scenario`, which steps cannot inherit from a calm phase. */
export function withPatienceOf({ limits: { patience } }: Scenario, limits: ScenarioFields): ScenarioFields {
  if (patience === undefined) return limits;
  return { ...limits, patience: patience % 1e9 === 0 ? `${patience / 1e9}s` : formatScenarioDuration(patience) };
}
