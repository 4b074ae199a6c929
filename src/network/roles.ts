import type { ScopedRole } from '../history/groups.js';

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
}

export function createRoleTracker(named: Readonly<Record<string, ScopedRole>>): RoleTracker {
  const roles = Object.entries(named).map(([name, role]) => ({ name, ...role, holders: new Set<string>() }));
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
    holder: (role, among) =>
      [...(roles.find(({ name }) => name === role)?.holders ?? [])].findLast((node) => among?.includes(node) !== false),
  };
}
