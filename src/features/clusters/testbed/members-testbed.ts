import type { CapturedTraffic } from '../../../history/exchange.js';
import type { Testbed } from '../../../run/testbed.js';
import type { NetworkTap } from '../../simulators/network/tap.js';
import { membersSetup } from './members-setup.js';
import { describeMemberSimulation, simulateMembers } from './simulate-members.js';

declare module '../../../run/result.js' {
  interface TestbedOptions {
    /** Asks a simulation for its `traffic`, which a search has no time for. */
    capturesTraffic?: boolean | undefined;
    /** Watches the members' traffic. Real members therefore get proxies. */
    tap?: NetworkTap | undefined;
  }

  interface RunOutcome {
    /** What the members sent each other, if it was captured and decoded. */
    traffic?: CapturedTraffic;
  }
}

/** Unmodified servers, which Touchstone starts as `members` or finds `outside`. The run's nodes are their adapters. */
export const membersTestbed: Testbed = {
  name: 'members',
  setup: membersSetup,
  describeSimulation: describeMemberSimulation,
  simulate: simulateMembers,
};
