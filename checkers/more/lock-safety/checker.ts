import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../../base/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings, withCause } from '../../base/findings.js';
import { explainLaggingReplica } from '../../diagnosis/lagging-replica.js';
import { explainUndecided } from '../../diagnosis/undecided-transaction.js';
import { type AccountAction, accountActionsOf } from '../../evidence/bank/postings.js';
import { transferRequestsOf } from '../../evidence/bank/transfer-requests.js';
import { formatIncarnation, isAlive, runMilestonesOf } from '../../evidence/events/incarnations.js';
import { nodesOmittingEvent, reportingNodes } from '../../evidence/events/omitted-events.js';
import { whyNoFinalState, whyNoQuorum } from '../../evidence/faults/preconditions.js';
import {
  crossClusterTransactionsOf,
  firstCommitAction,
  undecidableTransactions,
} from '../../evidence/protocols/two-phase-commit.js';
import { finalReadsOf } from '../../evidence/replicas/final-reads.js';

/**
 * Checks two-phase locking on accounts. A locked account belongs to one transaction until that transaction is decided.
 * Each incarnation of each node is checked separately. O(events).
 */
export const lockSafety: Checker = {
  name: 'lock-safety',
  says: 'a locked account is used only by the transaction that locked it, and that transaction releases it exactly once',
  rules: {
    ...safetyRules({
      exclusive: 'while an account is locked for one transaction, no other transaction locks or changes it',
      owner: 'only the transaction that holds a lock releases it',
      'two-phase': 'a transaction takes no new lock after it has released one',
    }),
    ...livenessRules({ left: 'no lock is still held after all faults have healed and the system has settled' }),
  },
  needs: { held: 'an account that was locked for a transaction' },
  evidence: 'every node reports its locks, releases and balance changes as local events',
  check,
};

/** The lock table of one incarnation. */
interface Locks {
  /** The current lock on each account. */
  owners: Map<string, AccountAction>;
  /** Each transaction's first release or balance change, which ends its locking phase. */
  released: Map<string, AccountAction>;
}

function check(history: History): Findings {
  const { spec, nodes } = history.header;
  if (spec.postings?.hold === undefined)
    return unsupportedFindings(lockSafety, `the spec of ${spec.name} does not say which event locks an account`);
  const findings = createFindings(history);
  const locksByProcess = new Map<number, Locks>();
  const holds = accountActionsOf(history).filter(({ action }) => action === 'hold');
  const locking = new Set<string>();
  for (const { tx } of holds) locking.add(tx);
  for (const holding of accountActionsOf(history)) {
    const locks = locksByProcess.getOrInsertComputed(holding.process, () => ({
      owners: new Map(),
      released: new Map(),
    }));
    checkLockEvent(findings, locks, holding, locking);
  }
  const held = holds.length;
  const silent = nodes.filter((node) => !reportingNodes(history).has(node));
  if (silent.length > 0 && (held > 0 || silent.length === nodes.length)) {
    const why = `${silent.join(', ')} reported no local events`;
    findings.unjudged(['exclusive', 'owner', 'two-phase'], 'unsupported', why);
  }
  checkLeftoverLocks(findings, locksByProcess);
  return findings.done({ held });
}

