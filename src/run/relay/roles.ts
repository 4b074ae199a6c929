import type { ScopedRole } from '../../history/groups.js';
import { BUSIEST, FOLLOWER } from '../../system/faults/dynamic-targets.js';

/** Tracks which nodes hold each role, based on their local events. See SystemSpec. */
export interface RoleTracker {
  /** Call before faults see a local event. Returns whether the node gained a role that is scoped to its cluster. */
  beforeEvent(node: string, kind: string): boolean;
  /**
   * Call after faults have seen the event. A role is lost only now, so that the event can trigger a fault on its
   * holder.
   */
  afterEvent(node: string, kind: string): void;
  /** Removes all roles of a node whose incarnation has ended. */
  nodeStopped(node: string): void;
  /** Returns the current holder that gained the role most recently. `among` restricts the candidates. */
  holder(role: string, among?: readonly string[]): string | undefined;
  /** Returns the nodes that can hold a role. For any other name, that is all of them. */
  candidatesOf(role: string): readonly string[];
  /** Notes a message that one node has delivered to another, from which `busiest` is derived. */
  onDelivery(from: string, to: string): void;
}

/** `busiest` looks at this many of the latest deliveries per node: a few rounds of heartbeats, or one election. */
const RECENT_DELIVERIES = 4;

export function createRoleTracker(
  named: Readonly<Record<string, ScopedRole>>,
  nodes: readonly string[] = [],
): RoleTracker {
  const roles = Object.entries(named).map(([name, role]) => ({ name, ...role, holders: new Set<string>() }));
  /** A ring buffer with the sender and the receiver of each recent delivery. */
  const recent: string[] = [];
  const capacity = 2 * RECENT_DELIVERIES * nodes.length;
  let next = 0;

  function findBusiest(): string | undefined {
    const counts = nodes.map((node) => recent.filter((other) => other === node).length);
    return nodes[counts.indexOf(Math.max(...counts))];
  }

  function holder(role: string, among?: readonly string[]): string | undefined {
    const holders = roles.find(({ name }) => name === role)?.holders;
    if (holders !== undefined) return [...holders].findLast((node) => among?.includes(node) !== false);
    if (role !== FOLLOWER) return role === BUSIEST ? findBusiest() : undefined;
    const leader = holder('leader');
    return leader && nodes.find((node) => node !== leader);
  }

  return {
    beforeEvent(node, kind) {
      let gainedClusterRole = false;
      for (const { gained, among, holders } of roles) {
        if (gained !== kind || among?.includes(node) === false) continue;
        holders.delete(node);
        holders.add(node);
        gainedClusterRole ||= among !== undefined;
      }
      return gainedClusterRole;
    },
    afterEvent(node, kind) {
      for (const { lost, holders } of roles) if (lost === kind) holders.delete(node);
    },
    nodeStopped(node) {
      for (const { holders } of roles) holders.delete(node);
    },
    holder,
    candidatesOf: (role) => roles.find(({ name }) => name === role)?.among ?? nodes,
    onDelivery(from, to) {
      recent[next] = from;
      recent[next + 1] = to;
      next = (next + 2) % capacity;
    },
  };
}
