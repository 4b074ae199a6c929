/**
 * A crash is aimed at a step, so it can fall only between writes that the traffic shows. A change of data is explained only by a
 * step that has reached the place of that data. If `deposit` changes `wallets` in its own SQLite file and sends `INCR visits` to
 * Redis, that step explains `visits`, and the writes to `wallets` are unseen.
 */

import { ADAPTER_NAME } from '../../../history/event.js';
import type { MembersSection } from '../../clusters/adapter/api/members.js';
import { isStoreProtocol, serverKindOf } from '../../clusters/traffic/protocols.js';
import type { GroupLookup } from '../model/step-address.js';
import { mayWrite, type WireStep } from '../model/wire-steps.js';

/** Where a table or key was read: in the `state` of a group, in that of the serving members, or in the reply to a final read. */
export type DataSource = { group: string } | 'members' | 'final read';

type Step = Pick<WireStep, 'exchange'>;

/** Returns whether one of a request's steps may have made its changes to the data of `source`. */
export function explainsChange(
  source: DataSource,
  steps: readonly Step[],
  groupOf: GroupLookup,
  { groups = {} }: Pick<MembersSection, 'groups'>,
): boolean {
  if (source === 'final read') return steps.some(isVisibleWrite);
  // A read counts too, because it may call a function that writes.
  return steps.some(({ exchange: { to, protocol } }) => {
    const group = groupOf(to);
    if (source !== 'members') return group === source.group;
    // The members' module may dump a database that has no `state` of its own. A call to a service is no write to that.
    return (group === undefined || groups[group]!.state === undefined) && isStoreProtocol(protocol);
  });
}

/** A client's call to a service only asks for a write. A reply through a broker is none either, and has neither content nor a key. */
export function isVisibleWrite({ exchange }: Step): boolean {
  const { from, protocol, content, resources } = exchange;
  if (from === ADAPTER_NAME) return isStoreProtocol(protocol);
  return mayWrite(exchange) && (serverKindOf(protocol) !== 'broker' || (content ?? resources) !== undefined);
}
