import type { History } from '../../src/history/history.js';
import { getOrCreate, groupByKey } from '../analysis/collections.js';
import { type FinalDump, finalReadsOf } from '../analysis/final-reads.js';
import { formatIncarnation, liveNodesOf, nodeAt, runMilestonesOf } from '../analysis/incarnations.js';
import { ownershipTimelineOf } from '../analysis/ownership.js';
import { postingKeyOf, type ReportedPosting, reportedBlocksOf, reportedPostingsOf } from '../analysis/postings.js';
import { formatTransferRequest, transferRequestsOf } from '../analysis/transfer-requests.js';
import { findWriteNotIn, parseWriteSet, writeSetContains, writeStreamsOf } from '../analysis/write-set.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../core/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings } from '../core/findings.js';
import { whyNoFinalState } from '../core/preconditions.js';

/**
 * All copies are the same: at any time one ledger is the beginning of the other, and when the system has come to rest the
 * nodes that hold the same accounts have the same blocks, the same writes, and the same balances.
 */
export const replicaAgreement: Checker = {
  name: 'replica-agreement',
  says: 'all nodes hold the same ledger or the same writes and, at rest, the same balances',
  rules: {
    ...safetyRules({ fork: 'no two nodes ever hold different blocks at the same height' }),
    ...livenessRules({
      'missing-blocks': 'at rest, every living node has every block',
      'missing-writes': 'at rest, every living node has applied every write',
      'final-balances': 'at rest, every node tells the same balance of every account',
    }),
  },
  needs: { comparisons: 'a block, a write or a balance that two nodes tell' },
  evidence: 'every node reports its local events, and answers dump with all its accounts',
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.transit !== undefined || (spec.observation !== 'chain' && spec.writeSets === undefined)) {
    const why =
      spec.transit === undefined
        ? `the spec of ${spec.name} offers neither the observation model "chain" nor write sets`
        : `in ${spec.name} every node holds an account of its own: there are no copies to compare`;
    return unsupportedFindings(replicaAgreement, why);
  }
  const findings = createFindings(history);
  const completeDumps = finalReadsOf(history).dumps.filter((dump) => dump.isComplete);
  const isLedger = spec.writeSets === undefined;
  const { forked, ...ledgers } = checkForks(findings);
  // Ledgers that went apart cannot be expected to have one length.
  const entries = forked.size > 0 ? [] : replicatedEntriesOf(history);
  const { missing, writes, nodes } = checkMissingEntries(
    findings,
    isLedger ? 'missing-blocks' : 'missing-writes',
    entries,
    completeDumps,
  );
  checkFinalWriteSets(findings, completeDumps, missing);
  // What is wrong with these nodes has been told: here only like is compared with like.
  checkFinalBalances(findings, completeDumps, new Set([...forked, ...missing]));
  const counts = isLedger ? ledgers : { comparisons: nodes * writes, writes, nodes };
  for (const replicas of groupByKey(completeDumps, ({ node }) => ownershipTimelineOf(history).ofNode(node)).values())
    if (replicas.length > 1) counts.comparisons += replicas[0].accounts.size;
  if (ownershipTimelineOf(history).nodes.every((nodes) => nodes.length === 1))
    findings.unjudged(
      Object.keys(replicaAgreement.rules),
      'vacuous',
      'it takes two nodes that hold the same accounts, and there are none',
    );
  return findings.done({ ...counts, dumps: completeDumps.length });
}

/**
 * Compares ledgers by height and hash, which says the same as comparing their contents as long as hash-chain holds. A node
 * that has left the common one is told once, and what it adds is no part of it.
 */
