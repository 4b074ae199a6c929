import type { StoreChange } from '../../../history/trial-events.js';
import { describeAdapterError } from '../adapter/adapter.js';
import type { GroupChange, UnmovedCounters } from '../adapter/api/adapter-protocol.js';
import { type GroupState, isStoreKind, type StoreKind } from '../adapter/api/group-state.js';
import type { Cluster } from '../adapter/api/members.js';
import { createJetStreamStore } from './jetstream.js';
import { createModuleStore } from './module.js';
import { createMysqlStore } from './mysql.js';
import { createPostgresStore } from './postgres.js';
import { createRedisStore } from './redis.js';
import { MAX_CHANGED_ROWS, requireWithinLimit, type SavePoint, type Store, StoreError } from './store.js';

/** Each loads its client library when it first connects. */
const STORES: Record<StoreKind, (url: string) => Store> = {
  postgres: createPostgresStore,
  mysql: createMysqlStore,
  redis: createRedisStore,
  jetstream: createJetStreamStore,
};

/**
 * Saves and restores the data of all groups. The stack of saved states holds the marks, which include the ID counters and to which
 * `rewind` returns. Above them is at most one plain save, to which `restore` returns after each trial. StateCall describes the methods.
 */
export interface CombinedStores extends Pick<Store, 'redeliver' | 'disconnect'> {
  read(): Promise<GroupChange[]>;
  write(group: string | undefined, change: StoreChange): Promise<void>;
  save(unmoved?: UnmovedCounters, idOffset?: number): Promise<string[]>;
  restore(unmoved?: UnmovedCounters): Promise<void>;
  mark(idOffset?: number): Promise<string[]>;
  rewind(mark: number): Promise<void>;
}

/** Presents the stores of all groups as one, whose errors and omissions name the group. */
export function combineStores(
  groups: readonly GroupState[],
  cluster: Cluster,
  importModule: (path: string) => Promise<unknown>,
): CombinedStores {
  const stores = groups.map(({ group, state }) => {
    const member = (group === undefined ? cluster.members : cluster.groups[group]!)[0]!;
    const store = isStoreKind(state)
      ? STORES[state](member.url!)
      : createModuleStore(() => importModule(state), member, cluster);
    return { store, group, label: describeGroup(group) };
  });

  async function callEach<Result>(
    verb: string,
    call: (store: Store, label: string) => Promise<Result>,
    called = stores,
  ) {
    const results: Result[] = [];
    for (const { store, label } of called)
      try {
        results.push(await retryOnce(store, () => call(store, label)));
      } catch (error) {
        const remedy =
          error instanceof StoreError || isAboutSchema(error)
            ? ''
            : '. Check that it is running, and that its "url" has full access';
        throw new Error(`cannot ${verb} the state of ${label}: ${describeAdapterError(error)}${remedy}`);
      }
    return results;
  }

  const save = async (point: SavePoint) =>
    (await callEach('save', (store, label) => saveStore(store, label, point))).flat();
  const restore = async (point: SavePoint) => void (await callEach('restore', (store) => store.restore(point)));
  let markCount = 0;

  return {
    save: (unmoved, idOffset) => save({ level: markCount, isMark: false, unmoved, idOffset }),
    read: async () =>
      (await callEach('read', readStore)).flatMap((changes, i) =>
        changes.map((change) => ({ ...change, group: groups[i]!.group })),
      ),
    async write(group, change) {
      const called = stores.filter((one) => one.group === group);
      if (called.length === 0) throw new Error(`${describeGroup(group)} must have "state"`);
      await callEach('change', (store) => writeStore(store, change), called);
    },
    restore: (unmoved) => restore({ level: markCount, isMark: false, unmoved }),
    async mark(idOffset) {
      const omissions = await save({ level: markCount, isMark: true, idOffset });
      markCount++;
      return omissions;
    },
    rewind(mark) {
      markCount = mark + 1;
      return restore({ level: mark, isMark: true });
    },
    redeliver: (receipts) => callEach('change', async (store) => store.redeliver?.(receipts)),
    disconnect() {
      for (const { store } of stores) store.disconnect();
    },
  };
}

const describeGroup = (group: string | undefined) => (group === undefined ? 'the members' : `the group ${group}`);

/** The classes of SQLSTATE for connections, logins, missing databases and shutdowns, and the code of a missing privilege. */
const ACCESS_ERRORS = /^(?:08|28|3D|53|57|42501|42000|HY000|70100)/;

/** Whether an SQL server has run a statement and rejected it, so that neither the server nor the URL is to blame. */
function isAboutSchema(error: unknown): boolean {
  // The MySQL client has `sqlState`. The PostgreSQL client has it in `code`, if the error has a `severity`.
  const { severity, code, sqlState = severity && code } = Object(error);
  return typeof sqlState === 'string' && !ACCESS_ERRORS.test(sqlState);
}

async function saveStore(store: Store, label: string, point: SavePoint): Promise<string[]> {
  return (await store.save(point)).map((omission) => `${omission} of ${label}`);
}

async function readStore(store: Store): Promise<StoreChange[]> {
  const changes = await store.read();
  const count = changes.reduce((sum, { added, removed }) => sum + added.length + removed.length, 0);
  requireWithinLimit(count, MAX_CHANGED_ROWS, 'changed rows');
  return changes;
}

async function writeStore(store: Store, { name, added, removed }: StoreChange): Promise<void> {
  if (store.write === undefined) throw new StoreError('this kind of store cannot write a row');
  if (added.length !== 1 || removed.length > 1) throw new StoreError('a write must replace or insert one row');
  await store.write({ name, before: removed[0], after: added[0]! });
}

/** A fault may have broken the connection since the last call. */
async function retryOnce<Result>(store: Store, call: () => Promise<Result>): Promise<Result> {
  try {
    return await call();
  } catch (error) {
    if (error instanceof StoreError) throw error;
    store.disconnect();
    return call();
  }
}
