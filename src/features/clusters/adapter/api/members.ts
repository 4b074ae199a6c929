import type { FaultKind } from '../../../../history/fault-kinds.js';
import { parseDuration } from '../../../../hosts/node-api/duration.js';
import type { MachineChange } from '../../../../system/faults/fault.js';
import type { PrintsSection } from './prints.js';
import type { DeclaredRequest } from './requests.js';

/** The login of a group's servers. The values are plain text, not templates. */
export interface GroupLogin {
  user?: string;
  /** The default is the cluster's. */
  password?: string;
  /** The default is the name of the user. */
  database?: string;
}

export const LOGIN_KEYS = ['user', 'password', 'database'] as const;

/** A GET that succeeds once a member serves requests. */
export interface HealthCheck {
  /** The path, with its query. */
  http: string;
  /** A name under `ports`. The default is `http`, or the only one. */
  port?: string;
}

/** Servers that one template describes, as written under `members` in a system file. See docs/clusters.md. */
export interface MemberGroupSection extends GroupLogin {
  count?: number;
  /** The default of `password` in the simulator. */
  simulatedPassword?: string;
  /** Names, or fixed numbers by name. A list of numbers has one for each member. */
  ports?: string[] | Record<string, number | number[]>;
  /** In the simulator, these numbers also lead to the ports of the same names. */
  usualPorts?: Record<string, number>;
  /** In the simulator, these names also lead to the group, which gets a certificate for them. */
  hosts?: string[];
  command: string;
  install?: string;
  /** See migration.ts. */
  migrate?: string | string[];
  /** Whether a member that exits is started again. */
  supervised?: boolean;
  /** Templates of environment variables, for `command` and `install`. */
  env?: Record<string, string | number | boolean>;
  /** Templates of files, by their path within the member's folder. */
  files?: Record<string, string>;
  /** The user's files that `install` needs, by their path within the member's folder. The compiler sets it from `schema`. */
  copies?: Record<string, string>;
  stopSignal?: string;
  /** Directly under `members`, it is also the default of every group. */
  stopTimeout?: string;
  prints?: PrintsSection;
  /** Whether stdin and stdout are a terminal. The compiler sets it where `prints` or the adapter needs one. */
  terminal?: boolean;
  /** A member counts as listening only once its current incarnation has printed a match of this pattern, or passed this check. */
  ready?: string | HealthCheck;
  /** The command that installs each program. */
  requires?: Record<string, string>;
  /** All members search the folders of all groups. */
  path?: string[];
  /** Directly under `members`, it is also the default of every group. */
  nonRoot?: boolean;
  /** How the members' data is saved, compared and restored. See group-state.ts. */
  state?: string;
  /** The template of `Member.url`. */
  url?: string;
  /** Templates of environment variables for the other groups and the adapter. */
  exports?: Record<string, string>;
  /** The kinds of fault that are never generated for these members. */
  withoutFaults?: FaultKind[];
  /** Templates of the commands that switch the primary. See src/features/clusters/supervision/failover.ts. */
  failover?: { demote: string; restart?: boolean; promote: string };
}

/** The members that serve clients, and the settings of the whole cluster. */
export interface MembersSection extends MemberGroupSection {
  groups?: Record<string, MemberGroupSection>;
  network?: 'separate' | 'shared';
  /** The names of the caller's variables that reach the members and the adapter, besides the basic ones. */
  inheritEnv?: string[];
  adapterSimulator?: 'auto' | 'native';
  timeout?: string;
  /** When the simulated clocks start. The compiler resolves it to a time in ISO 8601. */
  date?: string | undefined;
  /** How many shards of equal size the members form, or the members of each by its name. */
  shards?: number | Record<string, string[]>;
  /** Further values of `count`, which a search uses in some runs. */
  otherCounts?: number[];
  /** Groups and single members. Each starts once those before it listen. */
  startOrder?: string[];
  /** What the program calls each member that serves clients, in its events. */
  ids?: (string | number)[];
  /** The settings of `config` with which `upgrade` restarts a member. See upgrade.ts. */
  upgrade?: Record<string, unknown>;
}

