import type { StoreChange } from '../../../src/history/store-changes.js';
import type { UnmovedCounters } from '../../../src/runtime/members/api/adapter-protocol.js';
import { getOrCreate } from '../../../src/support/collections.js';
import type { StoreCommand } from './program.js';

/** The key-value store of a fake service, with the hooks by which trials save, read and restore it. */

/** Times are in ns. In a copy, they count from the moment at which it was made. */
type Entries = Map<string, { value: number; expiresAt: number }>;

export type StateHookCall = { mark?: number; unmoved?: UnmovedCounters; idOffset?: number; change?: StoreChange };

export function createFakeStore(now: () => number) {
  let entries: Entries = new Map();
  let saved: Entries = new Map();
  const marks: Entries[] = [];
  const results = new Map<StoreCommand, number>();
  let unmoved: UnmovedCounters | undefined;
  let idCount = 0;
  let idOffset = 0;

  const shift = (all: Entries, ns: number): Entries =>
    new Map([...all].map(([key, { value, expiresAt }]) => [key, { value, expiresAt: expiresAt + ns }]));
  const copy = (): Entries => new Map([...shift(entries, -now())].filter(([, { expiresAt }]) => expiresAt > 0));

  function apply({ command, key, value, ttlMs = Infinity }: StoreCommand): number {
    if ((entries.get(key)?.expiresAt ?? 0) <= now()) entries.delete(key);
    const old = entries.get(key);
    const expiresAt = now() + 1e6 * ttlMs;
    if (command === 'DEL') entries.delete(key);
    if (command === 'SET' || (command === 'SETNX' && !old)) entries.set(key, { value, expiresAt });
    if (command === 'INCRBY') entries.set(key, { expiresAt, ...old, value: (old?.value ?? 0) + value });
    return command === 'SETNX' ? Number(!old) : (entries.get(key)?.value ?? 0);
  }

  function listChanges(): StoreChange[] {
    const current = copy();
    function rowsOf(all: Entries, name: string) {
      const entry = all.get(name);
      return entry ? [{ value: entry.value, ...(entry.expiresAt < Infinity && { expires: true }) }] : [];
    }
    return [...new Set([...current.keys(), ...saved.keys()])]
      .map((name) => ({ name, kind: 'key' as const, added: rowsOf(current, name), removed: rowsOf(saved, name) }))
      .filter(({ added, removed }) => JSON.stringify(added) !== JSON.stringify(removed));
  }

  function restore(call: StateHookCall): void {
    entries = shift(saved, now());
    unmoved = call.unmoved;
  }

  return {
    /** The same command object takes effect only once, like a request with a deduplication token. */
    execute: (command: StoreCommand) =>
      getOrCreate(results, command, () => {
        command.commits?.forEach(apply);
        return command.isPending ? 0 : apply(command);
      }),
    clear() {
      entries.clear();
      idCount = 0;
    },
    generateId: (isStandalone = false) =>
      ++idCount + (unmoved === 'all' || (unmoved === 'standalone' && isStandalone) ? 0 : 1e7 + idOffset),
    hooks: {
      'mark-state'() {
        saved = copy();
        marks.push(saved);
      },
      'rewind-state'({ mark = 0 }: StateHookCall) {
        marks.length = mark + 1;
        saved = marks[mark];
        restore({});
      },
      'save-state'(call: StateHookCall) {
        saved = copy();
        unmoved = call.unmoved;
        idOffset = call.idOffset ?? 0;
        return { omissions: [] };
      },
      // A key such as `own-total` stands for data in the member's own files.
      'read-state': () =>
        listChanges().map((one) => ({ ...one, group: one.name.startsWith('own-') ? undefined : 'store' })),
      'restore-state': restore,
      'write-state'({ change }: StateHookCall) {
        entries.set(change!.name, { expiresAt: Infinity, value: change!.added[0].value as number });
      },
    },
  };
}
