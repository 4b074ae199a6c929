import { clientOrderOf, ISOLATION_LEVELS, type IsolationLevel } from '../../../checkers/engines/transactions/levels.js';
import type { Certificate, CycleCertificate, CycleEdge } from '../../../src/history/certificate.js';
import { MICRO_OP, type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';
import {
  enumerateValidOrders,
  isAllowedByBruteForce,
  isValidCommitOrder,
} from '../../support/transactions/brute-force.js';
import {
  BRUTE_FORCE_MAX_TRANSACTIONS,
  externalVersionOf,
  findCommitted,
  findIndeterminateWrites,
  integerRange,
  operationsCitedBy,
  restrictLog,
  transactionOfOp,
  writeOpsOf,
} from './restrict-log.js';

/** The brute-force checker can validate a single order of this many transactions. */
const MAX_TRANSACTIONS_FOR_ONE_ORDER = 150;

/**
 * Decides by brute force alone whether a certificate is valid. Returns undefined if it is too large for that.
 *
 * - An order is replayed.
 * - For a cycle, each data edge must hold in every valid order of a log that keeps only the reads that the edge cites
 *   (or, if the version order is known, all reads of its key). Then no order of begins and commits may satisfy all
 *   edges.
 * - For a pair, a log that keeps only the named reads must have no valid order.
 * - For `exhausted`, the named transactions, together with those that they read from, must have no valid order.
 */
export function isValidByBruteForce(certificate: Certificate, log: Transactions): boolean | undefined {
  const level = certificate.level as IsolationLevel;
  if (certificate.kind.endsWith('order') && isTooLarge(level, log)) return undefined;
  switch (certificate.kind) {
    case 'order':
    case 'commit-order':
      return isValidCommitOrder(log, level, certificate.transactions);
    case 'begin-commit-order': {
      const commits = certificate.points.filter((point) => point % 2 === 1).map((point) => point >> 1);
      const begins: number[] = [];
      let count = 0;
      for (const point of certificate.points) {
        if (point % 2 === 1) count++;
        else if (begins[point >> 1] !== undefined) return false;
        else begins[point >> 1] = count;
      }
      const isComplete =
        certificate.points.length === 2 * commits.length && commits.every((t) => begins[t] !== undefined);
      return isComplete && isValidCommitOrder(log, level, commits, begins);
    }
    case 'cycle':
      return isValidCycle(certificate, log);
    case 'pair': {
      const part = restrictLog(log, new Set(certificate.operations), true);
      return part && !isAllowedByBruteForce(part.log, level);
    }
    case 'exhausted': {
      const named = certificate.transactions.flatMap((t) => integerRange(log.first[t]!, log.first[t + 1]!));
      const part = restrictLog(log, new Set(named), true);
      return part && !isAllowedByBruteForce(part.log, level);
    }
    default:
      return undefined;
  }
}

/** Validating even one order is slow for `causal`, for long logs, and for logs with many indeterminate writes. */
function isTooLarge(level: IsolationLevel, log: Transactions): boolean {
  const isSlow =
    ISOLATION_LEVELS[level].family === 'causal' ||
    log.count > MAX_TRANSACTIONS_FOR_ONE_ORDER ||
    findIndeterminateWrites(log).length > 2;
  return log.count > BRUTE_FORCE_MAX_TRANSACTIONS && isSlow;
}

function isValidCycle({ level, edges, lemmas = [] }: CycleCertificate, log: Transactions): boolean | undefined {
  // With indeterminate writes, the edges alone do not determine which write created which version.
  if (findIndeterminateWrites(log).length > 0) return undefined;
  const all = [...lemmas, ...edges];
  const committed = findCommitted(log);
  if (all.some(({ from, to }) => from === to || !committed[from] || !committed[to])) return false;
  if (edges.length === 0 || edges.some(({ from }, i) => from !== edges.at(i - 1)!.to)) return false;
  const edgeVerdicts = all.map((edge) => isValidEdge(edge, lemmas, level as IsolationLevel, log));
  if (edgeVerdicts.includes(false)) return false;
  if (edgeVerdicts.includes(undefined)) return undefined;
  return isForbidden(all, level as IsolationLevel, log);
}

function isValidEdge(
  edge: CycleEdge,
  lemmas: CycleEdge[],
  level: IsolationLevel,
  log: Transactions,
): boolean | undefined {
  const { from, to, type, by, because = [] } = edge;
  const { session, outcome, completed, invoked, micro, key, version } = log;
  const order = clientOrderOf(level, log.enforcesSessionOrder);
  if (type === 'so') return order !== 'none' && session[from] === session[to] && from < to;
  if (type === 'rt')
    return (
      order === 'real-time' &&
      outcome[from] === TX_OUTCOME.ok &&
      completed[from]! >= 0 &&
      completed[from]! < invoked[to]!
    );
  if (by === undefined || by.some((op, i) => transactionOfOp(op, log) !== (i === 0 ? from : to))) return false;
  const [a, b] = by;
  if (key[a] !== key[b] || micro[b] !== (type === 'wr' ? MICRO_OP.read : MICRO_OP.write)) return false;
  if (type !== 'ww' && micro[a] !== (type === 'wr' ? MICRO_OP.write : MICRO_OP.read)) return false;
  if (type === 'wr') return version[a] === externalVersionOf(b, log);
  const named = new Set(operationsCitedBy([edge], lemmas));
  // If the version order is observable, any operation on the key may be what shows it.
  if (log.model !== 'register') for (const [op, opKey] of key.entries()) if (opKey === key[a]) named.add(op);
  const part = restrictLog(log, named, because.length > 0);
  if (part === undefined) return undefined;
  const inPart = (t: number) => part.originalIds.indexOf(t);
  // For an rw edge, it is the writer of the version read that must precede `to`.
  const isOrigin = (v: number, op: number) => micro[op] === MICRO_OP.write && v === externalVersionOf(a, log);
  const origin = type === 'ww' ? from : transactionOfOp(version.findIndex(isOrigin), log);
  const before = inPart(origin);
  for (const commits of enumerateValidOrders(part.log, level))
    if (commits.indexOf(before) >= commits.indexOf(inPart(to))) return false;
  return true;
}

/** Whether no order of begins and commits satisfies all edges, or the edges violate the axiom of a weak level. */
function isForbidden(edges: readonly CycleEdge[], level: IsolationLevel, log: Transactions): boolean {
  const { family } = ISOLATION_LEVELS[level];
  const orders: [string, string][] = [];
  for (const { from, to, type } of edges) {
    const [begins, commits] = family === 'serializable' ? ['at', 'at'] : ['begin', 'commit'];
    orders.push([`begin ${from}`, `commit ${from}`], [`begin ${to}`, `commit ${to}`]);
    const isSnapshot = family === 'snapshot-isolation';
    const startsAtCommit = type !== 'rw' || (isSnapshot && writeSameKey(from, to, log));
    const isWeak = !isSnapshot && family !== 'serializable' && family !== 'prefix';
    if (isWeak && type === 'rw') continue;
    const endsAtCommit = isWeak || !startsAtCommit || (type === 'ww' && family === 'prefix');
    orders.push([`${startsAtCommit ? commits : begins} ${from}`, `${endsAtCommit ? commits : begins} ${to}`]);
  }
  return isCyclic(orders) || edges.some((edge) => edge.type === 'rw' && isForbiddenStaleRead(edge, edges, level, log));
}

/** Whether a weak level forbids this rw edge, because `to` is visible to `from`. */
function isForbiddenStaleRead(
  { from, to, by }: CycleEdge,
  edges: readonly CycleEdge[],
  level: IsolationLevel,
  log: Transactions,
): boolean {
  const visibilityEdges = edges.filter(({ type }) => type !== 'ww' && type !== 'rw');
  const direct = visibilityEdges.filter((edge) => edge.from === to && edge.to === from);
  switch (ISOLATION_LEVELS[level].family) {
    case 'read-committed':
      return (
        log.model === 'register' &&
        log.enforcesSessionOrder &&
        direct.some((edge) => edge.type === 'wr' && edge.by![1] < by![0])
      );
    case 'read-atomic':
      return direct.length > 0;
    case 'causal':
      return isCyclic([...visibilityEdges.map((edge): [number, number] => [edge.from, edge.to]), [from, to]]);
    default:
      return false;
  }
}

/** Repeatedly removes the edges out of nodes that have no incoming edge. Any edges that remain contain a cycle. */
function isCyclic<Node>(edges: readonly [Node, Node][]): boolean {
  let rest = edges.filter(([a, b]) => a !== b);
  for (let before = -1; before !== rest.length;) {
    before = rest.length;
    const reached = new Set(rest.map(([, to]) => to));
    rest = rest.filter(([from]) => reached.has(from));
  }
  return rest.length > 0;
}

function writeSameKey(one: number, other: number, log: Transactions): boolean {
  const keys = (t: number) => writeOpsOf(t, log).map((op) => log.key[op]!);
  return keys(one).some((key) => keys(other).includes(key));
}