/** Everything that is needed to start a system's cluster. Paths are absolute. */
export interface MembersDefinition {
  members: MembersSection;
  adapter: string | undefined;
  /** The operations that need no adapter of the user's. */
  requests?: Record<string, DeclaredRequest> | undefined;
  /** The folder of the system file. */
  folder: string;
}

/** Returns the real servers that Touchstone starts for each run of the system. `spec.members` describes them too. */
export function clusterOf({ plans }: { plans?: Readonly<Record<string, unknown>> }): MembersDefinition | undefined {
  return plans?.members as MembersDefinition | undefined;
}

/** What the checks of a set-up need, which may run before the whole system file has been compiled. */
export type SetupPlace = Omit<MembersDefinition, 'adapter'>;

/** A line of the system file that cannot work on this machine. */
export interface SetupProblem {
  path: (string | number)[];
  message: string;
  expected?: string;
  nearest?: string;
}

/** How to stop a member. SIGKILL follows after `timeout` ns. */
export interface StopRequest {
  signal: string;
  timeout: number;
}

/** Each of these variables names a file to which a member appends events, one per line. */
export const MEMBER_EVENT_VARIABLES = ['TOUCHSTONE_EVENTS', 'ANTITHESIS_SDK_LOCAL_OUTPUT'];
export const MAX_MEMBER_EVENT_LENGTH = 2 ** 18;

/** Whether `env` may have a variable of this name. */
export function isSettableVariable(name: string): boolean {
  return /^[A-Za-z_]\w*$/.test(name) && name !== 'PATH' && !MEMBER_EVENT_VARIABLES.includes(name);
}

/** One server of a running cluster. */
export interface Member extends GroupLogin {
  name: string;
  /** The position in its group, from 0. */
  index: number;
  host: string;
  /** The port numbers, by the names under `ports`. */
  ports: Record<string, number>;
  /** Its own folder, which it keeps across restarts. */
  dir: string;
  /** Where a client connects, if its group has `url`, as a ready-made group does. */
  url?: string;
  /** The further names of its group. */
  hosts?: string[];
}

/** A running cluster, as templates and adapters see it. */
export interface Cluster<Server extends Member = Member> {
  /** The members that serve clients. */
  members: Server[];
  /** The members of each entry of `groups`. */
  groups: Record<string, Server[]>;
  /** In the simulator: for each group that can fail over, the address that leads to its current primary. */
  primaryHosts?: Record<string, string>;
  /** The members of each shard, if the system has `shards`. */
  shards?: Record<string, Server[]>;
  /** The system's configuration, with the scenario's changes. */
  config: Record<string, unknown>;
  /** A random password for this run. It is masked in logs and reports. */
  password: string;
}

/** The members of one scenario. */
export interface MembersPlan extends MembersDefinition {
  /** The names of the members that serve clients. */
  nodes: string[];
  /** Whether several runs may execute at once. */
  parallel: boolean;
}

/** Returns the members that serve clients and each further group, with their paths in the system file. */
export function listMemberGroups(members: MembersSection): { group: MemberGroupSection; path: string[] }[] {
  const others = Object.entries(members.groups ?? {}).map(([name, group]) => ({
    group,
    path: ['members', 'groups', name],
  }));
  return [{ group: members, path: ['members'] }, ...others];
}

/** Returns a copy in which the members that serve clients, and each further group, have the keys that `change` returns. */
export function mapMemberGroups(
  members: MembersSection,
  change: (group: MemberGroupSection) => Partial<MemberGroupSection>,
): MembersSection {
  const groups = Object.entries(members.groups ?? {}).map(([name, group]) => [name, { ...group, ...change(group) }]);
  return { ...members, ...change(members), ...(members.groups && { groups: Object.fromEntries(groups) }) };
}

