import { basename, isAbsolute } from 'node:path';
import { ADMIN_CLIENT, awaitsService, GIVEN_CLIENT, probeClientOf } from '../history/event.js';
import { GROUPED_HISTORY_FORMAT, type Header, HISTORY_FORMAT } from '../history/header.js';
import { REVISION } from '../history/revision.js';
import { traitsOf } from '../history/traits.js';
import { usesStdio } from '../hosts/node-api/transport.js';
import { conditionsOf, faultModelOf } from '../scenario/conditions.js';
import type { PlannedNode, Scenario } from '../scenario/scenario.js';
import { listSectionRequests } from '../scenario/section.js';
import { VERSION } from '../support/package-root.js';
import type { System } from '../system/system.js';
import { protectDeclaredSecrets } from './declared-secrets.js';
import { sectionDriverOf } from './drivers/section-driver.js';
import { listStepOperations } from './expectations.js';
import { recordSystem } from './recorded-system.js';
import { testbedOf } from './testbed.js';

/**
 * Builds the first line of a run's history. A simulation derives `run` from the seed to keep its bytes reproducible.
 */
export function createRunHeader(
  scenario: Scenario,
  system: System,
  where: Pick<Header, 'run' | 'host' | 'identities' | 'native' | 'adapterSimulator' | 'timerSlack' | 'date'>,
): Header {
  const nodes = scenario.nodes.map((node) => node.id);
  const { accounts, groups } = testbedOf(scenario).describeBank(scenario, system);
  const { harness, services } = traitsOf(system.spec);
  const recorded = recordSystem(system);
  const header: Header = {
    touchstone: 'history',
    format: groups === undefined ? HISTORY_FORMAT : GROUPED_HISTORY_FORMAT,
    tool: VERSION,
    run: where.run,
    sealed: true,
    host: where.host,
    system: scenario.system,
    ...recorded,
    ...(scenario.tolerates && { spec: { ...recorded.spec, tolerates: faultModelOf(scenario) } }),
    config: scenario.config,
    accounts,
    ...(groups && { groups }),
    nodes,
    clients: [
      ...scenarioClients(scenario),
      ...(hasAdminClient(scenario) ? [ADMIN_CLIENT] : []),
      ...(scenario.given ? [GIVEN_CLIENT] : []),
      ...listProbeClients(scenario),
    ],
    ...(services.length > 0 && { harness, services: [...services] }),
    seed: scenario.seed,
    checks: scenario.checks,
    conditions: conditionsOf(scenario),
    scenario: scenario.callerDriven === undefined ? recordedScenarioSource(scenario) : null,
    workloadRevision: REVISION,
    ...(scenario.limits.patience !== undefined && { patience: scenario.limits.patience }),
    ...(where.native && { native: where.native }),
    ...(where.adapterSimulator && { adapterSimulator: where.adapterSimulator }),
    ...(where.timerSlack !== undefined && { timerSlack: where.timerSlack }),
    ...(where.date && { date: where.date }),
    identities: where.identities,
  };
  protectDeclaredSecrets(scenario, header);
  return header;
}

/** Returns the scenario's document for the header of its history. */
export function recordedScenarioSource(scenario: Scenario): unknown {
  const { system = '' } = Object(scenario.source);
  // No reader of a history opens this file, and its folder differs between checkouts.
  const source = isAbsolute(system)
    ? { ...(scenario.source as object), system: `./${basename(system)}` }
    : scenario.source;
  return testbedOf(scenario).maskSource(scenario, source);
}

/** Returns whether the run needs the client `admin`, which is built in even if the others are the user's program. */
export function hasAdminClient({ workload, steps = [], callerDriven }: Scenario): boolean {
  if (callerDriven !== undefined) return callerDriven.hasAdmin;
  return workload?.reshard !== undefined || steps.some((step) => 'move' in step || 'reshard' in step);
}

export function listProbeClients(scenario: Scenario): string[] {
  return awaitsService(scenario) ? scenario.nodes.map(({ id }) => probeClientOf(id)) : [];
}

/** Whether a client of the run is none of the scenario's own. */
export function isAuxiliaryClient(scenario: Scenario, client: string): boolean {
  if (listProbeClients(scenario).includes(client)) return true;
  return client === GIVEN_CLIENT ? scenario.given !== undefined : client === ADMIN_CLIENT && hasAdminClient(scenario);
}

/** Returns the scenario's own clients in order of first appearance. */
export function scenarioClients(scenario: Scenario): string[] {
  if (scenario.callerDriven !== undefined) return scenario.callerDriven.clients;
  if (scenario.workload !== undefined) {
    return Array.from({ length: scenario.workload.clients }, (_, index) => `c${index + 1}`);
  }
  const names = new Set(sectionDriverOf(scenario)?.listSpareClients(scenario));
  for (const step of scenario.steps ?? []) {
    if ('together' in step) for (const { client } of step.together) names.add(client);
    else if ('client' in step) names.add(step.client);
  }
  for (const { client } of listSectionRequests(scenario)) names.add(client);
  return [...names];
}

/** Returns everything that a host must run: the nodes, and the clients if they are the user's program. */
export function scenarioProcesses(scenario: Scenario): PlannedNode[] {
  return [...scenario.nodes, ...listProcessClients(scenario).map((id) => ({ id, run: scenario.client! }))];
}

/** Returns the clients that run as the user's program. One with a `raw` step is built in, because a program builds its own requests. */
export function listProcessClients(scenario: Scenario): string[] {
  if (scenario.client === undefined) return [];
  const rawSteps = (scenario.steps ?? []).flatMap(listStepOperations).filter(({ raw }) => raw !== undefined);
  return scenarioClients(scenario).filter((id) => rawSteps.every(({ client }) => client !== id));
}

/** Returns the IDs of the nodes that use stdio. */
export function stdioNodesOf({ nodes }: Pick<Scenario, 'nodes'>): Set<string> {
  return new Set(nodes.filter(({ run }) => usesStdio(run)).map(({ id }) => id));
}

/** Returns whether some process of a run in real time uses NATS. */
export function needsBroker({ nodes, client }: Pick<Scenario, 'nodes' | 'client'>): boolean {
  return client !== undefined || !nodes.every(({ run }) => usesStdio(run));
}
