import type { History } from '../src/history/history.js';
import { judgeReport, judgeTerms } from './atomic-commit/coordinator.js';
import { type Deed, first, shown, type Transaction, transactionsOf, votersOf } from './atomic-commit/transactions.js';
import { loggedBy } from './causes/logged.js';
import { whyStuck } from './causes/stuck.js';
import { holdersIn } from './evidence/holders.js';
import { leavingOut, reportingNodes, unlessTwinsReport } from './evidence/left-out.js';
import { runCourse } from './evidence/lives.js';
import { postingsOf } from './evidence/postings.js';
import { type Checker, type Findings, liveness, safety } from './verdict/checker.js';
import {
  type Argument,
  createFindings,
  type FindingsBuilder,
  step,
  unsupported,
  withCause,
} from './verdict/findings.js';
import { whyBlocked, whyNotFinal } from './verdict/preconditions.js';

/**
 * Transactions that change accounts of two groups: both carry one out, or neither. What the groups say to each other is
 * judged, and what their nodes do. A participant that has voted and hears nothing is blocked: that is no mistake, and is
 * counted. O(events).
 */
export const atomicCommit: Checker = {
  name: 'atomic-commit',
  says: 'a transaction between groups is carried out by both of them or by neither',
  rules: {
    ...safety({
      decision: 'nobody is told to commit a transaction of which anybody says that it is aborted',
      terms: 'groups are asked to prepare what the client has asked for',
      reversal: 'no node gives up what it has carried out, or carries out what it has given up',
      split: 'what one group carries out, the other one does not give up',
      phases: 'first it is prepared, then voted for, then decided, then carried out, and only then acknowledged',
      unilateral: 'who has voted to commit gives nothing up before the coordinator says so',
    }),
    ...liveness({ half: 'at rest, what one group has carried out the other one has carried out, too' }),
  },
  needs: { decided: 'a transaction between groups that was committed or aborted' },
  evidence: 'every node reports by local events what it holds, releases and posts',
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.atomicCommit === undefined || spec.postings?.hold === undefined)
    return unsupported(atomicCommit, `the spec of ${spec.name} does not say by which messages groups commit together`);
  const findings = createFindings(history);
  const judgePhases = createPhases(findings);
  const counts = { committed: 0, aborted: 0, blocked: 0 };
  for (const transaction of transactionsOf(history).values()) {
    judgeDecision(findings, transaction);
    judgeTerms(findings, transaction);
    judgeReport(findings, transaction);
    judgeEffects(findings, transaction);
    judgePhases(transaction);
    judgeAcknowledgement(findings, transaction);
    judgeWaiting(findings, transaction);
    if (first(transaction, 'commit') ?? first(transaction, 'post')) counts.committed++;
    else if (first(transaction, 'abort') ?? first(transaction, 'release')) counts.aborted++;
    else if (first(transaction, 'hold')) {
      counts.blocked++;
      const why = 'whoever has voted for it waits for a decision, and may do nothing else';
      findings.warn(`${transaction.tx} is in doubt: ${why}`);
    }
  }
  judgeHalves(findings);
  return findings.done({ decided: counts.committed + counts.aborted, ...counts });
}

/** A transaction has one decision, whoever speaks of it. */
function judgeDecision(findings: FindingsBuilder, transaction: Transaction): void {
  const { tx } = transaction;
  const [commit, abort] = [first(transaction, 'commit'), first(transaction, 'abort')];
  if (commit === undefined || abort === undefined) return;
  const summary = `${commit.node} told ${commit.to} to commit ${tx}, and ${abort.node} told ${abort.to} that it is aborted`;
  findings.tell('decision', () =>
    withCause(whoWavered(findings.history, transaction, commit, abort), summary, shown(commit), shown(abort)),
  );
}

/** Which of the two has said something else than its own group said or did. */
function whoWavered(history: History, transaction: Transaction, commit: Deed, abort: Deed): Argument | undefined {
  const { tx } = transaction;
  const release = first(transaction, 'release', commit.group);
  if (!isMissing(release, commit))
    return withCause(
      loggedBy(history, tx, commit),
      `${release!.node} had given it up before the commit was sent`,
      shown(release),
    );
  const vote = first(transaction, 'vote', abort.group);
  if (vote === undefined) return undefined;
  const when = vote.row > abort.row ? 'before' : 'after';
  return withCause(
    loggedBy(history, tx, abort),
    `${abort.node} said so ${when} its own group voted to commit`,
    shown(vote),
  );
}

/** What nodes do agrees: with what they did before, or else with what others do. */
function judgeEffects(findings: FindingsBuilder, { tx, deeds }: Transaction): void {
  const releases = deeds.filter(({ does }) => does === 'release');
  const posts = releases.length === 0 ? [] : deeds.filter(({ does }) => does === 'post');
  const torn = posts.find(({ node }) => releases.some((release) => release.node === node));
  const post = torn ?? posts[0];
  if (post === undefined) return;
  const release = releases.find(({ node }) => node === torn?.node) ?? releases[0];
  const [before, after] = post.row < release.row ? [post, release] : [release, post];
  const [did, had] = after === post ? ['carried out', 'given up'] : ['gave up', 'carried out'];
  const [rule, summary] =
    torn === undefined
      ? ['split', `${post.node} carried out ${tx}, and ${release.node} gave it up: half of it is done`]
      : ['reversal', `${after.node} ${did} ${tx}, which it had ${had} before`];
  findings.tell(rule, () =>
    withCause(torn && loggedBy(findings.history, tx, before), summary, shown(before), shown(after)),
  );
}

