import { createLazyJson } from '../../../history/json/lazy-json.js';
import type { FaultSurface } from '../../../run/relay/fault-injector.js';
import { type Participants, type RunParts, superviseNodes } from '../../../run/runner/participants.js';
import { isPhaseBefore } from '../../../run/runner/phase.js';
import type { RunContext } from '../../../run/runner/run-context.js';
import type { RoutePorts } from '../../simulators/network/routes.js';
import type { WireListener } from '../../simulators/network/wire.js';
import { findMemberFault } from '../faults/member-fault.js';
import { isOutsideFault, type OutsideFaults, outsideTargetsOf } from '../faults/outside-plan.js';
import { createRequestHolds } from '../faults/request-holds.js';
import type { MemberHost } from '../members/member-host.js';
import { outsideOf } from '../outside/section.js';
import { createGivenWaits } from '../supervision/given-waits.js';
import { createMemberRoleFollower } from '../supervision/member-roles.js';
import { createMemberSupervisor, type MemberSupervisor } from '../supervision/member-supervisor.js';
import { createPacketFaults, createWireFaults } from './traffic-faults.js';

/** The members of a cluster, as the runner sees them. The run's node of the same name as a member is its adapter. */
export interface MemberParticipants extends Participants {
  members: MemberSupervisor;
  /** These two pass the members' traffic to the supervisor and the faults. They work once `start` has been called. */
  packets: Required<Pick<RoutePorts, 'decide' | 'hasTotalLoss'>>;
  onWireMessage: WireListener;
}

/** Supervises the adapters of a system that the user's commands control. */
export function superviseOutside(
  run: RunContext,
  parts: () => RunParts,
  outside: OutsideFaults | undefined,
): Participants {
  const nodes = superviseNodes(run, parts);
  const faults: FaultSurface = {
    ...nodes.faults,
    outside: outsideTargetsOf(outsideOf(run.scenario)),
    isRelayed: false,
    planSlowFault(fault, options) {
      const action = isOutsideFault(fault) ? fault.outside(options) : undefined;
      return action && ((onBegun) => outside!.begin(action, onBegun));
    },
  };
  return { ...nodes, faults };
}

/** `outside` exists only in real time. */
export function superviseMembers(
  run: RunContext,
  parts: () => RunParts,
  host: MemberHost,
  outside?: OutsideFaults,
): MemberParticipants {
  const { header, scenario } = run;
  const isOver = () => !isPhaseBefore(run.phase(), 'stopping');
  const members = createMemberSupervisor(run, host, {
    report(node, kind) {
      const { supervisor, relay } = parts();
      if (supervisor.isAlive(node) && !isOver())
        relay.report(node, supervisor.incarnationOf(node), createLazyJson({ kind }), {});
    },
    hasActiveFault: () => parts().relay.hasActiveFault(),
    clients: () => parts().clients,
  });
  const { settling } = members;
  const otherNodes = header.spec.members!.others;
  const all = [...header.nodes, ...otherNodes];
  const { faults } = superviseOutside(run, parts, outside);
  let packetFaults: MemberParticipants['packets'];
  let wireFaults: WireListener | undefined;

  return {
    members,
    packets: {
      decide(packet) {
        members.countPacket(packet);
        return packetFaults.decide(packet);
      },
      hasTotalLoss: (from, to) => packetFaults.hasTotalLoss(from, to),
    },
    onWireMessage(message, hasArrived, release) {
      members.observeMessage(message, hasArrived);
      return wireFaults?.(message, hasArrived, release);
    },
    start() {
      const { relay, supervisor } = parts();
      packetFaults = createPacketFaults(all, scenario.seed, relay);
      wireFaults = createWireFaults(relay);
      members.startAll(supervisor.startAll);
    },
    describePreparation: () => (members.hasStarted() ? undefined : 'starting the members'),
    begin: members.watchLeaders,
    listRunning: members.listRunning,
    faults: {
      ...faults,
      otherNodes,
      planSlowFault(fault, options) {
        const onMembers = findMemberFault(fault, options, all);
        return onMembers ? (onBegun) => members.begin(onMembers, onBegun) : faults.planSlowFault(fault, options);
      },
      followHolds: (endSoon) => createRequestHolds(header.clients, endSoon),
    },
    applyFault(action) {
      // The host itself knows the clock and the disk of each machine.
      if (action.do === 'cut' || action.do === 'clock' || action.do === 'disk' || !members.has(action.node))
        return false;
      members.apply(action);
      return true;
    },
    work: {
      ...settling,
      // No fixed wait outlasts the restart of a real member.
      waitForRestarts: (then) =>
        host.hasProxies ? parts().relay.whenSteady(() => settling.waitForRestarts(then)) : then(),
    },
    holdsRequests: members.holdsRequests,
    onCompletion: members.firstAnswer.observe,
    takeResponders: members.takeResponders,
    beforePublication: members.beforeReply,
    // A fault that the event triggers must not act while the members' events are being read.
    onRecorded: createMemberRoleFollower(header.spec.roles, scenario.faults, (action) =>
      run.host.schedule(run.host.now(), () => isOver() || action(parts().relay)),
    ),
    planGiven: (awaitSettled) => createGivenWaits(run, settling, awaitSettled),
    review: () => members.reviewAdapter(),
  };
}
