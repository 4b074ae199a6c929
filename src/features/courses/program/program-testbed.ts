import { type Supervise, superviseNodes } from '../../../run/runner/participants.js';
import { ATTACHED_NODES, nodesTestbed, type Testbed } from '../../../run/testbed.js';
import { nodesSetup } from '../../../run/testbed-setup.js';
import type { NodeRun, Scenario } from '../../../scenario/scenario.js';
import { checkProgramRun } from './check-program.js';
import { maskUnlessChecked } from './hosts/program-io.js';
import { createProgramSimulator } from './hosts/simulated-program.js';
import type { ProgramHost } from './program-host.js';
import { programOf } from './section.js';
import { superviseProgram } from './supervise-program.js';
import type { WholeProgram } from './whole-program.js';

/** One command that reads an assignment's input, starts its own processes, and prints the result. */
export const programTestbed: Testbed = {
  ...nodesTestbed,
  name: 'program',
  setup: { ...nodesSetup, whereInRealTime: 'in real time' },
  // Only its input describes the bank.
  describeBank: () => ({ accounts: {} }),
  simulate(scenario, options, listener) {
    const simulator = createProgramSimulator(scenario.nodes[0]!.id, wholeProgramOf(scenario), options, listener);
    return Object.assign(simulator, { supervise: superviseAlone(simulator.program) });
  },
  async withRealTime(scenario, { folder }, body) {
    const { openRealProgram } = await import('./hosts/real-program.js');
    return body(({ dispatch, abort }) => {
      const program = openRealProgram(wholeProgramOf(scenario), folder, dispatch, abort);
      return { ...ATTACHED_NODES, supervise: superviseAlone(program), close: program.close };
    });
  },
  maskOutput: ({ file = '', text }) => maskUnlessChecked(file, text),
  checkOutcome: (scenario, history, budget) => ({
    ...checkProgramRun(scenario, history, budget),
    unmet: [],
  }),
};

/** The program takes the place of the only node, which is never started. */
function superviseAlone(program: ProgramHost): Supervise {
  return (run, parts) => ({ ...superviseNodes(run, parts), start: () => superviseProgram(run, program) });
}

/** The parser has checked that the only node has a command. */
function wholeProgramOf(scenario: Scenario): WholeProgram {
  const { command, inheritEnv } = scenario.nodes[0]!.run as Extract<NodeRun, { command: string[] }>;
  return { ...programOf(scenario)!, command, inheritEnv };
}