/** `locking` lists the transactions that take a lock at any time. Only their releases need to be remembered. */
function checkLockEvent(
  findings: FindingsBuilder,
  { owners, released }: Locks,
  holding: AccountAction,
  locking: ReadonlySet<string>,
): void {
  const { history } = findings;
  const { action, tx, account, row } = holding;
  const { hold, release } = history.header.spec.postings!;
  const node = formatIncarnation(history, holding.process);
  let owner = owners.get(account);
  if (owner !== undefined && owner.tx !== tx && mayHaveReleased(history, owner, row)) {
    findings.lacksEvent('exclusive', release, `${holding.node} does not report when it releases a lock`);
    owner = undefined;
  }
  if (action === 'release' && owner === undefined && nodesOmittingEvent(history, hold).has(holding.node))
    return findings.lacksEvent('owner', hold, `${holding.node} does not report its locks`);
  if (action === 'release' && owner?.tx !== tx)
    return findings.lazyViolation('owner', () => [
      owner === undefined
        ? `${node} released the lock on account ${formatAccount(history, account)} for ${tx}, but the account was not locked.`
        : `${node} released the lock on account ${formatAccount(history, account)} for ${tx}, but the lock belonged to ${owner.tx}.`,
      step(`${node} locks account ${formatAccount(history, account)} for ${owner?.tx}`, owner?.row),
      step(`${node} releases account ${formatAccount(history, account)} for ${tx}`, row),
    ]);
  if (owner !== undefined && owner.tx !== tx) {
    const [did, does] = action === 'hold' ? ['locked', 'locks'] : ['changed', 'changes'];
    const [one, other] = [tx, owner.tx].map((name) => transferRequestsOf(history).get(name)?.client);
    const ms = Math.round((history.time[row] - history.time[owner.row]) / 1e6);
    const since = ms > 0 ? ` ${ms} ms earlier` : '';
    const sameClient = one !== undefined && one === other ? ' Both transactions came from the same client.' : '';
    return findings.lazyViolation('exclusive', () => [
      `${node} ${did} account ${formatAccount(history, account)} for ${tx} while it was locked for ${owner.tx}, which had been prepared${since} and was still undecided on that node.${sameClient}`,
      step(`${node} locks account ${formatAccount(history, account)} for ${owner.tx}`, owner.row),
      step(`${node} ${does} account ${formatAccount(history, account)} for ${tx}`, row),
    ]);
  }
  if (action !== 'hold') {
    owners.delete(account);
    if (locking.has(tx)) released.getOrInsertComputed(tx, () => holding);
    return;
  }
  owners.set(account, holding);
  const before = released.get(tx);
  if (before === undefined) return;
  const [did, does] = before.action === 'post' ? ['changed', 'changes'] : ['aborted and released', 'releases'];
  findings.lazyViolation('two-phase', () => [
    `${node} locked account ${formatAccount(history, account)} for ${tx} after ${tx} had ${did} account ${formatAccount(history, before.account)}. A transaction must take all its locks first.`,
    step(`${node} ${does} account ${formatAccount(history, before.account)} for ${tx}`, before.row),
    step(`${node} then locks account ${formatAccount(history, account)} for ${tx}`, row),
  ]);
}

/**
 * Reports locks that live nodes still hold after the system settles, according to their events or their final dumps.
 */
function checkLeftoverLocks(findings: FindingsBuilder, locksByProcess: ReadonlyMap<number, Locks>): void {
  const { history } = findings;
  const notFinal = whyNoFinalState(history) ?? whyNoQuorum(history);
  if (notFinal !== undefined) return findings.unjudged('left', ...notFinal);
  const { settled } = runMilestonesOf(history);
  const blocked = undecidableTransactions(history);
  const reported = new Set<string>();
  const report = (node: string, name: string, { tx, account }: Pick<AccountAction, 'tx' | 'account'>, row: number) => {
    if (blocked.has(tx) || !addIfAbsent(reported, `${node} ${tx} ${account}`)) return;
    findings.lazyViolation('left', () =>
      withCause(
        explainUndecided(history, tx) ?? explainLaggingReplica(history, node, tx),
        `${name} still held the lock on account ${formatAccount(history, account)} for ${tx} after the system settled.`,
        step(`${name} reports a lock on account ${formatAccount(history, account)} for ${tx}`, row),
        step('the system settles', settled),
      ),
    );
  };
  for (const [process, { owners }] of locksByProcess) {
    for (const owner of isAlive(history, process) ? owners.values() : [])
      if (mayHaveReleased(history, owner, settled))
        findings.lacksEvent(
          'left',
          history.header.spec.postings!.release,
          `${owner.node} does not report when it releases a lock`,
        );
      else report(owner.node, formatIncarnation(history, process), owner, owner.row);
  }
  for (const { node, held, rows } of finalReadsOf(history).dumps)
    for (const one of held) report(node, node, one, rows[0]);
}

/**
 * Whether a node may have released a lock by the given event without reporting it. That is the case if the transaction's
 * outcome was known by then, and the node never emits the event for that kind of outcome.
 */
function mayHaveReleased(history: History, { node, tx }: AccountAction, row: number): boolean {
  const { post, release } = history.header.spec.postings ?? {};
  const { applied, refused, failed } = transferRequestsOf(history).get(tx) ?? {};
  const transaction = crossClusterTransactionsOf(history).get(tx);
  const [commit, abort] = (['commit', 'abort'] as const).map(
    (kind) => transaction && firstCommitAction(transaction, kind)?.row,
  );
  const hasEnded = (...ends: (number | undefined)[]) => ends.some((end) => end !== undefined && end < row);
  return (
    (hasEnded(applied, commit) && nodesOmittingEvent(history, post).has(node)) ||
    (hasEnded(refused, failed, abort) && nodesOmittingEvent(history, release).has(node))
  );
}
