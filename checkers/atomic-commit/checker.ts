import type { History } from '../../src/history/history.js';
import { runMilestonesOf } from '../analysis/incarnations.js';
import { excludeIfPeersReport, nodesOmittingEvent, reportingNodes } from '../analysis/omitted-events.js';
import { ownershipTimelineOf } from '../analysis/ownership.js';
import { reportedPostingsOf } from '../analysis/postings.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../core/checker.js';
import {
  createFindings,
  type Explanation,
  type FindingsBuilder,
  step,
  unsupportedFindings,
  withCause,
} from '../core/findings.js';
import { whyNoFinalState, whyNoQuorum } from '../core/preconditions.js';
import { explainLogState } from '../diagnosis/log-state.js';
import { explainStuckTransaction } from '../diagnosis/stuck-transaction.js';
import { checkCoordinatorResult, checkPrepareTerms } from './coordinator.js';
import {
  type CommitAction,
  type CrossClusterTransaction,
  commitActionStep,
  crossClusterTransactionsOf,
  firstCommitAction,
  votersOf,
} from './two-phase-commit.js';

/**
 * Transactions that change accounts of two groups: both carry one out, or neither. What the groups say to each other is
 * judged, and what their nodes do. A participant that has voted and hears nothing is blocked: that is no mistake, and is
 * counted. O(events).
 */
export const atomicCommit: Checker = {
  name: 'atomic-commit',
  says: 'a transaction between groups is carried out by both of them or by neither',
  rules: {
    ...safetyRules({
      decision: 'nobody is told to commit a transaction of which anybody says that it is aborted',
      terms: 'groups are asked to prepare what the client has asked for',
      reversal: 'no node gives up what it has carried out, or carries out what it has given up',
      split: 'what one group carries out, the other one does not give up',
      phases: 'first it is prepared, then voted for, then decided, then carried out, and only then acknowledged',
      unilateral: 'who has voted to commit gives nothing up before the coordinator says so',
    }),
    ...livenessRules({ half: 'at rest, what one group has carried out the other one has carried out, too' }),
  },
  needs: { decided: 'a transaction between groups that was committed or aborted' },
  evidence: 'every node reports by local events what it holds, releases and posts',
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.atomicCommit === undefined || spec.postings?.hold === undefined)
    return unsupportedFindings(
      atomicCommit,
      `the spec of ${spec.name} does not say by which messages groups commit together`,
    );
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
      const why = 'whoever has voted for it waits for a decision, and may do nothing else';
      findings.warn(`${transaction.tx} is in doubt: ${why}`);
    }
  }
  checkBothApplied(findings);
  return findings.done({ decided: counts.committed + counts.aborted, ...counts });
}

/** A transaction has one decision, whoever speaks of it. */
function checkDecision(findings: FindingsBuilder, transaction: CrossClusterTransaction): void {
  const { tx } = transaction;
  const [commit, abort] = [firstCommitAction(transaction, 'commit'), firstCommitAction(transaction, 'abort')];
  if (commit === undefined || abort === undefined) return;
  const summary = `${commit.node} told ${commit.to} to commit ${tx}, and ${abort.node} told ${abort.to} that it is aborted`;
  findings.tell('decision', () =>
    withCause(
      explainConflictingDecisions(findings.history, transaction, commit, abort),
      summary,
      commitActionStep(commit),
      commitActionStep(abort),
    ),
  );
}

/** Which of the two has said something else than its own group said or did. */
function explainConflictingDecisions(
  history: History,
  transaction: CrossClusterTransaction,
  commit: CommitAction,
  abort: CommitAction,
): Explanation | undefined {
  const { tx } = transaction;
  const release = firstCommitAction(transaction, 'release', commit.group);
  if (!isMissing(release, commit))
    return withCause(
      explainLogState(history, tx, commit),
      `${release!.node} had given it up before the commit was sent`,
      commitActionStep(release),
    );
  const vote = firstCommitAction(transaction, 'vote', abort.group);
  if (vote === undefined) return undefined;
  const when = vote.row > abort.row ? 'before' : 'after';
  return withCause(
    explainLogState(history, tx, abort),
    `${abort.node} said so ${when} its own group voted to commit`,
    commitActionStep(vote),
  );
}

/** What nodes do agrees: with what they did before, or else with what others do. */
function checkEffects(findings: FindingsBuilder, { tx, actions }: CrossClusterTransaction): void {
  const releases = actions.filter(({ kind }) => kind === 'release');
  const posts = releases.length === 0 ? [] : actions.filter(({ kind }) => kind === 'post');
  const reversed = posts.find(({ node }) => releases.some((release) => release.node === node));
  const post = reversed ?? posts[0];
  if (post === undefined) return;
  const release = releases.find(({ node }) => node === reversed?.node) ?? releases[0];
  const [before, after] = post.row < release.row ? [post, release] : [release, post];
  const [verb, earlierVerb] = after === post ? ['carried out', 'given up'] : ['gave up', 'carried out'];
  const [rule, summary] =
    reversed === undefined
      ? ['split', `${post.node} carried out ${tx}, and ${release.node} gave it up: half of it is done`]
      : ['reversal', `${after.node} ${verb} ${tx}, which it had ${earlierVerb} before`];
  findings.tell(rule, () =>
    withCause(
      reversed && explainLogState(findings.history, tx, before),
      summary,
      commitActionStep(before),
      commitActionStep(after),
    ),
  );
}

