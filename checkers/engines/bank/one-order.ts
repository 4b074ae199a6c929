import { BANK_LEVELS, declaredLevelOf } from '../../../src/history/bank-consistency.js';
import type { History } from '../../../src/history/history.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { openBankOf } from '../../evidence/bank/calls.js';
import { clientRepliesOf } from '../../evidence/calls/replies.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { matchAnyPrefix } from './prefixes.js';

/** Whether the bank's level says that transfers take effect in one order, and that reads return its prefixes. */
export function claimsOneOrder({ header }: History): boolean {
  const level = declaredLevelOf(header);
  return level !== undefined && BANK_LEVELS[level].hasOneOrder;
}

/**
 * Without a level, the run may suggest such an order. That can leave a check undecided, but never proves a violation: a replica
 * that has a client's own transfer, and lacks an equal one of another client, looks just like a stale one.
 */
export function mayHaveOneOrder(history: History): boolean {
  return declaredLevelOf(history.header) === undefined ? suggestsOneOrder(history) : claimsOneOrder(history);
}

/** Whether every result fits some prefix, however old, and the nodes do not accept transfers independently. */
export const suggestsOneOrder = oncePerHistory((history): boolean => {
  if (hasIndependentNodes(history)) return false;
  const match = matchAnyPrefix(history);
  return openBankOf(history).observations.every((call) => match(call).is !== 'none');
});

/** Whether several nodes acknowledged a transfer without hearing from another node after its request. */
export const hasIndependentNodes = oncePerHistory((history): boolean => {
  const { process, processes, ref } = history;
  const deliveries = [...rowsOfKind(history, 'relay', 'deliver')].filter((row) => ref[row] >= 0);
  const deliveredAt = new Map(deliveries.toReversed().map((row) => [ref[row], row]));
  const fromPeers = deliveries.filter((row) => processes[process[ref[row]]].role === 'node');
  const byReceiver = Map.groupBy(fromPeers, (row) => process[row]);
  const applied = new Set(
    openBankOf(history).transfers.flatMap(({ is, operation }) => (is === 'applied' ? operation : [])),
  );
  const nodes = new Set<string>();
  for (const { operation, request, row, node } of clientRepliesOf(history)) {
    if (!applied.has(operation) || history.types[history.type[row]] === 'error') continue;
    const heard = byReceiver.get(process[row]) ?? [];
    if (firstAbove(heard, deliveredAt.get(request) ?? request) === firstAbove(heard, row)) nodes.add(node);
  }
  return nodes.size > 1;
});
