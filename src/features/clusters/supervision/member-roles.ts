import type { NewEvent } from '../../../history/event.js';
import type { RoleSpec } from '../../../history/header.js';
import type { Relay } from '../../../run/relay/relay.js';
import type { PlannedFault } from '../../../system/faults/fault.js';

/**
 * Returns a function that follows the recorded events for those of members that change a role, or begin or end a fault. The
 * leader that `lead` or an adapter names is followed by the members' supervisor instead.
 */
export function createMemberRoleFollower(
  roles: Readonly<Record<string, RoleSpec>> = {},
  faults: readonly PlannedFault[],
  withRelay: (action: (relay: Relay) => void) => void,
): (event: NewEvent) => void {
  const patterns = faults.flatMap(({ trigger, until }) => ['when' in trigger && trigger.when, until]);
  const kinds = [
    ...Object.values(roles).flatMap(({ gained, lost }) => (gained === 'lead' ? [] : [gained, lost])),
    ...patterns.flatMap((one) => (one && 'event' in one && !['lead', 'resign'].includes(one.event) ? one.event : [])),
  ];
  return ({ k, body }) => {
    if (kinds.length === 0 || typeof body !== 'string' || !k.startsWith('member-')) return;
    const { member, event } = JSON.parse(body);
    if (k === 'member-loss' || k === 'member-exit') withRelay((relay) => relay.dropRoles(member));
    else if (kinds.includes(event?.kind)) withRelay((relay) => relay.observe(member, event.kind));
  };
}
