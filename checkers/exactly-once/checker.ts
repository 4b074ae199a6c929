import type { History } from '../../src/history/history.js';
import { addIfAbsent, getOrCreate, groupByKey } from '../analysis/collections.js';
import { rowsOfKind, txAt } from '../analysis/event-index.js';
import { finalReadsOf, type OutcomeReply } from '../analysis/final-reads.js';
import { formatIncarnation, isAlive, liveNodesOf, nodeAt, runMilestonesOf } from '../analysis/incarnations.js';
import { reportingNodes } from '../analysis/omitted-events.js';
import { clientOperationsOf } from '../analysis/operations.js';
import { postingKeyOf, type ReportedPosting, reportedPostingsOf } from '../analysis/postings.js';
import { clientRepliesOf, clientResultsOf, isDefiniteErrorReply } from '../analysis/replies.js';
import { isInvolvedNode } from '../analysis/transfer-groups.js';
import {
  balanceChangeOf,
  formatTransferRequest,
  formatTransferTerms,
  rejectedAt,
  type TransferRequest,
  transferRequestsOf,
} from '../analysis/transfer-requests.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../core/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings, withCause } from '../core/findings.js';
import { whyNoFinalState } from '../core/preconditions.js';
import type { ViolationStep } from '../core/verdict.js';
import { explainLaggingReplica } from '../diagnosis/lagging-replica.js';
import { explainFollowerDuplicate, explainLogState } from '../diagnosis/log-state.js';
import { explainStuckTransaction } from '../diagnosis/stuck-transaction.js';

/**
 * Whatever a client was told is done is done once wherever its accounts are held, and nothing else: in ledgers, in sets of
 * writes, in copies of accounts. O(operations x nodes + postings).
 */
export const exactlyOnce: Checker = {
  name: 'exactly-once',
  says: 'a transfer is in the ledger once if its client was told so, never if it was refused, and never uninvited',
  rules: {
    ...safetyRules({
      lost: 'a transfer that the client was told is done is in the ledger of the node that said so',
      twice: 'no transfer is in a ledger twice',
      ghost: 'a transfer that was refused or failed is in no ledger',
      uninvited: 'every transfer in a ledger was asked for by a client, in these very terms',
      identity: 'a write has one name, and no two writes bear the same',
      outcome: 'what nodes say at the end about a transfer agrees with the ledger and among them',
    }),
    ...livenessRules({ everywhere: 'at rest, a transfer that is done is in the ledger of every living node' }),
  },
  needs: { decided: 'a transfer whose client was told how it ended' },
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  const { writeSets, postings, hashChain } = spec;
  if (writeSets === undefined && postings === undefined && hashChain === undefined) {
    const why = `the spec of ${spec.name} does not say which of its events put a transfer in a ledger`;
    return unsupportedFindings(exactlyOnce, why);
  }
  const findings = createFindings(history);
  const appliedByNode = readApplied(findings);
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
  checkFinalOutcomes(findings, appliedByNode);
  const byReports = ['lost', 'twice', 'ghost', 'uninvited', ...(writeSets === undefined ? [] : ['identity'])];
  const silence = counts.decided === 0 ? undefined : whyNoReports(history, counts.applied > 0);
  if (silence !== undefined) findings.unjudged([...byReports, 'everywhere'], ...silence);
  checkAppliedEverywhere(findings, appliedByNode);
  const { malformed } = reportedPostingsOf(history);
  const why = `event ${malformed} does not have the fields of ${hashChain === undefined ? 'an applied write' : 'a block'}`;
  if (malformed >= 0) findings.unjudged(byReports, 'unsupported', why);
  return findings.done(counts);
}

/** Why what nodes report does not say what they hold, if so. Where nothing was done, there is nothing that they could report. */
function whyNoReports(history: History, anyAcknowledged: boolean): ['unsupported' | 'vacuous', string] | undefined {
  const { all, reporting, malformed } = reportedPostingsOf(history);
  if (!anyAcknowledged && all.length === 0 && malformed < 0 && reportingNodes(history).size > 0)
    return ['vacuous', 'no client was told that a transfer was done, and no node reports one'];
  const silent = history.header.nodes.filter((node) => !reporting.has(node) && !isIdle(history, node));
  return silent.length === 0 ? undefined : ['unsupported', `no event tells what ${silent.join(', ')} carried out`];
}

/** Whether nothing has happened to any account of a node, nor should have: it had nothing to report. */
function isIdle(history: History, node: string): boolean {
  const dump = finalReadsOf(history).dumps.find((each) => each.node === node);
  const isUntouched = dump?.isComplete === true && [...dump.accounts.values()].every(({ version }) => version === 0);
  return (
    isUntouched &&
    ![...transferRequestsOf(history).values()].some((o) => o.applied !== undefined && isInvolvedNode(history, o, node))
  );
}

