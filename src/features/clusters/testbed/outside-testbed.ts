import { resolve } from 'node:path';
import { UsageError } from '../../../app/usage-error.js';
import { nodesTestbed, type Testbed } from '../../../run/testbed.js';
import { nodesSetup, type ProgramEnvironment } from '../../../run/testbed-setup.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { membersOf } from '../members/section.js';
import { maskOutsideSource } from '../outside/recorded-source.js';
import { outsideOf } from '../outside/section.js';

/** A system that the user's own commands set up and disturb. The run's nodes are ordinary programs that forward requests to it. */
export const outsideTestbed: Testbed = {
  ...nodesTestbed,
  name: 'outside',
  setup: {
    ...nodesSetup,
    ensureParallel,
    describeEnvironment: (scenario) => addOutsideEnvironment(nodesSetup.describeEnvironment(scenario), scenario),
  },
  needsRecordedCommands: () => true,
  whyUnsupported: (_scenario, host, checkFaults) =>
    host === 'sim'
      ? 'an outside system cannot be simulated, because it runs in real time. Run the scenario without --sim, or explore it with --nats.'
      : checkFaults('Remove it'),
  maskSource: maskOutsideSource,
  withRealTime: async (...args) => (await import('./real-members.js')).withRealMembers(...args),
};

function ensureParallel(scenarios: readonly Scenario[]): void {
  const sharing = scenarios.filter((scenario) => (outsideOf(scenario) ?? membersOf(scenario))?.parallel === false);
  if (sharing.length > 1)
    throw new UsageError(
      (nameOf) =>
        `${sharing[0]!.file} uses an outside system, which parallel runs would share and reset for each other. Pass ${nameOf('--jobs')} 1, or set "parallel: true" under "outside" if each setup creates a system of its own.`,
    );
}

/** Adds the variables and the setup scripts of the scenario's `outside`, if it has one. */
export function addOutsideEnvironment(own: ProgramEnvironment, scenario: Scenario): ProgramEnvironment {
  const { environment = {}, setup } = outsideOf(scenario) ?? {};
  const added = Object.fromEntries(Object.entries(environment).filter(([, value]) => value));
  const scripts = setup?.text.split(/\s+/).map((word) => resolve(setup.folder, word)) ?? [];
  return {
    ...own,
    given: own.given.map((variables) => ({ ...variables, ...added })),
    listSources: () => [...own.listSources(), ...scripts],
  };
}