/** Who has voted to commit has given the decision away. */
function checkUnilateralAbort(findings: FindingsBuilder, transaction: CrossClusterTransaction): void {
  const { tx, actions } = transaction;
  for (const group of votersOf(transaction)) {
    const [vote, release] = [
      firstCommitAction(transaction, 'vote', group)!,
      firstCommitAction(transaction, 'release', group),
    ];
    const abort = actions.find((action) => action.kind === 'abort' && action.group !== group);
    if (release === undefined || !isMissing(abort, release)) continue;
    const summary = `${release.node} gave up ${tx}, which ${vote.node} had voted to commit, before the coordinator had decided: it may commit`;
    findings.violation(
      'unilateral',
      summary,
      commitActionStep(vote),
      commitActionStep(release),
      commitActionStep(abort, 'only later '),
    );
  }
}

/** Who acknowledges a decision is not told it again. That it came too early shows when the node reports the end afterwards. */
function checkAcknowledgment(findings: FindingsBuilder, transaction: CrossClusterTransaction): void {
  const { tx, actions } = transaction;
  for (const group of votersOf(transaction)) {
    const ack = firstCommitAction(transaction, 'acknowledge', group);
    const ends = actions.filter(
      (action) => action.group === group && (action.kind === 'post' || action.kind === 'release'),
    );
    const own = ends.find(({ node }) => node === ack?.node);
    if (ack === undefined || own === undefined || ends[0].row < ack.row) continue;
    const summary = `${ack.node} acknowledged the decision on ${tx} before its group had carried it out: if ${ack.node} falls, nobody there knows of it`;
    findings.violation('phases', summary, commitActionStep(ack), commitActionStep(own, 'only later '));
  }
}

/** At rest both groups have carried out what one of them has. */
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
      findings.unjudged('half', 'unsupported', `not every node of ${names[missingGroup]} reports what it carries out`);
      continue;
    }
    findings.tell('half', () =>
      withCause(
        explainStuckTransaction(history, tx),
        `${names[applied.group]} carried out ${tx}, and ${names[missingGroup]} never did: half of it is missing`,
        commitActionStep(applied),
        commitActionStep(firstCommitAction(transaction, 'hold', missingGroup)),
        step('the system has come to rest', runMilestonesOf(history).settled),
      ),
    );
  }
}

/** Each phase begins when the one before it is over. Of several mistakes in a transaction the first is the cause. */
function createPhaseCheck(findings: FindingsBuilder): (transaction: CrossClusterTransaction) => void {
  const { names } = ownershipTimelineOf(findings.history);
  const nameOf = (group: number) => names[group] ?? 'the other group';
  const whyHoldUnreported = createSilentHolderLookup(findings.history);

  return (transaction) => {
    const { tx, clusters, actions } = transaction;
    const reportIfEarly = (action: CommitAction, before: CommitAction | undefined, verb: string, missing: string) => {
      if (!isMissing(before, action)) return false;
      const summary = `${action.node} ${verb} ${tx} before ${missing}`;
      findings.violation('phases', summary, commitActionStep(before, 'only later '), commitActionStep(action));
      return true;
    };
    const voters = votersOf(transaction);
    for (const group of voters) {
      const [held, vote] = [
        firstCommitAction(transaction, 'hold', group),
        firstCommitAction(transaction, 'vote', group)!,
      ];
      const unreported = isMissing(held, vote) ? whyHoldUnreported(transaction, vote) : undefined;
      const risk = `if ${vote.node} falls, nobody there knows of it`;
      if (unreported !== undefined) findings.unjudged('phases', 'unsupported', unreported);
      else if (reportIfEarly(vote, held, 'voted to commit', `${nameOf(group)} had prepared it: ${risk}`)) return;
    }
    const [vote, commit] = [firstCommitAction(transaction, 'vote'), firstCommitAction(transaction, 'commit')];
    // Whoever coordinates needs the votes of all others; where it is a client, of every group.
    const others = clusters.filter((group) => group !== commit?.group);
    const votes = others.length === 0 ? [vote] : others.map((group) => firstCommitAction(transaction, 'vote', group));
    const all = others.length > 1 ? 'both groups' : 'the other group';
    const isPremature = (one: CommitAction | undefined) =>
      commit !== undefined && reportIfEarly(commit, one, `told ${commit.to} to commit`, `${all} had voted for it`);
    if (votes.some(isPremature)) return;
    actions.some((post) => {
      if (post.kind !== 'post') return false;
      if (!voters.has(post.group)) return reportIfEarly(post, vote, 'carried out', 'the other group had voted for it');
      return reportIfEarly(post, commit, 'carried out', `anybody had told ${nameOf(post.group)} to commit it`);
    });
  };
}

/** Whether what has to come first had not happened by then. */
function isMissing(before: CommitAction | undefined, { row }: CommitAction): boolean {
  return before === undefined || before.row > row;
}

/** Why a group may have held accounts before its vote without a word, if so. */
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
    // Where its twins report it, what its group does later still shows that it had been prepared.
    const hasActed = actions.some((action) => action.group === group && action.to === undefined);
    return silentMember !== undefined && (hasActed || neverReports)
      ? `${silentMember} does not report when it holds an account`
      : undefined;
  };
}
