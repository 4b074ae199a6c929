import type { History } from '../src/history/history.js';
import { whyUndecided } from './atomic-commit/coordinator.js';
import { first, transactionsOf, undecidable } from './atomic-commit/transactions.js';
import { whyBehind } from './causes/behind.js';
import { finalPhase } from './evidence/final-phase.js';
import { isNew, kept } from './evidence/kept.js';
import { leavingOut, reportingNodes } from './evidence/left-out.js';
import { isAlive, nameOf, runCourse } from './evidence/lives.js';
import { ordersOf } from './evidence/orders.js';
import { type Holding, holdingsOf } from './evidence/postings.js';
import { type Checker, type Findings, liveness, safety } from './verdict/checker.js';
import { createFindings, type FindingsBuilder, step, unsupported, withCause } from './verdict/findings.js';
import { whyBlocked, whyNotFinal } from './verdict/preconditions.js';

/**
 * An account for which a change is held belongs to that transaction alone until it is decided: on every node, in each of its
 * lives. O(events).
 */
export const lockSafety: Checker = {
  name: 'lock-safety',
  says: 'what is held for a transaction nobody else touches, and it is freed once, by that transaction',
  rules: {
    ...safety({
      exclusive: 'while a transaction holds an account, no other one holds or changes it',
      owner: 'only who holds an account gives it up',
      'two-phase': 'a transaction that has given anything up takes nothing any more',
    }),
    ...liveness({ left: 'when all has healed and come to rest, nothing is held' }),
  },
  needs: { held: 'an account that was held for a transaction' },
  evidence: 'every node reports by local events what it holds, releases and posts',
  check,
};

/** What the transactions of a life hold. */
interface Locks {
  /** By account. */
  owners: Map<string, Holding>;
  /** By transaction: what it has given up or carried out first. */
  freed: Map<string, Holding>;
}

function check(history: History): Findings {
  const { spec, nodes } = history.header;
  if (spec.postings?.hold === undefined)
    return unsupported(lockSafety, `the spec of ${spec.name} does not say which of its events hold an account`);
  const findings = createFindings(history);
  const lives = new Map<number, Locks>();
  for (const holding of holdingsOf(history)) {
    const locks = kept(lives, holding.process, () => ({ owners: new Map(), freed: new Map() }));
    judgeHolding(findings, locks, holding);
  }
  const held = holdingsOf(history).filter(({ does }) => does === 'hold').length;
  const silent = nodes.filter((node) => !reportingNodes(history).has(node));
  if (silent.length > 0 && (held > 0 || silent.length === nodes.length)) {
    const why = `no local events came from ${silent.join(', ')}`;
    findings.unjudged(['exclusive', 'owner', 'two-phase'], 'unsupported', why);
  }
  judgeLeft(findings, lives);
  return findings.done({ held });
}

function judgeHolding(findings: FindingsBuilder, { owners, freed }: Locks, holding: Holding): void {
  const { history } = findings;
  const { does, tx, account, row } = holding;
  const { hold } = history.header.spec.postings!;
  const node = nameOf(history, holding.process);
  let owner = owners.get(account);
  if (owner !== undefined && owner.tx !== tx && mayHaveFreed(history, owner, row)) {
    findings.unjudged('exclusive', 'unsupported', `${holding.node} does not report when it frees an account`);
    owner = undefined;
  }
  if (does === 'release' && owner === undefined && leavingOut(history, hold).has(holding.node))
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
    const did = does === 'hold' ? 'locked' : 'changed';
    const [one, other] = [tx, owner.tx].map((name) => ordersOf(history).get(name)?.client);
    const ms = Math.round((history.time[row] - history.time[owner.row]) / 1e6);
    const since = ms > 0 ? ` ${ms} ms before` : '';
    const whose = one !== undefined && one === other ? ', another transaction of the same client' : '';
    return findings.tell('exclusive', () => [
      `${node} ${did} account ${account} for ${tx} while it was locked for ${owner.tx}${whose}, which was prepared${since} and not yet decided there`,
      step(`${account} is held for ${owner.tx}`, owner.row),
      step(`${node} ${did} it for ${tx}`, row),
    ]);
  }
  if (does !== 'hold') {
    owners.delete(account);
    kept(freed, tx, () => holding);
    return;
  }
  owners.set(account, holding);
  const before = freed.get(tx);
  if (before === undefined) return;
  const ended = `had ${before.does === 'post' ? 'changed' : 'been aborted and had freed'} account ${before.account}`;
  findings.tell('two-phase', () => [
    `${node} locked account ${account} for ${tx}, which ${ended} before`,
    step(`${tx} ${ended}`, before.row),
    step(`and takes ${account} after that`, row),
  ]);
}

/** What living nodes still hold at rest, by their events and by what they tell at the end. */
function judgeLeft(findings: FindingsBuilder, lives: ReadonlyMap<number, Locks>): void {
  const { history } = findings;
  const open = whyNotFinal(history) ?? whyBlocked(history);
  if (open !== undefined) return findings.unjudged('left', ...open);
  const { settled } = runCourse(history);
  const blocked = undecidable(history);
  const told = new Set<string>();
  const tell = (node: string, name: string, { tx, account }: Pick<Holding, 'tx' | 'account'>, row: number) => {
    if (blocked.has(tx) || !isNew(told, `${node} ${tx} ${account}`)) return;
    findings.tell('left', () =>
      withCause(
        whyUndecided(history, tx) ?? whyBehind(history, node, tx),
        `at rest ${name} still holds the lock on account ${account} for ${tx}`,
        step(`${account} is held for ${tx}`, row),
        step('the system has come to rest', settled),
      ),
    );
  };
  for (const [process, { owners }] of lives) {
    for (const owner of isAlive(history, process) ? owners.values() : [])
      if (!mayHaveFreed(history, owner, settled)) tell(owner.node, nameOf(history, process), owner, owner.row);
  }
  for (const { node, held, rows } of finalPhase(history).dumps) for (const one of held) tell(node, node, one, rows[0]);
}

/** Whether a node may have freed by this row what it held: somebody had spoken of the end, and it never tells of such ends. */
function mayHaveFreed(history: History, { node, tx }: Holding, row: number): boolean {
  const { post, release } = history.header.spec.postings ?? {};
  const { applied, refused, failed } = ordersOf(history).get(tx) ?? {};
  const transaction = transactionsOf(history).get(tx);
  const [commit, abort] = (['commit', 'abort'] as const).map((does) => transaction && first(transaction, does)?.row);
  const isOver = (...ends: (number | undefined)[]) => ends.some((end) => end !== undefined && end < row);
  return (
    (isOver(applied, commit) && leavingOut(history, post).has(node)) ||
    (isOver(refused, failed, abort) && leavingOut(history, release).has(node))
  );
}
