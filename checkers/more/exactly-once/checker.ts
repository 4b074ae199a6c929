/**
 * Compares three records of each transfer: the reply that its client got, the postings of the nodes, and the nodes' answers when
 * the harness asks for its outcome at the end. A posting is a local event that reports a change to one account.
 *
 *     the client got          the postings show                             rule
 *     "applied"               nothing at the node that replied              lost (with clusters: nothing at any node)
 *     "applied"               nothing at some replica, in the end           everywhere
 *     a refusal               a change                                      ghost
 *     any reply               two changes to one account at one node        twice
 *     (no request)            a change                                      uninvited
 */

import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { addIfAbsent, appendCompact } from '../../../src/support/collections.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../../base/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings, withCause } from '../../base/findings.js';
import { explainLaggingReplica } from '../../diagnosis/lagging-replica.js';
import { explainFollowerDuplicate, explainLogState } from '../../diagnosis/log-state.js';
import { explainStuckTransaction } from '../../diagnosis/stuck-transaction.js';
import { postingKeyOf, type ReportedPosting, reportedPostingsOf } from '../../evidence/bank/postings.js';
import { isInvolvedNode, mustApplyTransfer } from '../../evidence/bank/transfer-groups.js';
import {
  balanceChangeOf,
  formatTransfer,
  formatTransferRequest,
  formatTransferTerms,
  rejectedAt,
  type TransferRequest,
  transferRequestsOf,
} from '../../evidence/bank/transfer-requests.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { clientRepliesOf, clientResultsOf, isDefiniteErrorReply } from '../../evidence/calls/replies.js';
import { rowsOfKind, txAt } from '../../evidence/events/event-index.js';
import {
  formatIncarnation,
  isAlive,
  liveNodesOf,
  nodeAt,
  runMilestonesOf,
} from '../../evidence/events/incarnations.js';
import { reportingNodes } from '../../evidence/events/omitted-events.js';
import { hasOccurred } from '../../evidence/faults/observed-conditions.js';
import { whyNoFinalState } from '../../evidence/faults/preconditions.js';
import { memberEvidenceOf } from '../../evidence/members/member-order.js';
import { finalReadsOf } from '../../evidence/replicas/final-reads.js';
import { ownershipTimelineOf } from '../../evidence/replicas/ownership.js';
import { checkAppliedByMembers } from './members.js';
import { type AppliedByNode, checkOutcomeReplies } from './outcomes.js';

/**
 * Checks that every acknowledged transfer is applied exactly once on each node that stores its accounts, and that nothing
 * is applied that was rejected or never requested. Works on ledgers, write sets and replicated accounts.
 * O(operations x nodes + postings).
 */
export const exactlyOnce: Checker = {
  name: 'exactly-once',
  says: 'an acknowledged transfer is applied exactly once, and a refused or unrequested transfer is never applied',
  rules: {
    ...safetyRules({
      lost: 'an acknowledged transfer has been applied by the node that acknowledged it',
      twice: 'no node applies a transfer twice, and no later owner of an account applies it again',
      ghost: 'a transfer that was refused or definitely failed is never applied',
      uninvited: 'every applied transfer matches a client request in accounts and amount',
      identity: 'each write has exactly one id, and no two writes share an id',
      outcome: 'the final outcomes that nodes report for a transfer agree with each other and with what was applied',
    }),
    ...livenessRules({
      everywhere: 'once the system settles, every live replica has applied every acknowledged transfer',
    }),
  },
  needs: { decided: 'a transfer with a definite outcome' },
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  const { writeSets, postings, hashChain } = spec;
  if (writeSets === undefined && postings === undefined && hashChain === undefined) {
    const why = `the spec of ${spec.name} does not say which event applies a transfer`;
    return unsupportedFindings(exactlyOnce, why);
  }
  const findings = createFindings(history);
  const appliedByNode = readApplied(findings);
  checkAppliedByOneOwner(findings);
  if (writeSets !== undefined) checkWriteIds(findings);
  const counts = { decided: 0, applied: 0, refused: 0, failed: 0, undecided: 0, answers: 0 };
  for (const request of transferRequestsOf(history).values()) {
    const end = request.applied !== undefined ? 'applied' : request.refused !== undefined ? 'refused' : 'failed';
    counts[end === 'failed' && rejectedAt(request) === undefined ? 'undecided' : end]++;
    checkRequest(findings, appliedByNode, request);
  }
  counts.decided = counts.applied + counts.refused + counts.failed;
  counts.answers = finalReadsOf(history).outcomes.length;
  checkDefiniteErrors(findings, appliedByNode);
  checkRetries(findings, appliedByNode);
  checkOutcomeReplies(findings, appliedByNode);
  const byReports = ['lost', 'twice', 'ghost', 'uninvited', ...(writeSets === undefined ? [] : ['identity'])];
  const isOfMembers = memberEvidenceOf(history) !== undefined;
  const silence = counts.decided === 0 || isOfMembers ? undefined : whyNoReports(history, counts.applied > 0);
  if (silence !== undefined) findings.unjudged([...byReports, 'everywhere'], ...silence);
  (isOfMembers ? checkAppliedByMembers : checkAppliedEverywhere)(findings, appliedByNode);
  const { malformed } = reportedPostingsOf(history);
  const fields = hashChain === undefined ? '"account"' : '"from", "to", "amount"';
  const why = isOfMembers
    ? `event ${malformed} lacks ${fields} or the "tx" of a client's request`
    : `event ${malformed} is not a well-formed ${hashChain === undefined ? 'write' : 'block'}`;
  if (malformed >= 0) findings.unjudged(byReports, 'unsupported', why);
  return findings.done(counts);
}

