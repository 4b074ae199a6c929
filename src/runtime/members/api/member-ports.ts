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
