import { type FindingsBuilder, step } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { formatTransferRequest, transferRequestsOf } from '../../evidence/bank/transfer-requests.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import {
  type CrossClusterTransaction,
  commitActionStep,
  firstCommitAction,
} from '../../evidence/protocols/two-phase-commit.js';

const TERMS = ['from', 'to', 'amount'];

/** Client invocations by transaction. Excludes the harness's final outcome queries, which also name a transaction. */
const invokesByTx = oncePerHistory((history) => {
  const { invoke, isHarness } = clientOperationsOf(history);
  return Map.groupBy(
    invoke.filter((_, operation) => !isHarness(operation)),
    (row) => history.tx[row],
  );
});

/** A prepare message must match the client's request. Participants trust it, so a mismatch is the coordinator's bug. */
export function checkPrepareTerms({ history, violation }: FindingsBuilder, transaction: CrossClusterTransaction): void {
  const { tx, actions } = transaction;
  const request = transferRequestsOf(history).get(tx);
  const clientPrepare = firstCommitAction(transaction, 'prepare', -1);
  if (request === undefined && clientPrepare !== undefined) {
    const summary = `${clientPrepare.node} asked ${clientPrepare.to} to prepare ${tx}, but no client operation has that transaction id.`;
    return violation('terms', summary, commitActionStep(clientPrepare));
  }
  if (request === undefined) return;
  for (const action of actions.filter(({ kind }) => kind === 'prepare')) {
    const body = history.body(action.row);
    const prepared = (body.command ?? body) as Record<string, unknown>;
    const differenceTo = (invoke: number) => {
      const requested = history.body(invoke);
      return TERMS.find(
        (term) =>
          prepared[term] !== undefined && requested[term] !== undefined && `${prepared[term]}` !== `${requested[term]}`,
      );
    };
    const term = differenceTo(request.row);
    // A client may reuse a transaction id with different terms, so any of its invocations may match.
    const matchesInvocation = (invoke: number) => differenceTo(invoke) === undefined;
    if (term === undefined || invokesByTx(history).get(history.tx[request.row])!.some(matchesInvocation)) continue;
    const summary = `${action.node} asked ${action.to} to prepare ${tx} with "${term}" set to ${prepared[term]}, but the client requested ${formatTransferRequest(history, request)}.`;
    return violation('terms', summary, step(`${request.client} requests ${tx}`, request.row), commitActionStep(action));
  }
}

/** A coordinating client may report a transaction as applied only if it sends a commit decision. */
export function checkCoordinatorResult(
  { history, violation }: FindingsBuilder,
  transaction: CrossClusterTransaction,
): void {
  const { tx } = transaction;
  const prepare = firstCommitAction(transaction, 'prepare', -1);
  const abort = firstCommitAction(transaction, 'abort', -1);
  const applied = transferRequestsOf(history).get(tx)?.applied;
  if (prepare === undefined || applied === undefined || firstCommitAction(transaction, 'commit')) return;
  if (abort === undefined && runMilestonesOf(history).done < 0) return;
  const conflict = abort === undefined ? 'never sent a commit decision' : `sent an abort to ${abort.to}`;
  const summary = `coordinator ${prepare.node} reported ${tx} as applied, but it ${conflict}.`;
  violation(
    'decision',
    summary,
    commitActionStep(abort ?? prepare),
    step(`${prepare.node} reports ${tx} as applied`, applied),
  );
}
