import type { System } from '../banks/system/system.js';
import { membersOf } from '../features/clusters/members/section.js';
import { createLinkCommandFactory, createNativeLinkCommand } from '../features/simulators/lockstep/environment.js';
import { runsNatively } from '../features/simulators/native/native-nodes.js';
import type { NodeProgram } from '../hosts/node-api/program.js';
import type { SimulatorOptions } from '../hosts/sim/simulator.js';
import { isPeer, type NodeRun, type Scenario } from '../scenario/scenario.js';
import { scenarioProcesses } from './header.js';

/** Returns what each node and client process runs in the simulator. */
export function simulatedPrograms(scenario: Scenario, system: System): SimulatorOptions['programs'] {
  const toLinkCommand = createLinkCommandFactory();
  return Object.fromEntries(
    scenarioProcesses(membersOf(scenario) ? { ...scenario, nodes: [] } : scenario).map(({ id, run }) => {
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