/**
 * Returns why the nodes' local events do not show what they applied, if that is so. If no transfer was acknowledged,
 * the nodes had nothing to report, so the rules are not exercised rather than unsupported.
 */
function whyNoReports(history: History, anyAcknowledged: boolean): ['unsupported' | 'vacuous', string] | undefined {
  const { all, reporting, malformed } = reportedPostingsOf(history);
  if (!anyAcknowledged && all.length === 0 && malformed < 0 && reportingNodes(history).size > 0)
    return ['vacuous', 'no transfer was acknowledged, and no node reported applying one'];
  const silent = history.header.nodes.filter((node) => !reporting.has(node) && !isIdle(history, node));
  return silent.length === 0 ? undefined : ['unsupported', `${silent.join(', ')} did not report applied transfers`];
}

/** Whether a node had nothing to report: its accounts are unchanged, and no acknowledged transfer involves them. */
function isIdle(history: History, node: string): boolean {
  const dump = finalReadsOf(history).dumps.find((each) => each.node === node);
  const isUntouched = dump?.isComplete === true && [...dump.accounts.values()].every(({ version }) => version === 0);
  return (
    isUntouched &&
    ![...transferRequestsOf(history).values()].some((o) => o.applied !== undefined && isInvolvedNode(history, o, node))
  );
}

/** Reads what each node applied. Reports transfers that were applied twice or do not match a client request. */
function readApplied(findings: FindingsBuilder): AppliedByNode {
  const { history, reportedKeys } = findings;
  const appliedByNode: AppliedByNode = new Map(history.header.nodes.map((node) => [node, new Map()]));
  const requests = transferRequestsOf(history);
  for (const posting of reportedPostingsOf(history).all) {
    const { node, tx, account, change, row, process } = posting;
    const request = requests.get(tx);
    const known = appliedByNode.get(node)!.getOrInsertComputed(tx, () => ({ row, process, parts: [posting] }));
    known.process = process;
    const position = known.parts.findIndex((part) => part.account === account);
    const before = position < 0 ? posting : known.parts[position];
    // A restarted node may report the same change again during recovery.
    const isDuplicate =
      before !== posting && (before.process === process || postingKeyOf(before) !== postingKeyOf(posting));
    if (position < 0) known.parts = appendCompact(known.parts, posting);
    else if (!isDuplicate) known.parts[position] = posting;
    else if (addIfAbsent(reportedKeys, `twice ${tx}`))
      findings.lazyViolation('twice', () =>
        withCause(
          explainFollowerDuplicate(history, posting),
          `${formatIncarnation(history, process)} applied ${request === undefined ? tx : formatTransferTerms(history, request)} twice (events ${before.row} and ${row}).`,
          step(`${node} applies ${tx} as ${formatEntry(history, before)}`, before.row),
          step(`${node} applies ${tx} again as ${formatEntry(history, posting)}`, row),
        ),
      );
    const why = describeMismatch(history, posting, request);
    if (why === undefined || !addIfAbsent(reportedKeys, `uninvited ${tx}`)) continue;
    findings.lazyViolation('uninvited', () => {
      const invoke = request?.row ?? invokeOf(history, tx);
      const mismatch = request === undefined && invoke >= 0 ? 'the client request had no "amount"' : why;
      return [
        `${formatIncarnation(history, process)} changed account ${formatAccount(history, account)} by ${change} for ${tx}, but ${mismatch}.`,
        step(`${request?.client ?? 'the client'} requests ${tx}`, invoke),
        step(`${node} changes account ${formatAccount(history, account)} by ${change}`, row),
      ];
    });
  }
  return appliedByNode;
}

