/**
 * The rules compare the actions of one transaction. `prepare`, `vote`, `commit`, `abort` and `acknowledge` are messages, and a vote
 * is always one to commit. The others are local events: `hold` locks an account, `post` applies the change, and `release` drops it.
 * A `group` is the index of a cluster. If cluster A coordinates, the actions at cluster B follow this order:
 *
 *     A sends prepare, B holds, B sends vote, A sends commit, B posts, B sends acknowledge
 *
 * A posts only after B's vote. A client may coordinate instead, and then both clusters vote.
 */

import type { History } from '../../../src/history/history.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../../base/checker.js';
import {
  createFindings,
  type Explanation,
  type FindingsBuilder,
  step,
  unsupportedFindings,
  withCause,
} from '../../base/findings.js';
import { extendCause } from '../../diagnosis/extend-cause.js';
import { explainLogState } from '../../diagnosis/log-state.js';
import { explainStuckTransaction } from '../../diagnosis/stuck-transaction.js';
import { reportedPostingsOf } from '../../evidence/bank/postings.js';
import { runMilestonesOf } from '../../evidence/events/incarnations.js';
import { excludeIfPeersReport, nodesOmittingEvent, reportingNodes } from '../../evidence/events/omitted-events.js';
import { whyNoFinalState, whyNoQuorum } from '../../evidence/faults/preconditions.js';
import {
  type CommitAction,
  type CrossClusterTransaction,
  commitActionStep,
  crossClusterTransactionsOf,
  firstCommitAction,
  votersOf,
} from '../../evidence/protocols/two-phase-commit.js';
import { ownershipTimelineOf } from '../../evidence/replicas/ownership.js';
import { checkCoordinatorResult, checkPrepareTerms } from './coordinator.js';

/**
 * Checks two-phase commit: a transaction that spans two clusters is applied by both or by neither. The checker looks at
 * the messages between the clusters and at the nodes' local events. A participant that has voted and receives no decision
 * is blocked, which the protocol allows, so such transactions are only counted. O(events).
 */
export const atomicCommit: Checker = {
  name: 'atomic-commit',
  says: 'a cross-cluster transaction is applied by both clusters or by neither',
  rules: {
    ...safetyRules({
      decision: 'a transaction never gets both a commit and an abort decision',
      terms: 'a prepare message has the same accounts and amount as the client request',
      reversal: 'a node never both applies and aborts the same transaction',
      split: 'if one cluster applies a transaction, the other does not abort it',
      phases: 'a transaction goes through its phases in order: prepare, vote, decide, apply, acknowledge',
      unilateral: 'a participant that voted to commit does not abort before the coordinator decides to',
    }),
    ...livenessRules({
      half: 'once the system settles, a transaction applied by one cluster is also applied by the other',
    }),
  },
  needs: { decided: 'a cross-cluster transaction that committed or aborted' },
  evidence: 'every node reports its locks, releases and balance changes as local events',
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.atomicCommit === undefined || spec.postings?.hold === undefined)
    return unsupportedFindings(atomicCommit, `the spec of ${spec.name} does not name its two-phase commit messages`);
  const findings = createFindings(history);
  const checkPhases = createPhaseCheck(findings);
  const counts = { committed: 0, aborted: 0, blocked: 0 };
  for (const transaction of crossClusterTransactionsOf(history).values()) {
    checkDecision(findings, transaction);
    checkPrepareTerms(findings, transaction);
    checkCoordinatorResult(findings, transaction);
    checkEffects(findings, transaction);
    checkPhases(transaction);
    checkAcknowledgment(findings, transaction);
    checkUnilateralAbort(findings, transaction);
    if (firstCommitAction(transaction, 'commit') ?? firstCommitAction(transaction, 'post')) counts.committed++;
    else if (firstCommitAction(transaction, 'abort') ?? firstCommitAction(transaction, 'release')) counts.aborted++;
    else if (firstCommitAction(transaction, 'hold')) {
      counts.blocked++;
      findings.warn(
        `${transaction.tx} is in doubt: participants that voted to commit are blocked until they get a decision`,
      );
    }
  }
  checkBothApplied(findings);
  noteUnreportedEffects(findings);
  return findings.done({ decided: counts.committed + counts.aborted, ...counts });
}

/** The rules on effects cannot pass if decisions were sent to prepared nodes, but no node ever reports executing one. */
function noteUnreportedEffects({ history, lacksEvent }: FindingsBuilder): void {
  const transactions = [...crossClusterTransactionsOf(history).values()];
  for (const [decision, effect] of [
    ['commit', 'post'],
    ['abort', 'release'],
  ] as const) {
    const kind = history.header.spec.postings![effect];
    const isDue = (one: CrossClusterTransaction) => firstCommitAction(one, decision) && firstCommitAction(one, 'hold');
    if (kind === undefined || history.kindOf('node', kind) >= 0 || !transactions.some(isDue)) continue;
    if (whyNoFinalState(history) ?? whyNoQuorum(history)) continue;
    lacksEvent(['reversal', 'split', 'unilateral'], kind, `no node reports "${kind}" events`);
  }
}

