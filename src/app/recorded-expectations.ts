import { formatIncarnation } from '../../checkers/analysis/incarnations.js';
import { findUnmetExpectations, stuckReason } from '../engine/run/expectations.js';
import { parseRecordedScenario } from '../engine/run/open-scenario.js';
import { standInSystemOf } from '../engine/run/recorded-system.js';
import type { UnmetExpectation } from '../engine/run/result.js';
import type { Scenario } from '../engine/scenario/scenario.js';
import { ScenarioError } from '../engine/scenario/scenario-error.js';
import type { History } from '../history/history.js';
import type { System } from '../systems/api/system.js';

/**
 * Checks a recorded history against the steps and final balances that its scenario expects, as `run` does. Returns a
 * `warning` instead if the scenario in the header cannot be parsed.
 */
export function checkRecordedExpectations(
  history: History,
  file: string,
  system?: System,
): { unmet: UnmetExpectation[]; warning?: string } {
  const { steps, finally: finalStates, targets } = (history.header.scenario ?? {}) as Record<string, unknown>;
  if (steps === undefined && finalStates === undefined && targets === undefined) return { unmet: [] };
  try {
    return {
      unmet: findUnmetExpectations(
        withStepNumbers(parseForChecking(history, file, system)),
        history,
        earlyStopReason(history) !== undefined,
      ),
    };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const cause =
      history.header.custom !== undefined && system === undefined
        ? "the history's scenario cannot be parsed without its system. Pass --system FILE"
        : "this version cannot parse the history's scenario";
    const warning = `the expected steps and final balances were not checked, because ${cause}`;
    return { unmet: [], warning };
  }
}

/** Returns the recorded scenario if the run reached its end and this version can parse the scenario. */
export function completedScenarioOf(history: History, file: string, system?: System): Scenario | undefined {
  if (!history.header.scenario || earlyStopReason(history) !== undefined) return undefined;
  try {
    return parseForChecking(history, file, system);
  } catch (error) {
    if (error instanceof ScenarioError) return undefined;
    throw error;
  }
}

/** Without the user's system, the keys for its programs, checks and configuration are left out. They hold no expectations. */
function parseForChecking(history: History, file: string, system: System | undefined): Scenario {
  const { header } = history;
  if (header.custom === undefined || system !== undefined) return parseRecordedScenario(history, file, system);
  const {
    checks: _checks,
    expect: _expect,
    consistency: _consistency,
    ...rest
  } = header.scenario as Record<string, unknown>;
  const scenario = { ...rest, nodes: { count: header.nodes.length } };
  return parseRecordedScenario({ header: { ...header, scenario } }, file, standInSystemOf(header));
}

/** Labels steps by number, because a history does not keep the line numbers of the scenario file. */
function withStepNumbers(scenario: Scenario): Scenario {
  const steps = scenario.steps?.map((step, index) => {
    const where = `step ${index + 1}`;
    if ('together' in step) return { together: step.together.map((operation) => ({ ...operation, where })) };
    return 'client' in step ? { ...step, where } : step;
  });
  const finalStates = scenario.finally?.map((state) => ({ ...state, where: 'finally' }));
  const targets = scenario.targets?.map((target) => ({ ...target, where: 'targets' }));
  return {
    ...scenario,
    ...(steps && { steps }),
    ...(targets && { targets }),
    ...(finalStates && { finally: finalStates }),
  };
}

/** Returns why a recorded run ended early: it broke, was interrupted, or a node stopped responding. */
export function earlyStopReason(history: History): string | undefined {
  const [silent, unsettled] = (['silent', 'unsettled'] as const).map((k) => history.kindOf('run', k));
  for (let row = 0; row < history.length; row++) {
    const kind = history.kind[row];

    if (kind !== silent && kind !== unsettled) continue;
    const why = history.why(row);
    if (kind === silent) return `the run ended early: ${formatIncarnation(history, history.process[row]!)} ${why}`;
    // An `unsettled` event without a reason means only that settling timed out, which is not an early end.
    if (why !== '') return `the run ended early: ${why}`;
  }
  return history.ending === 'torn' ? 'the history is truncated' : stuckReason(history);
}
