import { MIGRATION_CATALOG } from './migration-catalog.js';
import { MONEY_MUTATIONS } from './money-catalog.js';
import type { HistoryMutation } from './mutation.js';

const BROADCAST = 'the messages of one broadcast may share a tick';

/**
 * The catalog of mutations and the rules that must detect each. Derive entries from the specs and the rule descriptions,
 * never from what a checker currently finds. If a mutation goes undetected, fix the checker, not this table.
 */
export const HISTORY_MUTATIONS = {
  ...MONEY_MUTATIONS,
  // Ledgers.
  'block-altered': {
    says: "a node changes a block's amount without updating its hash",
    detectedBy: ['hash-chain/hash'],
  },
  'block-unlinked': {
    says: "on all nodes, a block links to its predecessor's predecessor",
    detectedBy: ['hash-chain/link'],
  },
  'genesis-replaced': {
    says: 'on all nodes, the first block links to a hash other than the genesis hash',
    detectedBy: ['hash-chain/genesis'],
  },
  'block-skipped': { says: 'a node skips a block and appends the next one', detectedBy: ['hash-chain/height'] },
  'block-repeated': {
    says: 'a node appends the same block twice',
    detectedBy: ['hash-chain/append-only'],
  },
  'blocks-exchanged': {
    says: 'a node appends two blocks in swapped order, with valid hashes',
    detectedBy: ['replica-agreement/fork'],
  },
  // Critical sections.
  'enter-overlaps': {
    says: 'a node sends its release before leaving the critical section, and another node enters in between',
    detectedBy: ['mutual-exclusion/physical-overlap'],
  },
  'enter-unreleased': {
    says: 'a node enters before it learns that the previous holder has left',
    detectedBy: ['mutual-exclusion/overlap'],
    undetectableWhen: 'another chain of messages had already informed it',
  },
  'enter-unanswered': {
    says: 'a node enters without a reply from one of the other nodes',
    detectedBy: ['mutual-exclusion/stale-reply'],
    undetectableWhen: 'a later message from that node had arrived, which counts as a reply',
  },
  'enter-unasked': {
    says: 'a node enters without having made a request',
    detectedBy: ['mutual-exclusion/request-enter-leave'],
  },
  'enter-out-of-turn': {
    says: 'a request is granted before another request with an earlier timestamp',
    detectedBy: ['mutual-exclusion/request-order'],
    undetectableWhen: 'no message orders the two entries',
  },
  'leave-forgotten': {
    says: 'a node never leaves its critical section',
    detectedBy: ['mutual-exclusion/physical-overlap'],
    undetectableWhen: 'no node enters afterwards',
  },
  'work-outside': {
    says: 'a node does guarded work after leaving the critical section',
    detectedBy: ['mutual-exclusion/outside'],
  },
  'request-ungranted': {
    says: 'a node is still waiting for the critical section when the system settles',
    detectedBy: ['mutual-exclusion/stuck'],
  },
  // Lamport clocks.
  'clock-stands-still': {
    says: "a node's Lamport clock does not increase from one event to the next",
    detectedBy: ['lamport-clock/program-order'],
    undetectableWhen: BROADCAST,
  },
  'clock-not-merged': {
    says: "a node consumes a message without merging the message's Lamport clock",
    detectedBy: ['lamport-clock/receive'],
  },
  'clock-left-out': {
    says: 'a message or event is missing its Lamport clock',
    detectedBy: ['lamport-clock/missing-clock'],
  },
  // Vector clocks.
  'own-part-stands-still': {
    says: "a node's own vector clock component does not increase from one message to the next",
    detectedBy: ['vector-clock/own'],
    undetectableWhen: BROADCAST,
  },
  'vector-not-merged': {
    says: 'a node consumes a message but fails to merge one component of its vector clock',
    detectedBy: ['vector-clock/too-little'],
  },
  'vector-ahead': {
    says: "a node's vector clock has a higher component for another node than any message it received",
    detectedBy: ['vector-clock/too-much'],
  },
  'vector-left-out': {
    says: 'a message or event is missing its vector clock',
    detectedBy: ['vector-clock/missing'],
  },
  'vector-misshapen': {
    says: 'a vector clock is an array instead of an object',
    detectedBy: ['vector-clock/malformed'],
  },
  // Snapshots.
  'state-misrecorded': {
    says: 'a node records and returns a snapshot balance that is off by 1',
    detectedBy: ['snapshot-consistency/state'],
  },
  'state-recorded-late': {
    says: 'a node credits a transfer between receiving its first marker and recording its state',
    detectedBy: ['snapshot-consistency/first-marker'],
    undetectableWhen: 'the node does not report when it consumed the marker',
  },
  'snapshot-begun-late': {
    says: 'the initiator of a snapshot handles another transfer before recording its state',
    detectedBy: ['snapshot-consistency/initiator'],
    undetectableWhen: 'the node does not report when it consumed the request',
  },
  'state-recorded-twice': {
    says: 'a node records its state twice for one snapshot',
    detectedBy: ['snapshot-consistency/once'],
  },
  'marker-forgotten': {
    says: 'a node sends no marker on one of its channels',
    detectedBy: ['snapshot-consistency/marker'],
  },
  'marker-late': {
    says: 'a node sends a transfer between recording its state and sending its marker',
    detectedBy: ['snapshot-consistency/marker'],
  },
  'channel-misrecorded': {
    says: 'a node omits a transfer that arrived on a channel while it was recording that channel',
    detectedBy: ['snapshot-consistency/channel'],
  },
  'channel-closed-early': {
    says: 'a node stops recording a channel before the marker arrives',
    detectedBy: ['snapshot-consistency/closing'],
  },
  'channel-never-closed': {
    says: 'a node never stops recording a channel',
    detectedBy: ['snapshot-consistency/complete'],
  },
  'snapshot-misstated': {
    says: 'a client gets a snapshot state that differs from the recorded one',
    detectedBy: ['snapshot-consistency/told'],
  },
  // Paxos and two-phase commit.
  'entry-replaced': {
    says: 'a node executes a different transfer than its cluster chose for the slot',
    detectedBy: ['consensus/unchosen'],
  },
  'entries-exchanged': {
    says: 'a node executes two log slots in the wrong order',
    detectedBy: ['consensus/order'],
  },
  'vote-before-sync': {
    says: 'a node sends a vote before syncing it to disk',
    detectedBy: ['durability/unsafe'],
  },
  'share-given-up': {
    says: 'one cluster aborts its part of a transfer that the other cluster applies',
    detectedBy: ['atomic-commit/split'],
  },
  'lock-ignored': {
    says: 'a node locks an account for one transfer while another transfer holds the lock',
    detectedBy: ['lock-safety/exclusive'],
  },
  'read-outdated': {
    says: 'a linearizable read returns an older version than a client had already observed',
    detectedBy: ['recency/latest'],
  },
  // Delivery.
  'messages-exchanged': {
    says: 'a node delivers two messages to its application in the wrong order',
    detectedBy: ['causal-delivery/fifo', 'causal-delivery/causal'],
  },
  // The message contract.
  'reply-to-nothing': { says: 'a node replies to a message that it never received', detectedBy: ['protocol/reply'] },
  'field-left-out': {
    says: 'a message or event is missing a required field',
    detectedBy: ['protocol/malformed'],
  },
  'amount-broken': {
    says: 'a message or event has a string where a number is required',
    detectedBy: ['protocol/malformed'],
  },
  'type-unknown': {
    says: 'a node sends a message type that the contract does not define',
    detectedBy: ['protocol/unknown-type'],
  },
  'message-misdirected': {
    says: 'a node sends a node-to-node message to a client',
    detectedBy: ['protocol/direction'],
  },
  'payload-garbled': { says: 'a node sends a payload that is not a valid message', detectedBy: ['protocol/garbled'] },
  'sender-forged': {
    says: 'a node names another node as the sender of its message',
    detectedBy: ['protocol/envelope'],
  },
  'delivery-invented': {
    says: 'a node claims to have consumed a message that has not been delivered yet',
    detectedBy: ['protocol/impossible-seen'],
  },
  'recv-forgotten': {
    says: 'a node that consumes out of order replies to a message without reporting a recv event for it',
    detectedBy: ['protocol/missing-recv'],
  },
  'publication-lost': {
    says: "one of a node's publications is lost before it is recorded",
    detectedBy: ['protocol/sequence-gap'],
  },
  'node-died': { says: 'a node exits unexpectedly before the run ends', detectedBy: ['protocol/died'] },
  ...MIGRATION_CATALOG,
  // Progress.
  'operation-unanswered': {
    says: 'a node never replies to a client',
    detectedBy: ['progress/unanswered'],
    undetectableWhen: 'the operation overlaps a fault',
  },
  'question-unanswered': {
    says: 'a node does not reply to the final read of its balances',
    detectedBy: ['progress/silent'],
  },
  'never-at-rest': { says: 'the system never settles', detectedBy: ['progress/unsettled'] },
  // Invariants that nodes report.
  'value-disputed': {
    says: 'a node reports another value for a key than was agreed',
    detectedBy: ['invariants/agree'],
  },
  'value-decreased': { says: 'a monotonic value of a node decreases', detectedBy: ['invariants/monotonic'] },
  'assertion-failed': { says: 'an assertion of a node is false', detectedBy: ['invariants/assert'] },
  'invariant-incomplete': {
    says: 'a node reports an invariant without its key or name',
    detectedBy: ['invariants/malformed'],
  },
} as const satisfies Record<string, HistoryMutation>;

export type HistoryMutationName = keyof typeof HISTORY_MUTATIONS;

/**
 * The spec section that a rule needs. For a system without that section, the rule is not expected to detect anything.
 */
export const SPEC_SECTION_BY_RULE: Readonly<Record<string, string>> = {
  'money-conservation/credit': 'transit',
  'money-conservation/debit': 'transit',
  'money-conservation/changed-amount': 'transit',
  'replica-agreement/missing-blocks': 'hashChain',
  'replica-agreement/missing-writes': 'writeSets',
};
