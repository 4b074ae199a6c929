import { existsSync, statSync } from 'node:fs';
import { dirname, isAbsolute, normalize, resolve } from 'node:path';
import type { SystemSpec } from '../../../history/header.js';
import { traitsOf } from '../../../history/traits.js';
import type { GrammarSchema } from '../../../scenario/schema/definitions.js';
import type { SystemFileSource } from '../../../scenario/system-file/source.js';
import type { FieldPath } from '../../../scenario/validate/field-error.js';
import { suggestionField } from '../../../scenario/validate/unknown-name.js';
import { addIfAbsent } from '../../../support/collections.js';
import { compiledEntry } from '../../../support/package-root.js';
import type { SearchSetup, System } from '../../../system/system.js';
import { isStoreKind, STORE_KINDS } from '../adapter/api/group-state.js';
import { assignMemberPorts, requestMemberPorts } from '../adapter/api/member-ports.js';
import { expandMemberTemplate, TemplateError } from '../adapter/api/member-template.js';
import {
  type Cluster,
  healthCheckOf,
  listExportedVariables,
  listMemberGroups,
  listPortNames,
  MEMBER_EVENT_VARIABLES,
  type MemberGroupSection,
  type MembersDefinition,
  type MembersSection,
  mapMemberGroups,
  nameGroupMembers,
} from '../adapter/api/members.js';
import { parseSettingReference } from '../adapter/api/upgrade.js';
import { MEMBER_YEARS, resolveMemberDate } from '../members/member-date.js';
import type { ClusterDocument } from './document.js';
import { compileShards, validateGroupNames, validateHostNames, validateStartOrder } from './member-layout.js';
import { typesAtConsole, withTerminals } from './member-terminals.js';

const LEADER_EVENTS = {
  lead: { says: "the adapter's `leader` function names this member", fields: { type: 'object' } },
  resign: { says: "the adapter's `leader` function no longer names this member", fields: { type: 'object' } },
};

/**
 * Compiles `members` and `adapter`, and adds the names of the members and the role `leader` to `spec`. Each node of such a
 * system is a process that runs the adapter for the member of the same name.
 */
export function compileMembers(
  source: SystemFileSource,
  document: ClusterDocument,
  spec: SystemSpec,
  configSchema: object,
  base: System | undefined,
  requests: MembersDefinition['requests'],
): Pick<System, 'plans' | 'inheritEnv' | 'node' | 'searchSetups'> {
  const { members, adapter } = document;
  const reject = (key: string, message: string, expected: string) => {
    source.report({ path: [key], key: true, message, expected });
    return {};
  };
  if (members === undefined && adapter === undefined) return {};
  if (members === undefined)
    return reject('adapter', 'an adapter needs "members"', 'members, or "node" and "outside" for a running server');
  if (adapter === undefined && requests === undefined)
    return reject(
      'members',
      'members need an adapter, or operations that describe their requests',
      '"http" or "nats" in each operation, or adapter: ./FILE.mjs',
    );
  if (document.node !== undefined)
    return reject('node', 'the adapter takes the place of "node"', 'either "node", or "members" and "adapter"');
  if (traitsOf(spec).prescribesProtocol)
    return reject(
      'extends',
      `${document.extends} checks messages between nodes`,
      'a built-in bank, or a workload such as lin-kv',
    );
  const folder = resolve(dirname(source.file));
  const adapterFile = adapter && resolve(folder, adapter);
  if (adapterFile !== undefined && !isFile(adapterFile))
    source.report({
      path: ['adapter'],
      message: `there is no file ${adapter}`,
      expected: 'a path relative to the system file',
    });
  validateTemplates(source, members, configSchema);
  validateFixedPorts(source, members);
  validateHealthChecks(source, members);
  validateVariables(source, members);
  validateUpgrade(source, members, configSchema);
  const dated = { ...members, ...(members.date !== undefined && { date: compileDate(source, members.date) }) };

  const others = Object.entries(members.groups ?? {}).flatMap(([name, group]) => nameGroupMembers(name, group));
  const { count = 1 } = members;
  const nodes = Array.from({ length: count }, (_, i) => `n${traitsOf(spec).firstNodeNumber + i}`);
  const shards = compileShards(source, members, nodes);
  validateGroupNames(source, members, others);
  validateHostNames(source, members, [...nodes, ...others]);
  validateStartOrder(source, members, [...nodes, ...others]);
  spec.members = { count, others, ...(shards && { shards }), ...(members.ids && { ids: members.ids }) };
  spec.roles = { leader: { gained: 'lead', lost: 'resign' }, ...spec.roles };
  spec.events = { ...LEADER_EVENTS, ...spec.events };
  // The setups of an extended system have settings that the servers may not read, unless it is a course bank for members.
  const sizes = (base?.spec.evidence && base.searchSetups) ?? listSizes(source, members);
  // A session matters only if its client moves between members.
  const setups = document.session === undefined ? sizes : sizes.map((setup) => ({ ...setup, anyNode: true }));
  return {
    // A console serves one request at a time, so further clients would only wait.
    searchSetups: typesAtConsole(adapterFile) ? setups.map((setup) => ({ clients: count, ...setup })) : setups,
    inheritEnv: members.inheritEnv ?? [],
    plans: {
      members: {
        members: withTerminals(withExports(compileStates(source, dated, folder)), adapterFile),
        adapter: adapterFile,
        ...(requests && { requests }),
        folder,
      } satisfies MembersDefinition,
    },
    node: {
      command: [process.execPath, compiledEntry('src/features/clusters/adapter/adapter-main.ts')],
      transport: 'stdio',
    },
  };
}

