import type { Scenario } from '../../../scenario/scenario.js';
import { isDrivenBySection } from '../../../scenario/section.js';
import { aimsAtWire, type PlannedFault } from '../../../system/faults/fault.js';
import { whyNotOnLoopback } from '../adapter/api/member-ports.js';
import { listWirePatterns } from '../capture/run-tap.js';
import { losesMemberMessages } from '../faults/lose-reply.js';
import { listFixedLoopbackPorts } from '../members/cluster-layout.js';
import { injectsFault, whyNoNamespaces } from '../members/requirements.js';
import { membersOf } from '../members/section.js';
import { outsideOf } from '../outside/section.js';
import type { ProxyUse } from '../real/member-proxies.js';

/**
 * Decides whether a run in real time sees the traffic of its members, as every simulated one does. That takes proxies on loopback.
 * Namespaces isolate the members and allow more faults, so a run gives them up only if it needs the traffic.
 */

export type ProxyNeeds = Pick<Scenario, 'faults' | 'plans' | 'steps'>;

/** `isTraced` means that the caller reads the traffic. */
export function chooseProxyUse(scenario: ProxyNeeds, isTraced = false): ProxyUse | undefined {
  if (whyNoProxies(scenario) !== undefined) return undefined;
  if (isTraced || needsProxies(scenario)) return 'required';
  // Any other group may use UDP, or pass on the addresses that it was given, as Sentinel does.
  const isPlain = Object.values(membersOf(scenario)?.members.groups ?? {}).every(({ url, count = 1, ports = [] }) =>
    url === undefined ? Object.keys(ports).length === 0 : count === 1,
  );
  return hasServerGroup(scenario) && isPlain && whyNoNamespaces(scenario) !== undefined ? 'optional' : undefined;
}

/** Whether a run in real time takes fixed ports of this machine, so that no other can run beside it. */
export function occupiesFixedPorts(scenario: ProxyNeeds): boolean {
  return (
    listFixedLoopbackPorts(membersOf(scenario)).length > 0 &&
    (needsProxies(scenario) || whyNoNamespaces(scenario) !== undefined)
  );
}

export function needsProxies(scenario: ProxyNeeds): boolean {
  const { faults } = scenario;
  return isDrivenBySection(scenario) || listWirePatterns(scenario).length > 0 || faults.some(actsOnTraffic);
}

export function actsOnTraffic(fault: PlannedFault): boolean {
  return aimsAtWire(fault) || losesMemberMessages(fault);
}

/** Whether the members use a database or a broker. */
export function hasServerGroup(scenario: Pick<Scenario, 'plans'>): boolean {
  const members = membersOf(scenario);
  return Object.values(members?.members.groups ?? {}).some(({ url }) => url !== undefined);
}

/** Returns a clause on why the members of a scenario cannot talk through proxies, if they cannot. */
export function whyNoProxies(scenario: ProxyNeeds): string | undefined {
  const { faults } = scenario;
  const members = membersOf(scenario);
  const outside = outsideOf(scenario);
  if (Object.keys(outside?.proxies ?? {}).length > 0) return 'the system has its own proxies under "outside"';
  const kind = ['partition', 'power-loss'].find((one) => faults.some((fault) => injectsFault(fault, one)));
  if (kind !== undefined)
    return `the fault ${kind} needs namespaces, which the proxies that decode requests cannot enter`;
  return whyNotOnLoopback(listFixedLoopbackPorts(members));
}
