/**
 * The stores engine checks the session guarantees and causal consistency of a store, from what its clients saw. A value identifies
 * its write. So an operation causally follows the earlier ones of its session, and the writes that it read. A read is stale if
 * it follows a newer write of its key than the one that it returned:
 *
 *     c1: write x = 1, write y = 1       The last read follows the write of x, by way of y, but returns the initial value.
 *     c2: read y = 1, read x = 0         That violates causal order, and monotonic writes if both reads went to one node.
 *
 * One analysis serves all five guarantees. In evidence/stores, log.ts holds the operations and links.ts finds the write of each
 * read. Here, causal-graph.ts orders them, stale-reads.ts finds the stale reads, and anomalies.ts decides which guarantees forbid
 * each. If values repeat, resolve.ts tries the writes that a read may have returned.
 *
 * Only causal-order reports a value that nobody wrote. The session guarantees take it for the initial value, and are
 * unknown if only a failed operation wrote it.
 */

import type { History } from '../../../src/history/history.js';
import { type ObjectLog, objectLogOf } from '../../../src/history/object-log.js';
import { isConvertedLog, transactionsOf } from '../../../src/history/transactions/from-history.js';
import { describeAmbiguousInitialValue } from '../../../src/history/transactions/preloaded.js';
import { importedWorkloadLogOf } from '../../../src/history/workload-log.js';
import type { Checker, Findings } from '../../base/checker.js';
import { createFindings, MAX_LISTED_VIOLATIONS, unsupportedFindings } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { askedMembersOf } from '../../evidence/members/asked-members.js';
import { firstAboveIn } from '../../evidence/stores/columns.js';
import { convertObjectLog, convertSetLog, convertTransactionLog } from '../../evidence/stores/imported.js';
import { linkReads, type StoreLinks } from '../../evidence/stores/links.js';
import type { StoreLog } from '../../evidence/stores/log.js';
import { isStoreOperation, type RecordedStore, readRecordedStore } from '../../evidence/stores/recorded.js';
import { describeUnnamedKey, findUnnamedKey } from '../../evidence/stores/unnamed-keys.js';
import { checkInterpretations } from '../order/interpretations.js';
import { CLIENT_RULES, type ClientGuarantee } from './anomalies.js';
import { countComparisons, findOlderReads, STORE_NEEDS } from './coverage.js';
import { createStoreExplainer } from './explain.js';
import { createResolver } from './resolve.js';
import { findReturnedValues } from './returns.js';

/** Whether the history has operations on a store, and no accounts. */
export const isStoreHistory = oncePerHistory((history): boolean => {
  const { accounts, spec } = history.header;
  if (Object.keys(accounts).length > 0 || spec.totals !== undefined) return false;
  if (isConvertedLog(history)) return true;
  const { invoke, args } = clientOperationsOf(history);
  return invoke.some((_, operation) => isStoreOperation(String(args(operation).do)));
});

/** `checker` must be named after a guarantee. */
export function checkStore(history: History, checker: Pick<Checker, 'name' | 'rules' | 'needs'>): Findings {
  const guarantee = checker.name as ClientGuarantee;
  const property = {
    rule: CLIENT_RULES[guarantee].stale,
    holds: `satisfies ${guarantee}`,
    fails: `violates ${guarantee}`,
  };
  return checkStoreLogs(history, checker, property, (analysis) => checkAnalysis(analysis, guarantee));
}

/** Calls `checkOne` for the store's log, and for its other interpretations if the initial values are not known. */
export function checkStoreLogs(
  history: History,
  checker: Pick<Checker, 'name' | 'rules' | 'needs'>,
  property: Parameters<typeof checkInterpretations>[2],
  checkOne: (analysis: StoreAnalysis) => Findings,
): Findings {
  const check = (key: object, create: () => StoreAnalysis) =>
    checkOne(analysesOf(history).getOrInsertComputed(key, create));
  const objects = objectLogOf(history);
  if (objects?.kind === 'register' || objects?.kind === 'map') {
    // Only Knossos takes a successful read of nil for an unknown result, and it has no session checks.
    const alternatives = objects.alternatives?.filter(({ ignoresNilReads }) => !ignoresNilReads);
    const checkObjects = (log: ObjectLog) => check(log, () => analyze(history, convertObjectLog(history, log)));
    return checkInterpretations(objects, checkObjects, property, alternatives);
  }
  const store = storeOf(history);
  if ('unsupported' in store) return unsupportedFindings(checker, store.unsupported);
  const checkLog = (log: RecordedStore) => check(log, () => analyze(history, log, store.assumedInitialValue));
  return checkInterpretations(store.log, checkLog, property);
}

