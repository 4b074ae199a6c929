/**
 * What can be compared depends on what the system shows, so `check` takes one of three paths:
 *
 *     an open bank, of which only the replies are known     the balances in the final reads
 *     a user's system without versions or write sets        the results of its final reads, whatever they mean
 *     a bank with versions or write sets                    the entries that each node applied, and then its dump
 *
 * All three also compare the blocks that nodes report. A dump is a node's final list of its accounts. An entry is a write, which is
 * named by the node that accepted it (`by`) and a number (`seq`), or a block, whose `by` is empty and whose `seq` is its height.
 */

import { formatAccount } from '../../../src/history/account-names.js';
import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../../base/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings } from '../../base/findings.js';
import { describeFinalWait } from '../../diagnosis/final-wait.js';
import { openBankOf, type ReadCall } from '../../evidence/bank/calls.js';
import { callStep } from '../../evidence/bank/format.js';
import {
  postingKeyOf,
  type ReportedPosting,
  reportedBlocksOf,
  reportedPostingsOf,
} from '../../evidence/bank/postings.js';
import { formatTransferRequest, transferRequestsOf } from '../../evidence/bank/transfer-requests.js';
import { isOpenBank } from '../../evidence/calls/open-bank.js';
import { clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { formatIncarnation, liveNodesOf, nodeAt, runMilestonesOf } from '../../evidence/events/incarnations.js';
import { faultImpactOf } from '../../evidence/faults/fault-impact.js';
import { whyNoFinalState } from '../../evidence/faults/preconditions.js';
import { askedNodeOf, findBrokerChoice, UNKNOWN_MEMBER } from '../../evidence/members/asked-members.js';
import { finalDisagreementsOf } from '../../evidence/replicas/final-disagreements.js';
import { type FinalDump, finalReadsOf, hasEndedUnsettled } from '../../evidence/replicas/final-reads.js';
import { ownershipTimelineOf } from '../../evidence/replicas/ownership.js';
import { unchangedStateOf } from '../../evidence/replicas/unchanged-state.js';
import { findWriteNotIn, parseWriteSet, writeSetContains, writeStreamsOf } from '../../evidence/versions/write-set.js';

/**
 * Checks that replicas agree. At any time, one ledger is a prefix of the other. Once the system has settled, nodes that
 * store the same accounts have the same blocks, writes and balances.
 */
export const replicaAgreement: Checker = {
  name: 'replica-agreement',
  says: 'replicas never fork, and end with the same blocks, writes and balances once the system settles',
  rules: {
    ...safetyRules({ fork: 'no two nodes ever have different blocks at the same height' }),
    ...livenessRules({
      'missing-blocks': 'once the system settles, every live node has every block',
      'missing-writes': 'once the system settles, every live node has applied every write',
      'final-balances': 'once the system settles, all replicas of an account report the same balance',
      'final-reads': "the final reads of a user's system return the same results at all replicas",
    }),
  },
  needs: { comparisons: 'a block, write or balance reported by two nodes' },
  evidence: 'every node reports its local events and replies to dump with all its accounts',
  check,
};

const WAIT_LONGER = 'Raise limits.patience to find out whether the replicas converge';

function check(history: History): Findings {
  if (isOpenBank(history.header)) return checkBankConvergence(history);
  const { spec, custom } = history.header;
  if (
    custom !== undefined &&
    spec.observation !== 'chain' &&
    spec.transit === undefined &&
    spec.writeSets === undefined
  ) {
    const findings = createFindings(history);
    requireEachReplica(findings, 'final-reads');
    const compared = checkFinalReads(findings);
    const blocks = checkForks(findings).comparisons;
    if (compared > 0 && blocks === 0 && unchangedStateOf(history) !== undefined)
      findings.miss({ why: 'no read shows that an update changed the state', settings: { workload: {} } });
    return findings.done({ comparisons: compared + blocks });
  }
  if (spec.transit !== undefined || (spec.observation !== 'chain' && spec.writeSets === undefined)) {
    const why =
      spec.transit === undefined
        ? `the spec of ${spec.name} has neither the "chain" observation model nor write sets`
        : `each node of ${spec.name} stores only its own account, so there are no replicas to compare`;
    return unsupportedFindings(replicaAgreement, why);
  }
  const findings = createFindings(history);
  const completeDumps = finalReadsOf(history).dumps.filter((dump) => dump.isComplete);
  const isLedger = spec.writeSets === undefined;
  const { forked, ...ledgers } = checkForks(findings);
  // Forked ledgers cannot be expected to have the same length.
  const entries = forked.size > 0 ? [] : replicatedEntriesOf(history);
  const { missing, writes, nodes } = checkMissingEntries(
    findings,
    isLedger ? 'missing-blocks' : 'missing-writes',
    entries,
    completeDumps,
  );
  checkFinalWriteSets(findings, completeDumps, missing);
  // Forked and lagging nodes have already been reported, and their balances are expected to differ.
  checkFinalBalances(findings, completeDumps, new Set([...forked, ...missing]));
  const counts = isLedger ? ledgers : { comparisons: nodes * writes, writes, nodes };
  // The dumps of a run that did not settle are not compared.
  const compared = hasEndedUnsettled(history) ? [] : completeDumps;
  for (const replicas of Map.groupBy(compared, ({ node }) => ownershipTimelineOf(history).ofNode(node)).values())
    if (replicas.length > 1) counts.comparisons += replicas[0].accounts.size;
  if (ownershipTimelineOf(history).nodes.every((nodes) => nodes.length === 1))
    findings.unjudged(Object.keys(replicaAgreement.rules), 'vacuous', 'no two nodes store the same accounts');
  return findings.done({ ...counts, dumps: completeDumps.length });
}

/**
 * Compares ledgers by height and hash, which is equivalent to comparing contents as long as `hash-chain` passes. A node
 * that forks is reported once, and its later blocks are ignored.
 */
function checkForks(findings: FindingsBuilder) {
  const { history } = findings;
  const forked = new Set<string>();
  const nodes = new Set<string>();
  /** The longest ledger seen so far, indexed by height - 1: each block's hash and the event that first reported it. */
  const longest: { hash: string; row: number }[] = [];
  let comparisons = 0;
  let blocks = 0;
  for (const { row, process, block } of reportedBlocksOf(history)) {
    if (block === undefined) {
      findings.unjudged('fork', 'unsupported', `event ${row} is not a well-formed block`);
      continue;
    }
    const { height, hash, tx } = block;
    const node = nodeAt(history, row);
    nodes.add(node);
    blocks++;
    if (forked.has(node)) continue;
    // The hash-chain checker reports gaps. Blocks after a gap do not extend the longest ledger.
    if (height === longest.length + 1) longest.push({ hash, row });
    const known = longest[height - 1];
    if (known === undefined || known.row === row) continue;
    if (nodeAt(history, known.row) !== node) comparisons++;
    if (known.hash === hash) continue;
    forked.add(node);
    const [one, other] = [process, history.process[known.row]].map((p) => formatIncarnation(history, p));
    findings.lazyViolation('fork', () => [
      `${one} and ${other} have different blocks at height ${height}.`,
      step(`${other} appends block ${height} with hash ${known.hash}`, known.row),
      step(`${one} appends block ${height} (${tx}) with hash ${hash}`, row),
    ]);
  }
  return { forked, comparisons, blocks, nodes: nodes.size };
}

/** Returns one posting for each applied write, or for each appended block (its debit). */
function replicatedEntriesOf(history: History): readonly ReportedPosting[] {
  const { writeSets, hashChain } = history.header.spec;
  return reportedPostingsOf(history).all.filter(
    ({ isDebit }) => writeSets !== undefined || (hashChain !== undefined && isDebit),
  );
}

/**
 * Once the system has settled, every live node must have every block or write. A node's entries come from its local
 * events or, if it reports none, from the write set in its final dump. Returns the nodes that are missing an entry, with
 * counts for coverage. O(entries x nodes).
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
  /** The height of each node's ledger. A node that appended a block is assumed to have all earlier ones. */
  const heights = new Map<string, number>();
  for (const entry of entries) {
    const name = entry.by === '' ? entry.seq : postingKeyOf(entry);
    all.getOrInsertComputed(name, () => entry);
    if (entry.by === '') heights.set(entry.node, entry.seq);
    else byNode.getOrInsertComputed(entry.node, () => new Set()).add(name);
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
      findings.unjudged(rule, 'unsupported', `${node} does not report what it has applied`);
      continue;
    }
    nodes++;
    const has = (name: string | number, { by, seq }: ReportedPosting) =>
      by === '' ? seq <= (heights.get(node) ?? 0) : (finalSet?.has(by, seq) ?? own?.has(name) === true);
    const [[name, entry] = [], ...others] = [...all].filter(([name, one]) => !has(name, one));
    if (entry === undefined) continue;
    missing.add(node);
    const request = transferRequestsOf(history).get(entry.tx);
    const more =
      others.length === 0
        ? ''
        : ` ${node} is also missing ${pluralize(others.length, entry.by === '' ? 'other block' : 'other write')}.`;
    findings.lazyViolation(rule, () => [
      `${node} never applied ${request === undefined ? entry.tx : formatTransferRequest(history, request)}, but ${entry.node} did.${more}`,
      step(`${entry.node} applies ${entry.tx} as ${entry.by === '' ? 'block' : 'write'} ${name}`, entry.row),
      step(`${node} returns a final write set without it`, finalSet?.row),
      step('the system settles', runMilestonesOf(history).settled),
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
 * Once the system has settled, all nodes must return the same write set, even for writes that no local event reported.
 * Adds each node that lacks a write to `missing`.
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
    const write = `write ${history.header.nodes[stream]}:${seq}`;
    findings.lazyViolation('missing-writes', () => [
      `${one.node}'s final write set contains ${write}, but it is missing on ${names}.`,
      step(`${one.node} returns a final write set with ${write}`, one.row),
      ...lacking.map(({ node, row }) => step(`${node} returns a final write set without it`, row)),
    ]);
  }
}

/** Compares the final balances of nodes that store the same accounts. A dump is complete if all its pages arrived. */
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
    findings.unjudged('final-balances', 'unsupported', `${unread.join(', ')} did not return complete final balances`);
  const firsts = new Map<number, FinalDump>();
  for (const dump of completeDumps.filter(({ node }) => !excluded.has(node))) {
    const first = firsts.getOrInsertComputed(ownershipTimelineOf(history).ofNode(dump.node), () => dump);
    const difference = [...new Set([...first.accounts.keys(), ...dump.accounts.keys()])].find(
      (account) => first.accounts.get(account)?.balance !== dump.accounts.get(account)?.balance,
    );
    if (difference === undefined) continue;
    const a = first.accounts.get(difference);
    const b = dump.accounts.get(difference);
    const formatFinal = (one: typeof a) =>
      `${one ? `a final balance of ${one.balance}` : 'no final balance'} for account ${formatAccount(history, difference)}`;
    findings.lazyViolation('final-balances', () => [
      `the final balance of account ${formatAccount(history, difference)} is ${a?.balance ?? 'missing'} on ${first.node} but ${b?.balance ?? 'missing'} on ${dump.node}.`,
      step(`${first.node} returns ${formatFinal(a)}`, a?.row ?? first.rows.at(-1)!),
      step(`${dump.node} returns ${formatFinal(b)}`, b?.row ?? dump.rows.at(-1)!),
    ]);
  }
}

