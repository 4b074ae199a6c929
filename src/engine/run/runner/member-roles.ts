import type { NewEvent } from '../../../history/event.js';
import type { RoleSpec } from '../../../history/header.js';
import type { Relay } from '../../../runtime/network/relay.js';

/**
 * Returns a function that follows the recorded events for the roles that members gain and lose by events of their own. The
 * leader that `lead` or an adapter names is followed by the members' supervisor instead.
 */
export function createMemberRoleFollower(
  roles: Readonly<Record<string, RoleSpec>> = {},
  withRelay: (action: (relay: Relay) => void) => void,
): (event: NewEvent) => void {
  const kinds = Object.values(roles).flatMap(({ gained, lost }) => (gained === 'lead' ? [] : [gained, lost]));
  return ({ k, body }) => {
    if (kinds.length === 0 || typeof body !== 'string' || !k.startsWith('member-')) return;
    const { member, event } = JSON.parse(body);
    if (k === 'member-loss' || k === 'member-exit') withRelay((relay) => relay.dropRoles(member));
    else if (kinds.includes(event?.kind)) withRelay((relay) => relay.observe(member, event.kind));
  };
}
