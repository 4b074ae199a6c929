/**
 * Checks a store without transactions at the level `causal`, with each operation as a transaction of its own. Beyond causal-order, that
 * requires one order of the concurrent writes of a key (CCv in Bouajjani et al., "On Verifying Causal Consistency").
 *
 * A repeated value leaves open which write a read returned. An anomaly without those reads is certain, and so is a pass with a guess
 * for each. In between, the verdict is unknown.
 */

import type { History } from '../../src/history/history.js';
import { objectLogOf } from '../../src/history/object-log.js';
import { isConvertedLog } from '../../src/history/transactions/from-history.js';
import { hasTxnOperations } from '../../src/history/transactions/from-txn-operations.js';
import type { Transactions } from '../../src/history/transactions/model.js';
import type { Checker, Findings } from '../base/checker.js';
import { uncheckedFindings, unsupportedFindings } from '../base/findings.js';
import { checkStoreLogs, isStoreHistory } from '../engines/stores/check.js';
import { withLikeliestSources } from '../engines/stores/resolve.js';
import { noCertificate } from '../engines/transactions/result.js';
import { convertToTransactions } from '../evidence/stores/as-transactions.js';
import { ACCESS } from '../evidence/stores/log.js';
import { describeUnnamedKey, findUnnamedKey } from '../evidence/stores/unnamed-keys.js';

const PROPERTY = { rule: 'G2-item', holds: 'satisfies the level causal', fails: 'violates the level causal' };

export function mayHaveRegisters(history: History): boolean {
  const kind = objectLogOf(history)?.kind;
  if (isConvertedLog(history)) return kind === 'register' || kind === 'map';
  return isStoreHistory(history) && !hasTxnOperations(history);
}

export function checkRegisters(
  history: History,
  checker: Checker,
  check: (transactions: Transactions) => Findings,
): Findings {
  const findings = checkStoreLogs(history, checker, PROPERTY, ({ links }) => {
    const { log, source, access, owner } = links;
    if (log.collections.size > 0 || log.kind.some((kind) => kind === ACCESS.add || kind === ACCESS.append))
      return unsupportedFindings(
        checker,
        'operations on sets, lists and strings are neither transactions nor on registers',
      );
    const certain = check(convertToTransactions(links, source));
    if (certain.violations.length > 0) {
      const witnesses = new Set(certain.violations.flatMap(({ events }) => events));
      const cited = [...log.invoke.keys()].filter(
        (one) => witnesses.has(log.invoke[one]) || witnesses.has(log.end[one]),
      );
      const reads = [...source.keys()].filter((link) => cited.includes(owner[access[link]]));
      const pairs = reads.flatMap((link) => cited.map((write) => ({ link, write })));
      const unnamedKey = findUnnamedKey(history, links, pairs, ({ write }) => write);
      return unnamedKey === undefined
        ? certain
        : uncheckedFindings(checker, 'ambiguous', describeUnnamedKey(unnamedKey.field));
    }
    if (links.choices.length === 0) return certain;
    const guessed = check(convertToTransactions(links, withLikeliestSources(links)));
    if (guessed.violations.length === 0) return guessed;
    const why =
      'values repeat, and the likeliest choice of the write behind each read has an anomaly. Write each value only once, and delete nothing';
    return { ...certain, unjudged: [{ rule: PROPERTY.rule, reason: 'ambiguous', why, code: 'unstated-assumption' }] };
  });
  return { ...findings, certificate: noCertificate('causal', 'the verifier reads only logs of transactions') };
}
