import type { Checker } from './base/checker.js';
import { causalDelivery, causalOrder } from './causal-order/checker.js';
import { moneyConservation } from './money-conservation/checker.js';
import { atomicCommit } from './more/atomic-commit/checker.js';
import { consensus } from './more/consensus/checker.js';
import { counter } from './more/counter/checker.js';
import { durability } from './more/durability/checker.js';
import { echo } from './more/echo/checker.js';
import { exactlyOnce } from './more/exactly-once/checker.js';
import { hashChain } from './more/hash-chain/checker.js';
import { invariants } from './more/invariants/checker.js';
import { lamportClock } from './more/lamport-clock/checker.js';
import { linearizability } from './more/linearizability/checker.js';
import { lockSafety } from './more/lock-safety/checker.js';
import { messageLog } from './more/message-log/checker.js';
import { monotonicReads } from './more/monotonic-reads/checker.js';
import { monotonicWrites } from './more/monotonic-writes/checker.js';
import { progress } from './more/progress/checker.js';
import { protocol } from './more/protocol/checker.js';
import { recency } from './more/recency/checker.js';
import { replicaAgreement } from './more/replica-agreement/checker.js';
import { resharding } from './more/resharding/checker.js';
import { growOnlySet } from './more/set/checker.js';
import { stats } from './more/stats/checker.js';
import { uniqueIds } from './more/unique-ids/checker.js';
import { vectorClock } from './more/vector-clock/checker.js';
import { writesFollowReads } from './more/writes-follow-reads/checker.js';
import { mutualExclusion } from './mutual-exclusion/checker.js';
import { readYourWrites } from './read-your-writes/checker.js';
import { serializability } from './serializability/checker.js';
import { snapshotConsistency } from './snapshot-consistency/checker.js';

/** All built-in checkers, by name. */
export const CHECKERS: Readonly<Record<string, Checker>> = {
  'mutual-exclusion': mutualExclusion,
  'lamport-clock': lamportClock,
  'read-your-writes': readYourWrites,
  'monotonic-reads': monotonicReads,
  'monotonic-writes': monotonicWrites,
  'writes-follow-reads': writesFollowReads,
  'hash-chain': hashChain,
  'replica-agreement': replicaAgreement,
  'money-conservation': moneyConservation,
  'exactly-once': exactlyOnce,
  'snapshot-consistency': snapshotConsistency,
  'causal-delivery': causalDelivery,
  'causal-order': causalOrder,
  'vector-clock': vectorClock,
  recency,
  serializability,
  linearizability,
  set: growOnlySet,
  counter,
  'unique-ids': uniqueIds,
  echo,
  stats,
  'message-log': messageLog,
  consensus,
  'atomic-commit': atomicCommit,
  'lock-safety': lockSafety,
  durability,
  resharding,
  invariants,
  protocol,
  progress,
};

/** The entries of `CHECKERS` that run another checker under a second name, each with that checker's name. */
export const CHECKER_ALIASES: ReadonlyMap<string, string> = new Map([[causalOrder.name, causalDelivery.name]]);

export function isBuiltInChecker(name: string): boolean {
  return Object.hasOwn(CHECKERS, name);
}

/** These run for every system. They show that nodes respond, but not that the responses are right. */
export const BASIC_CHECKS = ['protocol', 'progress'];

/** These recognize operations by their names and fields. */
export const OPERATION_CHECKS = ['linearizability', 'serializability', 'set', 'counter', 'unique-ids', 'message-log'];
