import { isOperatorKind } from '../../../history/fault-kinds.js';
import type { Fault } from '../../../system/faults/fault.js';
import type { MemberFault } from '../adapter/api/members.js';

/** Returns what a fault with bound options does to the members of a cluster, or undefined if it leaves them alone. */
export function findMemberFault<Options>(
  { name, actions, cuts }: Fault<Options>,
  options: Options,
  all: readonly string[],
): MemberFault | undefined {
  if (isOperatorKind(name)) {
    const { nodes, ...others } = options as { nodes: string[] };
    return { kind: name, members: nodes, channels: [], options: others };
  }
  const begin = actions?.(options).begin ?? [];
  const members = all.filter((member) => begin.some((one) => 'node' in one && one.node === member));
  const channels = all.flatMap((from) =>
    all.filter((to) => cuts?.(options, from, to)).map((to) => [from, to] as const),
  );
  if (members.length === 0 && cuts === undefined) return undefined;
  return { kind: name, members, channels, ...(begin[0]?.do === 'machine' && { options: begin[0].options }) };
}
