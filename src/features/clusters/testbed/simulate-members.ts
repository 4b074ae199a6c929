import type { AdapterSimulator, Header } from '../../../history/header.js';
import type { HostListener } from '../../../hosts/host.js';
import { keyedRandom } from '../../../hosts/node-api/random.js';
import type { SimulatorOptions } from '../../../hosts/sim/simulator.js';
import { scenarioProcesses } from '../../../run/header.js';
import type { RunOutcome } from '../../../run/result.js';
import type { RunParts } from '../../../run/runner/participants.js';
import type { RunContext } from '../../../run/runner/run-context.js';
import type { Testbed, TestbedSimulator } from '../../../run/testbed.js';
import { udpGuaranteesOf } from '../../../scenario/conditions.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { isAutomaticSimulator } from '../../../scenario/simulator-choice.js';
import { describeNativeInputs } from '../../simulators/native/native-inputs.js';
import { listNativeCommands } from '../../simulators/native/native-nodes.js';
import type { NetworkListener } from '../../simulators/network/network-listener.js';
import { joinTaps } from '../../simulators/network/tap.js';
import { mayLoseRequests, needsDecodedTraffic } from '../capture/run-tap.js';
import { createTrafficCapture } from '../capture/traffic-capture.js';
import { findAdapterNeeds } from '../members/adapter-needs.js';
import { epochOfDate } from '../members/member-date.js';
import { membersOf } from '../members/section.js';
import { createClusterSimulator } from '../simulated/cluster-simulator.js';
import { findMemberInputs } from '../simulated/member-inputs.js';
import { explainCertificateDate } from '../supervision/certificate-date.js';
import { type MemberParticipants, superviseMembers } from './member-participants.js';
import type { MemberTestbedOptions } from './traffic-evidence.js';

export function describeMemberSimulation(scenario: Scenario): ReturnType<Testbed['describeSimulation']> {
  const plan = membersOf(scenario)!;
  const { date } = plan.members;
  return {
    native: describeNativeInputs(findMemberInputs(plan, scenario.config), listNativeClients(scenario)),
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
  { capturesTraffic, captureTap, snapshots, ...options }: SimulatorOptions & MemberTestbedOptions,
  listener: HostListener,
): TestbedSimulator {
  const plan = membersOf(scenario)!;
  const capture = capturesTraffic ? createTrafficCapture() : undefined;
  let supervised: Supervised;
  const simulator = createClusterSimulator(
    {
      plan,
      config: scenario.config,
      adapterSimulator: chooseAdapterSimulator(scenario),
      machine: { timerSlack: chooseTimerSlack(scenario), snapshots },
      ...findAdapterNeeds(scenario),
    },
    {
      ...options,
      udp: udpGuaranteesOf(scenario),
      tap: joinTaps(capture?.tap ?? captureTap, options.tap),
      decodesTraffic: needsDecodedTraffic(scenario),
      mayLoseRequests: mayLoseRequests(scenario),
      epoch: epochOfDate(plan.members.date),
    },
    wrapListener(listener, () => supervised),
  );
  function supervise(run: RunContext, parts: () => RunParts): MemberParticipants {
    supervised = { run, parts, participants: superviseMembers(run, parts, simulator.members) };
    return supervised.participants;
  }
  function conclude(outcome: RunOutcome, header: Header): RunOutcome {
    const { broken, output = [] } = outcome;
    const note = broken && explainCertificateDate(header, [broken, ...output.map(({ text }) => text)]);
    return {
      ...outcome,
      ...(note && { broken: `${broken}\nNote: ${note}.` }),
      ...(capture && { traffic: capture.decode() }),
    };
  }
  return Object.assign(simulator, { supervise, startsSlowly: true, conclude });
}

interface Supervised {
  run: RunContext;
  parts(): RunParts;
  participants: MemberParticipants;
}

/** Handles the packets, stalls and output of the members' machines. `current` is a function because the host is created before the run. */
function wrapListener(listener: HostListener, current: () => Supervised): NetworkListener {
  return {
    ...listener,
    packetSent: (packet) => current().participants.packets.decide(packet),
    hasTotalLoss: (from, to) => current().participants.packets.hasTotalLoss(from, to),
    wireMessage: (...message) => current().participants.onWireMessage(...message),
    stalled(member, life, stall) {
      const { run, parts, participants } = current();
      if (!participants.members.has(member)) return listener.stalled?.(member, life, stall);
      participants.members.stalled(member, stall.length);
      // The history has no incarnations of members.
      run.record({ v: 'run', k: 'member-stall', body: JSON.stringify({ member, life, ...stall }) });
      parts().relay.triggers.onStall(member);
    },
    printed(member, life, text) {
      const { parts, participants } = current();
      if (participants.members.has(member)) parts().relay.triggers.onPrint(member, life, text);
      else listener.printed?.(member, life, text);
    },
  };
}

/** Returns what runs the adapter. A refusal by the Node.js link starts the run again, which a live run cannot do. */
function chooseAdapterSimulator(scenario: Scenario): AdapterSimulator {
  const isAutomatic = isAutomaticSimulator(scenario) && membersOf(scenario)!.members.adapterSimulator !== 'native';
  return isAutomatic && scenario.callerDriven === undefined ? 'portable' : 'native';
}

/** Slack hides what depends on fine timing, so some seeds have only as much as Linux has by default. */
const TIMER_SLACKS = [50e3, 8e6, 8e6, 8e6, 8e6];

/** Returns how late the timers of simulated members may expire, in ns. */
function chooseTimerSlack({ seed, limits }: Scenario): number {
  return limits.timerSlack ?? TIMER_SLACKS[Math.floor(keyedRandom(seed, 'timer slack', '')(0) * TIMER_SLACKS.length)];
}