/**
 * By node and transaction: the first report that the node has carried it out, with the process of the last; and of each
 * account the posting that counts.
 */
type AppliedByNode = ReadonlyMap<string, Map<string, { row: number; process: number; parts: ReportedPosting[] }>>;

/** Reads what each node has carried out; tells what it did twice, and what nobody had asked for in these terms. */
function readApplied(findings: FindingsBuilder): AppliedByNode {
  const { history, told } = findings;
  const appliedByNode: AppliedByNode = new Map(history.header.nodes.map((node) => [node, new Map()]));
  const requests = transferRequestsOf(history);
  for (const posting of reportedPostingsOf(history).all) {
    const { node, tx, account, change, row, process } = posting;
    const request = requests.get(tx);
    const known = getOrCreate(appliedByNode.get(node)!, tx, () => ({ row, process, parts: [posting] }));
    known.process = process;
    const position = known.parts.findIndex((part) => part.account === account);
    const before = position < 0 ? posting : known.parts[position];
    // A later life may learn the same again.
    const isDuplicate =
      before !== posting && (before.process === process || postingKeyOf(before) !== postingKeyOf(posting));
    if (!isDuplicate) known.parts[position < 0 ? known.parts.length : position] = posting;
    else if (addIfAbsent(told, `twice ${tx}`))
      findings.tell('twice', () =>
        withCause(
          explainFollowerDuplicate(history, posting),
          `${formatIncarnation(history, process)} applied ${request === undefined ? tx : formatTransferTerms(request)} twice: events ${before.row} and ${row}`,
          step(`applied as ${formatEntry(before)}`, before.row),
          step(`applied again as ${formatEntry(posting)}`, row),
        ),
      );
    const why = describeMismatch(posting, request);
    if (why === undefined || !addIfAbsent(told, `uninvited ${tx}`)) continue;
    findings.tell('uninvited', () => {
      const invoke = request?.row ?? invokeOf(history, tx);
      const mismatch = request === undefined && invoke >= 0 ? 'its client had named no "amount"' : why;
      return [
        `${formatIncarnation(history, process)} changed ${account} by ${change} for ${tx}, but ${mismatch}`,
        step('what the client asked for', invoke),
        step(`${node} applied a change of ${change}`, row),
      ];
    });
  }
  return appliedByNode;
}

/** Row at which a client first asked for anything under this name, or -1. */
function invokeOf(history: History, tx: string): number {
  const { invoke, isHarness } = clientOperationsOf(history);
  return invoke.find((row, operation) => !isHarness(operation) && txAt(history, row) === tx) ?? -1;
}

function formatEntry({ by, seq, account, version, balance }: ReportedPosting): string {
  const name =
    by !== '' ? `write ${by} ${seq}` : Number.isNaN(seq) ? `version ${version} of ${account}` : `block ${seq}`;
  return Number.isNaN(balance) ? name : `${name}: the balance is ${balance}`;
}

/** What is wrong with a change as it was made, compared with what its client had asked for; undefined: nothing. */
function describeMismatch(
  { row, change, account }: ReportedPosting,
  request: TransferRequest | undefined,
): string | undefined {
  if (request === undefined) return 'no client ever asked for it';
  if (request.row > row) return `its client asked for ${formatTransferTerms(request)} only later`;
  const expected = request.account === '' ? request.change : balanceChangeOf(request, account);
  if (expected === change || (expected === undefined && Math.abs(change) === request.amount)) return undefined;
  const where = request.to === '' && request.account !== '' ? ` in ${request.account}` : '';
  return `its client had asked for ${formatTransferTerms(request)}${where}`;
}

/** One write has one name and one name has one write, whoever speaks of them. */
function checkWriteIds({ history, told, tell }: FindingsBuilder): void {
  const known = new Map<string, { is: string; row: number }>();
  const bind = (one: string, is: string, row: number) => {
    const before = getOrCreate(known, one, () => ({ is, row }));
    if (before.is === is || !addIfAbsent(told, `identity ${one}`)) return;
    tell('identity', () => [
      `${one} is both ${before.is} and ${is}`,
      step(`here it is ${before.is}`, before.row),
      step(`here it is ${is}`, row),
    ]);
  };
  const bindBoth = (name: string, tx: string, row: number) => {
    bind(`write ${name}`, tx, row);
    bind(tx, `write ${name}`, row);
  };
  for (const posting of reportedPostingsOf(history).all) bindBoth(postingKeyOf(posting), posting.tx, posting.row);
  for (const { tx, write, applied } of transferRequestsOf(history).values())
    if (Array.isArray(write)) bindBoth(write.join(' '), tx, applied!);
}

