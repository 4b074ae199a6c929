import type { Member, MemberGroupSection } from './members.js';

/** The ports of one member by name, each with its number if the system file fixes it. */
export type PortRequests = Record<string, number | undefined>;

const FIRST_PORT = 7000;

/** Returns the ports that the member at `index` of a group needs. */
export function requestMemberPorts({ ports = [] }: MemberGroupSection, index: number): PortRequests {
  if (Array.isArray(ports)) return Object.fromEntries(ports.map((name) => [name, undefined]));
  return Object.fromEntries(
    Object.entries(ports).map(([name, fixed]) => [name, Array.isArray(fixed) ? fixed[index] : fixed]),
  );
}

/** The placeholders in such a block are those of other members. */
const MEMBER_BLOCK = /\{(each|others|first)\b[^{}]*(\{[^{}]*\}[^{}]*)*\}/g;

/** On this machine's own loopback, a number stays fixed only if the group does not take it from a placeholder. */
export function requestLoopbackPorts(group: MemberGroupSection, index: number): PortRequests {
  const { command, install, env = {}, files = {} } = group;
  const text = [command, install, ...Object.values(env), ...Object.values(files)].join('\n').replace(MEMBER_BLOCK, '');
  const isPassed = (name: string) => text.includes(`{port.${name}}`) || text.includes(`{listen.${name}}`);
  const declared = Object.entries(requestMemberPorts(group, index));
  return Object.fromEntries(declared.map(([name, port]) => [name, isPassed(name) ? undefined : port]));
}

export function listFixedPorts(requests: readonly PortRequests[]): number[] {
  return requests.flatMap((ports) => Object.values(ports).flatMap((port) => port ?? []));
}

/** Returns a clause on why members cannot have these fixed ports without namespaces, if they cannot. */
export function whyNotOnLoopback(fixed: readonly number[]): string | undefined {
  const port = fixed.find((one, i) => one < 1024 || fixed.indexOf(one) < i);
  if (port === undefined) return undefined;
  return `the fixed port ${port} is ${port < 1024 ? 'privileged' : 'that of several members'}, and the program does not take it from {port.NAME}`;
}

/** Numbers the remaining ports in a private network. Members that share an address get different numbers. */
export function assignMemberPorts(requests: readonly PortRequests[], isShared: boolean): Member['ports'][] {
  if (!isShared) return requests.flatMap((ports) => assignMemberPorts([ports], true));
  const fixed = new Set(requests.flatMap((ports) => Object.values(ports)));
  let next = FIRST_PORT;
  function takeFreePort(): number {
    while (fixed.has(next)) next++;
    return next++;
  }
  return requests.map((ports) =>
    Object.fromEntries(Object.entries(ports).map(([name, number]) => [name, number ?? takeFreePort()])),
  );
}
