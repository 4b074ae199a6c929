/**
 * In a store, a snapshot is a `scan`, or the reads of one committed transaction. It may be old, and writers may conflict as they
 * like. But it must be a consistent cut: it has all writes of a transaction or none, and with each write those that the write
 * depends on. Those are the writes that its transaction read, and for a transaction without reads its client's earlier such ones.
 *
 * If updates have one order, each snapshot must also be a prefix of it. Without transactions that both read and write, that order
 * must respect real time:
 *
 *     c1: put x = 1, and then c2: put y = 1      A scan with y but not x is a consistent cut, and replicas that accept writes
 *     c3: scan → {y: 1}                          independently may return it. A store with one order may not.
 *
 * Both are levels of the transactions engine, once no snapshot is tied to its client's session or to the time of its request.
 */

import { BANK_LEVEL_NAMES, BANK_LEVELS } from '../../src/history/bank-consistency.js';
import { foldTransactions } from '../../src/history/fold-transactions.js';
import type { Header } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { declaresMeaning, ownNameAt } from '../../src/history/meaning.js';
import { foldsTransactions } from '../../src/history/meaning-view.js';
import { transactionsOf } from '../../src/history/transactions/from-history.js';
import { MICRO_OP, type Transactions, TX_OUTCOME } from '../../src/history/transactions/model.js';
import type { Checker, Findings, TimeBudget } from '../base/checker.js';
import { createFindings, type Diagnosis, unsupportedFindings } from '../base/findings.js';
import { createSearchBudget } from '../base/search-budget.js';
import { withSupportingEdges } from '../engines/transactions/anomalies.js';
import { createTransactionFormatter } from '../engines/transactions/formatter.js';
import { checkKnownOrder } from '../engines/transactions/known-order/check.js';
import { reportAnomaly } from '../engines/transactions/report-anomaly.js';
import type { IsolationAnomaly } from '../engines/transactions/result.js';
import { checkUnknownOrder } from '../engines/transactions/unknown-order/check.js';
import { describeMismatchedReply } from '../evidence/calls/transaction-replies.js';

const RULE = 'torn-read';

export function hasStoreSnapshots({ spec }: Pick<Header, 'spec'>): boolean {
  return declaresMeaning(spec, 'scan') || declaresMeaning(spec, 'begin');
}

export function checkStoreSnapshots(view: History, checker: Checker, timeLimit?: TimeBudget): Findings {
  const history = foldsTransactions(view.header.spec) ? view : foldTransactions(view);
  const log = transactionsOf(history);
  if ('unsupported' in log) return unsupportedFindings(checker, log.unsupported);
  const mismatch = describeMismatchedReply(history);
  if (mismatch !== undefined) return unsupportedFindings(checker, mismatch);

  const uses = listUses(log);
  const detached = detachSnapshots(history, log, uses);
  const budget = createSearchBudget(timeLimit ? Number.MAX_SAFE_INTEGER : undefined, undefined, timeLimit?.isOver);
  const checkLevel = log.model === 'register' ? checkUnknownOrder : checkKnownOrder;
  const checkCuts = () => checkLevel(detached, 'causal', budget);
  const isMixed = uses.some(({ reads, writes }, t) => reads > 0 && writes > 0 && log.outcome[t] === TX_OUTCOME.ok);
  const checkPrefixes = () => checkLevel(detached, isMixed ? 'prefix' : 'strict-serializable', budget);

  const findings = createFindings(history);
  const hasOneOrder = findOneOrderClaim(history.header);
  let result = checkCuts();
  const areCuts = result.anomalies.length === 0;
  if (areCuts && hasOneOrder !== false) result = checkPrefixes();
  const reported = areCuts && hasOneOrder === undefined ? createFindings(history) : findings;
  for (const anomaly of result.anomalies)
    reportAnomaly(anomaly, history, log, {
      lazyViolation: (_, explain, describe) =>
        reported.lazyViolation(RULE, () => nameSnapshot(explain(), anomaly, history, log), describe),
    });
  if (reported !== findings && result.anomalies.length > 0) {
    const why = `the snapshots fit no single order of the updates. That is a torn read if they have one order; then set "config: {consistency: serializable}", and otherwise "eventual". ${reported.done({}).violations[0].summary}`;
    findings.unjudged(RULE, 'ambiguous', why, 'unstated-assumption');
  }
  if (result.unknown !== undefined) findings.unjudged(RULE, result.unknown.reason, result.unknown.why);

  const snapshots = [...uses.keys()].filter((t) => uses[t].reads > 1 && log.outcome[t] === TX_OUTCOME.ok);
  if (!overlapsUpdate(log, uses, snapshots))
    findings.miss({ why: 'no snapshot overlapped an update', settings: { workload: { clients: 5, think: '0ms' } } });
  return {
    ...findings.done({ snapshots: snapshots.filter((t) => uses[t].hasSeenWrite).length }),
    needs: { snapshots: 'a scan, or a transaction with several reads, that returns a written value' },
  };
}

