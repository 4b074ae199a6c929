import type { MemberFault } from '../members/api/members.js';
import type { Fault } from './fault.js';

/** Returns what a fault with bound options does to the members of a cluster, or undefined if it leaves them alone. */
export function findMemberFault<Options>(
  { name, actions, cuts }: Fault<Options>,
  options: Options,
  all: readonly string[],
): MemberFault | undefined {
  const members = all.filter((member) => actions?.(options).begin.some((one) => 'node' in one && one.node === member));
  const channels = all.flatMap((from) =>
    all.filter((to) => cuts?.(options, from, to)).map((to) => [from, to] as const),
  );
  return members.length === 0 && cuts === undefined ? undefined : { kind: name, members, channels };
}
