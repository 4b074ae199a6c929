import { isWasmFile } from '../../runtime/hosts/process/executable-check.js';
import type { NodeRun, Scenario } from '../scenario/scenario.js';

export function canRunNatively(run: NodeRun): boolean {
  return 'command' in run && !isWasmFile(run.command[0]!);
}

export function runsNatively({ simulator }: Pick<Scenario, 'simulator'>, run: NodeRun): boolean {
  return simulator === 'native' && canRunNatively(run);
}

/** Returns whether a simulation of the scenario needs the native link. Members always do. */
export function hasNativeNodes(scenario: Pick<Scenario, 'simulator' | 'nodes' | 'members'>): boolean {
  return scenario.members !== undefined || scenario.nodes.some(({ run }) => runsNatively(scenario, run));
}