/** Adds to the `env` of each group what the others export. */
function withExports(members: MembersSection): MembersSection {
  return mapMemberGroups(members, (group) => {
    const env = { ...listExportedVariables(members, group), ...group.env };
    return Object.keys(env).length > 0 ? { env } : {};
  });
}

/** Makes the path of each module absolute. */
function compileStates(source: SystemFileSource, members: MembersSection, folder: string): MembersSection {
  for (const {
    group: { state, url },
    path,
  } of listMemberGroups(members)) {
    if (state === undefined) continue;
    if (isStoreKind(state) && url === undefined)
      source.report({
        path: [...path, 'state'],
        message: `"state: ${state}" needs the URL of the server`,
        expected: 'an entry of "groups" that has "url"',
      });
    else if (!isStoreKind(state) && !isFile(resolve(folder, state)))
      source.report({
        path: [...path, 'state'],
        message: `"${state}" is neither a kind of store nor a file`,
        expected: `one of ${STORE_KINDS.join(', ')}, or a path relative to the system file`,
        ...suggestionField(state, STORE_KINDS),
      });
  }
  return mapMemberGroups(members, ({ state }) =>
    state === undefined || isStoreKind(state) ? {} : { state: resolve(folder, state) },
  );
}

const isFile = (path: string) => existsSync(path) && statSync(path).isFile();

/** Only the user can know whether another size works, because a quorum or a number of replicas may be fixed anywhere. */
function listSizes(source: SystemFileSource, members: MembersSection): SearchSetup[] {
  const { count = 1, otherCounts = [], shards, ids, ports = [] } = members;
  if (otherCounts.length === 0) return [{ nodes: count }];
  const lists = [ids, ...Object.values(ports)].filter(Array.isArray);
  const reject = (message: string, expected: string) =>
    source.report({ path: ['members', 'otherCounts'], key: true, message, expected });
  if (count === 1 || shards !== undefined)
    reject(
      count === 1 ? 'this system is a single server' : 'the shards of this system fix its members',
      'no "otherCounts"',
    );
  else if (lists.some(({ length }) => length < Math.max(...otherCounts)))
    reject(
      'a list under "ids" or "ports" is too short for these counts',
      'an entry for each member of the largest cluster',
    );
  return [{ nodes: count, weight: 4 * otherCounts.length }, ...otherCounts.map((nodes) => ({ nodes }))];
}

function compileDate(source: SystemFileSource, date: string): string | undefined {
  const resolved = resolveMemberDate(date, Date.now());
  if (resolved === undefined)
    source.report({
      path: ['members', 'date'],
      message: `${JSON.stringify(date)} is not a date from ${MEMBER_YEARS.min} to ${MEMBER_YEARS.max}`,
      expected: 'today, 2026-03-01 or 2026-03-01T12:00:00Z',
    });
  return resolved;
}

function validateUpgrade(source: SystemFileSource, section: MembersSection, configSchema: object): void {
  const { upgrade = {} } = section;
  const templates = JSON.stringify(
    listMemberGroups(section).map(({ group }) => [group.command, group.env, group.files]),
  );
  const { properties } = configSchema as { properties: Record<string, GrammarSchema> };
  for (const [key, value] of Object.entries(upgrade)) {
    const path = ['members', 'upgrade', key];
    const other = parseSettingReference(value);
    const unknown = [key, other ?? key].find((name) => !Object.hasOwn(properties, name));
    if (unknown !== undefined)
      source.report({
        path,
        key: unknown === key,
        message: `there is no setting "${unknown}"`,
        expected: 'a key that has a default under "config"',
        ...suggestionField(unknown, Object.keys(properties)),
      });
    else if (!templates.includes(`{config.${key}}`))
      source.report({
        path,
        key: true,
        message: `the members do not use the setting "${key}", so an upgrade would change nothing`,
        expected: `{config.${key}} in "command", "env" or "files"`,
      });
    else if (other === undefined) source.validate(properties[key]!, value, path);
  }
}

