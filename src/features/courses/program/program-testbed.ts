import { wholeProgramOf } from '../../../run/header.js';
import type { RunOutcome } from '../../../run/result.js';
import { nodesTestbed, type Testbed } from '../../../run/testbed.js';
import { nodesSetup } from '../../../run/testbed-setup.js';
import { createProgramSimulator } from './hosts/simulated-program.js';

/** One command that reads an assignment's input, starts its own processes, and prints the result. */
export const programTestbed: Testbed = {
  ...nodesTestbed,
  name: 'program',
  setup: { ...nodesSetup, describeRealTime: () => 'in real time' },
  simulate: (scenario, options, listener) =>
    Object.assign(createProgramSimulator(scenario.nodes[0]!.id, wholeProgramOf(scenario)!, options, listener), {
      startsSlowly: false,
      conclude: (outcome: RunOutcome) => outcome,
    }),
};
