import { posix } from 'node:path';
import { isSecretField } from '../../../history/secret-fields.js';
import { quoteForSh } from '../../../support/processes/quote-for-sh.js';
import {
  addCommandSecrets,
  addSecrets,
  addSecretVariables,
  findVariableSecrets,
  listSecrets,
} from '../../../support/secrets/redact.js';
import { listFixedPorts, requestLoopbackPorts } from '../adapter/api/member-ports.js';
import { expandMemberTemplate, type TemplateScope } from '../adapter/api/member-template.js';
import {
  type Cluster,
  LOGIN_KEYS,
  listExportedVariables,
  type Member,
  type MemberGroupSection,
  type MembersPlan,
  nameGroupMembers,
  withShards,
} from '../adapter/api/members.js';
import { relocateInitFile } from './init-scripts.js';

/** Which members a cluster has and what they run, both in real time and in the simulator. */

export interface PlannedMember extends Pick<Member, 'name' | 'index'> {
  group: MemberGroupSection;
}

/** A proxy of the user's network cannot reach the members. */
export const NO_PROXY = { NO_PROXY: '*', no_proxy: '*' };

export function planMembers({ nodes, members: section }: MembersPlan): PlannedMember[] {
  return [
    ...nodes.map((name, index) => ({ name, index, group: section })),
    ...Object.entries(section.groups ?? {}).flatMap(([groupName, group]) =>
      nameGroupMembers(groupName, group).map((name, index) => ({ name, index, group })),
    ),
  ];
}

/** Returns the ports that the members need on this machine itself, if they run without namespaces. */
export function listFixedLoopbackPorts(plan: MembersPlan | undefined): number[] {
  if (plan === undefined) return [];
  return listFixedPorts(planMembers(plan).map(({ group, index }) => requestLoopbackPorts(group, index)));
}

export function listTerminalMembers(plan: MembersPlan): string[] {
  return planMembers(plan).flatMap(({ name, group }) => (group.terminal ? name : []));
}

/** The passwords of countless example files. They protect nothing, and are common words of requests, logs and paths. */
const PUBLIC_PASSWORDS = 'password secret example test changeme admin root guest postgres mysql'.split(' ');

/** A run must know the secrets before it starts a member, and `check` and `show` start none. Placeholders are added once expanded. */
export function addMemberSecrets(section: MembersPlan['members'] | undefined): void {
  for (const [name, { user, password, database }] of Object.entries(section?.groups ?? {})) {
    if (password === undefined) continue;
    const isCommon = [name, user, database, ...PUBLIC_PASSWORDS].includes(password);
    addSecrets([{ value: password, name: `the password of ${name}`, isCommon }]);
  }
  for (const group of [section, ...Object.values(section?.groups ?? {})]) {
    const variables = Object.entries(group?.env ?? {}).map(([name, value]) => [name, `${value}`]);
    const literal = variables.filter(([name, text]) => !findVariableSecrets(name, text).join().includes('{'));
    addSecretVariables(Object.fromEntries(literal));
    addCommandSecrets(group?.command ?? []);
  }
  // Compose has files for the names of users and databases too, and `{file:PATH}` takes each for a secret.
  const names = Object.values(section?.groups ?? {}).flatMap(({ user, database }) => [user, database]);
  addSecrets(listSecrets().flatMap((secret) => (names.includes(secret.value) ? { ...secret, isCommon: true } : [])));
}

/** A server may echo or log the value of a header such as `X-Api-Key`. */
export function addRequestSecrets(requests: MembersPlan['requests'] = {}): void {
  for (const [name, text] of Object.values(requests).flatMap(({ headers }) => Object.entries(headers)))
    if (isSecretField(name, text) && !text.includes('{'))
      addSecrets([{ name, value: text.replace(/^\w+ /, ''), mayBeSetting: true }]);
}