function checkForks(findings: FindingsBuilder) {
  const { history } = findings;
  const forked = new Set<string>();
  const nodes = new Set<string>();
  /** The longest ledger seen so far: by height - 1, the block's hash and the row of its first report. */
  const longest: { hash: string; row: number }[] = [];
  let [comparisons, blocks] = [0, 0];
  for (const { row, process, block } of reportedBlocksOf(history)) {
    if (block === undefined) {
      findings.unjudged('fork', 'unsupported', `event ${row} does not have the fields of a block`);
      continue;
    }
    const { height, hash, tx } = block;
    const node = nodeAt(history, row);
    nodes.add(node);
    blocks++;
    if (forked.has(node)) continue;
    // A gap is a matter for hash-chain; here only heights without one are compared.
    if (height === longest.length + 1) longest.push({ hash, row });
    const known = longest[height - 1];
    if (known === undefined || known.row === row) continue;
    if (nodeAt(history, known.row) !== node) comparisons++;
    if (known.hash === hash) continue;
    forked.add(node);
    const [one, other] = [process, history.process[known.row]].map((p) => formatIncarnation(history, p));
    findings.tell('fork', () => [
      `${one} and ${other} hold different blocks at height ${height}`,
      step(`${other} has ${known.hash}`, known.row),
      step(`${one} has ${hash} (${tx})`, row),
    ]);
  }
  return { forked, comparisons, blocks, nodes: nodes.size };
}

/** Blocks that nodes have appended, each by its first posting, or writes that they have applied. */
function replicatedEntriesOf(history: History): readonly ReportedPosting[] {
  const { writeSets, hashChain } = history.header.spec;
  return reportedPostingsOf(history).all.filter(
    ({ isDebit: pays }) => writeSets !== undefined || (hashChain !== undefined && pays),
  );
}

/**
 * At rest every living node has done the same. What it has done its own events say, or the set of writes that it tells at
 * the end. Answers the nodes that lack something. O(deeds x nodes).
 */
function checkMissingEntries(
  findings: FindingsBuilder,
  rule: string,
  entries: readonly ReportedPosting[],
  dumps: readonly FinalDump[],
) {
  const { history } = findings;
  const all = new Map<string | number, ReportedPosting>();
  const byNode = new Map<string, Set<string | number>>();
  /** By node: the height of its ledger. Who has appended a block has those before it. */
  const heights = new Map<string, number>();
  for (const entry of entries) {
    const name = entry.by === '' ? entry.seq : postingKeyOf(entry);
    getOrCreate(all, name, () => entry);
    if (entry.by === '') heights.set(entry.node, entry.seq);
    else getOrCreate(byNode, entry.node, () => new Set()).add(name);
  }
  const missing = new Set<string>();
  let nodes = 0;
  const reason = whyNoFinalState(history);
  if (reason !== undefined) findings.unjudged(rule, ...reason);
  for (const node of reason === undefined && all.size > 0 ? liveNodesOf(history) : []) {
    const own = byNode.get(node);
    const isReporting = own !== undefined || heights.has(node) || reportedPostingsOf(history).reporting.has(node);
    const finalSet = isReporting ? undefined : finalWriteSetOf(history, dumps, node);
    if (!isReporting && finalSet === undefined) {
      findings.unjudged(rule, 'unsupported', `${node} does not tell what it has applied`);
      continue;
    }
    nodes++;
    const has = (name: string | number, { by, seq }: ReportedPosting) =>
      by === '' ? seq <= (heights.get(node) ?? 0) : (finalSet?.has(by, seq) ?? own?.has(name) === true);
    const [[name, entry] = [], ...others] = [...all].filter(([name, one]) => !has(name, one));
    if (entry === undefined) continue;
    missing.add(node);
    const request = transferRequestsOf(history).get(entry.tx);
    const more = others.length === 0 ? '' : ` and ${others.length} more`;
    findings.tell(rule, () => [
      `${node} ended without ${request === undefined ? entry.tx : formatTransferRequest(request)}${more}, which ${entry.node} has applied`,
      step(`${entry.node} applied it as ${entry.by === '' ? 'block' : 'write'} ${name}`, entry.row),
      step(`${node} does not count it among its writes`, finalSet?.row),
      step('the system came to rest', runMilestonesOf(history).settled),
    ]);
  }
  return { missing, writes: all.size, nodes };
}

