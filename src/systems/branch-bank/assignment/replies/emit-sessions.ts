import type { BranchHistoryBuilder } from '../history-builder.js';
import type { CustomerRequest, CustomerSessions } from './customer-request.js';
import {
  type BranchVersionVector,
  findBranchExecution,
  isCoveredByVector,
  type ServedRequest,
} from './execution-search.js';
import { findImpossibleAcrossSessions, findImpossibleInSession, type ImpossibleReply } from './impossible-reply.js';

/**
 * Tells of several customers, who may have come one after the other or at the same time. If an execution explains all answers, it is
 * told; else what leads to the first answer that cannot be, so that it is found wrong.
 */
export function emitConcurrentSessions(input: CustomerSessions, history: BranchHistoryBuilder): void {
  const inSession = findImpossibleInSession(input);
  const execution = inSession === undefined ? findBranchExecution(input) : 'none';
  if (typeof execution !== 'string') return emitExecution(execution, history);
  const impossible = inSession ?? (execution === 'none' ? findImpossibleAcrossSessions(input) : undefined);
  if (impossible === undefined) emitUndecided(input, history);
  else emitImpossibleReply(impossible, history);
}

/** A request as it was answered; one of which no answer is told may have been carried out or not. */
export function emitCustomerRequest(
  request: CustomerRequest,
  result: ServedRequest['result'] | undefined,
  history: BranchHistoryBuilder,
  extra: { possible?: readonly number[] } = {},
): void {
  const { customer, interface: name, at, change, tx, balance, hasReply: isAnswered, line } = request;
  const isQuery = name === 'query';
  const lineField = line === undefined ? {} : { line };
  history.invoke(customer, { do: name, at, ...(!isQuery && { amount: Math.abs(change), change, tx }), ...lineField });
  if (!isAnswered || result === undefined) history.abandon(customer, 'no answer to it is told');
  else if (!isQuery) history.complete(customer, { result, tx, ...lineField });
  else
    history.complete(customer, { result: 'read', ...(balance !== undefined && { balance }), ...extra, ...lineField });
}

/** The bank comes to rest wherever all that follows knows all that came before. */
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
  const why =
    'there are too many orders in which the customers may have been served to say whether one explains the output';
  history.invoke(customer, { do: 'query', at });
  history.complete(customer, { result: 'read', undecided: why });
}