/** The summary of a cycle may name only writers, so this adds the snapshot that has missed one of them. */
function nameSnapshot(
  [summary, ...steps]: Diagnosis,
  anomaly: IsolationAnomaly,
  history: History,
  log: Transactions,
): Diagnosis {
  const format = createTransactionFormatter(history, log);
  const edges = 'cycle' in anomaly ? withSupportingEdges(anomaly.cycle) : [];
  const read = edges.map(({ type, by, shownBy }) => (type === 'rw' ? by?.[0] : shownBy)).find((op) => op !== undefined);
  if (read === undefined || typeof summary !== 'string') return [summary, ...steps];
  const reader = format.transactionOf(read);
  const lead = `the reads of ${format.name(reader)} ("${ownNameAt(history, log.invoked[reader])}") fit no single point between updates`;
  return [`${lead}: ${summary}`, ...steps];
}

/** Returns undefined if the store has several nodes and declares no level. */
function findOneOrderClaim({ config: { consistency }, nodes }: Header): boolean | undefined {
  if (Object.hasOwn(BANK_LEVEL_NAMES, String(consistency)))
    return BANK_LEVELS[BANK_LEVEL_NAMES[String(consistency)]].hasOneOrder;
  return nodes.length === 1 || undefined;
}

interface Use {
  reads: number;
  writes: number;
  /** Whether it has read the write of another transaction. */
  hasSeenWrite: boolean;
}

function listUses({ count, first, micro, version }: Transactions): Use[] {
  return Array.from({ length: count }, (_, t) => {
    const ops = Array.from({ length: first[t + 1] - first[t] }, (_, i) => first[t] + i);
    const written = ops.filter((op) => micro[op] === MICRO_OP.write).map((op) => version[op]);
    const hasSeenWrite = ops.some((op) => version[op] >= 0 && !written.includes(version[op]));
    return { reads: ops.length - written.length, writes: written.length, hasSeenWrite };
  });
}

/** Gives each transaction that reads a session of its own, and lets one that only reads begin with the history. */
function detachSnapshots(history: History, log: Transactions, uses: readonly Use[]): Transactions {
  const sessions = new Map<string, number>();
  // Without a token, a node cannot know what a client has written elsewhere.
  const placeOf = (t: number) => history.header.spec.sessionField ?? history.body(log.invoked[t]).at;
  const session = log.session.map((own, t) => {
    const staysInSession = uses[t].reads === 0 && log.outcome[t] === TX_OUTCOME.ok;
    return sessions.getOrInsert(staysInSession ? `${own} ${placeOf(t)}` : String(t), sessions.size);
  });
  const invoked = log.invoked.map((row, t) => (uses[t].writes === 0 ? 0 : row));
  return { ...log, session, sessions: sessions.size, invoked };
}

function overlapsUpdate(
  { invoked, completed }: Transactions,
  uses: readonly Use[],
  snapshots: readonly number[],
): boolean {
  const endOf = (t: number) => (completed[t] < 0 ? Infinity : completed[t]);
  const isSnapshot = new Set(snapshots);
  const latestEnd = { snapshot: -1, update: -1 };
  for (const t of [...uses.keys()].sort((a, b) => invoked[a] - invoked[b])) {
    const isUpdate = uses[t].writes > 0;
    if ((isSnapshot.has(t) && invoked[t] < latestEnd.update) || (isUpdate && invoked[t] < latestEnd.snapshot))
      return true;
    if (isSnapshot.has(t)) latestEnd.snapshot = Math.max(latestEnd.snapshot, endOf(t));
    if (isUpdate) latestEnd.update = Math.max(latestEnd.update, endOf(t));
  }
  return false;
}
