import { dirname, resolve } from 'node:path';
import type { OutsideSection, System } from '../../../banks/system/system.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import type { ScenarioDocument } from '../../../scenario/document.js';
import { resolvePositiveDuration } from '../../../scenario/resolve/durations.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { parseHostAndPort } from '../../../support/host-and-port.js';
import { createEmptyOutsidePlan, type OutsideCommand, type OutsidePlan } from '../faults/outside-plan.js';

/** Merges the scenario's `outside` into the system's, entry by entry, and plans the system's members. */
export function resolveOutsideAndMembers(
  document: ScenarioDocument,
  system: Pick<System, 'outside' | 'file' | 'cluster' | 'spec'> | undefined,
  nodes: string[],
): Pick<Scenario, 'outside' | 'members'> {
  const own = document.isValid(['outside']) ? (document.value.outside as OutsideSection | undefined) : undefined;
  if (own !== undefined) checkSection(document, own);
  const plan = createEmptyOutsidePlan();
  // Each run has its own members, but may share what a setup command creates.
  if (system?.cluster !== undefined) plan.parallel = (own?.setup ?? system.outside?.setup) === undefined;
  if (system?.outside !== undefined)
    addSection(plan, system.outside, system.outside.folder ?? dirname(system.file ?? document.file));
  if (own !== undefined) addSection(plan, own, dirname(document.file));
  // The history of a run with members always has the section, even if it is empty.
  const hasOutside = system?.spec.members === undefined ? (own ?? system?.outside) !== undefined : !isEmpty(plan);
  return {
    ...(hasOutside && { outside: plan }),
    ...(system?.cluster && { members: { ...system.cluster, nodes, parallel: plan.parallel } }),
  };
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
