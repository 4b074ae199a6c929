import type { Header } from '../history/header.js';
import type { HostListener } from '../hosts/host.js';
import { createSimulator, type Simulator, type SimulatorOptions } from '../hosts/sim/simulator.js';
import type { Scenario } from '../scenario/scenario.js';
import { listPlannedRows, SECTIONS } from '../scenario/section.js';
import type { RunOutcome, TestbedOptions } from './result.js';
import type { TestbedSetup } from './testbed-setup.js';
import { nodesSetup } from './testbed-setup.js';

/** One kind of thing that a scenario can test. The core has nodes, and a section of a scenario may select another kind. */
export interface Testbed {
  name: string;
  setup: TestbedSetup;
  /** Returns the fields that it adds to the header of a simulation. */
  describeSimulation(scenario: Scenario): Pick<Header, 'native' | 'adapterSimulator' | 'timerSlack' | 'date'>;
  /** Creates the host of a simulation. `options` has what holds for every testbed. Throws NotSimulableError. */
  simulate(scenario: Scenario, options: SimulatorOptions & TestbedOptions, listener: HostListener): TestbedSimulator;
}

export interface TestbedSimulator extends Simulator {
  /** Whether the programs take so long to start that the user should hear of the run at once. */
  startsSlowly: boolean;
  /** Completes the outcome of a run that is over. */
  conclude(outcome: RunOutcome, header: Header): RunOutcome;
}

/** Programs that were written for Touchstone, and send all their messages through the relay. */
export const nodesTestbed: Testbed = {
  name: 'nodes',
  setup: nodesSetup,
  describeSimulation: () => ({}),
  simulate: (_scenario, options, listener) =>
    Object.assign(createSimulator(options, listener), {
      startsSlowly: false,
      conclude: (outcome: RunOutcome) => outcome,
    }),
};

export const TESTBEDS: Readonly<Record<string, Testbed>> = { nodes: nodesTestbed };

export function testbedOf(scenario: Pick<Scenario, 'plans'>): Testbed {
  const section = listPlannedRows(scenario, SECTIONS).find(({ testbed }) => testbed !== undefined);
  return section === undefined ? nodesTestbed : TESTBEDS[section.testbed!]!;
}
