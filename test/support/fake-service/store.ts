import type { UnmovedCounters } from '../../../src/features/clusters/adapter/api/adapter-protocol.js';
import { diffStoredRows } from '../../../src/features/clusters/stores/store.js';
import type { StoreChange, StoredRow } from '../../../src/history/trial-events.js';
import type { StoreCommand } from './program.js';

/** The key-value store of a fake service, with the hooks by which trials save, read and restore it. */

interface Entry {
  value: number;
  /** In ns. In a copy, it counts from the moment at which the copy was made. */
  expiresAt: number;
  /** A list or a table has rows instead of a value. */
  rows?: StoredRow[];
  isTable?: boolean;
}

type Entries = Map<string, Entry>;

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
    new Map([...all].map(([key, entry]) => [key, { ...entry, expiresAt: entry.expiresAt + ns }]));
  const copy = (): Entries => new Map([...shift(entries, -now())].filter(([, { expiresAt }]) => expiresAt > 0));

  const listKeys = (prefix: string) => [...entries.keys()].filter((key) => key.startsWith(prefix));

  function apply({ command, key, value, row, newKey, ttlMs = Infinity }: StoreCommand): unknown {
    if ((entries.get(key)?.expiresAt ?? 0) <= now()) entries.delete(key);
    const old = entries.get(key);
    const expiresAt = now() + 1e6 * ttlMs;
    if (command === 'DEL') entries.delete(key);
    if (command === 'SET' || (command === 'SETNX' && !old)) entries.set(key, { value, expiresAt });
    if (command === 'INCRBY') entries.set(key, { expiresAt, ...old, value: (old?.value ?? 0) + value });
    if (command === 'RPUSH' || command === 'UPSERT') {
      const isTable = command === 'UPSERT';
      const others = (old?.rows ?? []).filter(({ id }) => !isTable || id !== row!.id);
      entries.set(key, { value, expiresAt, rows: [...others, row!], isTable });
    }
    if (command === 'RENAME') {
      for (const name of listKeys(key)) entries.delete(name);
      entries.set(newKey!, { value, expiresAt });
    }
    if (command === 'KEYS') return listKeys(key)[0] ?? 0;
    if (command === 'GET' && old?.rows) return old.rows.at(-1);
    return command === 'SETNX' ? Number(!old) : (entries.get(key)?.value ?? 0);
  }

  function listChanges(): StoreChange[] {
    const current = copy();
    function rowsOf(all: Entries, name: string) {
      const entry = all.get(name);
      return entry ? [{ value: entry.value, ...(entry.expiresAt < Infinity && { expires: true }) }] : [];
    }
    function diffEntry(name: string): StoreChange[] {
      const { rows, isTable } = (current.get(name) ?? saved.get(name))!;
      if (!rows) return [{ name, kind: 'key', added: rowsOf(current, name), removed: rowsOf(saved, name) }];
      const part = isTable ? { name, kind: 'table' as const, primaryKey: ['id'] } : { name, kind: 'key' as const };
      return diffStoredRows(part, saved.get(name)?.rows ?? [], current.get(name)?.rows ?? []);
    }
    return [...new Set([...current.keys(), ...saved.keys()])]
      .flatMap(diffEntry)
      .filter(({ added, removed }) => JSON.stringify(added) !== JSON.stringify(removed));
  }

  function restore(call: StateHookCall): void {
    entries = shift(saved, now());
    unmoved = call.unmoved;
  }

  return {
    /** The same command object takes effect only once, like a request with a deduplication token. */
    execute: (command: StoreCommand) =>
      results.getOrInsertComputed(command, () => {
        command.commits?.forEach(apply);
        return command.isPending ? 0 : (apply(command) as number);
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
