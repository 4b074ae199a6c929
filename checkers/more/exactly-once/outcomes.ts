import type { History } from '../../../src/history/history.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import { type ReportedPosting, reportedPostingsOf } from '../../evidence/bank/postings.js';
import { mustApplyTransfer } from '../../evidence/bank/transfer-groups.js';
import { type TransferRequest, transferRequestsOf } from '../../evidence/bank/transfer-requests.js';
import { formatIncarnation } from '../../evidence/events/incarnations.js';
import { finalReadsOf, type OutcomeReply } from '../../evidence/replicas/final-reads.js';
import { migrationRequestsOf } from '../../evidence/replicas/migration-requests.js';

/**
 * For each node and transaction: the first event that reports applying it, the process of the latest such event, and
 * the current posting for each account.
 */
export type AppliedByNode = ReadonlyMap<
  string,
  Map<string, { row: number; process: number; parts: ReportedPosting[] }>
>;

/** Replies to the harness's final outcome queries must agree with each other and with what was applied. */
export function checkOutcomeReplies(
  { history, reportedKeys, lazyViolation }: FindingsBuilder,
  appliedByNode: AppliedByNode,
): void {
  const first = new Map<string, OutcomeReply>();
  for (const reply of finalReadsOf(history).outcomes) {
    const { tx, node, outcome, row } = reply;
    if (outcome === 'unknown' || migrationRequestsOf(history).has(tx)) continue;
    const other = first.getOrInsertComputed(tx, () => reply);
    const disagreement: Contradiction | undefined =
      other.outcome === outcome
        ? undefined
        : [
            `${other.node} reported the opposite`,
            step(`${other.node} replies "${other.outcome}" to the final outcome query`, other.row),
          ];
    const contradiction = contradictionTo(history, reply, appliedByNode) ?? disagreement;
    if (contradiction === undefined || !addIfAbsent(reportedKeys, `outcome ${tx}`)) continue;
    const [clause, evidence] = contradiction;
    lazyViolation('outcome', () => [
      `at the end of the run, ${node} reported that ${tx} was ${outcome === 'applied' ? 'applied' : 'never applied'}, but ${clause}.`,
      evidence,
      step(`${node} replies "${outcome}" to the final outcome query`, row),
    ]);
  }
}

type Contradiction = [clause: string, evidence: ViolationStep];

/** Returns the evidence that contradicts a node's final outcome reply, if any. */
function contradictionTo(
  history: History,
  { tx, node, outcome }: OutcomeReply,
  appliedByNode: AppliedByNode,
): Contradiction | undefined {
  const request = transferRequestsOf(history).get(tx);
  if (outcome === 'applied') {
    if (request?.refused !== undefined && request.applied === undefined)
      return ['the transfer was refused', step(`${request.client} gets a refusal`, request.refused)];
    // A later owner of an account may know the outcome without having applied the transfer, but some node must have.
    if (
      request !== undefined &&
      !mustApplyTransfer(history, request, node) &&
      isAppliedNowhere(history, request, appliedByNode)
    )
      return ['no node applied it', step(`no node ever applies ${tx}`)];
    const mustHaveApplied =
      reportedPostingsOf(history).reporting.has(node) &&
      (request === undefined || mustApplyTransfer(history, request, node));
    return mustHaveApplied && !appliedByNode.get(node)?.has(tx)
      ? [`${node} never applied it`, step(`${node} never applies ${tx}`)]
      : undefined;
  }
  if (request?.applied !== undefined)
    return ['the transfer was acknowledged', step(`${request.client} gets the reply "applied"`, request.applied)];
  const report = [...appliedByNode.values()].find((known) => known.has(tx))?.get(tx);
  if (report === undefined) return undefined;
  const applier = formatIncarnation(history, report.process);
  return [`${applier} applied it`, step(`${applier} applies ${tx}`, report.row)];
}

function isAppliedNowhere(history: History, request: TransferRequest, appliedByNode: AppliedByNode): boolean {
  if (migrationRequestsOf(history).size === 0) return false;
  const { reporting } = reportedPostingsOf(history);
  return [...appliedByNode].every(([node, applied]) => reporting.has(node) && !applied.has(request.tx));
}
