import { testbedOf } from '../../../run/testbed.js';
import type { NodeRun, PlannedNode, Scenario } from '../../../scenario/scenario.js';
import { isWasmFile } from '../../../support/processes/executable-check.js';

export function canRunNatively(run: NodeRun): boolean {
  return 'command' in run && !isWasmFile(run.command[0]!);
}

export function runsNatively({ simulator }: Pick<Scenario, 'simulator'>, run: NodeRun): boolean {
  return simulator === 'native' && canRunNatively(run);
}

/** Returns whether a simulation of the scenario needs the native link. */
export function hasNativeNodes(scenario: Pick<Scenario, 'simulator' | 'nodes' | 'plans'>): boolean {
  return (
    testbedOf(scenario).setup.ownLauncher === 'native' || scenario.nodes.some(({ run }) => runsNatively(scenario, run))
  );
}

/** Returns whether some node reads its messages from a socket, so that the simulator cannot see which one it is handling. */
export function hidesHandlers(scenario: Pick<Scenario, 'simulator' | 'nodes'>): boolean {
  return scenario.nodes.some(({ run }) => 'command' in run && run.transport !== 'stdio' && runsNatively(scenario, run));
}

export function listNativeCommands(scenario: Scenario, processes: readonly PlannedNode[]): string[][] {
  return processes.flatMap(({ run }) => ('command' in run && runsNatively(scenario, run) ? [run.command] : []));
}