function finalWriteSetOf(history: History, dumps: readonly FinalDump[], node: string) {
  for (const entry of dumps.find((dump) => dump.node === node)?.accounts.values() ?? []) {
    const set = parseWriteSet(history, entry);
    if (set === undefined) continue;
    const has = (by: string, seq: number) => writeSetContains(set, writeStreamsOf(history).get(by) ?? -1, seq);
    return { has, row: entry.row };
  }
  return undefined;
}

/**
 * At rest whatever write one node counts among its own the others do, too, even if nobody reports it. Adds to `missing`
 * whoever lacks one.
 */
function checkFinalWriteSets(
  findings: FindingsBuilder,
  completeDumps: readonly FinalDump[],
  missing: Set<string>,
): void {
  const { history } = findings;
  if (history.header.spec.writeSets === undefined || whyNoFinalState(history) !== undefined) return;
  const finalSets = completeDumps.flatMap(({ node, accounts }) =>
    [...accounts].flatMap(([account, entry]) => {
      const set = parseWriteSet(history, entry);
      return set === undefined || missing.has(node) ? [] : [{ node, account, row: entry.row, set }];
    }),
  );
  for (const one of finalSets) {
    const lacking = finalSets.flatMap((other) => {
      const write = other.account === one.account ? findWriteNotIn(one.set, other.set) : undefined;
      return write === undefined || missing.has(other.node) ? [] : [{ ...other, write }];
    });
    if (lacking.length === 0) continue;
    for (const { node } of lacking) missing.add(node);
    const { stream, seq } = lacking[0].write;
    const names = lacking.map(({ node }) => node).join(', ');
    findings.tell('missing-writes', () => [
      `at the end ${one.node} counts write ${history.header.nodes[stream]} ${seq} among its own, and ${names} ${lacking.length > 1 ? 'do' : 'does'} not`,
      step(`${one.node} counts it`, one.row),
      ...lacking.map(({ node, row }) => step(`${node} does not`, row)),
    ]);
  }
}

/** Compares what nodes that hold the same accounts tell of them at the end. `whole` are the dumps of which all pages came. */
function checkFinalBalances(
  findings: FindingsBuilder,
  completeDumps: readonly FinalDump[],
  excluded: ReadonlySet<string>,
): void {
  const { history } = findings;
  const reason = whyNoFinalState(history);
  if (reason !== undefined) return findings.unjudged('final-balances', ...reason);
  const unread = history.header.nodes.filter((node) => !completeDumps.some((dump) => dump.node === node));
  if (unread.length > 0)
    findings.unjudged('final-balances', 'unsupported', `${unread.join(', ')} did not tell all balances at the end`);
  const firsts = new Map<number, FinalDump>();
  for (const dump of completeDumps.filter(({ node }) => !excluded.has(node))) {
    const first = getOrCreate(firsts, ownershipTimelineOf(history).ofNode(dump.node), () => dump);
    const difference = [...new Set([...first.accounts.keys(), ...dump.accounts.keys()])].find(
      (account) => first.accounts.get(account)?.balance !== dump.accounts.get(account)?.balance,
    );
    if (difference === undefined) continue;
    const [a, b] = [first.accounts.get(difference), dump.accounts.get(difference)];
    findings.tell('final-balances', () => [
      `at the end ${first.node} says that account ${difference} holds ${a?.balance ?? 'nothing'}, ${dump.node} says ${b?.balance ?? 'nothing'}`,
      step(`${first.node} was asked for its balances`, a?.row ?? first.rows.at(-1)!),
      step(`${dump.node} was asked for its balances`, b?.row ?? dump.rows.at(-1)!),
    ]);
  }
}
