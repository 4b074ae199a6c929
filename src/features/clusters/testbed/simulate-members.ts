import type { AdapterSimulator, Header } from '../../../history/header.js';
import type { HostListener } from '../../../hosts/host.js';
import { keyedRandom } from '../../../hosts/node-api/random.js';
import type { SimulatorOptions } from '../../../hosts/sim/simulator.js';
import { scenarioProcesses } from '../../../run/header.js';
import type { RunOutcome, TestbedOptions } from '../../../run/result.js';
import type { Testbed, TestbedSimulator } from '../../../run/testbed.js';
import { udpGuaranteesOf } from '../../../scenario/conditions.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { isAutomaticSimulator } from '../../../scenario/simulator-choice.js';
import { describeNativeInputs } from '../../simulators/native/native-inputs.js';
import { listNativeCommands } from '../../simulators/native/native-nodes.js';
import { joinTaps } from '../../simulators/network/tap.js';
import { mayLoseRequests, needsDecodedTraffic, startTrafficCapture } from '../capture/run-tap.js';
import { epochOfDate } from '../members/member-date.js';
import { membersOf } from '../members/section.js';
import { findAdapterNeeds } from '../outside/scenario.js';
import { createClusterSimulator } from '../simulated/cluster-simulator.js';
import { findMemberInputs } from '../simulated/member-inputs.js';
import { explainCertificateDate } from '../supervision/certificate-date.js';

export function describeMemberSimulation(scenario: Scenario): ReturnType<Testbed['describeSimulation']> {
  const date = membersOf(scenario)?.members.date;
  return {
    native: describeNativeInputs(findMemberInputs(membersOf(scenario)!, scenario.config), listNativeClients(scenario)),
    adapterSimulator: chooseAdapterSimulator(scenario),
    timerSlack: chooseTimerSlack(scenario),
    ...(date && { date }),
  };
}

function listNativeClients(scenario: Scenario): string[][] {
  return listNativeCommands(scenario, scenarioProcesses({ ...scenario, nodes: [] }));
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
      machine: { timerSlack: chooseTimerSlack(scenario), snapshots },
      ...findAdapterNeeds(scenario),
    },
    {
      ...options,
      udp: udpGuaranteesOf(scenario),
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

/**
 * Returns what runs the adapter of simulated members, or undefined without members. A refusal by the Node.js link starts the run
 * again, which a live run cannot do.
 */
function chooseAdapterSimulator(scenario: Scenario): AdapterSimulator | undefined {
  if (membersOf(scenario) === undefined) return undefined;
  const isAutomatic = isAutomaticSimulator(scenario) && membersOf(scenario)!.members.adapterSimulator !== 'native';
  return isAutomatic && scenario.live === undefined ? 'portable' : 'native';
}

/** Slack hides what depends on fine timing, so some seeds have only as much as Linux has by default. */
const TIMER_SLACKS = [50e3, 8e6, 8e6, 8e6, 8e6];

/** Returns how late the timers of simulated members may expire, in ns, or undefined without members. */
function chooseTimerSlack(scenario: Scenario): number | undefined {
  const { seed, limits } = scenario;
  const members = membersOf(scenario);
  if (members === undefined) return undefined;
  return limits.timerSlack ?? TIMER_SLACKS[Math.floor(keyedRandom(seed, 'timer slack', '')(0) * TIMER_SLACKS.length)];
}
