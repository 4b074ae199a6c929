import type { TemplateScope } from './member-template.js';
import type { Cluster, MembersSection } from './members.js';

type Config = Cluster['config'];

/** Returns KEY for a value of `members.upgrade` that is exactly `{config.KEY}`. */
export function parseSettingReference(value: unknown): string | undefined {
  return typeof value === 'string' ? /^\{config\.([\w-]+)\}$/.exec(value)?.[1] : undefined;
}

/** Returns why a cluster with this configuration has no upgrade, as a clause followed by the remedy. */
export function whyNoUpgrade({ upgrade }: MembersSection, config: Config): string | undefined {
  if (upgrade === undefined)
    return 'the system declares no upgrade. List the settings that it changes under members.upgrade';
  const unset = Object.values(upgrade)
    .map(parseSettingReference)
    .find((key) => key !== undefined && config[key] === null);
  return unset && `members.upgrade needs a value for config.${unset}. Set it in the scenario, or with --config`;
}

/** Returns the scope of a member's templates after its upgrade. */
export function upgradeScope({ upgrade = {} }: MembersSection, scope: TemplateScope): TemplateScope {
  const { config } = scope.cluster;
  const changes = Object.entries(upgrade).map(([key, value]) => {
    const source = parseSettingReference(value);
    return [key, source === undefined ? value : config[source]];
  });
  return { ...scope, cluster: { ...scope.cluster, config: { ...config, ...Object.fromEntries(changes) } } };
}