type StoreAnalysis = ReturnType<typeof analyze>;

/** The five checks share the analysis of each log. */
const analysesOf = oncePerHistory(() => new WeakMap<object, StoreAnalysis>());

const storeOf = oncePerHistory(
  (history): { log: RecordedStore; assumedInitialValue?: string | undefined } | { unsupported: string } => {
    const workload = importedWorkloadLogOf(history);
    if (workload?.kind === 'set') return { log: convertSetLog(history, workload) };
    const log = isConvertedLog(history) ? 'transactions' : readRecordedStore(history);
    if (log !== 'transactions') return 'unsupported' in log ? log : { log };
    const transactions = transactionsOf(history);
    if ('unsupported' in transactions)
      return {
        unsupported: `this check requires registers, maps, sets or transactions, but ${transactions.unsupported}`,
      };
    return { log: convertTransactionLog(transactions), assumedInitialValue: transactions.assumedInitialValue };
  },
);

function analyze(history: History, log: StoreLog, assumedInitialValue?: string) {
  const links = linkReads(log);
  function nodeOf(operation: number): string | undefined {
    if (history.header.nodes.length === 0) return undefined;
    const { invoke, at } = clientOperationsOf(history);
    const row = log.invoke[operation];
    return (
      askedMembersOf(history).get(row) ?? history.participants[at[firstAboveIn(invoke, 0, invoke.length, row - 1)]]
    );
  }
  return {
    history,
    links,
    assumedInitialValue,
    counts: countComparisons(links),
    olderReads: findOlderReads(links),
    resolve: createResolver(links, nodeOf),
    explainer: createStoreExplainer(history, links, nodeOf),
  };
}