/** A transaction must not get both a commit and an abort message, whichever participants send them. */
function checkDecision(findings: FindingsBuilder, transaction: CrossClusterTransaction): void {
  const { tx } = transaction;
  const commit = firstCommitAction(transaction, 'commit');
  const abort = firstCommitAction(transaction, 'abort');
  if (commit === undefined || abort === undefined) return;
  const summary = `${tx} has conflicting decisions: ${commit.node} sent a commit to ${commit.to}, and ${abort.node} sent an abort to ${abort.to}.`;
  findings.lazyViolation('decision', () =>
    withCause(
      explainConflictingDecisions(findings.history, transaction, commit, abort),
      summary,
      commitActionStep(commit),
      commitActionStep(abort),
    ),
  );
}

/** Finds which of the two senders contradicted its own cluster. */
function explainConflictingDecisions(
  history: History,
  transaction: CrossClusterTransaction,
  commit: CommitAction,
  abort: CommitAction,
): Explanation | undefined {
  const { tx } = transaction;
  const release = firstCommitAction(transaction, 'release', commit.group);
  if (!isMissing(release, commit))
    return extendCause(
      explainLogState(history, tx, commit),
      `${release!.node} had aborted ${tx} before the commit was sent`,
      commitActionStep(release),
    );
  const vote = firstCommitAction(transaction, 'vote', abort.group);
  if (vote === undefined) return undefined;
  const when = vote.row > abort.row ? 'before' : 'after';
  return extendCause(
    explainLogState(history, tx, abort),
    `${abort.node} sent the abort ${when} its own cluster voted to commit`,
    commitActionStep(vote),
  );
}

/** A transaction must not be both applied and aborted, either on one node (`reversal`) or on two (`split`). */
function checkEffects(findings: FindingsBuilder, { tx, actions }: CrossClusterTransaction): void {
  const releases = actions.filter(({ kind }) => kind === 'release');
  const posts = releases.length === 0 ? [] : actions.filter(({ kind }) => kind === 'post');
  const reversed = posts.find(({ node }) => releases.some((release) => release.node === node));
  const post = reversed ?? posts[0];
  if (post === undefined) return;
  const release = releases.find(({ node }) => node === reversed?.node) ?? releases[0];
  const [before, after] = post.row < release.row ? [post, release] : [release, post];
  const [verb, earlierVerb] = after === post ? ['applied', 'aborted'] : ['aborted', 'applied'];
  const [rule, summary] =
    reversed === undefined
      ? [
          'split',
          `${post.node} applied ${tx}, but ${release.node} aborted it. Only half of the transaction took effect.`,
        ]
      : ['reversal', `${after.node} ${verb} ${tx} after it had already ${earlierVerb} it.`];
  findings.lazyViolation(rule, () =>
    withCause(
      reversed && explainLogState(findings.history, tx, before),
      summary,
      commitActionStep(before),
      commitActionStep(after),
    ),
  );
}

/** A participant that has voted to commit must wait for the coordinator's decision before it aborts. */
function checkUnilateralAbort(findings: FindingsBuilder, transaction: CrossClusterTransaction): void {
  const { tx, actions } = transaction;
  for (const group of votersOf(transaction)) {
    const vote = firstCommitAction(transaction, 'vote', group)!;
    const release = firstCommitAction(transaction, 'release', group);
    const abort = actions.find((action) => action.kind === 'abort' && action.group !== group);
    if (release === undefined || !isMissing(abort, release)) continue;
    const summary = `${release.node} aborted ${tx} without a decision from the coordinator. ${vote.node} had voted to commit, so the coordinator could still commit it.`;
    findings.violation(
      'unilateral',
      summary,
      commitActionStep(vote),
      commitActionStep(release),
      commitActionStep(abort, TOO_LATE),
    );
  }
}

/**
 * The coordinator stops resending a decision once it is acknowledged, so a cluster must execute the decision first. An
 * early acknowledgment is detected when the same node reports the outcome afterwards.
 */
function checkAcknowledgment(findings: FindingsBuilder, transaction: CrossClusterTransaction): void {
  const { tx, actions } = transaction;
  for (const group of votersOf(transaction)) {
    const ack = firstCommitAction(transaction, 'acknowledge', group);
    const ends = actions.filter(
      (action) => action.group === group && (action.kind === 'post' || action.kind === 'release'),
    );
    const own = ends.find(({ node }) => node === ack?.node);
    if (ack === undefined || own === undefined || ends[0].row < ack.row) continue;
    const summary = `${ack.node} acknowledged the decision on ${tx} before its cluster had executed it. If ${ack.node} crashes at that point, the cluster loses the decision.`;
    findings.violation('phases', summary, commitActionStep(ack), commitActionStep(own, TOO_LATE));
  }
}

