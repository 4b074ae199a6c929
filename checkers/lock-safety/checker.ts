import type { History } from '../../src/history/history.js';
import { addIfAbsent, getOrCreate } from '../analysis/collections.js';
import { finalReadsOf } from '../analysis/final-reads.js';
import { formatIncarnation, isAlive, runMilestonesOf } from '../analysis/incarnations.js';
import { nodesOmittingEvent, reportingNodes } from '../analysis/omitted-events.js';
import { type AccountAction, accountActionsOf } from '../analysis/postings.js';
import { transferRequestsOf } from '../analysis/transfer-requests.js';
import { explainUndecided } from '../atomic-commit/coordinator.js';
import {
  crossClusterTransactionsOf,
  firstCommitAction,
  undecidableTransactions,
} from '../atomic-commit/two-phase-commit.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../core/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings, withCause } from '../core/findings.js';
import { whyNoFinalState, whyNoQuorum } from '../core/preconditions.js';
import { explainLaggingReplica } from '../diagnosis/lagging-replica.js';

/**
 * An account for which a change is held belongs to that transaction alone until it is decided: on every node, in each of its
 * lives. O(events).
 */
export const lockSafety: Checker = {
  name: 'lock-safety',
  says: 'what is held for a transaction nobody else touches, and it is freed once, by that transaction',
  rules: {
    ...safetyRules({
      exclusive: 'while a transaction holds an account, no other one holds or changes it',
      owner: 'only who holds an account gives it up',
      'two-phase': 'a transaction that has given anything up takes nothing any more',
    }),
    ...livenessRules({ left: 'when all has healed and come to rest, nothing is held' }),
  },
  needs: { held: 'an account that was held for a transaction' },
  evidence: 'every node reports by local events what it holds, releases and posts',
  check,
};

/** What the transactions of a life hold. */
interface Locks {
  /** By account. */
  owners: Map<string, AccountAction>;
  /** By transaction: what it has given up or carried out first. */
  released: Map<string, AccountAction>;
}

function check(history: History): Findings {
  const { spec, nodes } = history.header;
  if (spec.postings?.hold === undefined)
    return unsupportedFindings(lockSafety, `the spec of ${spec.name} does not say which of its events hold an account`);
  const findings = createFindings(history);
  const locksByProcess = new Map<number, Locks>();
  for (const holding of accountActionsOf(history)) {
    const locks = getOrCreate(locksByProcess, holding.process, () => ({ owners: new Map(), released: new Map() }));
    checkLockEvent(findings, locks, holding);
  }
  const held = accountActionsOf(history).filter(({ action: does }) => does === 'hold').length;
  const silent = nodes.filter((node) => !reportingNodes(history).has(node));
  if (silent.length > 0 && (held > 0 || silent.length === nodes.length)) {
    const why = `no local events came from ${silent.join(', ')}`;
    findings.unjudged(['exclusive', 'owner', 'two-phase'], 'unsupported', why);
  }
  checkLeftoverLocks(findings, locksByProcess);
  return findings.done({ held });
}

