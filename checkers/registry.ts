import { atomicCommit } from './atomic-commit/checker.js';
import { causalDelivery, causalOrder } from './causal-delivery/checker.js';
import { compare } from './compare/checker.js';
import { consensus } from './consensus/checker.js';
import type { Checker } from './core/checker.js';
import { counter } from './counter/checker.js';
import { durability } from './durability/checker.js';
import { echo } from './echo/checker.js';
import { exactlyOnce } from './exactly-once/checker.js';
import { hashChain } from './hash-chain/checker.js';
import { invariants } from './invariants/checker.js';
import { lamportClock } from './lamport-clock/checker.js';
import { linearizability } from './linearizability/checker.js';
import { lockSafety } from './lock-safety/checker.js';
import { messageLog } from './message-log/checker.js';
import { moneyConservation } from './money-conservation/checker.js';
import { monotonicReads } from './monotonic-reads/checker.js';
import { monotonicWrites } from './monotonic-writes/checker.js';
import { mutualExclusion } from './mutual-exclusion/checker.js';
import { progress } from './progress/checker.js';
import { protocol } from './protocol/checker.js';
import { readYourWrites } from './read-your-writes/checker.js';
import { recency } from './recency/checker.js';
import { replicaAgreement } from './replica-agreement/checker.js';
import { resharding } from './resharding/checker.js';
import { serializability } from './serializability/checker.js';
import { growOnlySet } from './set/checker.js';
import { snapshotConsistency } from './snapshot-consistency/checker.js';
import { stats } from './stats/checker.js';
import { uniqueIds } from './unique-ids/checker.js';
import { vectorClock } from './vector-clock/checker.js';
import { writesFollowReads } from './writes-follow-reads/checker.js';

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
  compare,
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
