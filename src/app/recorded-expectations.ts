import { formatIncarnation } from '../../checkers/analysis/incarnations.js';
import type { History } from '../history/history.js';
import { findUnmetExpectations } from '../run/expectations.js';
import { parseRecordedScenario } from '../run/open-scenario.js';
import type { UnmetExpectation } from '../run/result.js';
import type { Scenario } from '../scenario/scenario.js';
import { ScenarioError } from '../scenario/scenario-error.js';

/**
 * What the scenario of a recorded run expects of its steps and of the final balances, held against the record as `run`
 * does it. `remark`: why that could not be done.
 */
export function checkRecordedExpectations(
  history: History,
  file: string,
): { unmet: UnmetExpectation[]; warning?: string } {
  const { steps, finally: finalStates } = (history.header.scenario ?? {}) as { steps?: unknown; finally?: unknown };
  if (steps === undefined && finalStates === undefined) return { unmet: [] };
  try {
    return {
      unmet: findUnmetExpectations(
        withStepNumbers(parseRecordedScenario(history, file)),
        history,
        earlyStopReason(history) !== undefined,
      ),
    };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const warning =
      'steps and final balances were not held against what is expected of them: this version cannot read its scenario';
    return { unmet: [], warning };
  }
}

/** A record does not keep the lines of the scenario's file: steps are named by their number. */
function withStepNumbers(scenario: Scenario): Scenario {
  const steps = scenario.steps?.map((step, index) => {
    const where = `step ${index + 1}`;
    if ('together' in step) return { together: step.together.map((one) => ({ ...one, where })) };
    return 'client' in step ? { ...step, where } : step;
  });
  const finalStates = scenario.finally?.map((state) => ({ ...state, where: 'finally' }));
  return { ...scenario, ...(steps && { steps }), ...(finalStates && { finally: finalStates }) };
}

/** Why a recorded run ended early: it broke, was interrupted, or was given up for a node that had gone silent. */
export function earlyStopReason(history: History): string | undefined {
  const [silent, unsettled] = (['silent', 'unsettled'] as const).map((k) => history.kindOf('run', k));
  for (let row = 0; row < history.length; row++) {
    const kind = history.kind[row];

    if (kind !== silent && kind !== unsettled) continue;
    const why = history.why(row);
    if (kind === silent) return `the run ended early: ${formatIncarnation(history, history.process[row]!)} ${why}`;
    // A run that only took too long to settle has no reason there.
    if (why !== '') return `the run ended early: ${why}`;
  }
  return history.ending === 'torn' ? 'the history stops before its end' : undefined;
}