function checkLockEvent(findings: FindingsBuilder, { owners, released }: Locks, holding: AccountAction): void {
  const { history } = findings;
  const { action: does, tx, account, row } = holding;
  const { hold } = history.header.spec.postings!;
  const node = formatIncarnation(history, holding.process);
  let owner = owners.get(account);
  if (owner !== undefined && owner.tx !== tx && mayHaveReleased(history, owner, row)) {
    findings.unjudged('exclusive', 'unsupported', `${holding.node} does not report when it frees an account`);
    owner = undefined;
  }
  if (does === 'release' && owner === undefined && nodesOmittingEvent(history, hold).has(holding.node))
    return findings.unjudged('owner', 'unsupported', `${holding.node} does not report when it holds an account`);
  if (does === 'release' && owner?.tx !== tx)
    return findings.tell('owner', () => [
      owner === undefined
        ? `${node} freed the lock on account ${account} for ${tx}, which did not hold it`
        : `${node} freed the lock on account ${account} for ${tx}, but it was held for ${owner.tx}`,
      step(`${account} is held for ${owner?.tx}`, owner?.row),
      step(`${tx} gives it up`, row),
    ]);
  if (owner !== undefined && owner.tx !== tx) {
    const verb = does === 'hold' ? 'locked' : 'changed';
    const [one, other] = [tx, owner.tx].map((name) => transferRequestsOf(history).get(name)?.client);
    const ms = Math.round((history.time[row] - history.time[owner.row]) / 1e6);
    const since = ms > 0 ? ` ${ms} ms before` : '';
    const sameClient = one !== undefined && one === other ? ', another transaction of the same client' : '';
    return findings.tell('exclusive', () => [
      `${node} ${verb} account ${account} for ${tx} while it was locked for ${owner.tx}${sameClient}, which was prepared${since} and not yet decided there`,
      step(`${account} is held for ${owner.tx}`, owner.row),
      step(`${node} ${verb} it for ${tx}`, row),
    ]);
  }
  if (does !== 'hold') {
    owners.delete(account);
    getOrCreate(released, tx, () => holding);
    return;
  }
  owners.set(account, holding);
  const before = released.get(tx);
  if (before === undefined) return;
  const ended = `had ${before.action === 'post' ? 'changed' : 'been aborted and had freed'} account ${before.account}`;
  findings.tell('two-phase', () => [
    `${node} locked account ${account} for ${tx}, which ${ended} before`,
    step(`${tx} ${ended}`, before.row),
    step(`and takes ${account} after that`, row),
  ]);
}

/** What living nodes still hold at rest, by their events and by what they tell at the end. */
function checkLeftoverLocks(findings: FindingsBuilder, locksByProcess: ReadonlyMap<number, Locks>): void {
  const { history } = findings;
  const notFinal = whyNoFinalState(history) ?? whyNoQuorum(history);
  if (notFinal !== undefined) return findings.unjudged('left', ...notFinal);
  const { settled } = runMilestonesOf(history);
  const blocked = undecidableTransactions(history);
  const reported = new Set<string>();
  const report = (node: string, name: string, { tx, account }: Pick<AccountAction, 'tx' | 'account'>, row: number) => {
    if (blocked.has(tx) || !addIfAbsent(reported, `${node} ${tx} ${account}`)) return;
    findings.tell('left', () =>
      withCause(
        explainUndecided(history, tx) ?? explainLaggingReplica(history, node, tx),
        `at rest ${name} still holds the lock on account ${account} for ${tx}`,
        step(`${account} is held for ${tx}`, row),
        step('the system has come to rest', settled),
      ),
    );
  };
  for (const [process, { owners }] of locksByProcess) {
    for (const owner of isAlive(history, process) ? owners.values() : [])
      if (!mayHaveReleased(history, owner, settled))
        report(owner.node, formatIncarnation(history, process), owner, owner.row);
  }
  for (const { node, held, rows } of finalReadsOf(history).dumps)
    for (const one of held) report(node, node, one, rows[0]);
}

/** Whether a node may have freed by this row what it held: somebody had spoken of the end, and it never tells of such ends. */
function mayHaveReleased(history: History, { node, tx }: AccountAction, row: number): boolean {
  const { post, release } = history.header.spec.postings ?? {};
  const { applied, refused, failed } = transferRequestsOf(history).get(tx) ?? {};
  const transaction = crossClusterTransactionsOf(history).get(tx);
  const [commit, abort] = (['commit', 'abort'] as const).map(
    (does) => transaction && firstCommitAction(transaction, does)?.row,
  );
  const hasEnded = (...ends: (number | undefined)[]) => ends.some((end) => end !== undefined && end < row);
  return (
    (hasEnded(applied, commit) && nodesOmittingEvent(history, post).has(node)) ||
    (hasEnded(refused, failed, abort) && nodesOmittingEvent(history, release).has(node))
  );
}