export function readyPatternOf({ ready }: MemberGroupSection): string | undefined {
  return typeof ready === 'string' ? ready : undefined;
}

export function healthCheckOf(group: MemberGroupSection): Required<HealthCheck> | undefined {
  return typeof group.ready === 'object' ? { port: chooseHttpPort(group), ...group.ready } : undefined;
}

export function listPortNames({ ports = [] }: MemberGroupSection): string[] {
  return Array.isArray(ports) ? ports : Object.keys(ports);
}

/** Returns the name of the port that gets HTTP requests by default. The group may lack it. */
export function chooseHttpPort(group: MemberGroupSection): string {
  const names = listPortNames(group);
  return names.length === 1 ? names[0]! : 'http';
}

/** Where a member with `hosts` finds its certificate and key, by placeholder. */
export const TLS_FILES = { 'tls.cert': '/run/tls/cert.pem', 'tls.key': '/run/tls/key.pem' };

export function findGroupWithHosts({ groups = {} }: MembersSection): string | undefined {
  return Object.keys(groups).find((name) => groups[name]!.hosts !== undefined);
}

/** Returns the command that installs each program that any group needs. */
export function listRequiredPrograms(members: MembersSection): Record<string, string> {
  return Object.assign({}, ...listMemberGroups(members).map(({ group }) => group.requires));
}

/** Returns the templates of the variables that `receiver` gets from other groups. Of two with one name, the first counts. */
export function listExportedVariables(
  { groups = {} }: MembersSection,
  receiver?: MemberGroupSection,
): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const [name, group] of Object.entries(groups))
    for (const [variable, template] of Object.entries(group.exports ?? {}))
      if (group !== receiver) variables[variable] ??= `{first ${name}:${template}}`;
  return variables;
}

/** Returns the names of a group's members, such as `sentinel1` and `sentinel2`, or `s3-1` and `s3-2`. */
export function nameGroupMembers(group: string, { count = 1 }: MemberGroupSection): string[] {
  // The names in a history have no underscores.
  const prefix = group.replaceAll('_', '-').replace(/\d$/, '$&-');
  return Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
}

export function nameMembersByGroup({ groups = {} }: Pick<MembersSection, 'groups'> = {}): Record<string, string[]> {
  return Object.fromEntries(Object.entries(groups).map(([name, group]) => [name, nameGroupMembers(name, group)]));
}

/** Returns the names of each shard's members. Shards that are given as a number are named `g1`, `g2` and so on. */
export function listShards(nodes: readonly string[], { shards }: MembersSection): Record<string, string[]> | undefined {
  if (typeof shards !== 'number') return shards;
  const size = nodes.length / shards;
  return Object.fromEntries(
    Array.from({ length: shards }, (_, i) => [`g${i + 1}`, nodes.slice(i * size, (i + 1) * size)]),
  );
}

export function withShards(members: Member[], section: MembersSection): Pick<Cluster, 'members' | 'shards'> {
  const byName = new Map(members.map((member) => [member.name, member]));
  const shards = listShards([...byName.keys()], section);
  if (shards === undefined) return { members };
  const entries = Object.entries(shards).map(([shard, names]) => [shard, names.map((name) => byName.get(name)!)]);
  return { members, shards: Object.fromEntries(entries) };
}

/** Returns `members.timeout` in ns. */
export function memberTimeoutOf({ timeout = '30s' }: MembersSection): number {
  return parseDuration(timeout)!;
}

export type MemberChannel = readonly [from: string, to: string];

/** What one fault acts on in a cluster. */
export interface MemberFault {
  kind: FaultKind;
  members: readonly string[];
  /** The channels that it cuts. */
  channels: readonly MemberChannel[];
  /** For a fault on machines: see MachineChange. An action and a failover have a `name`. */
  options?: MachineChange['options'];
}
