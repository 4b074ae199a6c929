import type { NodeProgram } from '../hosts/node-api/program.js';
import { isPeer, type NodeRun, type Scenario } from '../scenario/scenario.js';
import type { System } from '../system/system.js';

/** Returns the commands that the scenario's nodes and clients run. It is empty if all of them are built in. */
export function userCommandsOf({ nodes, client }: Pick<Scenario, 'nodes' | 'client'>): string[][] {
  const nodeCommands = nodes.flatMap(({ run }) => ('command' in run ? [run.command] : []));
  return client === undefined ? nodeCommands : [...nodeCommands, client.command];
}

export function hasUserPrograms(scenario: Pick<Scenario, 'nodes' | 'client'>): boolean {
  return userCommandsOf(scenario).length > 0;
}

/** Returns the program of a node that runs the reference implementation or a mutant. */
export function builtInProgram(system: System, id: string, run: NodeRun): NodeProgram<never> {
  if ('command' in run) throw new Error(`${id} runs an external program, not a built-in one`);
  const reference = isPeer(run) ? system.peers?.[run.peer] : system.program;
  const program = 'mutant' in run ? system.mutants[run.mutant]!.program : reference;
  if (program === undefined) throw new Error(`${system.name} has no reference implementation for ${id}`);
  return program as NodeProgram<never>;
}