function validateVariables(source: SystemFileSource, members: MembersSection): void {
  for (const { group, path } of listMemberGroups(members))
    for (const key of ['env', 'exports'] as const)
      for (const [name, value] of Object.entries(group[key] ?? {})) {
        const reject = (message: string, expected: string) =>
          source.report({ path: [...path, key, name], key: true, message, expected });
        // The command runs in a shell, which may drop other names.
        if (!/^[A-Za-z_]\w*$/.test(name))
          reject(`"${name}" is not the name of a variable`, 'letters, digits and underscores');
        else if (name === 'PATH') reject('PATH cannot be set here', 'the folders under members.path');
        else if (MEMBER_EVENT_VARIABLES.includes(name)) reject(`Touchstone sets ${name}`, 'another name');
        else if (String(value).includes('\0')) reject(`${name} contains a zero byte`, 'a value without one');
      }
}

function validateHealthChecks(source: SystemFileSource, members: MembersSection): void {
  for (const { group, path } of listMemberGroups(members)) {
    const port = healthCheckOf(group)?.port;
    const names = listPortNames(group);
    if (port !== undefined && !names.includes(port))
      source.report({
        path: [...path, 'ready'],
        message: `there is no port "${port}" for this request`,
        expected: names.length > 0 ? `"port" with one of ${names.join(', ')}` : 'a line such as "ports: {http: 3000}"',
      });
  }
}

/** Each member needs a number for each fixed port, and members that share an address need different ones. */
function validateFixedPorts(source: SystemFileSource, members: MembersSection): void {
  const taken = new Set<number>();
  function validateGroup({ ports = [], count = 1 }: MemberGroupSection, groupPath: FieldPath): void {
    if (Array.isArray(ports)) return;
    for (const [name, fixed] of Object.entries(ports)) {
      const path = [...groupPath, 'ports', name];
      const numbers = Array.isArray(fixed) ? fixed : Array<number>(count).fill(fixed);
      if (numbers.length < count)
        source.report({
          path,
          message: 'the list has too few ports',
          expected: `one for each of the ${count} members`,
        });
      const repeated = numbers.find((number) => !addIfAbsent(taken, number));
      if (members.network === 'shared' && repeated !== undefined)
        source.report({
          path,
          message: `port ${repeated} is used twice in a shared network`,
          expected: 'a list with a different port for each member',
        });
    }
  }

  for (const { group, path } of listMemberGroups(members)) validateGroup(group, path);
}

/** Expands every template for a made-up cluster, so that a mistake is reported with its position before anything starts. */
function validateTemplates(source: SystemFileSource, members: MembersSection, configSchema: object): void {
  const standIns = (section: MemberGroupSection, group: string) =>
    [0, 1].map((index) => ({
      name: `${group}${index}`,
      index,
      host: '',
      ports: assignMemberPorts([requestMemberPorts(section, index)], false)[0]!,
      dir: '',
      ...(section.hosts && { hosts: section.hosts }),
      ...(section.url !== undefined && { url: '' }),
    }));
  const groups = Object.entries(members.groups ?? {});
  const cluster: Cluster = {
    members: standIns(members, 'n'),
    ...(members.shards && { shards: { g1: standIns(members, 'n') } }),
    groups: Object.fromEntries(groups.map(([name, group]) => [name, standIns(group, name)])),
    config: (configSchema as { properties: Record<string, unknown> }).properties,
    password: '',
  };

  function validateGroup(
    { command, install = '', migrate = [], files = {}, env = {}, url = '', exports = {}, failover }: MemberGroupSection,
    path: FieldPath,
    name?: string,
  ) {
    const member = (name === undefined ? cluster.members : cluster.groups[name]!)[0]!;
    const validate = (template: string, ...keys: string[]) => {
      try {
        expandMemberTemplate(template, { member, cluster, folder: '' });
      } catch (error) {
        if (!(error instanceof TemplateError)) throw error;
        const { message, unknown } = error;
        const hint = unknown && {
          expected: `one of ${unknown.known.join(', ')}. Write \\{ for a brace that is text`,
          ...suggestionField(unknown.name, unknown.known),
        };
        source.report({ path: [...path, ...keys], message, ...hint });
      }
    };
    validate(command, 'command');
    validate(install, 'install');
    for (const step of [migrate].flat()) validate(step, 'migrate');
    validate(url, 'url');
    for (const step of ['demote', 'promote'] as const) validate(failover?.[step] ?? '', 'failover', step);
    for (const [variable, value] of Object.entries(exports)) validate(value, 'exports', variable);
    for (const [variable, value] of Object.entries(env)) validate(`${value}`, 'env', variable);
    for (const [file, template] of Object.entries(files)) {
      validate(template, 'files', file);
      if (isAbsolute(file) || /^\.\.?(\/|$)|\/$/.test(normalize(file)))
        source.report({
          path: [...path, 'files', file],
          key: true,
          message: `"${file}" is not a file in the member's folder`,
          expected: 'a relative path such as server.conf',
        });
    }
  }

  validateGroup(members, ['members']);
  for (const [name, group] of groups) validateGroup(group, ['members', 'groups', name], name);
}