/** What a client was told, against what nodes hold of it. */
function checkRequest(findings: FindingsBuilder, appliedByNode: AppliedByNode, request: TransferRequest): void {
  const { history } = findings;
  const { tx, applied, refused, row } = request;
  const denied = rejectedAt(request);
  if (applied !== undefined) return checkAcknowledged(findings, appliedByNode, request, applied);
  const [node, known] = [...appliedByNode].find(([, transactions]) => transactions.has(tx)) ?? [];
  if (denied === undefined || node === undefined) return;
  const outcome = denied === refused ? 'had been refused' : 'had failed';
  const why = history.why(denied);
  findings.tell('ghost', () =>
    withCause(
      explainLogState(history, tx, { node, row: denied }),
      `a client was told that ${formatTransferRequest(request)} ${outcome}, but ${node} has applied it`,
      step('the client asked', row),
      step(`and was told that it ${outcome}${why === '' ? '' : `: ${why}`}`, denied),
      step(`${node} applied it`, known!.get(tx)!.row),
    ),
  );
}

/** Whoever says that it is done has done it. Where there are groups, nobody says who that was: at rest, some node has. */
function checkAcknowledged(
  { history, tell }: FindingsBuilder,
  appliedByNode: AppliedByNode,
  request: TransferRequest,
  applied: number,
): void {
  const { groups, nodes } = history.header;
  const by = groups === undefined ? applied : runMilestonesOf(history).settled;
  const replicas =
    groups === undefined ? [request.appliedAt] : nodes.filter((node) => isInvolvedNode(history, request, node));
  if (!replicas.every((node) => reportedPostingsOf(history).reporting.has(node))) return;
  if (groups !== undefined && whyNoFinalState(history) !== undefined) return;
  const reports = (groups === undefined ? replicas : nodes).map(
    (node) => appliedByNode.get(node)?.get(request.tx)?.row ?? Infinity,
  );
  const first = Math.min(...reports);
  if (first < by) return;
  const subject = groups === undefined ? `${request.appliedAt} had not` : 'at the end no node has';
  tell('lost', () =>
    withCause(
      explainStuckTransaction(history, request.tx),
      `a client was told that ${formatTransferRequest(request)} was done, but ${subject} applied it`,
      step('the client asked', request.row),
      step('and was told that it was applied', applied),
      first === Infinity ? step('it never was') : step('it was applied only later', first),
    ),
  );
}

/**
 * A definite error speaks for its request, also where the client asks again: whatever is carried out follows from a request that
 * was not turned away. Where the network repeats messages, a copy may have done what the first one was refused.
 */
function checkDefiniteErrors({ history, tell }: FindingsBuilder, appliedByNode: AppliedByNode): void {
  const errors = clientRepliesOf(history).filter((reply) => isDefiniteErrorReply(history, reply));
  if (errors.length === 0 || history.header.conditions.duplication) return;
  const errorTo = new Map(errors.map(({ request, row }) => [request, row]));
  const isRequest = (row: number) => history.tx[row] >= 0 && history.processes[history.process[row]].role === 'client';
  for (const [key, requests] of groupByKey(
    rowsOfKind(history, 'relay', 'send').filter(isRequest),
    (row) => history.tx[row],
  )) {
    const request = errorTo.has(requests[0]) ? transferRequestsOf(history).get(history.txName(key)) : undefined;
    // What has failed for good is told by its order.
    if (request === undefined || (request.applied === undefined && rejectedAt(request) !== undefined)) continue;
    const appliedRow = Math.min(
      ...Array.from(appliedByNode.values(), (known) => known.get(request.tx)?.row ?? Infinity),
    );
    const before = requests.filter((row) => row < appliedRow);
    if (appliedRow === Infinity || before.length === 0 || !before.every((row) => errorTo.has(row))) continue;
    const error = errorTo.get(before.at(-1)!)!;
    tell('ghost', () => [
      `${nodeAt(history, appliedRow)} applied ${formatTransferRequest(request)}, although all requests for it until then were answered by errors that promise no effect, the last by error ${history.body(error).code} of ${nodeAt(history, error)}`,
      step('the client asked', before.at(-1)),
      step('and was told that this has no effect', error),
      step(`${nodeAt(history, appliedRow)} applied it`, appliedRow),
    ]);
  }
}