/** Also sets the login and the `url` of the members whose group has them. */
export function assembleCluster(
  { nodes, members: section, folder }: MembersPlan,
  all: readonly Member[],
  config: Cluster['config'],
  password: string,
  primaryHosts: Cluster['primaryHosts'] = {},
): Cluster {
  addSecrets([{ value: password, isIssued: true }]);
  addMemberSecrets(section);
  const select = (names: string[]) => all.filter(({ name }) => names.includes(name));
  const groups = Object.entries(section.groups ?? {}).map(([name, group]) => [
    name,
    select(nameGroupMembers(name, group)),
  ]);
  const cluster: Cluster = {
    ...withShards(select(nodes), section),
    groups: Object.fromEntries(groups),
    config,
    password,
    ...(Object.keys(primaryHosts).length > 0 && { primaryHosts }),
  };
  for (const [name, group] of Object.entries(section.groups ?? {}))
    for (const member of cluster.groups[name]!) {
      for (const key of LOGIN_KEYS) if (group[key] !== undefined) member[key] = group[key];
      if (group.hosts !== undefined) member.hosts = group.hosts;
      if (group.url !== undefined)
        member.url = expandMemberTemplate(group.url, { member: { ...member, url: '' }, cluster, folder });
    }
  return cluster;
}

/** The name and the `hosts` of a group lead to its first member, until a failover. Returns the address for each name. */
export function listGroupHosts({ groups, primaryHosts }: Cluster): Record<string, string> {
  return Object.fromEntries(
    Object.entries(groups).flatMap(([name, [first]]) => {
      const { host, hosts = [] } = first!;
      return [name, ...hosts].map((one) => [one, primaryHosts?.[name] ?? host]);
    }),
  );
}

/** Without these, an adapter that reads DATABASE_URL would reach the caller's own database. */
export function expandAdapterVariables({ members, folder }: MembersPlan, cluster: Cluster): Record<string, string> {
  return expandMemberVariables(
    { env: listExportedVariables(members) },
    { member: cluster.members[0]!, cluster, folder },
  );
}

/** Returns the shell command for a member's `command` or `install`. */
export function expandMemberCommand(template: string, scope: TemplateScope): string {
  return replaceShell(joinLines(expandMemberTemplate(template, { ...scope, quote: quoteForSh })));
}

/** A start-up ends when the shell forks, so `cd FOLDER && PROGRAM` must replace the shell as a single program does. */
export function replaceShellAfterCd(command: string): string {
  return command.replace(/^(cd\s[^;&|\n]*&&\s*)(.+)$/, (_, cd, program) => cd + replaceShell(program));
}

/** A shell would die on the stop signal at once, and take its program with it. A trap runs only when that has ended. */
export function awaitProgramOnStop(command: string): string {
  return /(^|[\n;&])\s*exec\s.*$/.test(command.trim()) ? command : `trap exit TERM INT QUIT; ${command}`;
}

export function expandMemberVariables(
  { env = {} }: Pick<MemberGroupSection, 'env'>,
  scope: TemplateScope,
): Record<string, string> {
  const variables = Object.fromEntries(
    Object.entries(env).map(([name, value]) => [name, expandMemberTemplate(`${value}`, scope)]),
  );
  addSecretVariables(variables);
  return variables;
}

export type MemberFiles = readonly (readonly [path: string, content: string | Buffer])[];

/** Returns all that a member's folder holds before `install`. */
export function listInitialFiles(group: MemberGroupSection, scope: TemplateScope): MemberFiles {
  const copies = Object.entries(group.copies ?? {}).map(
    ([path, source]) => [path, relocateInitFile(source, posix.join(scope.member.dir, path))] as const,
  );
  return [...expandMemberFiles(group, scope), ...copies];
}

/** Returns the paths and texts of a member's `files`. With `earlier`, it returns only those that differ from that scope's. */
export function expandMemberFiles(
  { files = {} }: MemberGroupSection,
  scope: TemplateScope,
  earlier?: TemplateScope,
): [path: string, text: string][] {
  return Object.entries(files).flatMap(([path, template]): [string, string][] => {
    const text = expandMemberTemplate(template, scope);
    return earlier !== undefined && text === expandMemberTemplate(template, earlier)
      ? []
      : [[posix.normalize(path), text]];
  });
}

/**
 * Lets a single program take the place of its shell. A server that is killed together with its parent stays a zombie until
 * init reaps it, and PostgreSQL does not restart while the process in its lock file exists.
 */
function replaceShell(command: string): string {
  const isSingleProgram = /^(?!exec\s|\.\s|\w+=)[^;&|(\n]+$/.test(command.trim());
  return isSingleProgram ? `exec ${command.trim()}` : command;
}

/** YAML's `>` keeps the line break before an indented line, but a line that begins with an option continues the command. */
function joinLines(command: string): string {
  return command.replace(/(?<!\\)\n(?=[ \t]*-)/g, ' ');
}