/** The new owner of an account must not apply a transfer that an earlier owner applied. */
function checkAppliedByOneOwner({ history, reportedKeys, lazyViolation }: FindingsBuilder): void {
  const { moves, lastMoveOf, names } = ownershipTimelineOf(history);
  const firsts = new Map<string, ReportedPosting>();
  for (const posting of moves.length === 0 ? [] : reportedPostingsOf(history).all) {
    const { tx, account, group, version } = posting;
    if (lastMoveOf(account) === undefined) continue;
    const first = firsts.getOrInsertComputed(`${tx} ${account}`, () => posting);
    if (first.group === group || first.version === version || !addIfAbsent(reportedKeys, `twice ${tx}`)) continue;
    lazyViolation('twice', () => [
      `${formatTransfer(history, tx)} was applied to account ${formatAccount(history, account)} twice: by ${names[first.group]}, and again by ${names[group]} after the account had moved.`,
      step(`${first.node} applies ${tx} as ${formatEntry(history, first)}`, first.row),
      step(
        `account ${formatAccount(history, account)} moves to ${names[group]}`,
        lastMoveOf(account, posting.row)?.row,
      ),
      step(`${posting.node} applies ${tx} again as ${formatEntry(history, posting)}`, posting.row),
    ]);
  }
}

/** Returns the first client invocation with this transaction id, or -1. */
function invokeOf(history: History, tx: string): number {
  const { invoke, isHarness } = clientOperationsOf(history);
  return invoke.find((row, operation) => !isHarness(operation) && txAt(history, row) === tx) ?? -1;
}

function formatEntry(history: History, { by, seq, account, version, balance }: ReportedPosting): string {
  const name =
    by !== ''
      ? `write ${by}:${seq}`
      : Number.isNaN(seq)
        ? `${Number.isNaN(version) ? 'a change' : `version ${version}`} of account ${formatAccount(history, account)}`
        : `block ${seq}`;
  return Number.isNaN(balance) ? name : `${name} (balance ${balance})`;
}

/** Describes how a posting differs from the client's request. Returns undefined if they match. */
function describeMismatch(
  history: History,
  { row, change, account }: ReportedPosting,
  request: TransferRequest | undefined,
): string | undefined {
  if (request === undefined) return 'no client requested it';
  if (request.row > row) return `the client did not request ${formatTransferTerms(history, request)} until later`;
  const expected = request.account === '' ? request.change : balanceChangeOf(request, account);
  if (expected === change || (expected === undefined && Math.abs(change) === request.amount)) return undefined;
  const where =
    request.to === '' && request.account !== '' ? ` on account ${formatAccount(history, request.account)}` : '';
  return `the client requested ${formatTransferTerms(history, request)}${where}`;
}

/** Write ids and transactions must map one to one, across all local events and replies. */
function checkWriteIds({ history, reportedKeys, lazyViolation }: FindingsBuilder): void {
  const known = new Map<string, { value: string; row: number }>();
  const bind = (key: string, value: string, row: number) => {
    const before = known.getOrInsertComputed(key, () => ({ value, row }));
    if (before.value === value || !addIfAbsent(reportedKeys, `identity ${key}`)) return;
    lazyViolation('identity', () => [
      `${key} is identified as both ${before.value} and ${value}. Write ids and transactions must map one to one.`,
      step(`${nodeAt(history, before.row)} identifies ${key} as ${before.value}`, before.row),
      step(`${nodeAt(history, row)} identifies ${key} as ${value}`, row),
    ]);
  };
  const bindBoth = (name: string, tx: string, row: number) => {
    bind(`write ${name}`, tx, row);
    bind(tx, `write ${name}`, row);
  };
  for (const posting of reportedPostingsOf(history).all) bindBoth(postingKeyOf(posting), posting.tx, posting.row);
  for (const { tx, write, applied } of transferRequestsOf(history).values())
    if (Array.isArray(write)) bindBoth(write.join(':'), tx, applied!);
}