/** Who has voted to commit has given the decision away. */
function judgeWaiting(findings: FindingsBuilder, transaction: Transaction): void {
  const { tx, deeds } = transaction;
  for (const group of votersOf(transaction)) {
    const [vote, release] = [first(transaction, 'vote', group)!, first(transaction, 'release', group)];
    const abort = deeds.find((deed) => deed.does === 'abort' && deed.group !== group);
    if (release === undefined || !isMissing(abort, release)) continue;
    const summary = `${release.node} gave up ${tx}, which ${vote.node} had voted to commit, before the coordinator had decided: it may commit`;
    findings.violation('unilateral', summary, shown(vote), shown(release), shown(abort, 'only later '));
  }
}

/** Who acknowledges a decision is not told it again. That it came too early shows when the node reports the end afterwards. */
function judgeAcknowledgement(findings: FindingsBuilder, transaction: Transaction): void {
  const { tx, deeds } = transaction;
  for (const group of votersOf(transaction)) {
    const said = first(transaction, 'acknowledge', group);
    const ends = deeds.filter((deed) => deed.group === group && (deed.does === 'post' || deed.does === 'release'));
    const own = ends.find(({ node }) => node === said?.node);
    if (said === undefined || own === undefined || ends[0].row < said.row) continue;
    const summary = `${said.node} acknowledged the decision on ${tx} before its group had carried it out: if ${said.node} falls, nobody there knows of it`;
    findings.violation('phases', summary, shown(said), shown(own, 'only later '));
  }
}

/** At rest both groups have carried out what one of them has. */
function judgeHalves(findings: FindingsBuilder): void {
  const { history } = findings;
  const open = whyNotFinal(history) ?? whyBlocked(history);
  if (open !== undefined) return findings.unjudged('half', ...open);
  const { names, nodes } = holdersIn(history);
  const { reporting } = postingsOf(history);
  for (const transaction of transactionsOf(history).values()) {
    const { tx, concerned } = transaction;
    const lacking = concerned.find((group) => first(transaction, 'post', group) === undefined);
    const done = first(transaction, 'post');
    if (done === undefined || lacking === undefined || first(transaction, 'release', lacking)) continue;
    if (!nodes[lacking].every((node) => reporting.has(node))) {
      findings.unjudged('half', 'unsupported', `not every node of ${names[lacking]} reports what it carries out`);
      continue;
    }
    findings.tell('half', () =>
      withCause(
        whyStuck(history, tx),
        `${names[done.group]} carried out ${tx}, and ${names[lacking]} never did: half of it is missing`,
        shown(done),
        shown(first(transaction, 'hold', lacking)),
        step('the system has come to rest', runCourse(history).settled),
      ),
    );
  }
}

/** Each phase begins when the one before it is over. Of several mistakes in a transaction the first is the cause. */
function createPhases(findings: FindingsBuilder): (transaction: Transaction) => void {
  const { names } = holdersIn(findings.history);
  const nameOf = (group: number) => names[group] ?? 'the other group';
  const whyUntold = silentHolders(findings.history);

  return (transaction) => {
    const { tx, concerned, deeds } = transaction;
    const isEarly = (deed: Deed, before: Deed | undefined, did: string, missing: string) => {
      if (!isMissing(before, deed)) return false;
      const summary = `${deed.node} ${did} ${tx} before ${missing}`;
      findings.violation('phases', summary, shown(before, 'only later '), shown(deed));
      return true;
    };
    const voters = votersOf(transaction);
    for (const group of voters) {
      const [held, vote] = [first(transaction, 'hold', group), first(transaction, 'vote', group)!];
      const untold = isMissing(held, vote) ? whyUntold(transaction, vote) : undefined;
      const risk = `if ${vote.node} falls, nobody there knows of it`;
      if (untold !== undefined) findings.unjudged('phases', 'unsupported', untold);
      else if (isEarly(vote, held, 'voted to commit', `${nameOf(group)} had prepared it: ${risk}`)) return;
    }
    const [vote, commit] = [first(transaction, 'vote'), first(transaction, 'commit')];
    // Whoever coordinates needs the votes of all others; where it is a client, of every group.
    const others = concerned.filter((group) => group !== commit?.group);
    const votes = others.length === 0 ? [vote] : others.map((group) => first(transaction, 'vote', group));
    const all = others.length > 1 ? 'both groups' : 'the other group';
    const isHasty = (one: Deed | undefined) =>
      commit !== undefined && isEarly(commit, one, `told ${commit.to} to commit`, `${all} had voted for it`);
    if (votes.some(isHasty)) return;
    deeds.some((post) => {
      if (post.does !== 'post') return false;
      if (!voters.has(post.group)) return isEarly(post, vote, 'carried out', 'the other group had voted for it');
      return isEarly(post, commit, 'carried out', `anybody had told ${nameOf(post.group)} to commit it`);
    });
  };
}

/** Whether what has to come first had not happened by then. */
function isMissing(before: Deed | undefined, { row }: Deed): boolean {
  return before === undefined || before.row > row;
}

/** Why a group may have held accounts before its vote without a word, if so. */
function silentHolders(history: History): (transaction: Transaction, vote: Deed) => string | undefined {
  const { hold = '' } = history.header.spec.postings ?? {};
  const silent = leavingOut(history, hold, {});
  const byProgram = unlessTwinsReport(history, hold, silent);
  const { nodes } = holdersIn(history);
  return ({ deeds }, { node, group }) => {
    const untold = nodes[group]?.find((member) => silent.has(member));
    const isUntold = !reportingNodes(history).has(node) || byProgram.has(node);
    // Where its twins report it, what its group does later still shows that it had been prepared.
    const hasDone = deeds.some((deed) => deed.group === group && deed.to === undefined);
    return untold !== undefined && (hasDone || isUntold)
      ? `${untold} does not report when it holds an account`
      : undefined;
  };
}
