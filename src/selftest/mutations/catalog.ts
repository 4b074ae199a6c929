/** A mistake that a wrong node, or a wrong recorder of one, leaves behind in a history. */
export interface HistoryMutation {
  /** What went wrong, in words. */
  says: string;
  /** The rules that have to speak, as checker/rule. Of a checker any rule will do. */
  detectedBy: readonly string[];
  /** Where no history could show it: such places are counted and not tried. Absent: it always shows. */
  undetectableWhen?: string;
}

const BALANCE_RULES = ['money-conservation/balance', 'replica-agreement/final-balances'];
const BALANCE_NEVER_READ = 'nobody is told that balance by that node afterwards';
const NODE_REPORTS_NOTHING = 'the node reports no other one, and who never reports any is accused of nothing';
const BROADCAST = 'the messages of one broadcast may share a tick';

/**
 * Which mistake is whose business. Written from the specs and from what the rules of the checkers promise, and never from
 * what a checker finds: what slips through is to be mended there.
 */
export const HISTORY_MUTATIONS = {
  // Accounts that several nodes hold copies of.
  'booking-forgotten': {
    says: 'a node carries out a transfer and leaves the balance of an account as it was',
    detectedBy: BALANCE_RULES,
    undetectableWhen: BALANCE_NEVER_READ,
  },
  'booking-doubled': {
    says: 'a node carries out a transfer and changes the balance of an account twice',
    detectedBy: BALANCE_RULES,
    undetectableWhen: BALANCE_NEVER_READ,
  },
  'booking-altered': {
    says: 'a node carries out a transfer and changes the balance of an account by another amount',
    detectedBy: BALANCE_RULES,
    undetectableWhen: BALANCE_NEVER_READ,
  },
  'booking-misplaced': {
    says: 'a node carries out a transfer and credits it to the balance of another account',
    detectedBy: BALANCE_RULES,
    undetectableWhen: BALANCE_NEVER_READ,
  },
  'end-misstated': { says: 'at the end a node tells a balance that is off by 1', detectedBy: BALANCE_RULES },
  'posting-forgotten': {
    says: 'a node never carries out a transfer that the others have carried out',
    detectedBy: ['replica-agreement/missing-blocks', 'replica-agreement/missing-writes', 'exactly-once/everywhere'],
    undetectableWhen: NODE_REPORTS_NOTHING,
  },
  'posting-doubled': {
    says: 'a node applies a write a second time that it has accepted itself',
    detectedBy: ['exactly-once/twice', 'money-conservation/balance'],
  },
  'message-doubled': {
    says: 'a node applies a write a second time that another one has sent it',
    detectedBy: ['exactly-once/twice', 'money-conservation/balance', 'causal-delivery/duplicate'],
  },
  'transfer-repeated': {
    says: 'a transfer is carried out a second time, in a block of its own, by all nodes alike',
    detectedBy: ['exactly-once/twice'],
  },
  'terms-altered': {
    says: 'another amount is carried out than the client asked for, by all nodes alike',
    detectedBy: ['exactly-once/uninvited'],
  },
  'payee-replaced': {
    says: 'the money is paid to another account than the client asked for, by all nodes alike',
    detectedBy: ['exactly-once/uninvited'],
  },
  'posting-unreported': {
    says: 'a node carries out a transfer and does not report it',
    detectedBy: ['exactly-once/everywhere', 'money-conservation/credit', 'money-conservation/debit'],
    undetectableWhen: NODE_REPORTS_NOTHING,
  },
  'write-renamed': {
    says: 'a node applies a write under another name than the others',
    detectedBy: ['exactly-once/identity'],
  },
  'amount-negative': {
    says: 'a client asks for a transfer of less than nothing, and it is carried out',
    detectedBy: ['money-conservation/impossible-transfer'],
  },
  // Money that travels with messages.
  'credit-forgotten': {
    says: 'a node takes money in and never credits it',
    detectedBy: ['money-conservation/credit'],
    undetectableWhen: 'the node does not tell that it has consumed the message',
  },
  'credit-doubled': { says: 'a node credits money twice that came once', detectedBy: ['money-conservation/credit'] },
  'credit-altered': {
    says: 'a node credits another amount than came',
    detectedBy: ['money-conservation/changed-amount'],
  },
  'debit-forgotten': { says: 'a node sends money and never debits it', detectedBy: ['money-conservation/debit'] },
  'debit-doubled': { says: 'a node debits money twice that leaves once', detectedBy: ['money-conservation/debit'] },
  'transfer-unsent': { says: 'a node debits money and never sends it', detectedBy: ['money-conservation/debit'] },
  'transfer-altered': {
    says: 'another amount is debited, sent and credited than the client asked for',
    detectedBy: ['money-conservation/changed-amount'],
  },
  // What clients are told.
  'read-misstated': {
    says: 'a client that asks for a balance is told one that is off by 1',
    detectedBy: ['money-conservation/balance'],
  },
  'result-misstated': {
    says: 'a client is told that its transfer is done, with a balance that is off by 1',
    detectedBy: ['money-conservation/balance'],
  },
  'covered-refused': {
    says: 'a transfer is refused although the account holds exactly as much',
    detectedBy: ['money-conservation/refusal'],
  },
  'uncovered-applied': {
    says: 'a transfer takes 1 more than its account holds',
    detectedBy: ['money-conservation/overdraft'],
  },
  'refused-told-done': {
    says: 'a client is told that its transfer is done, which was refused',
    detectedBy: ['exactly-once/lost', 'money-conservation/debit'],
  },
  'done-told-refused': {
    says: 'a client is told that its transfer is refused, which is done',
    detectedBy: ['exactly-once/ghost', 'money-conservation/refusal'],
  },
  'done-told-failed': {
    says: 'a client is told that its transfer has failed for good, which is done',
    detectedBy: ['exactly-once/ghost'],
  },
  'answer-reversed': {
    says: 'asked again for a transfer that is done, a node refuses it',
    detectedBy: ['exactly-once/ghost', 'money-conservation/refusal'],
  },
  'answer-contradicted': {
    says: 'a node answers one request twice, the second time to the contrary',
    detectedBy: ['protocol/contradiction'],
  },
  'outcome-reversed': {
    says: 'asked at the end what became of a transfer, a node says the contrary of what it did',
    detectedBy: ['exactly-once/outcome'],
    undetectableWhen: 'the node reports nothing, and who reports nothing is accused of nothing',
  },
  // Sessions.
  'own-write-unread': {
    says: 'a client is shown a state without its own last write',
    detectedBy: ['read-your-writes/stale-read'],
  },
  'refusal-outdated': {
    says: 'a client is refused by a state without its own last write',
    detectedBy: ['read-your-writes/stale-refusal'],
  },
  'read-goes-back': {
    says: 'a client is shown a state without something that it had been shown before',
    detectedBy: ['monotonic-reads/went-back'],
  },
  'earlier-write-missing': {
    says: "a state has a client's write and lacks the one that it had made before",
    detectedBy: ['monotonic-writes/elsewhere'],
  },
  'earlier-read-missing': {
    says: "a state has a client's write and lacks something that the client had been shown before it",
    detectedBy: ['writes-follow-reads/elsewhere'],
  },
  'write-out-of-order': {
    says: "a client's write is applied to a state without the one that it had made before",
    detectedBy: ['monotonic-writes/order'],
  },
  'write-before-read': {
    says: "a client's write is applied to a state without something that the client had been shown before",
    detectedBy: ['writes-follow-reads/order'],
  },
  // Transactions.
  'update-lost': {
    says: 'two transfers both replace the same version of an account',
    detectedBy: ['serializability/lost-update'],
  },
  'version-invented': {
    says: 'a client is shown a version of an account that no transfer has made',
    detectedBy: ['serializability/thin-air'],
    undetectableWhen: 'a transfer of which nobody knows how it ended may have made it',
  },
  'value-invented': {
    says: 'a transaction reads what nobody has written',
    detectedBy: ['serializability/thin-air'],
  },
  'element-repeated': {
    says: 'a transaction reads an element of a list twice',
    detectedBy: ['serializability/duplicate-elements'],
  },
  'element-skipped': {
    says: 'a transaction reads a list without an element, and with the one after it',
    detectedBy: ['serializability/incompatible-order'],
    undetectableWhen: 'nobody else has read both',
  },
  // Ledgers.
  'block-altered': {
    says: 'a node changes the amount in a block that has its hash already',
    detectedBy: ['hash-chain/hash'],
  },
  'block-unlinked': {
    says: 'a block points at the one before its predecessor, at all nodes alike',
    detectedBy: ['hash-chain/link'],
  },
  'genesis-replaced': {
    says: 'the first block points at another hash than that of the genesis, at all nodes alike',
    detectedBy: ['hash-chain/genesis'],
  },
  'block-skipped': { says: 'a node leaves out a block and goes on with the next', detectedBy: ['hash-chain/height'] },
  'block-repeated': {
    says: 'a node appends a block that it has a second time',
    detectedBy: ['hash-chain/append-only'],
  },
  'blocks-exchanged': {
    says: 'a node has two blocks in the contrary order, each with a right hash',
    detectedBy: ['replica-agreement/fork'],
  },
  // Critical sections.
  'enter-overlaps': {
    says: 'a node gives the critical section back before it leaves, and another one enters meanwhile',
    detectedBy: ['mutual-exclusion/physical-overlap'],
  },
  'enter-unreleased': {
    says: 'a node enters before it hears that the one before it has left',
    detectedBy: ['mutual-exclusion/overlap'],
    undetectableWhen: 'another message, direct or through others, had told it',
  },
  'enter-unanswered': {
    says: 'a node enters without a reply of one of the others',
    detectedBy: ['mutual-exclusion/stale-reply'],
    undetectableWhen: 'a later message of that node had come, which is as good as a reply',
  },
  'enter-unasked': {
    says: 'a node enters without having made a request',
    detectedBy: ['mutual-exclusion/request-enter-leave'],
  },
  'enter-out-of-turn': {
    says: 'a request that was made first is granted last',
    detectedBy: ['mutual-exclusion/request-order'],
    undetectableWhen: 'no message tells that the one entered after the other',
  },
  'leave-forgotten': {
    says: 'a node never leaves its critical section',
    detectedBy: ['mutual-exclusion/physical-overlap'],
    undetectableWhen: 'nobody enters afterwards',
  },
  'work-outside': {
    says: 'a node leaves the critical section before it does what that guards',
    detectedBy: ['mutual-exclusion/outside'],
  },
  'request-ungranted': {
    says: 'a node waits for the critical section when all is over',
    detectedBy: ['mutual-exclusion/stuck'],
  },
  // Lamport clocks.
  'clock-stands-still': {
    says: 'the clock of a node does not go up from one event to the next',
    detectedBy: ['lamport-clock/program-order'],
    undetectableWhen: BROADCAST,
  },
  'clock-not-merged': {
    says: 'a node takes in a message and does not catch up with its clock',
    detectedBy: ['lamport-clock/receive'],
  },
  'clock-left-out': {
    says: 'a message or an event goes without its clock',
    detectedBy: ['lamport-clock/missing-clock'],
  },
  // Vector clocks.
  'own-part-stands-still': {
    says: "from one message to the next a node's own part of its vector clock does not go up",
    detectedBy: ['vector-clock/own'],
    undetectableWhen: BROADCAST,
  },
  'vector-not-merged': {
    says: 'a node takes in a message and forgets a part of its vector clock',
    detectedBy: ['vector-clock/too-little'],
  },
  'vector-ahead': {
    says: 'a node claims to know more of another one than any message has told',
    detectedBy: ['vector-clock/too-much'],
  },
  'vector-left-out': {
    says: 'a message or an event goes without its vector clock',
    detectedBy: ['vector-clock/missing'],
  },
  'vector-misshapen': { says: 'a vector clock is a list', detectedBy: ['vector-clock/malformed'] },
  // Snapshots.
  'state-misrecorded': {
    says: 'a node records a state that is off by 1, and tells it so',
    detectedBy: ['snapshot-consistency/state'],
  },
  'state-recorded-late': {
    says: 'a node takes in a transfer between its first marker and its record',
    detectedBy: ['snapshot-consistency/first-marker'],
    undetectableWhen: 'the node does not tell when it consumed the marker',
  },
  'snapshot-begun-late': {
    says: 'a node that is asked to begin a snapshot sends or takes another transfer before it records',
    detectedBy: ['snapshot-consistency/initiator'],
    undetectableWhen: 'the node does not tell when it consumed the request',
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
    says: 'a node sends a transfer between its record and its marker',
    detectedBy: ['snapshot-consistency/marker'],
  },
  'channel-misrecorded': {
    says: 'a node forgets a transfer that came by a channel while it recorded it',
    detectedBy: ['snapshot-consistency/channel'],
  },
  'channel-closed-early': {
    says: 'a node stops recording a channel before the marker comes',
    detectedBy: ['snapshot-consistency/closing'],
  },
  'channel-never-closed': {
    says: 'a node never stops recording a channel',
    detectedBy: ['snapshot-consistency/complete'],
  },
  'snapshot-misstated': {
    says: 'a client is told another state than was recorded',
    detectedBy: ['snapshot-consistency/told'],
  },
  // Clusters that agree on a log, and share payments.
  'entry-replaced': {
    says: 'a node carries out another payment than its cluster has chosen for that number',
    detectedBy: ['consensus/unchosen'],
  },
  'entries-exchanged': {
    says: 'a node carries out the later of two entries of the log first',
    detectedBy: ['consensus/order'],
  },
  'vote-before-sync': {
    says: 'a node votes before that is on its disk',
    detectedBy: ['durability/unsafe'],
  },
  'share-given-up': {
    says: 'a cluster gives up its share of a payment that the other one carries out',
    detectedBy: ['atomic-commit/split'],
  },
  'lock-ignored': {
    says: 'a node holds an account for a payment while another one holds it',
    detectedBy: ['lock-safety/exclusive'],
  },
  'read-outdated': {
    says: 'a client that asks for the latest balance is told an older one than somebody before',
    detectedBy: ['recency/latest'],
  },
  // Delivery.
  'messages-exchanged': {
    says: 'a node hands the later of two messages to its application first',
    detectedBy: ['causal-delivery/fifo', 'causal-delivery/causal'],
  },
  // The contract of messages and events.
  'reply-to-nothing': { says: 'a reply answers a message that its sender never got', detectedBy: ['protocol/reply'] },
  'field-left-out': {
    says: 'a message or an event lacks a field that its type asks for',
    detectedBy: ['protocol/malformed'],
  },
  'amount-broken': { says: 'a message or an event tells a number as a text', detectedBy: ['protocol/malformed'] },
  'type-unknown': { says: 'a node sends a message of a type of its own', detectedBy: ['protocol/unknown-type'] },
  'message-misdirected': { says: 'a node sends a client what is for nodes only', detectedBy: ['protocol/direction'] },
  'payload-garbled': { says: 'a node sends what is no message', detectedBy: ['protocol/garbled'] },
  'sender-forged': { says: 'a node sends a message in the name of another one', detectedBy: ['protocol/envelope'] },
  'delivery-invented': {
    says: 'a node claims to have consumed what was not delivered yet',
    detectedBy: ['protocol/impossible-seen'],
  },
  'recv-forgotten': {
    says: 'a node that consumes out of order answers a message and does not report that it has consumed it',
    detectedBy: ['protocol/missing-recv'],
  },
  'publication-lost': {
    says: 'something that a node has published gets lost before it is recorded',
    detectedBy: ['protocol/sequence-gap'],
  },
  'node-died': { says: 'a node ends by itself before the run is over', detectedBy: ['protocol/died'] },
  // Progress.
  'operation-unanswered': {
    says: 'a node never answers a client',
    detectedBy: ['progress/unanswered'],
    undetectableWhen: 'a fault was in the way',
  },
  'question-unanswered': {
    says: 'a node does not answer when it is asked for its balances at the end',
    detectedBy: ['progress/silent'],
  },
  'never-at-rest': { says: 'the system does not come to rest', detectedBy: ['progress/unsettled'] },
} as const satisfies Record<string, HistoryMutation>;

export type HistoryMutationName = keyof typeof HISTORY_MUTATIONS;

/** Sections of a spec without which a rule has nothing to say: there it is no business of its checker. */
export const SPEC_SECTION_BY_RULE: Readonly<Record<string, string>> = {
  'money-conservation/credit': 'transit',
  'money-conservation/debit': 'transit',
  'money-conservation/changed-amount': 'transit',
  'replica-agreement/missing-blocks': 'hashChain',
  'replica-agreement/missing-writes': 'writeSets',
};