/** Once the system has settled, a transaction that one cluster applied must also be applied by the other. */
function checkBothApplied(findings: FindingsBuilder): void {
  const { history } = findings;
  const notFinal = whyNoFinalState(history) ?? whyNoQuorum(history);
  if (notFinal !== undefined) return findings.unjudged('half', ...notFinal);
  const { names, nodes } = ownershipTimelineOf(history);
  const { reporting } = reportedPostingsOf(history);
  for (const transaction of crossClusterTransactionsOf(history).values()) {
    const { tx, clusters } = transaction;
    const missingGroup = clusters.find((group) => firstCommitAction(transaction, 'post', group) === undefined);
    const applied = firstCommitAction(transaction, 'post');
    if (applied === undefined || missingGroup === undefined || firstCommitAction(transaction, 'release', missingGroup))
      continue;
    if (!nodes[missingGroup].every((node) => reporting.has(node))) {
      findings.unjudged('half', 'unsupported', `not every node of ${names[missingGroup]} reports its balance changes`);
      continue;
    }
    findings.lazyViolation('half', () =>
      withCause(
        explainStuckTransaction(history, tx),
        `${names[applied.group]} applied ${tx}, but ${names[missingGroup]} never did. Only half of the transaction took effect.`,
        commitActionStep(applied),
        commitActionStep(firstCommitAction(transaction, 'hold', missingGroup)),
        step('the system settles', runMilestonesOf(history).settled),
      ),
    );
  }
}

/** Marks a step that should have preceded the offending action but followed it. */
const TOO_LATE = ' (too late)';

/** Each phase must start after the previous one. Only the first violation in a transaction is reported, as it is the cause. */
function createPhaseCheck(findings: FindingsBuilder): (transaction: CrossClusterTransaction) => void {
  const { names } = ownershipTimelineOf(findings.history);
  const nameOf = (group: number) => names[group] ?? 'the other cluster';
  const whyHoldUnreported = createSilentHolderLookup(findings.history);

  return (transaction) => {
    const { tx, clusters, actions } = transaction;
    const reportIfEarly = (action: CommitAction, before: CommitAction | undefined, verb: string, missing: string) => {
      if (!isMissing(before, action)) return false;
      const summary = `${action.node} ${verb} ${tx} before ${missing}.`;
      findings.violation('phases', summary, commitActionStep(before, TOO_LATE), commitActionStep(action));
      return true;
    };
    const voters = votersOf(transaction);
    for (const group of voters) {
      const held = firstCommitAction(transaction, 'hold', group);
      const vote = firstCommitAction(transaction, 'vote', group)!;
      const unreported = isMissing(held, vote) ? whyHoldUnreported(transaction, vote) : undefined;
      const risk = `If ${vote.node} crashes at that point, the cluster has no record of the vote`;
      if (unreported !== undefined) findings.unjudged('phases', 'unsupported', unreported);
      else if (reportIfEarly(vote, held, 'voted to commit', `${nameOf(group)} had prepared it. ${risk}`)) return;
    }
    const vote = firstCommitAction(transaction, 'vote');
    const commit = firstCommitAction(transaction, 'commit');
    // A coordinating cluster needs the votes of all other clusters. A coordinating client needs every cluster's vote.
    const others = clusters.filter((group) => group !== commit?.group);
    const votes = others.length === 0 ? [vote] : others.map((group) => firstCommitAction(transaction, 'vote', group));
    const all = others.length > 1 ? 'both clusters' : 'the other cluster';
    const isPremature = (one: CommitAction | undefined) =>
      commit !== undefined && reportIfEarly(commit, one, `sent ${commit.to} a commit for`, `${all} had voted for it`);
    if (votes.some(isPremature)) return;
    actions.some((post) => {
      if (post.kind !== 'post') return false;
      if (!voters.has(post.group)) return reportIfEarly(post, vote, 'applied', 'the other cluster had voted for it');
      return reportIfEarly(post, commit, 'applied', `a commit decision was sent to ${nameOf(post.group)}`);
    });
  };
}

/** Whether the prerequisite `before` had not yet happened at the time of the given action. */
function isMissing(before: CommitAction | undefined, { row }: CommitAction): boolean {
  return before === undefined || before.row > row;
}

/**
 * Returns a function that explains why a cluster may have taken its locks before voting without reporting them, or
 * returns undefined if the missing lock event is conclusive.
 */
function createSilentHolderLookup(
  history: History,
): (transaction: CrossClusterTransaction, vote: CommitAction) => string | undefined {
  const { hold = '' } = history.header.spec.postings ?? {};
  const silent = nodesOmittingEvent(history, hold, {});
  const byProgram = excludeIfPeersReport(history, hold, silent);
  const { nodes } = ownershipTimelineOf(history);
  return ({ actions }, { node, group }) => {
    const silentMember = nodes[group]?.find((member) => silent.has(member));
    const neverReports = !reportingNodes(history).has(node) || byProgram.has(node);
    // If peers running the same program report their locks, the missing event counts against this cluster, unless its
    // later local events show that it had prepared.
    const hasActed = actions.some((action) => action.group === group && action.to === undefined);
    return silentMember !== undefined && (hasActed || neverReports)
      ? `${silentMember} does not report its locks`
      : undefined;
  };
}
