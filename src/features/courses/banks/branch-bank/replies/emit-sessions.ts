import type { BranchHistoryBuilder } from '../history-builder.js';
import type { CustomerRequest, CustomerSessions } from './customer-request.js';
import {
  type BranchVersionVector,
  findBranchExecution,
  isCoveredByVector,
  replayLikelyOrders,
  type ServedRequest,
} from './execution-search.js';
import { findImpossibleAcrossSessions, findImpossibleInSession, type ImpossibleReply } from './impossible-reply.js';

/**
 * Emits the sessions of several customers, which may have run sequentially or concurrently. If some execution explains
 * all replies, emits that execution. Otherwise emits the events that lead to the first impossible reply, so that the
 * checkers report it.
 */
export function emitConcurrentSessions(input: CustomerSessions, history: BranchHistoryBuilder): void {
  const likely = replayLikelyOrders(input);
  if (likely !== undefined) return emitExecution(likely, history);
  const inSession = findImpossibleInSession(input);
  const execution = inSession === undefined ? findBranchExecution(input) : 'none';
  if (typeof execution !== 'string') return emitExecution(execution, history);
  const impossible = inSession ?? (execution === 'none' ? findImpossibleAcrossSessions(input) : undefined);
  if (impossible === undefined) emitUndecided(input, history);
  else emitImpossibleReply(impossible, history);
}

/** Emits a request and its reply. A request without a reply may or may not have been applied. */
export function emitCustomerRequest(
  request: CustomerRequest,
  result: ServedRequest['result'] | undefined,
  history: BranchHistoryBuilder,
  extra: { possible?: readonly number[] } = {},
): void {
  const { customer, interface: name, at, change, tx, balance, hasReply, line } = request;
  const isQuery = name === 'query';
  const lineField = line === undefined ? {} : { line };
  history.invoke(customer, { do: name, at, ...(!isQuery && { amount: Math.abs(change), change, tx }), ...lineField });
  if (!hasReply || result === undefined) history.abandon(customer, 'the output has no reply to it');
  else if (!isQuery) history.complete(customer, { result, tx, ...lineField });
  else
    history.complete(customer, { result: 'read', ...(balance !== undefined && { balance }), ...extra, ...lineField });
}

/** Emits an execution. Marks the system as settled wherever every later request sees all earlier writes. */
function emitExecution(served: readonly ServedRequest[], history: BranchHistoryBuilder): void {
  const visibleToAllLater: BranchVersionVector[] = [];
  for (const { visible } of served.toReversed()) {
    const next = visibleToAllLater.at(-1) ?? visible;
    visibleToAllLater.push(visible.map((count, branch) => Math.min(count, next[branch]!)));
  }
  visibleToAllLater.reverse();
  const writeCounts = served[0]?.visible.map(() => 0) ?? [];
  for (const [index, { request, result }] of served.entries()) {
    if (isCoveredByVector(writeCounts, visibleToAllLater[index]!)) history.settle();
    emitCustomerRequest(request, result, history);
    if (result === 'applied') writeCounts[request.branch]!++;
  }
  history.settle();
}

function emitImpossibleReply(impossible: ImpossibleReply, history: BranchHistoryBuilder): void {
  const { request: culprit } = impossible;
  if ('served' in impossible) {
    const { visible } = impossible.served.at(-1)!;
    const isVisible = ({ request, result, visible: before }: ServedRequest) =>
      isCoveredByVector(
        result === 'applied' ? before.with(request.branch, before[request.branch]! + 1) : before,
        visible,
      );
    for (const { request, result } of impossible.served.slice(0, -1).filter(isVisible))
      if (request.hasReply || result === 'applied')
        emitCustomerRequest({ ...request, hasReply: true }, result, history);
    history.settle();
  } else {
    for (const request of impossible.others) emitCustomerRequest(request, undefined, history);
    for (const request of impossible.before) {
      emitCustomerRequest(request, resultOf(request), history);
      history.settle();
    }
  }
  emitCustomerRequest(
    culprit,
    resultOf(culprit),
    history,
    'possible' in impossible ? { possible: impossible.possible } : {},
  );
}

function resultOf({ interface: name, result }: CustomerRequest): ServedRequest['result'] | undefined {
  return name === 'query' ? 'read' : name === 'deposit' ? 'applied' : result;
}

function emitUndecided({ sessions }: CustomerSessions, history: BranchHistoryBuilder): void {
  const { customer, at } = sessions.flat()[0]!;
  const why = 'there are too many possible orders of the requests to decide whether one explains the output';
  history.invoke(customer, { do: 'query', at });
  history.complete(customer, { result: 'read', undecided: why });
}
