import type { IsolationLevel } from '../../../../checkers/engines/transactions/levels.js';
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

/** A simulated database with known guarantees. */
export interface DatabaseProfile {
  description: string;
  create: DatabaseFactory;
  /** The level that all its logs satisfy, or null if there is none. */
  guarantees: IsolationLevel | null;
  /** A level that some of its logs violate, by data model if that matters. Null if it satisfies every level. */
  violates: IsolationLevel | null | Partial<Record<DataModel, IsolationLevel>>;
  /** The data models in which the violation is observable. The default is all. */
  models?: readonly DataModel[];
  /**
   * Omit list reads that follow an own append. If a transaction appends to a stale list, such a read shows a state that
   * never exists.
   */
  skipsReadsAfterWrites?: true;
}

/** One database per isolation level, followed by databases that are named after their anomaly. */
export const DATABASE_PROFILES = {
  'strict-serializable': {
    description: 'a single global lock',
    create: createStrictSerializableDatabase,
    guarantees: 'strict-serializable',
    violates: null,
  },
  'strong-session-serializable': {
    description: 'stale reads that are monotonic within a session',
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
    description: 'reads from the latest snapshot, which allows write skew',
    create: createStrictSnapshotDatabase,
    guarantees: 'strict-snapshot-isolation',
    violates: 'serializable',
  },
  'strong-session-snapshot-isolation': {
    description: 'reads from stale snapshots that are monotonic within a session',
    create: createStrongSessionSnapshotDatabase,
    guarantees: 'strong-session-snapshot-isolation',
    violates: 'strict-snapshot-isolation',
  },
  'snapshot-isolation': {
    description: 'reads from stale snapshots',
    create: createSnapshotDatabase,
    guarantees: 'snapshot-isolation',
    violates: 'strong-session-snapshot-isolation',
  },
  prefix: {
    description: 'session-monotonic snapshots without write conflict detection',
    create: createPrefixDatabase,
    guarantees: 'prefix',
    violates: 'snapshot-isolation',
    skipsReadsAfterWrites: true,
  },
  causal: {
    description: 'replicas that apply commits in causal order',
    create: createCausalDatabase,
    guarantees: 'causal',
    violates: 'prefix',
    skipsReadsAfterWrites: true,
  },
  'read-atomic': {
    description: 'independently stale reads that see all writes of a transaction or none',
    create: createReadAtomicDatabase,
    guarantees: 'read-atomic',
    violates: 'causal',
    skipsReadsAfterWrites: true,
  },
  'read-committed': {
    description: 'independently stale reads',
    create: createReadCommittedDatabase,
    guarantees: 'read-committed',
    violates: 'read-atomic',
    skipsReadsAfterWrites: true,
  },
  'lost-update': {
    description: 'reads from the latest snapshot without write conflict detection',
    create: createLostUpdateDatabase,
    guarantees: 'prefix',
    violates: 'snapshot-isolation',
    skipsReadsAfterWrites: true,
  },
  'long-fork': {
    description: 'causal replicas with write conflict detection (parallel snapshot isolation)',
    create: createLongForkDatabase,
    guarantees: 'causal',
    violates: 'prefix',
  },
  'aborted-read': {
    description: 'aborted writes stay visible',
    create: createAbortedReadDatabase,
    guarantees: null,
    violates: 'read-committed',
  },
  'intermediate-read': {
    description: 'intermediate writes are visible',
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
    description: 'two transactions are applied in different orders on different keys',
    create: createDirtyWriteDatabase,
    guarantees: null,
    violates: { append: 'read-committed', versioned: 'read-committed', register: 'snapshot-isolation' },
  },
  internal: {
    description: 'a transaction misses its own write',
    create: createInternalAnomalyDatabase,
    guarantees: null,
    violates: 'read-committed',
  },
  'applied-twice': {
    description: 'a write is applied twice',
    create: createAppliedTwiceDatabase,
    guarantees: null,
    violates: 'read-committed',
    models: ['append', 'versioned'],
  },
  'lost-write': {
    description: 'committed writes disappear',
    create: createLostWriteDatabase,
    guarantees: null,
    violates: 'strict-serializable',
  },
} as const satisfies Record<string, DatabaseProfile>;

export type DatabaseProfileName = keyof typeof DATABASE_PROFILES;

/** Returns the level that this database may violate in this data model, or null. */
export function levelViolatedBy(name: DatabaseProfileName, model: DataModel): IsolationLevel | null {
  const { violates }: DatabaseProfile = DATABASE_PROFILES[name];
  return typeof violates === 'object' && violates !== null ? (violates[model] ?? null) : violates;
}
