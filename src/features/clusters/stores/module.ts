import type { StoreChange, StoredRow } from '../../../history/trial-events.js';
import { describeAdapterError } from '../adapter/adapter.js';
import type { Cluster, Member } from '../adapter/api/members.js';
import {
  createMissingRowError,
  diffStoredRows,
  isSameRow,
  MAX_SAVED_BYTES,
  requireWithinLimit,
  type Store,
  StoreError,
} from './store.js';

/** Rows by the name of their table. */
type Tables = Record<string, StoredRow[]>;

/** The store of a user's module, which exports `dump(member, cluster)` and `restore(tables, member, cluster)`. */
export function createModuleStore(load: () => Promise<unknown>, member: Member, cluster: Cluster): Store {
  let loading: Promise<unknown> | undefined;
  /** The dump of each saved state, as JSON. */
  const stack: string[] = [];

  async function call(name: 'dump' | 'restore', ...args: unknown[]): Promise<unknown> {
    try {
      loading ??= load();
      const exports = Object(await loading);
      const module = exports.default ?? exports;
      if (typeof module[name] !== 'function') throw new Error('there is no such function');
      return await module[name](...args, member, cluster);
    } catch (error) {
      throw new StoreError(`in "${name}": ${describeAdapterError(error)}. Check the module that "state" names`);
    }
  }

  async function dump(): Promise<string> {
    const tables = await call('dump');
    if (!isRecord(tables) || !Object.values(tables).every((rows) => Array.isArray(rows) && rows.every(isRecord)))
      throw new StoreError('"dump" must return lists of rows by name, such as {users: [{id: 1}]}');
    const text = JSON.stringify(tables, function (this: Record<string, unknown>, key, value) {
      return typeof this[key] === 'bigint' ? String(this[key]) : value;
    });
    requireWithinLimit(text.length, MAX_SAVED_BYTES, 'bytes');
    return text;
  }

  async function read(): Promise<StoreChange[]> {
    const saved = stack.at(-1)!;
    const current = await dump();
    if (current === saved) return [];
    const before: Tables = JSON.parse(saved);
    const after: Tables = JSON.parse(current);
    return Object.keys({ ...before, ...after }).flatMap((name) =>
      diffStoredRows({ name, kind: 'table' }, before[name] ?? [], after[name] ?? []),
    );
  }

  return {
    async save({ level }) {
      stack[level] = await dump();
      return [];
    },
    read,
    async write({ name, before, after }) {
      const tables: Tables = JSON.parse(await dump());
      const rows = tables[name] ?? [];
      const index = before === undefined ? rows.length : rows.findIndex((row) => isSameRow(row, before));
      if (index < 0) throw createMissingRowError(name);
      rows[index] = after;
      await call('restore', { ...tables, [name]: rows });
    },
    async restore({ level }) {
      stack.length = level + 1;
      await call('restore', JSON.parse(stack[level]!));
      const [difference] = await read();
      if (difference !== undefined)
        throw new StoreError(
          `${difference.name} still differs after "restore". It must put back all that "dump" returns`,
        );
    },
    disconnect() {},
  };
}

function isRecord(value: unknown): value is object {
  return Object.prototype.toString.call(value) === '[object Object]';
}
