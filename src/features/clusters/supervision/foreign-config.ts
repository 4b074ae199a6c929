import { isDeepStrictEqual } from 'node:util';
import type { Scenario } from '../../../scenario/scenario.js';
import { clusterOf } from '../adapter/api/members.js';

/** Whether values of the configuration can become a part of commands or files. */
export function hasConfigTemplates(system: Scenario['definition']): boolean {
  return JSON.stringify(clusterOf(system)?.members ?? []).includes('{config.');
}

/**
 * Returns why a scenario from a history or a queue must not start its members, as a clause. Its text would become a part of
 * their commands or files, and only the user's own system file may decide those.
 */
export function whyConfigUntrusted(scenario: Scenario, config = scenario.config): string | undefined {
  const [key] = Object.keys(findUntrustedSettings(scenario, config));
  return key && `the scenario changes config.${key}, which becomes a part of the members' commands or files`;
}

export function findUntrustedSettings({ definition, nodes }: Scenario, config: Scenario['config']): Scenario['config'] {
  const cluster = clusterOf(definition);
  if (cluster === undefined) return {};
  const templates = JSON.stringify(cluster.members);
  const defaults = definition.configure(
    {},
    nodes.map(({ id }) => id),
  );
  const isListed = (name: string, value: unknown) =>
    [defaults[name], ...(definition.searchSettings?.[name] ?? [])].some((own) => isDeepStrictEqual(own, value));
  return Object.fromEntries(
    Object.entries(config).filter(
      ([name, value]) =>
        templates.includes(`{config.${name}}`) &&
        !['number', 'boolean'].includes(typeof value) &&
        !isListed(name, value),
    ),
  );
}
