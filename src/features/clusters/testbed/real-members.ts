import { isSystemCommand } from '../../../run/open-system.js';
import {
  ATTACHED_NODES,
  type AttachedTestbed,
  type AttachTestbed,
  type RealTimeOptions,
  type Testbed,
} from '../../../run/testbed.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { inheritForMember } from '../../../support/processes/inherited-variables.js';
import { joinTaps, type NetworkTap } from '../../simulators/network/tap.js';
import type { WireListener } from '../../simulators/network/wire.js';
import { clusterOf } from '../adapter/api/members.js';
import { mayLoseRequests } from '../capture/run-tap.js';
import type { OutsideSystem } from '../outside/outside-system.js';
import { withOutsideSystem } from '../outside/scenario.js';
import { chooseProxyUse } from '../setup/proxy-use.js';
import { superviseMembers, superviseOutside } from './member-participants.js';
import type { MemberTestbedOptions } from './traffic-evidence.js';

/** Runs `body` while the scenario's outside system and members are set up. */
export const withRealMembers: Testbed['withRealTime'] = (
  scenario,
  options: RealTimeOptions & MemberTestbedOptions,
  body,
) => {
  const proxyUse = chooseProxyUse(scenario, options.tap !== undefined);
  const tap = joinTaps(options.captureTap, options.tap);
  return withOutsideSystem(scenario, { ...options, proxyUse }, (outside) =>
    body((ports) => attachOutsideSystem(scenario, outside, tap, ports)),
  );
};

function attachOutsideSystem(
  scenario: Scenario,
  outside: OutsideSystem,
  tap: NetworkTap | undefined,
  { dispatch, abort }: Parameters<AttachTestbed>[0],
): AttachedTestbed {
  const { definition: system } = scenario;
  const faults = outside.attach(dispatch, abort);
  const section = clusterOf(system)?.members;
  const inherited = section && inheritForMember(section.inheritEnv);
  return {
    ...ATTACHED_NODES,
    adaptHost: (options) => ({
      ...options,
      // The node of a system with members is their adapter.
      nodes: options.nodes.map((node) =>
        inherited && isSystemCommand(system, node.run) ? { ...node, inherited } : node,
      ),
      extras: outside.forNodes,
    }),
    supervise(run, parts) {
      if (outside.members === undefined) return superviseOutside(run, parts, faults);
      const host = outside.members.attach(dispatch, {
        now: run.host.now,
        schedule: run.host.schedule,
        // What servers send while they shut down is no part of the run.
        tap: (packet) => dispatch(() => tap?.(packet)),
        onMessage(...message) {
          let outcome: ReturnType<WireListener>;
          dispatch(() => (outcome = participants.onWireMessage(...message)));
          return outcome;
        },
        mayLoseRequests: mayLoseRequests(scenario),
      });
      const participants = superviseMembers(run, parts, host, faults);
      return participants;
    },
  };
}
