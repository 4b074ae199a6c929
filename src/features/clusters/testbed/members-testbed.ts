import { type Obligation, obligate } from '../../../../checkers/base/obligation.js';
import { faultImpactOf, scenarioFaultsOf } from '../../../../checkers/evidence/faults/fault-impact.js';
import type { History } from '../../../history/history.js';
import type { HostNeeds, Testbed } from '../../../run/testbed.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { findUnsupportedMemberFault, whyOnlySimulated } from '../members/requirements.js';
import { membersOf } from '../members/section.js';
import { outsideOf } from '../outside/section.js';
import { actsOnTraffic, needsProxies, whyNoProxies } from '../setup/proxy-use.js';
import { queuesRequests, withPatientClients } from './member-timeouts.js';
import { membersSetup } from './members-setup.js';
import { outsideTestbed } from './outside-testbed.js';
import { describeMemberSimulation, simulateMembers } from './simulate-members.js';
import { openTrafficEvidence } from './traffic-evidence.js';

/** Unmodified servers, which Touchstone starts. The run's nodes are their adapters. The scenario may have an `outside` too. */
export const membersTestbed: Testbed = {
  ...outsideTestbed,
  name: 'members',
  setup: membersSetup,
  needsRecordedCommands: (scenario, isSimulated) => outsideOf(scenario) !== undefined || !isSimulated,
  whyUnsupported,
  openEvidence: openTrafficEvidence,
  queuesRequests,
  withSimulatedLimits: withPatientClients,
  describeSimulation: describeMemberSimulation,
  simulate: simulateMembers,
  listObligations: requireReachedSteps,
};

function whyUnsupported(...[scenario, host, checkFaults]: Parameters<Testbed['whyUnsupported']>): string | undefined {
  const outside = outsideOf(scenario);
  if (host === 'sim')
    return outside === undefined
      ? checkFaults()
      : 'the commands, variables and proxies under "outside" exist only in real time. Remove them, or run the scenario without --sim.';
  return (
    (host === 'nats' ? whyTrafficIsHidden(scenario) : undefined) ??
    checkFaults(outside && 'Remove it') ??
    whyOnlySimulated(membersOf(scenario)!) ??
    findUnsupportedMemberFault(scenario, scenario.faults)
  );
}

/** Returns an error message if a run in real time must decode the members' requests, but cannot. */
function whyTrafficIsHidden(scenario: HostNeeds): string | undefined {
  if (scenario.callerDriven !== undefined && scenario.faults.some(actsOnTraffic))
    return 'a live run can act on the requests of members only with --sim.';
  const obstacle = needsProxies(scenario) ? whyNoProxies(scenario) : undefined;
  if (obstacle === undefined) return undefined;
  const remedy = outsideOf(scenario) === undefined ? 'Change that, or run the scenario with --sim' : 'Change that';
  return `the scenario acts on the requests of members, which cannot be decoded in real time here: ${obstacle}. ${remedy}.`;
}

/** A simulated run repeats the one in which a step was found. A real one may take another path. */
function requireReachedSteps({ faults }: Scenario, history: History): Obligation[] {
  if (history.header.host === 'sim') return [];
  return faults.filter(actsOnTraffic).flatMap(({ number, fault: kind }) => {
    const hasHit = faultImpactOf(history).faults.some(({ fault, touched }) => fault === number && touched > 0);
    if (hasHit || scenarioFaultsOf(history)[number - 1]?.entry.optional === true) return [];
    const why = `fault ${number} (${kind}) did not reach its request. In real time that may be chance, so run it again`;
    return obligate('fault-effect', `fault ${number} (${kind}) reaches its request`, 'faults').open(why, {
      cause: 'defect',
    });
  });
}
