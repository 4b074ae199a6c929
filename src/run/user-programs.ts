import { programOf } from '../features/courses/program/section.js';
import { nodeArgvOf } from '../features/simulators/lockstep/hosted/node-script.js';
import { hasNativeNodes } from '../features/simulators/native/native-nodes.js';
import { usesStdio } from '../hosts/node-api/transport.js';
import { isPeer, type Scenario } from '../scenario/scenario.js';
import { parseGoRunCommand } from '../support/go-command.js';

/** Returns the commands that the scenario's nodes and clients run. It is empty if all of them are built in. */
export function userCommandsOf({ nodes, client }: Pick<Scenario, 'nodes' | 'client'>): string[][] {
  const nodeCommands = nodes.flatMap(({ run }) => ('command' in run ? [run.command] : []));
  return client === undefined ? nodeCommands : [...nodeCommands, client.command];
}

export function hasUserPrograms(scenario: Pick<Scenario, 'nodes' | 'client'>): boolean {
  return userCommandsOf(scenario).length > 0;
}

/** Returns whether a worker can run a program in its own thread. It cannot under the native link, as with a cluster's adapter. */
export function hasHostablePrograms(scenario: Pick<Scenario, 'nodes' | 'client' | 'simulator' | 'plans'>): boolean {
  return !hasNativeNodes(scenario) && userCommandsOf(scenario).some(nodeArgvOf);
}

/** Returns whether a node has threads or goroutines that the simulator can stall. */
export function hasStallableNodes(scenario: Pick<Scenario, 'nodes' | 'simulator'>): boolean {
  return (
    hasNativeNodes(scenario) ||
    scenario.nodes.some(({ run }) => 'command' in run && usesStdio(run) && parseGoRunCommand(run.command) !== undefined)
  );
}

/**
 * Replaces every mutant and every user's program with the reference implementation. Returns undefined if there is
 * nothing to replace, or no reference implementation.
 */
export function withReferencePrograms(scenario: Scenario): Scenario | undefined {
  if (scenario.definition.program === undefined || programOf(scenario) !== undefined) return undefined;
  const { client, ...rest } = scenario;
  if (client === undefined && scenario.nodes.every(({ run }) => 'reference' in run)) return undefined;
  return {
    ...rest,
    nodes: scenario.nodes.map(({ id, run }) => ({ id, run: isPeer(run) ? run : { reference: true } })),
  };
}
