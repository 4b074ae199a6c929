import { type FindingsBuilder, step } from '../../base/findings.js';
import { reportedPostingsOf } from '../../evidence/bank/postings.js';
import { isInvolvedNode } from '../../evidence/bank/transfer-groups.js';
import { formatTransferRequest, transferRequestsOf } from '../../evidence/bank/transfer-requests.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import { hasOccurred } from '../../evidence/faults/observed-conditions.js';
import { whyNoFinalState } from '../../evidence/faults/preconditions.js';
import { warnStillActive } from '../../evidence/members/member-order.js';
import type { AppliedByNode } from './outcomes.js';

/**
 * The rules `lost` and `everywhere` for members. An adapter's reply is not in its member's program order, and may come from
 * another member, so only the end of the run shows that a transfer was never applied.
 */
export function checkAppliedByMembers(findings: FindingsBuilder, appliedByNode: AppliedByNode): void {
  const { history, unjudged, lazyViolation } = findings;
  const { groups, spec } = history.header;
  const { reporting, malformed } = reportedPostingsOf(history);
  const acknowledged = [...transferRequestsOf(history).values()].filter(({ applied }) => applied !== undefined);
  if (malformed >= 0) return;
  if (reporting.size === 0 && acknowledged.length > 0)
    return unjudged(
      ['lost', 'twice', 'ghost', 'uninvited', 'everywhere'],
      'unsupported',
      'no member reported a posting',
    );
  // A member that recovers or installs a snapshot need not report each transfer in it. Some report only their own.
  const isShared = (tx: string) => [...appliedByNode.values()].filter((applied) => applied.has(tx)).length > 1;
  const mustAllReport =
    acknowledged.some(({ tx }) => isShared(tx)) &&
    !hasOccurred(history, 'crashes', 'loss') &&
    (groups !== undefined || !spec.members?.shards);
  if (!mustAllReport)
    unjudged(
      'everywhere',
      'precondition',
      'a member may have a transfer that it did not report, or belong to another shard',
    );
  const notFinal = whyNoFinalState(history);
  const { settled } = runMilestonesOf(history);
  const lagging = new Set<string>();
  for (const request of acknowledged) {
    const { tx } = request;
    const replicas = [...reporting].filter((node) => isInvolvedNode(history, request, node));
    const missing = replicas.filter((node) => !appliedByNode.get(node)!.has(tx));
    const rule = missing.length === replicas.length ? 'lost' : 'everywhere';
    if (rule === 'everywhere' && (!mustAllReport || missing.every((node) => lagging.has(node)))) continue;
    const what = `${formatTransferRequest(history, request)} was acknowledged, but ${rule === 'lost' ? 'no member' : `${missing[0]} never`} applied it`;
    for (const node of rule === 'lost' ? [] : missing) lagging.add(node);
    const impatience = warnStillActive(
      history,
      settled,
      `${tx} was not applied ${rule === 'lost' ? 'yet' : 'everywhere'}`,
    );
    if (notFinal !== undefined) unjudged(rule, ...notFinal);
    else if (replicas.length === 0)
      unjudged(rule, 'unsupported', `no member that holds the accounts of ${tx} reported a posting`);
    else if (impatience === undefined)
      lazyViolation(rule, () => [
        `${what}.`,
        step(`${request.client} gets the reply "applied"`, request.applied),
        step('the system settles', settled),
      ]);
    else unjudged(rule, 'incomplete-history', impatience, 'unfinished');
  }
}
