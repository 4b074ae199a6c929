import type { History } from '../../src/history/history.js';
import { type Explanation, step } from '../base/findings.js';
import {
  commitActionStep,
  crossClusterTransactionsOf,
  firstCommitAction,
} from '../evidence/protocols/two-phase-commit.js';
import { finalReadsOf } from '../evidence/replicas/final-reads.js';

/**
 * Explains locks that are still held because the coordinating client never sent a decision. Also names a node that
 * claims to know the outcome anyway.
 */
export function explainUndecided(history: History, tx: string): Explanation | undefined {
  const transaction = crossClusterTransactionsOf(history).get(tx);
  const prepare = transaction && firstCommitAction(transaction, 'prepare', -1);
  if (prepare === undefined || (firstCommitAction(transaction!, 'commit') ?? firstCommitAction(transaction!, 'abort')))
    return undefined;
  const claim = finalReadsOf(history).outcomes.find((one) => one.tx === tx && one.outcome !== 'unknown');
  const claimNote =
    claim === undefined
      ? ''
      : `, yet ${claim.node} reports at the end that ${tx} was ${claim.outcome === 'applied' ? '' : 'never '}applied`;
  return [
    `coordinator ${prepare.node} never sent a decision${claimNote}`,
    commitActionStep(prepare),
    step(claim ? `${claim.node} replies "${claim.outcome}" to the final outcome query` : '', claim?.row),
  ];
}
