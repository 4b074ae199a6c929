import type { Role } from '../history/groups.js';

/** Who bears which role now, by what the nodes report: see SystemSpec. */
export interface Roles {
  /** A node has reported something; called before anybody acts on it. Whether it has come to a role within its group by that. */
  reports(node: string, kind: string): boolean;
  /** The same report, after everybody has acted on it. */
  reported(node: string, kind: string): void;
  /** A life has ended, and its roles with it. */
  ends(node: string): void;
  /** The node that came to the role last, of those that still bear it. */
  bearer(role: string): string | undefined;
}

export function createRoles(named: Readonly<Record<string, Role>>): Roles {
  const roles = Object.entries(named).map(([name, role]) => ({ name, ...role, bearers: new Set<string>() }));
  return {
    reports(node, kind) {
      let isInGroup = false;
      for (const { gained, among, bearers } of roles) {
        if (gained !== kind || among?.includes(node) === false) continue;
        bearers.delete(node);
        bearers.add(node);
        isInGroup ||= among !== undefined;
      }
      return isInGroup;
    },
    reported(node, kind) {
      for (const { lost, bearers } of roles) if (lost === kind) bearers.delete(node);
    },
    ends(node) {
      for (const { bearers } of roles) bearers.delete(node);
    },
    bearer: (role) => [...(roles.find(({ name }) => name === role)?.bearers ?? [])].pop(),
  };
}