/** A replica counts as read only if it has answered. A broker may have passed its read to another one. */
function requireEachReplica({ history, unjudged }: FindingsBuilder, rule: 'final-reads' | 'final-balances'): void {
  const { invoke, ending, args } = clientOperationsOf(history);
  const live = liveNodesOf(history);
  const reads = finalReadsOf(history).operations.filter((i) => ending[i] === ENDED_OK);
  for (const same of Map.groupBy(reads, (i) => canonicalJson({ ...args(i), at: null })).values()) {
    const servers = new Set(same.map((i) => askedNodeOf(history, invoke[i])));
    const diverted = same.filter((i) => findBrokerChoice(history, invoke[i]) !== undefined);
    const unread = live.filter((node) => !servers.has(node) && diverted.some((i) => args(i).at === node));
    if (unread.length === 0 || live.length < 2) continue;
    const why = servers.has(UNKNOWN_MEMBER)
      ? 'the history does not show which member answered each final read. That needs a queue group and --sim'
      : `the broker passed no final read to ${unread.join(', ')}. Every replica must subscribe to its subject`;
    unjudged(rule, 'incomplete-history', why);
    return;
  }
}

/** Compares the final reads that no other check knows, and returns how many pairs it compared. */
function checkFinalReads({ history, violation, unjudged }: FindingsBuilder): number {
  const { compared, disagreements } = finalDisagreementsOf(history);
  const reason = whyNoFinalState(history);
  if (reason !== undefined && compared > 0) unjudged('final-reads', ...reason);
  // A checker of the user's may expect a difference. The run is undecided if none reads the results.
  const isExpected = history.header.custom?.checkers.length !== 0 && isOpenBank(history.header);
  for (const { text, reads, isLasting } of reason === undefined && !isExpected ? disagreements : []) {
    const steps = reads.map(({ node, row }) => step(`${node} returns its result`, row));
    if (isLasting)
      violation('final-reads', `the replicas did not converge: ${text}.${describeFinalWait(history)}`, ...steps);
    else
      unjudged(
        'final-reads',
        'incomplete-history',
        `${text}, and the results were still changing. ${WAIT_LONGER}`,
        'unfinished',
      );
  }
  return compared;
}

