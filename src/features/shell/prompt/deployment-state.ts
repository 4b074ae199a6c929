import type { EventLine } from '../../../history/event.js';
import type { ScopedRole } from '../../../history/groups.js';
import { createRoleTracker } from '../../../run/relay/roles.js';

export type NodeCondition = 'starting' | 'up' | 'crashed' | 'exited';

/** What the events so far show about the nodes. Its size does not depend on the number of events. */
export interface DeploymentState {
  onEvent(event: EventLine): void;
  conditionOf(node: string): NodeCondition;
  /** The names of the roles, such as `leader of g1`. */
  roles: readonly string[];
  /** The node that gained the role most recently and has not lost it. */
  holderOf(role: string): string | undefined;
}

const CONDITION_AFTER = new Map<string, NodeCondition>([
  ['start', 'starting'],
  ['ready', 'up'],
  ['crash', 'crashed'],
  ['exit', 'exited'],
  ['stop', 'exited'],
]);

export function createDeploymentState(roles: Readonly<Record<string, ScopedRole>>): DeploymentState {
  const tracker = createRoleTracker(roles);
  const conditions = new Map<string, NodeCondition>();
  return {
    onEvent({ v, k, node }) {
      if (node === undefined) return;
      if (v === 'node') {
        tracker.beforeEvent(node, k);
        tracker.afterEvent(node, k);
      }
      const condition = v === 'run' ? CONDITION_AFTER.get(k) : undefined;
      if (condition === undefined) return;
      conditions.set(node, condition);
      if (condition === 'crashed' || condition === 'exited') tracker.nodeStopped(node);
    },
    conditionOf: (node) => conditions.get(node) ?? 'starting',
    roles: Object.keys(roles),
    holderOf: (role) => tracker.holder(role),
  };
}
