import type { AdapterSimulator } from '../../../history/header.js';
import { keyedRandom } from '../../../hosts/node-api/random.js';
import type { NodeRun, Scenario } from '../../../scenario/scenario.js';
import { isAutomaticSimulator } from '../../../scenario/simulator-choice.js';
import { isWasmFile } from '../../../support/executable-check.js';
import { membersOf } from '../../clusters/members/section.js';

export function canRunNatively(run: NodeRun): boolean {
  return 'command' in run && !isWasmFile(run.command[0]!);
}

export function runsNatively({ simulator }: Pick<Scenario, 'simulator'>, run: NodeRun): boolean {
  return simulator === 'native' && canRunNatively(run);
}

/** Returns whether a simulation of the scenario needs the native link. Members always do. */
export function hasNativeNodes(scenario: Pick<Scenario, 'simulator' | 'nodes' | 'plans'>): boolean {
  return membersOf(scenario) !== undefined || scenario.nodes.some(({ run }) => runsNatively(scenario, run));
}

/** Returns whether some node reads its messages from a socket, so that the simulator cannot see which one it is handling. */
export function hidesHandlers(scenario: Pick<Scenario, 'simulator' | 'nodes'>): boolean {
  return scenario.nodes.some(({ run }) => 'command' in run && run.transport !== 'stdio' && runsNatively(scenario, run));
}

/** Returns whether a simulation has sockets between machines. The bytes of a connection within one never reach the simulator. */
export function hasSimulatedNetwork(scenario: Pick<Scenario, 'plans'>): boolean {
  return membersOf(scenario) !== undefined;
}

/**
 * Returns what runs the adapter of simulated members, or undefined without members. A refusal by the Node.js link starts the run
 * again, which a live run cannot do.
 */
export function chooseAdapterSimulator(scenario: Scenario): AdapterSimulator | undefined {
  if (membersOf(scenario) === undefined) return undefined;
  const isAutomatic = isAutomaticSimulator(scenario) && membersOf(scenario)!.members.adapterSimulator !== 'native';
  return isAutomatic && scenario.live === undefined ? 'portable' : 'native';
}

/** Slack hides what depends on fine timing, so some seeds have only as much as Linux has by default. */
const TIMER_SLACKS = [50e3, 8e6, 8e6, 8e6, 8e6];

/** Returns how late the timers of simulated members may expire, in ns, or undefined without members. */
export function chooseTimerSlack(scenario: Scenario): number | undefined {
  const { seed, limits } = scenario;
  const members = membersOf(scenario);
  if (members === undefined) return undefined;
  return limits.timerSlack ?? TIMER_SLACKS[Math.floor(keyedRandom(seed, 'timer slack', '')(0) * TIMER_SLACKS.length)];
}
