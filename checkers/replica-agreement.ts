import type { History } from '../src/history/history.js';
import { type Dump, finalPhase } from './evidence/final-phase.js';
import { holdersIn } from './evidence/holders.js';
import { grouped, kept } from './evidence/kept.js';
import { livingNodes, nameOf, nodeAt, runCourse } from './evidence/lives.js';
import { ordersOf, spellOrder } from './evidence/orders.js';
import { blocksOf, entryOf, type Posting, postingsOf } from './evidence/postings.js';
import { contains, firstBeyond, streamsOf, toldSet } from './evidence/told-set.js';
import { type Checker, type Findings, liveness, safety } from './verdict/checker.js';
import { createFindings, type FindingsBuilder, step, unsupported } from './verdict/findings.js';
import { whyNotFinal } from './verdict/preconditions.js';

/**
 * All copies are the same: at any time one ledger is the beginning of the other, and when the system has come to rest the
 * nodes that hold the same accounts have the same blocks, the same writes, and the same balances.
 */
export const replicaAgreement: Checker = {
  name: 'replica-agreement',
  says: 'all nodes hold the same ledger or the same writes and, at rest, the same balances',
  rules: {
    ...safety({ fork: 'no two nodes ever hold different blocks at the same height' }),
    ...liveness({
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
    return unsupported(replicaAgreement, why);
  }
  const findings = createFindings(history);
  const whole = finalPhase(history).dumps.filter((dump) => dump.whole);
  const isLedger = spec.writeSets === undefined;
  const { apart, ...ledgers } = judgeForks(findings);
  // Ledgers that went apart cannot be expected to have one length.
  const deeds = apart.size > 0 ? [] : deedsOf(history);
  const { missing, writes, nodes } = judgeMissing(
    findings,
    isLedger ? 'missing-blocks' : 'missing-writes',
    deeds,
    whole,
  );
  judgeFinalSets(findings, whole, missing);
  // What is wrong with these nodes has been told: here only like is compared with like.
  judgeFinalBalances(findings, whole, new Set([...apart, ...missing]));
  const counts = isLedger ? ledgers : { comparisons: nodes * writes, writes, nodes };
  for (const copies of grouped(whole, ({ node }) => holdersIn(history).ofNode(node)).values())
    if (copies.length > 1) counts.comparisons += copies[0].accounts.size;
  if (holdersIn(history).nodes.every((nodes) => nodes.length === 1))
    findings.unjudged(
      Object.keys(replicaAgreement.rules),
      'vacuous',
      'it takes two nodes that hold the same accounts, and there are none',
    );
  return findings.done({ ...counts, dumps: whole.length });
}

/**
 * Compares ledgers by height and hash, which says the same as comparing their contents as long as hash-chain holds. A node
 * that has left the common one is told once, and what it adds is no part of it.
 */
function judgeForks(findings: FindingsBuilder) {
  const { history } = findings;
  const apart = new Set<string>();
  const nodes = new Set<string>();
  /** The longest ledger seen so far: by height - 1, the block's hash and the row of its first report. */
  const longest: { hash: string; row: number }[] = [];
  let [comparisons, blocks] = [0, 0];
  for (const { row, process, block } of blocksOf(history)) {
    if (block === undefined) {
      findings.unjudged('fork', 'unsupported', `event ${row} does not have the fields of a block`);
      continue;
    }
    const { height, hash, tx } = block;
    const node = nodeAt(history, row);
    nodes.add(node);
    blocks++;
    if (apart.has(node)) continue;
    // A gap is a matter for hash-chain; here only heights without one are compared.
    if (height === longest.length + 1) longest.push({ hash, row });
    const known = longest[height - 1];
    if (known === undefined || known.row === row) continue;
    if (nodeAt(history, known.row) !== node) comparisons++;
    if (known.hash === hash) continue;
    apart.add(node);
    const [one, other] = [process, history.process[known.row]].map((p) => nameOf(history, p));
    findings.tell('fork', () => [
      `${one} and ${other} hold different blocks at height ${height}`,
      step(`${other} has ${known.hash}`, known.row),
      step(`${one} has ${hash} (${tx})`, row),
    ]);
  }
  return { apart, comparisons, blocks, nodes: nodes.size };
}

/** Blocks that nodes have appended, each by its first posting, or writes that they have applied. */
function deedsOf(history: History): readonly Posting[] {
  const { writeSets, hashChain } = history.header.spec;
  return postingsOf(history).all.filter(({ pays }) => writeSets !== undefined || (hashChain !== undefined && pays));
}

/**
 * At rest every living node has done the same. What it has done its own events say, or the set of writes that it tells at
 * the end. Answers the nodes that lack something. O(deeds x nodes).
 */
function judgeMissing(findings: FindingsBuilder, rule: string, deeds: readonly Posting[], dumps: readonly Dump[]) {
  const { history } = findings;
  const all = new Map<string | number, Posting>();
  const byNode = new Map<string, Set<string | number>>();
  /** By node: the height of its ledger. Who has appended a block has those before it. */
  const heights = new Map<string, number>();
  for (const deed of deeds) {
    const name = deed.by === '' ? deed.seq : entryOf(deed);
    kept(all, name, () => deed);
    if (deed.by === '') heights.set(deed.node, deed.seq);
    else kept(byNode, deed.node, () => new Set()).add(name);
  }
  const missing = new Set<string>();
  let nodes = 0;
  const reason = whyNotFinal(history);
  if (reason !== undefined) findings.unjudged(rule, ...reason);
  for (const node of reason === undefined && all.size > 0 ? livingNodes(history) : []) {
    const own = byNode.get(node);
    const isReporting = own !== undefined || heights.has(node) || postingsOf(history).reporting.has(node);
    const told = isReporting ? undefined : toldAtTheEnd(history, dumps, node);
    if (!isReporting && told === undefined) {
      findings.unjudged(rule, 'unsupported', `${node} does not tell what it has applied`);
      continue;
    }
    nodes++;
    const has = (name: string | number, { by, seq }: Posting) =>
      by === '' ? seq <= (heights.get(node) ?? 0) : (told?.has(by, seq) ?? own?.has(name) === true);
    const [[name, deed] = [], ...others] = [...all].filter(([name, one]) => !has(name, one));
    if (deed === undefined) continue;
    missing.add(node);
    const order = ordersOf(history).get(deed.tx);
    const more = others.length === 0 ? '' : ` and ${others.length} more`;
    findings.tell(rule, () => [
      `${node} ended without ${order === undefined ? deed.tx : spellOrder(order)}${more}, which ${deed.node} has applied`,
      step(`${deed.node} applied it as ${deed.by === '' ? 'block' : 'write'} ${name}`, deed.row),
      step(`${node} does not count it among its writes`, told?.row),
      step('the system came to rest', runCourse(history).settled),
    ]);
  }
  return { missing, writes: all.size, nodes };
}

function toldAtTheEnd(history: History, dumps: readonly Dump[], node: string) {
  for (const entry of dumps.find((dump) => dump.node === node)?.accounts.values() ?? []) {
    const set = toldSet(history, entry);
    if (set === undefined) continue;
    const has = (by: string, seq: number) => contains(set, streamsOf(history).get(by) ?? -1, seq);
    return { has, row: entry.row };
  }
  return undefined;
}

/**
 * At rest whatever write one node counts among its own the others do, too, even if nobody reports it. Adds to `missing`
 * whoever lacks one.
 */
function judgeFinalSets(findings: FindingsBuilder, whole: readonly Dump[], missing: Set<string>): void {
  const { history } = findings;
  if (history.header.spec.writeSets === undefined || whyNotFinal(history) !== undefined) return;
  const told = whole.flatMap(({ node, accounts }) =>
    [...accounts].flatMap(([account, entry]) => {
      const set = toldSet(history, entry);
      return set === undefined || missing.has(node) ? [] : [{ node, account, row: entry.row, set }];
    }),
  );
  for (const one of told) {
    const lacking = told.flatMap((other) => {
      const write = other.account === one.account ? firstBeyond(one.set, other.set) : undefined;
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
function judgeFinalBalances(findings: FindingsBuilder, whole: readonly Dump[], others: ReadonlySet<string>): void {
  const { history } = findings;
  const reason = whyNotFinal(history);
  if (reason !== undefined) return findings.unjudged('final-balances', ...reason);
  const unread = history.header.nodes.filter((node) => !whole.some((dump) => dump.node === node));
  if (unread.length > 0)
    findings.unjudged('final-balances', 'unsupported', `${unread.join(', ')} did not tell all balances at the end`);
  const firsts = new Map<number, Dump>();
  for (const dump of whole.filter(({ node }) => !others.has(node))) {
    const first = kept(firsts, holdersIn(history).ofNode(dump.node), () => dump);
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
