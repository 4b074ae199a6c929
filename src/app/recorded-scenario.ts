import type { History } from '../history/history.js';
import { parseRecordedScenario } from '../run/open-scenario.js';
import { standInSystemOf } from '../run/recorded-system.js';
import type { Scenario } from '../scenario/scenario.js';
import { ScenarioError } from '../scenario/scenario-error.js';
import type { System } from '../system/system.js';

/** Returns the scenario in a history's header, if it has one. Returns a `warning` instead if it cannot be parsed. */
export function recoverScenario(
  history: Pick<History, 'header'>,
  file: string,
  system?: System,
): { scenario?: Scenario; warning?: string } {
  const {
    steps,
    workload,
    finally: finalStates,
    targets,
    program,
  } = (history.header.scenario ?? {}) as Record<string, unknown>;
  if ([steps, workload, finalStates, targets, program].every((one) => one === undefined)) return {};
  try {
    return { scenario: withStepNumbers(parseForChecking(history, file, system)) };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const cause =
      history.header.custom !== undefined && system === undefined
        ? "the history's scenario cannot be parsed without its system. Pass --system FILE"
        : "this version cannot parse the history's scenario";
    return { warning: `the planned operations and the expected results were not checked, because ${cause}` };
  }
}

/** Without the user's system, the keys for its programs, checks and configuration are left out. They hold no expectations. */
function parseForChecking(history: Pick<History, 'header'>, file: string, system: System | undefined): Scenario {
  const { header } = history;
  if (header.custom === undefined || system !== undefined) return parseRecordedScenario(history, file, system);
  const {
    checks: _checks,
    expect: _expect,
    consistency: _consistency,
    ...rest
  } = header.scenario as Record<string, unknown>;
  const scenario = {
    ...(rest.workload === undefined ? rest : reduceToPlan(rest)),
    nodes: { count: header.nodes.length },
  };
  return parseRecordedScenario({ header: { ...header, scenario } }, file, standInSystemOf(header));
}

/** Keeps the size of a workload and what is expected of it. Its mix and its faults may be valid only for the real system. */
function reduceToPlan(source: Record<string, unknown>): object {
  const { scenario, system, stalls, targets, emits, finally: finalStates } = source;
  const { clients, operations, duration, warmup, rate, reshard } = { ...(source.workload as Record<string, unknown>) };
  const workload = { clients, operations, duration, warmup, rate, reshard };
  return { scenario, system, workload, stalls, targets, emits, finally: finalStates };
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
  const emits = scenario.emits?.map((entry, index) => ({ ...entry, where: `entry ${index + 1} of emits` }));
  return {
    ...scenario,
    ...(steps && { steps }),
    ...(emits && { emits }),
    ...(targets && { targets }),
    ...(finalStates && { finally: finalStates }),
  };
}
