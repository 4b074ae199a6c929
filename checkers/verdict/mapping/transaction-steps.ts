import { FOLDED_MEANINGS, READ_MEANINGS, WRITE_MEANINGS } from '../../../src/history/fold-transactions.js';
import type { History } from '../../../src/history/history.js';
import {
  declaresMeaning,
  isSessionCheck,
  ownFieldAt,
  ownNameAt,
  vocabularyEntryOf,
} from '../../../src/history/meaning.js';
import { foldsTransactions, inCheckWordsByStep } from '../../../src/history/meaning-view.js';
import { isFieldMap } from '../../../src/history/rename.js';
import {
  carriesTxn,
  type RecordedStep,
  type RecordedTransaction,
  recordedTransactionsOf,
} from '../../../src/history/transaction-steps.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import type { Checker, Findings } from '../../base/checker.js';
import { blameSystemFile } from '../../base/findings.js';
import { describeMisplacedValues, describeUnreadScan } from '../../evidence/calls/unread-scans.js';
import { withSuspectRenames } from './mapping.js';

/**
 * Runs a check that sees the steps of each transaction as one operation. It is undecided if a step cannot be read, because that
 * step might explain any result, or hide a violation. A violation cites all steps of its transactions.
 */
export function checkWithTransactionSteps(
  checker: Checker,
  options: Record<string, unknown>,
  history: History,
  check: () => Findings,
): Findings {
  if (!readsFoldedSteps(checker, options, history)) return check();
  const view = inCheckWordsByStep(history);
  const transactions = recordedTransactionsOf(view);
  function blameStep({ invoke }: RecordedStep, problem: string): Findings {
    const name = ownNameAt(view, invoke);
    const place = view.header.spec.definedAt?.[`operations.${name}`] ?? view.header.spec.name;
    return blameSystemFile(checker, `${place}: "${name}" (event ${invoke}) ${problem}`);
  }
  for (const transaction of transactions)
    for (const step of transaction.steps) {
      const problem = describeUnreadStep(view, step, transaction);
      if (problem !== undefined) return blameStep(step, problem);
    }
  const scans = transactions.flatMap(({ steps }) => steps).filter(({ meaning }) => meaning === 'scan');
  for (const [first] of Map.groupBy(scans, ({ invoke }) => ownNameAt(view, invoke)).values()) {
    const problem = describeMisplacedValues(view, first.invoke);
    if (problem !== undefined) return blameStep(first, problem);
  }
  return withSuspectRenames(checker, view, citeAllSteps(check(), transactions));
}

export function readsFoldedSteps(
  { name, usesModel }: Checker,
  { model }: Record<string, unknown>,
  { header: { spec } }: History,
): boolean {
  if (usesModel) return false;
  if (name === 'snapshot-consistency' && declaresMeaning(spec, 'scan')) return true;
  const readsTransactions =
    name === 'serializability' ||
    name === 'snapshot-consistency' ||
    model === 'multi-register' ||
    isSessionCheck(spec, name);
  return readsTransactions && foldsTransactions(spec);
}

function describeUnreadStep(view: History, step: RecordedStep, transaction: RecordedTransaction): string | undefined {
  const { meaning, args, result, outcome, invoke } = step;
  const { steps, last } = transaction;
  if (outcome === 'fail' || meaning === 'txn') return undefined;
  if (!FOLDED_MEANINGS.includes(meaning)) {
    if (!isUpdateIn(view.header.spec, args)) return undefined;
    return vocabularyEntryOf(meaning) === undefined
      ? 'may have changed the store in an unknown way. Give it "means", as in "means: put", or "readOnly: true"'
      : `means ${meaning}, but this check needs each update to write a unique value. Leave it out with "weight: 0"`;
  }
  if (carriesTxn(step) && steps[0].meaning !== 'begin' && meaning !== 'abort')
    return 'carries a transaction ID that no "begin" has returned. Leave it out of the step, which then joins the transaction of its client';
  const isWrite = WRITE_MEANINGS.includes(meaning) || meaning === 'cas';
  const commit = steps.find((one) => one.meaning === 'commit' && one.invoke <= last.invoke);
  if (isWrite && transaction.outcome !== 'fail' && commit !== undefined && invoke > commit.invoke)
    return 'was not refused, although it came after the commit of its transaction. Send it before the commit';
  if (outcome !== 'ok') return undefined;
  const lacks = (field: string) => {
    const [other = 'FIELD'] = Object.keys(result).filter(
      (name) => name !== 'ok' && name !== 'result' && name !== field,
    );
    return `returned no "${ownFieldAt(view, invoke, field)}". Map the right field, as in "rename: {${field}: ${other}}"`;
  };
  if (meaning === 'begin' && (result.txn ?? null) === null) return lacks('txn');
  if (meaning === 'scan' && !isFieldMap(result.values)) return describeUnreadScan(view, invoke, result.values);
  return READ_MEANINGS.includes(meaning) && !('value' in result)
    ? `${lacks('value')}, and return null if there is none`
    : undefined;
}

function citeAllSteps(findings: Findings, transactions: readonly RecordedTransaction[]): Findings {
  if (findings.violations.length === 0) return findings;
  const stepRows = new Map<number, number[]>();
  for (const { steps, last } of transactions.filter((one) => one.steps.length > 1)) {
    const rows = steps.map(({ invoke, end }) => (end < 0 ? invoke : end));
    stepRows.set(steps[0].invoke, rows).set(last.end, rows);
  }
  const expand = (events: readonly number[]) =>
    [...new Set(events.flatMap((row) => [row, ...(stepRows.get(row) ?? [])]))].sort((a, b) => a - b);
  const violations = findings.violations.map((violation) => ({
    ...violation,
    events: expand(violation.events),
    steps: violation.steps.map((step) => ({ ...step, events: expand(step.events) })),
  }));
  return { ...findings, violations };
}