/** Checks that an open bank converges: in the harness's last round of reads, all nodes return the same balances. */
function checkBankConvergence(history: History): Findings {
  const findings = createFindings(history);
  const { finalReads, transfers } = openBankOf(history);
  const blocks = checkForks(findings).comparisons;
  const reason = whyNoFinalState(history);
  if (reason !== undefined) {
    findings.unjudged('final-balances', ...reason);
    return findings.done({ comparisons: blocks });
  }
  requireEachReplica(findings, 'final-balances');
  const contacted = new Set(finalReads.map(({ invoke }) => history.body(invoke).at));
  const unread = liveNodesOf(history).filter((node) => !contacted.has(node));
  if (unread.length > 0)
    findings.unjudged('final-balances', 'incomplete-history', `${unread.join(', ')} did not answer the final read`);
  const { ending } = clientOperationsOf(history);
  const writers = new Set(
    transfers.flatMap(({ node, invoke, operation }) =>
      ending[operation] === ENDED_OK && invoke > faultImpactOf(history).lastEnd ? node : [],
    ),
  );
  for (const { node } of finalReads) writers.delete(node);
  if (unread.length === 0 && writers.size > 0)
    findings.qualify(
      `${[...writers].sort().join(', ')} served transfers, but left the final read to another node, and was not compared`,
    );
  const firstReads = new Map<string | undefined, ReadCall>();
  for (const read of finalReads) {
    const first = firstReads.getOrInsertComputed(read.isFull ? undefined : read.balances[0][0], () => read);
    const expected = new Map(first.balances);
    const [account, balance] = read.balances.find(([name, value]) => expected.get(name) !== value) ?? [];
    if (account === undefined) continue;
    const changed = findChangedNode(finalReads, account);
    if (changed !== undefined) {
      const why = `${changed}'s balance for account ${formatAccount(history, account)} changed between its final reads. ${WAIT_LONGER}`;
      findings.unjudged('final-balances', 'incomplete-history', why, 'unfinished');
      continue;
    }
    findings.violation(
      'final-balances',
      `the nodes did not converge: the final balance of account ${formatAccount(history, account)} is ${expected.get(account) ?? 'missing'} on ${first.node} but ${balance} on ${read.node}.`,
      callStep(first),
      callStep(read),
    );
  }
  checkFinalReads(findings);
  // A single node agrees with itself, but several that each return only their own account show nothing.
  const isOwn = ({ isFull, balances, invoke }: ReadCall) => !isFull && balances[0][0] === history.body(invoke).at;
  const isCompared = transfers.length > 0 && !finalReads.every(isOwn);
  return findings.done({ comparisons: blocks + (isCompared ? finalReads.length : 0) });
}

/** Finds a node that has returned two balances for an account, which shows that the state was not final. */
function findChangedNode(reads: readonly ReadCall[], account: string): string | undefined {
  const firstBalances = new Map<string, unknown>();
  return reads.find(({ node, balances }) =>
    balances.some(
      ([name, balance]) => name === account && firstBalances.getOrInsertComputed(node, () => balance) !== balance,
    ),
  )?.node;
}