function checkAnalysis(analysis: StoreAnalysis, guarantee: ClientGuarantee): Findings {
  const { history, links, explainer, assumedInitialValue } = analysis;
  const { log, unclear } = links;
  const findings = createFindings(history);
  const rules = CLIENT_RULES[guarantee];
  const isCausal = guarantee === 'causal-order';
  const leaveToCausalOrder = (summary: string) =>
    findings.unjudged(
      rules.stale,
      'ambiguous',
      `${summary} The check causal-order reports that`,
      'unstated-assumption',
    );
  const resolution = analysis.resolve(guarantee, MAX_LISTED_VIOLATIONS);
  // A session that reads 1, 2 and 1 again has gone back if only one operation wrote 1, however the two writes are ordered.
  const looksForReturnedValues =
    guarantee === 'monotonic-reads' && (resolution.is !== 'violated' || 'cycle' in resolution.refutation);
  const returned = looksForReturnedValues ? findReturnedValues(links, MAX_LISTED_VIOLATIONS) : [];
  if (returned.length > 0) {
    const unnamedKey = findUnnamedKey(history, links, returned, ({ first }) => links.source[first]);
    if (unnamedKey !== undefined)
      findings.unjudged(rules.stale, 'ambiguous', describeUnnamedKey(unnamedKey.field), 'unstated-assumption');
    for (const reads of unnamedKey?.others ?? returned)
      findings.violation(rules.stale, ...explainer.explainReturn(reads));
  } else if (resolution.is === 'violated') {
    const { refutation, isGuessed } = resolution;
    const note = isGuessed ? ' Values repeat, but every other choice of their writes has a violation too.' : '';
    if ('cycle' in refutation) {
      const [summary, ...steps] = explainer.explainCycle(refutation.cycle, refutation.sources);
      if (isCausal) findings.violation('cycle', summary + note, ...steps);
      else leaveToCausalOrder(summary);
    } else {
      const { graph, anomalies } = refutation;
      const unnamedKey = findUnnamedKey(history, links, anomalies, ({ newer }) => graph.operation[newer]);
      if (unnamedKey !== undefined)
        findings.unjudged(rules.stale, 'ambiguous', describeUnnamedKey(unnamedKey.field), 'unstated-assumption');
      // If values repeat, the proof also rests on other choices of their writes, whose anomalies may be due to the key.
      const proven = unnamedKey === undefined ? anomalies : isGuessed ? [] : unnamedKey.others;
      for (const anomaly of proven) {
        const [summary, ...steps] = explainer.explainAnomaly(graph, guarantee, anomaly);
        findings.violation(rules[anomaly.is]!, summary + note, ...steps);
      }
    }
  } else if (resolution.is === 'ambiguous') {
    const why = `several writes may explain what ${explainer.formatOwned(links.access[resolution.link])} returned, and there are too many such reads to try every choice. ${UNIQUE_VALUES}, and delete less often`;
    findings.unjudged(rules.stale, 'ambiguous', why, 'too-many-choices');
  } else if (resolution.is === 'too-large') findings.unjudged(rules.stale, 'budget', TOO_STALE, 'memory-limit');
  else {
    const [olderRead] = KNOWN_WRITES[guarantee].flatMap((how) => analysis.olderReads[how] ?? []);
    if (olderRead !== undefined) findings.qualify(`${explainer.describeOlderRead(olderRead)} ${UNPROVEN}`);
  }
  const hasFailed = ({ version }: (typeof links.unwritten)[number]) => log.failedWrites.has(version);
  const firstFailed = links.unwritten.find(hasFailed);
  if (isCausal) {
    for (const one of links.unwritten)
      if (!log.isStartFree || hasFailed(one))
        findings.lazyViolation('unwritten-value', () => explainer.explainUnwritten(one));
  } else if (firstFailed !== undefined) leaveToCausalOrder(explainer.explainUnwritten(firstFailed)[0]);
  if (unclear !== undefined) {
    const why = `${explainer.formatOwned(unclear.read)} (event ${log.end[links.owner[unclear.read]]}) ${UNCLEAR_READS[unclear.why]}`;
    const code = unclear.why === 'too-many-missing' ? 'too-many-choices' : 'unstated-assumption';
    findings.unjudged(rules.stale, 'ambiguous', why, code);
  }
  if (isCausal && assumedInitialValue !== undefined)
    findings.unjudged(
      'unwritten-value',
      'ambiguous',
      describeAmbiguousInitialValue(assumedInitialValue),
      'unstated-assumption',
    );
  const counts = { pairs: analysis.counts[guarantee], operations: log.count, sessions: log.sessions };
  return { ...findings.done(counts), needs: { pairs: STORE_NEEDS[guarantee] } };
}

/** The writes of a key behind which a session's reads must not fall. */
const KNOWN_WRITES: Readonly<Record<ClientGuarantee, readonly ('written' | 'read')[]>> = {
  'read-your-writes': ['written'],
  'monotonic-reads': ['read'],
  'monotonic-writes': [],
  'writes-follow-reads': [],
  'causal-order': ['written', 'read'],
};

const UNPROVEN =
  'That is a bug if the store has one primary, but not if its replicas may order concurrent writes differently. A workload with "singleWriterKeys: 100%" can tell';
const UNIQUE_VALUES = 'Write each value only once, as with "value: unique"';
const TOO_STALE = 'reads lag too far behind the writes of too many sessions';
const UNCLEAR_READS: Readonly<Record<NonNullable<StoreLinks['unclear']>['why'], string>> = {
  text: 'returned a string that cannot be split into its writes in exactly one way. End each written value with a separator, and write none twice',
  'repeated-append': `may contain a value that was appended twice. ${UNIQUE_VALUES}`,
  'too-many-missing': 'and the reads before it lack too many elements to trace. Use a shorter history',
};