/** Compares the result that a client got with what the nodes applied. */
function checkRequest(findings: FindingsBuilder, appliedByNode: AppliedByNode, request: TransferRequest): void {
  const { history } = findings;
  const { tx, applied, refused, row } = request;
  const denied = rejectedAt(request);
  if (applied !== undefined) return checkAcknowledged(findings, appliedByNode, request, applied);
  const [node, known] = [...appliedByNode].find(([, transactions]) => transactions.has(tx)) ?? [];
  if (denied === undefined || node === undefined) return;
  const outcome = denied === refused ? 'refused' : 'reported as failed';
  const why = history.why(denied);
  findings.lazyViolation('ghost', () =>
    withCause(
      explainLogState(history, tx, { node, row: denied }),
      `${formatTransferRequest(history, request)} was ${outcome}, but ${node} applied it.`,
      step(`${request.client} requests ${tx}`, row),
      step(
        `${request.client} gets ${denied === refused ? 'a refusal' : 'a definite failure'}${why === '' ? '' : `: ${why}`}`,
        denied,
      ),
      step(`${node} applies ${tx}`, known!.get(tx)!.row),
    ),
  );
}

/**
 * A node must apply a transfer before acknowledging it. In a system with clusters, the history does not say which node
 * acknowledged it, so the requirement is only that some node has applied it by the time the system settles.
 */
function checkAcknowledged(
  { history, lazyViolation, unjudged }: FindingsBuilder,
  appliedByNode: AppliedByNode,
  request: TransferRequest,
  applied: number,
): void {
  if (memberEvidenceOf(history) !== undefined) return;
  const { groups, nodes } = history.header;
  const by = groups === undefined ? applied : runMilestonesOf(history).settled;
  const replicas =
    groups === undefined ? [request.appliedAt] : nodes.filter((node) => isInvolvedNode(history, request, node));
  if (!replicas.every((node) => reportedPostingsOf(history).reporting.has(node))) return;
  const reports = (groups === undefined ? replicas : nodes).map(
    (node) => appliedByNode.get(node)?.get(request.tx)?.row ?? Infinity,
  );
  const first = Math.min(...reports);
  const notFinal = groups === undefined ? undefined : whyNoFinalState(history);
  if (notFinal !== undefined && first === Infinity) unjudged('lost', ...notFinal);
  if (notFinal !== undefined || first < by) return;
  const problem = groups === undefined ? `${request.appliedAt} had not applied it` : 'no node applied it';
  lazyViolation('lost', () =>
    withCause(
      explainStuckTransaction(history, request.tx),
      `${formatTransferRequest(history, request)} was acknowledged, but ${problem}.`,
      step(`${request.client} requests ${request.tx}`, request.row),
      step(`${request.client} gets the reply "applied"`, applied),
      first === Infinity
        ? step(`${groups === undefined ? `${request.appliedAt} never` : 'no node ever'} applies ${request.tx}`)
        : step(`${nodeAt(history, first)} applies ${request.tx} (too late)`, first),
    ),
  );
}

/**
 * A definite error guarantees that its request had no effect, even if the client retries. An applied transfer must
 * therefore follow at least one request that was not rejected. The check is skipped if the network duplicates messages,
 * because a copy of a rejected request may have succeeded.
 */
