import { createLinkCommandFactory, createNativeLinkCommand } from '../../runtime/hosts/sim/lockstep/environment.js';
import type { SimulatorOptions } from '../../runtime/hosts/sim/simulator.js';
import type { NodeProgram } from '../../runtime/node-api/program.js';
import type { System } from '../../systems/api/system.js';
import { isPeer, type NodeRun, type Scenario } from '../scenario/scenario.js';
import { scenarioProcesses } from './header.js';
import { runsNatively } from './native-nodes.js';

/** Returns what each node and client process runs in the simulator. */
export function simulatedPrograms(scenario: Scenario, system: System): SimulatorOptions['programs'] {
  const toLinkCommand = createLinkCommandFactory();
  return Object.fromEntries(
    scenarioProcesses(scenario.members ? { ...scenario, nodes: [] } : scenario).map(({ id, run }) => {
      if (!('command' in run)) return [id, builtInProgram(system, id, run)];
      return [
        id,
        runsNatively(scenario, run)
          ? { ...createNativeLinkCommand(run.command, undefined, run.inheritEnv), transport: run.transport ?? 'nats' }
          : toLinkCommand(run.command, run.transport, run.inheritEnv),
      ];
    }),
  );
}

/** Returns the program of a node that runs the reference implementation or a mutant. */
export function builtInProgram(system: System, id: string, run: NodeRun): NodeProgram<never> {
  if ('command' in run) throw new Error(`${id} runs an external program, not a built-in one`);
  const reference = isPeer(run) ? system.peers?.[run.peer] : system.program;
  const program = 'mutant' in run ? system.mutants[run.mutant]!.program : reference;
  if (program === undefined) throw new Error(`${system.name} has no reference implementation for ${id}`);
  return program as NodeProgram<never>;
}
