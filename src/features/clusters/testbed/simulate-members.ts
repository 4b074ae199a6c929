import type { Header } from '../../../history/header.js';
import type { HostListener } from '../../../hosts/host.js';
import type { SimulatorOptions } from '../../../hosts/sim/simulator.js';
import type { RunOutcome, TestbedOptions } from '../../../run/result.js';
import type { Testbed, TestbedSimulator } from '../../../run/testbed.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { chooseAdapterSimulator, chooseTimerSlack } from '../../simulators/native/native-nodes.js';
import { joinTaps } from '../../simulators/network/tap.js';
import { mayLoseRequests, needsDecodedTraffic, startTrafficCapture } from '../capture/run-tap.js';
import { epochOfDate } from '../members/member-date.js';
import { membersOf } from '../members/section.js';
import { findAdapterNeeds } from '../outside/scenario.js';
import { createClusterSimulator } from '../simulated/cluster-simulator.js';
import { explainCertificateDate } from '../supervision/certificate-date.js';

export function describeMemberSimulation(scenario: Scenario): ReturnType<Testbed['describeSimulation']> {
  const date = membersOf(scenario)?.members.date;
  return {
    adapterSimulator: chooseAdapterSimulator(scenario),
    timerSlack: chooseTimerSlack(scenario),
    ...(date && { date }),
  };
}

export function simulateMembers(
  scenario: Scenario,
  { capturesTraffic, snapshots, ...options }: SimulatorOptions & TestbedOptions,
  listener: HostListener,
): TestbedSimulator {
  const plan = membersOf(scenario)!;
  const capture = capturesTraffic ? startTrafficCapture(scenario) : undefined;
  const simulator = createClusterSimulator(
    {
      plan,
      config: scenario.config,
      adapterSimulator: chooseAdapterSimulator(scenario)!,
      ...findAdapterNeeds(scenario),
    },
    {
      ...options,
      memberMachine: { timerSlack: chooseTimerSlack(scenario), snapshots },
      tap: joinTaps(capture?.tap, options.tap),
      decodesTraffic: needsDecodedTraffic(scenario),
      mayLoseRequests: mayLoseRequests(scenario),
      epoch: epochOfDate(plan.members.date),
    },
    listener,
  );
  function conclude(outcome: RunOutcome, header: Header): RunOutcome {
    const { broken, output = [] } = outcome;
    const note = broken && explainCertificateDate(header, [broken, ...output.map(({ text }) => text)]);
    return {
      ...outcome,
      ...(note && { broken: `${broken}\nNote: ${note}.` }),
      ...(capture && { traffic: capture.decode() }),
    };
  }
  return Object.assign(simulator, { startsSlowly: true, conclude });
}