function checkDefiniteErrors({ history, lazyViolation }: FindingsBuilder, appliedByNode: AppliedByNode): void {
  const errors = clientRepliesOf(history).filter((reply) => isDefiniteErrorReply(history, reply));
  if (errors.length === 0 || hasOccurred(history, 'duplication')) return;
  const errorTo = new Map(errors.map(({ request, row }) => [request, row]));
  const rejected = new Set(errors.map(({ request }) => history.tx[request]));
  const isRequest = (row: number) =>
    history.tx[row] >= 0 && rejected.has(history.tx[row]) && history.processes[history.process[row]].role === 'client';
  for (const [key, requests] of Map.groupBy(
    rowsOfKind(history, 'relay', 'send').filter(isRequest),
    (row) => history.tx[row],
  )) {
    const request = errorTo.has(requests[0]) ? transferRequestsOf(history).get(history.txName(key)) : undefined;
    // `checkRequest` already covers a transfer whose final result is a rejection.
    if (request === undefined || (request.applied === undefined && rejectedAt(request) !== undefined)) continue;
    const appliedRow = Math.min(
      ...Array.from(appliedByNode.values(), (known) => known.get(request.tx)?.row ?? Infinity),
    );
    const before = requests.filter((row) => row < appliedRow);
    if (appliedRow === Infinity || before.length === 0 || !before.every((row) => errorTo.has(row))) continue;
    const error = errorTo.get(before.at(-1)!)!;
    lazyViolation('ghost', () => [
      `${nodeAt(history, appliedRow)} applied ${formatTransferRequest(history, request)}, but every earlier request for it got a definite error, which guarantees no effect. The last was error ${history.body(error).code} from ${nodeAt(history, error)}.`,
      step(`${request.client} requests ${request.tx}`, before.at(-1)),
      step(`${nodeAt(history, error)} replies with a definite error`, error),
      step(`${nodeAt(history, appliedRow)} applies ${request.tx}`, appliedRow),
    ]);
  }
}

/** A node must not refuse a retry of a transfer that it has already applied. */
function checkRetries({ history, reportedKeys, lazyViolation }: FindingsBuilder, appliedByNode: AppliedByNode): void {
  const { args, client, invoke } = clientOperationsOf(history);
  for (const { operation, row, node, result } of clientResultsOf(history)) {
    const request =
      result.result === 'refused' ? transferRequestsOf(history).get(String(args(operation).tx)) : undefined;
    // `checkRequest` already covers a refused transfer that was never acknowledged.
    if (request?.applied === undefined) continue;
    // With clusters, the history does not say which node replied, so an earlier acknowledgment binds all nodes.
    const isGrouped = history.header.groups !== undefined;
    const known = isGrouped ? { row: request.applied, process: -1 } : appliedByNode.get(node)?.get(request.tx);
    if (known === undefined || known.row > invoke[operation]) continue;
    // A restarted node may not have relearned the transfer yet.
    const mustRemember =
      isGrouped || (history.processes[known.process].life === 1 && isAlive(history, known.process, row));
    if (!mustRemember || !addIfAbsent(reportedKeys, `denied ${request.tx}`)) continue;
    const why = isGrouped ? 'the transfer had already been acknowledged' : 'it had already applied the transfer';
    lazyViolation('ghost', () => [
      `${node || 'a node'} refused a retry of ${formatTransferRequest(history, request)}, but ${why}.`,
      step(isGrouped ? `${request.client} gets the reply "applied"` : `${node} applies ${request.tx}`, known.row),
      step(`${client(operation)} retries ${request.tx}`, invoke[operation]),
      step(`${client(operation)} gets a refusal`, row),
    ]);
  }
}

/** Once the system has settled, every live node must have applied every acknowledged transfer on its accounts. */
function checkAppliedEverywhere(findings: FindingsBuilder, appliedByNode: AppliedByNode): void {
  const { history } = findings;
  const reason = whyNoFinalState(history);
  if (reason !== undefined) return findings.unjudged('everywhere', ...reason);
  // A transfer that no node applied is already reported as `lost`.
  const somewhere = new Set([...appliedByNode.values()].flatMap((known) => [...known.keys()]));
  const acknowledged = [...transferRequestsOf(history).values()].filter(
    ({ applied, tx }) => applied !== undefined && somewhere.has(tx),
  );
  for (const node of liveNodesOf(history)) {
    if (!reportedPostingsOf(history).reporting.has(node)) continue;
    const [first, ...others] = acknowledged.filter(
      (request) => !appliedByNode.get(node)?.has(request.tx) && mustApplyTransfer(history, request, node),
    );
    if (first === undefined) continue;
    const more =
      others.length === 0
        ? ''
        : ` ${node} is also missing ${pluralize(others.length, 'other acknowledged operation')}.`;
    findings.lazyViolation('everywhere', () =>
      withCause(
        explainLaggingReplica(history, node, first.tx),
        `${formatTransferRequest(history, first)} was acknowledged, but ${node} never applied it.${more}`,
        step(`${first.client} gets the reply "applied"`, first.applied),
        step(`the system settles without ${node} applying ${first.tx}`, runMilestonesOf(history).settled),
      ),
    );
  }
}
