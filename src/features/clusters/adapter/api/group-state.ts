import { listMemberGroups, type MembersSection } from './members.js';

/** The values of `state` that name no module. Each has a row in ../../stores/stores.ts. */
export const STORE_KINDS = ['postgres', 'mysql', 'redis', 'jetstream'] as const;
export type StoreKind = (typeof STORE_KINDS)[number];

export function isStoreKind(state: string): state is StoreKind {
  return STORE_KINDS.includes(state as StoreKind);
}

export interface GroupState {
  /** Missing for the members that serve clients. */
  group?: string | undefined;
  /** A StoreKind, or the absolute path of a module. */
  state: string;
}

export function listGroupStates(members: MembersSection): GroupState[] {
  return listMemberGroups(members).flatMap(({ group: { state }, path: [, , group] }) =>
    state === undefined ? [] : { group, state },
  );
}
