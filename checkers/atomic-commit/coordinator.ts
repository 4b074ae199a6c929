import type { History } from '../../src/history/history.js';
import { groupByKey } from '../analysis/collections.js';
import { finalReadsOf } from '../analysis/final-reads.js';
import { runMilestonesOf } from '../analysis/incarnations.js';
import { oncePerHistory } from '../analysis/once-per-history.js';
import { clientOperationsOf } from '../analysis/operations.js';
import { formatTransferRequest, transferRequestsOf } from '../analysis/transfer-requests.js';
import { type Explanation, type FindingsBuilder, step } from '../core/findings.js';
import {
  type CrossClusterTransaction,
  commitActionStep,
  crossClusterTransactionsOf,
  firstCommitAction,
} from './two-phase-commit.js';

const TERMS = ['from', 'to', 'amount'];

/** The harness names a transaction, too, when it asks what became of it. */
const invokesByTx = oncePerHistory((history) => {
  const { invoke, isHarness } = clientOperationsOf(history);
  return groupByKey(
    invoke.filter((_, operation) => !isHarness(operation)),
    (row) => history.tx[row],
  );
});

/** Participants do what they are asked. Whoever asks them for something else than the client wanted is to blame for it. */
export function checkPrepareTerms({ history, violation }: FindingsBuilder, transaction: CrossClusterTransaction): void {
  const { tx, actions } = transaction;
  const request = transferRequestsOf(history).get(tx);
  const clientPrepare = firstCommitAction(transaction, 'prepare', -1);
  if (request === undefined && clientPrepare !== undefined) {
    const summary = `${clientPrepare.node} asked ${clientPrepare.to} to prepare ${tx}, which is the name of no operation that it was given`;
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
    // A client may ask again under the same name for something else.
    const matchesInvocation = (invoke: number) => differenceTo(invoke) === undefined;
    if (term === undefined || invokesByTx(history).get(history.tx[request.row])!.some(matchesInvocation)) continue;
    const summary = `${action.node} asked ${action.to} to prepare ${tx} with "${term}" ${prepared[term]}, but it is ${formatTransferRequest(request)}`;
    return violation('terms', summary, step('what was wanted', request.row), commitActionStep(action));
  }
}

/** A client that coordinates calls done only what it has committed. */
export function checkCoordinatorResult(
  { history, violation }: FindingsBuilder,
  transaction: CrossClusterTransaction,
): void {
  const { tx } = transaction;
  const [prepare, abort] = [firstCommitAction(transaction, 'prepare', -1), firstCommitAction(transaction, 'abort', -1)];
  const applied = transferRequestsOf(history).get(tx)?.applied;
  if (prepare === undefined || applied === undefined || firstCommitAction(transaction, 'commit')) return;
  if (abort === undefined && runMilestonesOf(history).done < 0) return;
  const conflict = abort === undefined ? 'never told anybody to commit it' : `told ${abort.to} that it is aborted`;
  const summary = `${prepare.node}, which coordinates ${tx}, reported it as done, but ${conflict}`;
  violation(
    'decision',
    summary,
    commitActionStep(abort ?? prepare),
    step(`${prepare.node} reports it as done`, applied),
  );
}

/** Where a client coordinates and has told no decision, that is why accounts are held; and who claims to know one all the same. */
export function explainUndecided(history: History, tx: string): Explanation | undefined {
  const transaction = crossClusterTransactionsOf(history).get(tx);
  const prepare = transaction && firstCommitAction(transaction, 'prepare', -1);
  if (prepare === undefined || (firstCommitAction(transaction!, 'commit') ?? firstCommitAction(transaction!, 'abort')))
    return undefined;
  const claim = finalReadsOf(history).outcomes.find((one) => one.tx === tx && one.outcome !== 'unknown');
  const claimNote =
    claim === undefined
      ? ''
      : `, and yet ${claim.node} says at the end that it was ${claim.outcome === 'applied' ? '' : 'never '}done`;
  return [
    `${prepare.node}, which coordinates it, never told anybody a decision${claimNote}`,
    commitActionStep(prepare),
    step(claim ? `${claim.node} answers "${claim.outcome}"` : '', claim?.row),
  ];
}
