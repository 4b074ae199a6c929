import type { ScopedRole } from '../history/groups.js';

/** Who bears which role now, by what the nodes report: see SystemSpec. */
export interface RoleTracker {
  /** A node has reported something; called before anybody acts on it. Whether it has come to a role within its group by that. */
  beforeEvent(node: string, kind: string): boolean;
  /** The same report, after everybody has acted on it. */
  afterEvent(node: string, kind: string): void;
  /** A life has ended, and its roles with it. */
  nodeStopped(node: string): void;
  /** The node that came to the role last, of those that still bear it. */
  holder(role: string): string | undefined;
}

export function createRoleTracker(named: Readonly<Record<string, ScopedRole>>): RoleTracker {
  const roles = Object.entries(named).map(([name, role]) => ({ name, ...role, bearers: new Set<string>() }));
  return {
    beforeEvent(node, kind) {
      let gainedClusterRole = false;
      for (const { gained, among, bearers } of roles) {
        if (gained !== kind || among?.includes(node) === false) continue;
        bearers.delete(node);
        bearers.add(node);
        gainedClusterRole ||= among !== undefined;
      }
      return gainedClusterRole;
    },
    afterEvent(node, kind) {
      for (const { lost, bearers } of roles) if (lost === kind) bearers.delete(node);
    },
    nodeStopped(node) {
      for (const { bearers } of roles) bearers.delete(node);
    },
    holder: (role) => [...(roles.find(({ name }) => name === role)?.bearers ?? [])].pop(),
  };
}
