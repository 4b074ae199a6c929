import type { History } from '../../src/history/history.js';
import { type Checker, checkByMethods, type Findings, type Method, safetyRules } from '../base/checker.js';
import { unsupportedFindings } from '../base/findings.js';
import { checkLedgerCausality } from '../engines/bank/causality/check.js';
import { checkStore, isStoreHistory } from '../engines/stores/check.js';
import { isOpenBank } from '../evidence/calls/open-bank.js';
import { checkDeliveryOrder } from './delivery-order.js';

/** The methods of `causal-order`. `causal-delivery` has only the last, for any declared order. */
const METHODS: readonly Method[] = [
  {
    evidence: 'reads and writes of a store',
    applies: (history) => !hasDeliveryOrder(history) && isStoreHistory(history),
    check: (history) => checkStore(history, causalOrder),
  },
  {
    evidence: "balances in a ledger's replies",
    applies: (history) => !hasDeliveryOrder(history) && isOpenBank(history.header),
    check: (history) => checkLedgerCausality(history, 'causal-order'),
  },
  {
    evidence: 'deliveries of messages, in a system that declares causal order',
    applies: ({ header }) => header.spec.delivery?.order === 'causal',
    check: (history) => checkDeliveryOrder(history, causalDelivery),
  },
];

/**
 * Checks the order in which messages are delivered to the application: FIFO, causal or total order (Birman and Joseph
 * 1987; Schiper, Eggli and Sandoz 1989). A node must also not skip a message that was sent to it, or deliver one
 * that no node has sent.
 */
export const causalDelivery: Checker = {
  name: 'causal-delivery',
  says: 'each node delivers messages in the order that the spec requires: FIFO, causal or total',
  rules: safetyRules({
    fifo: 'messages from one node to another are delivered in the order they were sent, and none that arrives is skipped',
    causal: 'a node delivers a message only after those to it on which that causally depends',
    total: 'all nodes deliver messages in the same order, without gaps',
    duplicate: "no message is delivered to a node's application twice",
    unsent: 'a node delivers only messages that some node has sent',
  }),
  needs: { compared: 'two messages to one node whose order matters' },
  check: (history) =>
    hasDeliveryOrder(history) ? checkDeliveryOrder(history, causalDelivery) : explainMissingOrder(history),
};

/**
 * With a section `delivery`, this is the same check under the name of the property, and cannot pass on a system that
 * declares another order. Without one, it checks causal consistency as clients saw it.
 */
export const causalOrder: Checker = {
  ...causalDelivery,
  name: 'causal-order',
  says: 'no write or message is seen before one that causally precedes it',
  rules: {
    ...causalDelivery.rules,
    ...safetyRules({
      'stale-read': 'a read reflects every write that causally precedes it',
      'write-order': 'a list has its elements in an order that respects causality',
      'unwritten-value': 'a read returns only values that a client has written',
      cycle: 'no read returns a write that causally follows it',
    }),
  },
  methods: METHODS,
  check: checkByMethods(METHODS, explainMissingOrder),
};

function hasDeliveryOrder({ header }: History): boolean {
  return header.spec.delivery !== undefined;
}

function explainMissingOrder({ header }: History): Findings {
  const { delivery, name } = header.spec;
  if (delivery === undefined)
    return unsupportedFindings(causalDelivery, `the spec of ${name} does not define a delivery order`);
  const why = `${name} declares ${delivery.order} order instead of causal order, and causal-delivery checks that`;
  return unsupportedFindings(causalOrder, why);
}
