import { dirname, resolve } from 'node:path';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import type { ScenarioDocument } from '../../../scenario/document.js';
import { resolvePositiveDuration } from '../../../scenario/resolve/durations.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { planOf, type Section } from '../../../scenario/section.js';
import { parseHostAndPort } from '../../../support/host-and-port.js';
import type { OutsideSection, System } from '../../../system/system.js';
import { clusterOf } from '../adapter/api/members.js';
import {
  createEmptyOutsidePlan,
  type OutsideCommand,
  type OutsidePlan,
  outsideTargetsOf,
} from '../faults/outside-plan.js';
import { OUTSIDE_SCHEMA } from './schema.js';

export const outsideSection: Section<OutsidePlan> = {
  name: 'outside',
  schema: OUTSIDE_SCHEMA,
  after: 'network',
  isImplied: (_document, system) => system?.outside !== undefined,
  hasCommands: true,
  declare(document, system) {
    const outside = outsideTargetsOf(planOutside(document, system));
    const own = readOwnSection(document);
    if (own !== undefined) checkSection(document, own);
    return { outside };
  },
  resolve: (document, { system }) => planOutside(document, system),
  // The section `members` comes first, so its testbed takes precedence.
  testbed: 'outside',
};

export const outsideOf = (scenario: Pick<Scenario, 'plans'>) => planOf(scenario, outsideSection);

function readOwnSection(document: ScenarioDocument): OutsideSection | undefined {
  return document.isValid(['outside']) ? (document.value.outside as OutsideSection | undefined) : undefined;
}

function planOutside(document: ScenarioDocument, system: System | undefined): OutsidePlan | undefined {
  const plan = mergeOutside(document, system);
  // The history of a run with members always has the section, even if it is empty.
  const isPresent =
    system?.spec.members === undefined ? (readOwnSection(document) ?? system?.outside) !== undefined : !isEmpty(plan);
  return isPresent ? plan : undefined;
}

/** Merges the scenario's `outside` into the system's, entry by entry. */
export function mergeOutside(document: ScenarioDocument, system: System | undefined): OutsidePlan {
  const own = readOwnSection(document);
  const plan = createEmptyOutsidePlan();
  // Each run has its own members, but may share what a setup command creates.
  if (system && clusterOf(system)) plan.parallel = (own?.setup ?? system.outside?.setup) === undefined;
  if (system?.outside !== undefined)
    addSection(plan, system.outside, system.outside.folder ?? dirname(system.file ?? document.file));
  if (own !== undefined) addSection(plan, own, dirname(document.file));
  return plan;
}

function isEmpty({ setup, teardown, environment, proxies, faults }: OutsidePlan): boolean {
  return !setup && !teardown && Object.keys({ ...environment, ...proxies, ...faults }).length === 0;
}

function checkSection(document: ScenarioDocument, { proxies = {}, timeout }: OutsideSection): void {
  if (timeout !== undefined) resolvePositiveDuration(document, ['outside', 'timeout'], timeout);
  for (const [name, target] of Object.entries(proxies)) {
    // A target with variables is checked after setup.
    if (target.includes('$') || parseHostAndPort(target) !== undefined) continue;
    const message = `the proxy "${name}" has an invalid target`;
    document.report({ path: ['outside', 'proxies', name], message, expected: 'HOST:PORT, such as 127.0.0.1:$DB_PORT' });
  }
}

function addSection(plan: OutsidePlan, section: OutsideSection, folder: string): void {
  const command = (text: string): OutsideCommand => ({ text, folder: resolve(folder) });
  if (section.setup !== undefined) plan.setup = command(section.setup);
  if (section.teardown !== undefined) plan.teardown = command(section.teardown);
  for (const [name, value] of Object.entries(section.environment ?? {})) plan.environment[name] = String(value);
  Object.assign(plan.proxies, section.proxies);
  for (const [name, { begin, end }] of Object.entries(section.faults ?? {}))
    plan.faults[name] = { begin: command(begin), ...(end !== undefined && { end: command(end) }) };
  plan.timeout = parseDuration(section.timeout) || plan.timeout;
  plan.parallel = section.parallel ?? plan.parallel;
}
