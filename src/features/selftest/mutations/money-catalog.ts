import type { HistoryMutation } from './mutation.js';

const BALANCE_RULES = ['money-conservation/balance', 'replica-agreement/final-balances'];
const BALANCE_NEVER_READ = 'the node never reports that balance afterwards';
const NODE_REPORTS_NOTHING =
  "it is the node's only balance change, and nodes that report none are not checked, or the node restored its state after the account had moved";

/** The part of the mutation catalog that concerns balances, replies, sessions and transactions. */
export const MONEY_MUTATIONS = {
  // Replicated accounts.
  'booking-forgotten': {
    says: "a node applies a transfer but leaves an account's balance unchanged",
    detectedBy: BALANCE_RULES,
    undetectableWhen: BALANCE_NEVER_READ,
  },
  'booking-doubled': {
    says: "a node applies a transfer but changes an account's balance twice",
    detectedBy: BALANCE_RULES,
    undetectableWhen: BALANCE_NEVER_READ,
  },
  'booking-altered': {
    says: "a node applies a transfer but changes an account's balance by the wrong amount",
    detectedBy: BALANCE_RULES,
    undetectableWhen: BALANCE_NEVER_READ,
  },
  'booking-misplaced': {
    says: 'a node applies a transfer but credits the wrong account',
    detectedBy: BALANCE_RULES,
    undetectableWhen: BALANCE_NEVER_READ,
  },
  'end-misstated': { says: 'a node returns a final balance that is off by 1', detectedBy: BALANCE_RULES },
  'posting-forgotten': {
    says: 'a node never applies a transfer that the other nodes applied',
    detectedBy: ['replica-agreement/missing-blocks', 'replica-agreement/missing-writes', 'exactly-once/everywhere'],
    undetectableWhen: NODE_REPORTS_NOTHING,
  },
  'posting-doubled': {
    says: 'a node applies one of its own writes twice',
    detectedBy: ['exactly-once/twice', 'money-conservation/balance'],
  },
  'message-doubled': {
    says: 'a node applies a write received from another node twice',
    detectedBy: ['exactly-once/twice', 'money-conservation/balance', 'causal-delivery/duplicate'],
  },
  'transfer-repeated': {
    says: 'all nodes apply a transfer a second time, in a new block',
    detectedBy: ['exactly-once/twice'],
  },
  'terms-altered': {
    says: 'all nodes apply a transfer with a different amount than the client requested',
    detectedBy: ['exactly-once/uninvited'],
  },
  'payee-replaced': {
    says: 'all nodes credit a different account than the client requested',
    detectedBy: ['exactly-once/uninvited'],
  },
  'posting-unreported': {
    says: 'a node applies a transfer but does not report it',
    detectedBy: ['exactly-once/everywhere', 'money-conservation/credit', 'money-conservation/debit'],
    undetectableWhen: NODE_REPORTS_NOTHING,
  },
  'write-renamed': {
    says: 'a node applies a write under a different id than the other nodes',
    detectedBy: ['exactly-once/identity'],
  },
  'amount-negative': {
    says: 'a transfer with a negative amount is requested and applied',
    detectedBy: ['money-conservation/impossible-transfer'],
  },
  // Money in transit.
  'credit-forgotten': {
    says: 'a node receives money but never credits it',
    detectedBy: ['money-conservation/credit'],
    undetectableWhen: 'the node does not report consuming the message',
  },
  'credit-doubled': { says: 'a node credits one incoming transfer twice', detectedBy: ['money-conservation/credit'] },
  'credit-altered': {
    says: 'a node credits a different amount than it received',
    detectedBy: ['money-conservation/changed-amount'],
  },
  'debit-forgotten': { says: 'a node sends money but never debits it', detectedBy: ['money-conservation/debit'] },
  'debit-doubled': { says: 'a node debits one outgoing transfer twice', detectedBy: ['money-conservation/debit'] },
  'transfer-unsent': { says: 'a node debits money but never sends it', detectedBy: ['money-conservation/debit'] },
  'transfer-altered': {
    says: 'the amount that is debited, sent and credited differs from the requested amount',
    detectedBy: ['money-conservation/changed-amount'],
  },
  // Replies to clients.
  'read-misstated': {
    says: 'a read returns a balance that is off by 1',
    detectedBy: ['money-conservation/balance'],
  },
  'result-misstated': {
    says: 'a transfer is acknowledged with a balance that is off by 1',
    detectedBy: ['money-conservation/balance'],
  },
  'covered-refused': {
    says: 'a transfer is refused although the balance exactly covers it',
    detectedBy: ['money-conservation/refusal'],
  },
  'uncovered-applied': {
    says: 'a transfer overdraws its account by 1',
    detectedBy: ['money-conservation/overdraft'],
  },
  'refused-told-done': {
    says: 'a refused transfer is reported to the client as applied',
    detectedBy: ['exactly-once/lost', 'money-conservation/debit'],
  },
  'done-told-refused': {
    says: 'an applied transfer is reported to the client as refused',
    detectedBy: ['exactly-once/ghost', 'money-conservation/refusal'],
  },
  'done-told-failed': {
    says: 'an applied transfer is reported to the client as definitely failed',
    detectedBy: ['exactly-once/ghost'],
  },
  'answer-reversed': {
    says: 'a node refuses a retry of a transfer that it has applied',
    detectedBy: ['exactly-once/ghost', 'money-conservation/refusal'],
  },
  'answer-contradicted': {
    says: 'a node sends two contradictory replies to one request',
    detectedBy: ['protocol/contradiction'],
  },
  'outcome-reversed': {
    says: "a node's reply to a final outcome query is the opposite of what it did",
    detectedBy: ['exactly-once/outcome'],
    undetectableWhen: 'the node reports no local events, so nothing contradicts its reply',
  },
  // Sessions.
  'own-write-unread': {
    says: "a read is missing the client's own last write",
    detectedBy: ['read-your-writes/stale-read'],
  },
  'refusal-outdated': {
    says: "a transfer is refused based on a state that is missing the client's own last write",
    detectedBy: ['read-your-writes/stale-refusal'],
  },
  'read-goes-back': {
    says: 'a read is missing a write that the client had already observed',
    detectedBy: ['monotonic-reads/went-back'],
  },
  'earlier-write-missing': {
    says: "a read includes a client's write but not that client's previous write",
    detectedBy: ['monotonic-writes/elsewhere'],
  },
  'earlier-read-missing': {
    says: "a read includes a client's write but not a write that the client had observed before it",
    detectedBy: ['writes-follow-reads/elsewhere'],
  },
  'write-out-of-order': {
    says: "a client's write is applied to a state that is missing its previous write",
    detectedBy: ['monotonic-writes/order'],
  },
  'write-before-read': {
    says: "a client's write is applied to a state that is missing a write it had observed",
    detectedBy: ['writes-follow-reads/order'],
  },
  // Transactions.
  'update-lost': {
    says: 'two transfers overwrite the same version of an account',
    detectedBy: ['serializability/lost-update'],
  },
  'version-invented': {
    says: 'a read returns an account version that no transfer created',
    detectedBy: ['serializability/thin-air'],
    undetectableWhen: 'a transfer with an unknown outcome may have created that version',
  },
  'value-invented': {
    says: 'a transaction reads a value that was never written',
    detectedBy: ['serializability/thin-air'],
  },
  'element-repeated': {
    says: 'a transaction reads a list that contains an element twice',
    detectedBy: ['serializability/duplicate-elements'],
  },
  'element-skipped': {
    says: 'a transaction reads a list that skips an element but includes the next one',
    detectedBy: ['serializability/incompatible-order'],
    undetectableWhen: 'no other read includes both elements',
  },
} as const satisfies Record<string, HistoryMutation>;
