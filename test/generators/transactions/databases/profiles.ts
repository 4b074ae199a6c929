import type { IsolationLevel } from '../../../../checkers/serializability/levels.js';
import type { DataModel } from '../log.js';
import {
  createAbortedReadDatabase,
  createAppliedTwiceDatabase,
  createCircularReadDatabase,
  createDirtyWriteDatabase,
  createIntermediateReadDatabase,
  createInternalAnomalyDatabase,
  createLostWriteDatabase,
} from './buggy.js';
import { createCausalDatabase, createLongForkDatabase } from './causal.js';
import type { DatabaseFactory } from './database.js';
import {
  createSerializableDatabase,
  createStrictSerializableDatabase,
  createStrongSessionSerializableDatabase,
} from './serializable.js';
import {
  createLostUpdateDatabase,
  createPrefixDatabase,
  createSnapshotDatabase,
  createStrictSnapshotDatabase,
  createStrongSessionSnapshotDatabase,
} from './snapshots.js';
import { createReadAtomicDatabase, createReadCommittedDatabase } from './weak.js';

/** A simulated database of known strength. */
export interface DatabaseProfile {
  description: string;
  create: DatabaseFactory;
  /** What every log of it keeps; null: nothing. */
  guarantees: IsolationLevel | null;
  /** What it does not keep: some logs show it. Null: it keeps all. By model where that matters. */
  violates: IsolationLevel | null | Partial<Record<DataModel, IsolationLevel>>;
  /** Models of which it can be seen; absent: all. */
  models?: readonly DataModel[];
  /** Of transactions that commit on a list whose end they have not seen, what they read after their own write is no state that anybody else sees; so they do not read it. */
  skipsReadsAfterWrites?: true;
}

/** Every strength, by its name: the levels first, then the databases that are broken in a named way. */
export const DATABASE_PROFILES = {
  'strict-serializable': {
    description: 'one lock for everything',
    create: createStrictSerializableDatabase,
    guarantees: 'strict-serializable',
    violates: null,
  },
  'strong-session-serializable': {
    description: 'stale reads, never older than what the session has seen',
    create: createStrongSessionSerializableDatabase,
    guarantees: 'strong-session-serializable',
    violates: 'strict-serializable',
  },
  serializable: {
    description: 'stale reads',
    create: createSerializableDatabase,
    guarantees: 'serializable',
    violates: 'strong-session-serializable',
  },
  'strict-snapshot-isolation': {
    description: 'snapshots, the latest each: write skew',
    create: createStrictSnapshotDatabase,
    guarantees: 'strict-snapshot-isolation',
    violates: 'serializable',
  },
  'strong-session-snapshot-isolation': {
    description: 'snapshots, old ones too, never older than what the session has seen',
    create: createStrongSessionSnapshotDatabase,
    guarantees: 'strong-session-snapshot-isolation',
    violates: 'strict-snapshot-isolation',
  },
  'snapshot-isolation': {
    description: 'snapshots, old ones too',
    create: createSnapshotDatabase,
    guarantees: 'snapshot-isolation',
    violates: 'strong-session-snapshot-isolation',
  },
  prefix: {
    description: 'snapshots as of the session, no check of conflicts',
    create: createPrefixDatabase,
    guarantees: 'prefix',
    violates: 'snapshot-isolation',
    skipsReadsAfterWrites: true,
  },
  causal: {
    description: 'replicas that tell each other in causal order',
    create: createCausalDatabase,
    guarantees: 'causal',
    violates: 'prefix',
    skipsReadsAfterWrites: true,
  },
  'read-atomic': {
    description: 'all writes of a transaction or none, of each its own age',
    create: createReadAtomicDatabase,
    guarantees: 'read-atomic',
    violates: 'causal',
    skipsReadsAfterWrites: true,
  },
  'read-committed': {
    description: 'every read of its own age',
    create: createReadCommittedDatabase,
    guarantees: 'read-committed',
    violates: 'read-atomic',
    skipsReadsAfterWrites: true,
  },
  'lost-update': {
    description: 'the latest snapshots, no check of conflicts',
    create: createLostUpdateDatabase,
    guarantees: 'prefix',
    violates: 'snapshot-isolation',
    skipsReadsAfterWrites: true,
  },
  'long-fork': {
    description: 'replicas, of conflicting writers one commits: parallel snapshot isolation',
    create: createLongForkDatabase,
    guarantees: 'causal',
    violates: 'prefix',
  },
  'aborted-read': {
    description: 'what failed stays',
    create: createAbortedReadDatabase,
    guarantees: null,
    violates: 'read-committed',
  },
  'intermediate-read': {
    description: 'the first of two writes of a transaction is read',
    create: createIntermediateReadDatabase,
    guarantees: null,
    violates: 'read-committed',
  },
  'circular-read': {
    description: 'two transactions read from each other',
    create: createCircularReadDatabase,
    guarantees: null,
    violates: 'read-committed',
  },
  'dirty-write': {
    description: 'two transactions come in one order at one key, in the other at another',
    create: createDirtyWriteDatabase,
    guarantees: null,
    violates: { append: 'read-committed', versioned: 'read-committed', register: 'snapshot-isolation' },
  },
  internal: {
    description: 'a transaction does not find what it wrote itself',
    create: createInternalAnomalyDatabase,
    guarantees: null,
    violates: 'read-committed',
  },
  'applied-twice': {
    description: 'a write is done once more',
    create: createAppliedTwiceDatabase,
    guarantees: null,
    violates: 'read-committed',
    models: ['append', 'versioned'],
  },
  'lost-write': {
    description: 'what was committed is gone',
    create: createLostWriteDatabase,
    guarantees: null,
    violates: 'strict-serializable',
  },
} as const satisfies Record<string, DatabaseProfile>;

export type DatabaseProfileName = keyof typeof DATABASE_PROFILES;

/** The level that logs of this strength need not keep; null: they keep all. */
export function levelViolatedBy(name: DatabaseProfileName, model: DataModel): IsolationLevel | null {
  const { violates }: DatabaseProfile = DATABASE_PROFILES[name];
  return typeof violates === 'object' && violates !== null ? (violates[model] ?? null) : violates;
}