/** Asked again for what it has carried out, a node answers as before. */
function checkRetries({ history, told, tell }: FindingsBuilder, appliedByNode: AppliedByNode): void {
  const { args: asked, invoke } = clientOperationsOf(history);
  for (const { operation, row, node, result } of clientResultsOf(history)) {
    const request =
      result.result === 'refused' ? transferRequestsOf(history).get(String(asked(operation).tx)) : undefined;
    // What is refused and done nowhere else is told by its order.
    if (request?.applied === undefined) continue;
    // Where there are groups, nobody says which node it was that answered: what a client was told there binds them all.
    const isGrouped = history.header.groups !== undefined;
    const known = isGrouped ? { row: request.applied, process: -1 } : appliedByNode.get(node)?.get(request.tx);
    if (known === undefined || known.row > invoke[operation]) continue;
    // A later life may have to learn it again.
    const mustRemember =
      isGrouped || (history.processes[known.process].life === 1 && isAlive(history, known.process, row));
    if (!mustRemember || !addIfAbsent(told, `denied ${request.tx}`)) continue;
    const why = isGrouped ? 'its client had been told that it was done' : `${node} has applied it`;
    tell('ghost', () => [
      `asked again, ${node || 'a node'} refused ${formatTransferRequest(request)}, but ${why}`,
      step(why, known.row),
      step('a client asked again', invoke[operation]),
      step('and was told that it had been refused', row),
    ]);
  }
}

/** What nodes say at the end about a transaction agrees with what is held, and among them. */
function checkFinalOutcomes({ history, told, tell }: FindingsBuilder, appliedByNode: AppliedByNode): void {
  const first = new Map<string, OutcomeReply>();
  for (const reply of finalReadsOf(history).outcomes) {
    const { tx, node, outcome, row } = reply;
    if (outcome === 'unknown') continue;
    const other = getOrCreate(first, tx, () => reply);
    const disagreement = other.outcome === outcome ? undefined : step(`${other.node} says the contrary`, other.row);
    const contradiction = contradictionTo(history, reply, appliedByNode) ?? disagreement;
    if (contradiction === undefined || !addIfAbsent(told, `outcome ${tx}`)) continue;
    tell('outcome', () => [
      `at the end ${node} says that ${tx} was ${outcome === 'applied' ? 'done' : 'never done'}, but ${contradiction.why}`,
      contradiction,
      step(`${node} answers "${outcome}"`, row),
    ]);
  }
}

/** What speaks against an answer, if anything. */
function contradictionTo(
  history: History,
  { tx, node, outcome }: OutcomeReply,
  appliedByNode: AppliedByNode,
): ViolationStep | undefined {
  const request = transferRequestsOf(history).get(tx);
  if (outcome === 'applied') {
    if (request?.refused !== undefined && request.applied === undefined)
      return step('its client was told that it was refused', request.refused);
    const mustHaveApplied =
      reportedPostingsOf(history).reporting.has(node) &&
      (request === undefined || isInvolvedNode(history, request, node));
    return mustHaveApplied && !appliedByNode.get(node)?.has(tx) ? step(`${node} never applied it`) : undefined;
  }
  if (request?.applied !== undefined) return step('its client was told that it was done', request.applied);
  const report = [...appliedByNode.values()].find((known) => known.has(tx))?.get(tx);
  return report && step(`${formatIncarnation(history, report.process)} has applied it`, report.row);
}

/** At rest every living node that holds an account has what clients were told is done with it. */
function checkAppliedEverywhere(findings: FindingsBuilder, appliedByNode: AppliedByNode): void {
  const { history } = findings;
  const reason = whyNoFinalState(history);
  if (reason !== undefined) return findings.unjudged('everywhere', ...reason);
  // What nobody holds is lost, which is told once.
  const somewhere = new Set([...appliedByNode.values()].flatMap((known) => [...known.keys()]));
  const acknowledged = [...transferRequestsOf(history).values()].filter(
    ({ applied, tx }) => applied !== undefined && somewhere.has(tx),
  );
  for (const node of liveNodesOf(history)) {
    if (!reportedPostingsOf(history).reporting.has(node)) continue;
    const [first, ...others] = acknowledged.filter(
      (request) => !appliedByNode.get(node)?.has(request.tx) && isInvolvedNode(history, request, node),
    );
    if (first === undefined) continue;
    const more = others.length === 0 ? '' : ` and ${others.length} more`;
    findings.tell('everywhere', () =>
      withCause(
        explainLaggingReplica(history, node, first.tx),
        `${node} ended without ${formatTransferRequest(first)}${more}, although clients had been told "applied"`,
        step('the client was told that it was done', first.applied),
        step(`the system came to rest, and ${node} never applied it`, runMilestonesOf(history).settled),
      ),
    );
  }
}
