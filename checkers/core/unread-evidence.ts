import type { History } from '../../src/history/history.js';
import { getOrCreate, groupByKey } from '../../src/support/collections.js';
import { truncateText } from '../../src/support/format-text.js';
import { finalDisagreementsOf } from '../analysis/final-disagreements.js';
import { lastErrorsOf } from '../analysis/last-errors.js';
import { clientOperationsOf, ENDED_OK } from '../analysis/operations.js';
import { isFinalAnswerCode, MIN_RECOVERY_ATTEMPTS } from '../analysis/recovery.js';
import { warnSilentReplicas } from '../invariants/convergence.js';
import { formatReported } from '../invariants/values.js';
import type { Checker } from './checker.js';
import { faultImpactOf } from './exercise/faults.js';
import { formatTimes } from './format-times.js';
import { warnUnusedMemberEvents } from './member-evidence.js';
import { warnMemberOutputGaps } from './member-output.js';
import { warnAboutOperator } from './operator-warnings.js';
import { whyFaultsNotTolerated } from './preconditions.js';

/** A sign of a problem that is in the history, but that no check turns into a verdict. */
export interface UnreadEvidence {
  text: string;
  /** The same without what varies between seeds. */
  group: string;
  /** Whether the run cannot pass. Otherwise this is a warning. */
  isDecisive?: boolean;
}

export function findUnreadEvidence(history: History, checkers: readonly (Checker | undefined)[]): UnreadEvidence[] {
  const unused = [
    ...warnMemberOutputGaps(history),
    ...warnAboutOperator(history),
    ...warnUnusedMemberEvents(history, checkers).map((text) => ({ text, group: text })),
  ];
  if (history.header.host === 'import' || whyFaultsNotTolerated(history.header) !== undefined) return unused;
  return [
    ...findDisagreements(history, checkers),
    ...findUnavailableData(history),
    ...warnSilentReplicas(history),
    ...unused,
  ];
}

function findDisagreements(history: History, checkers: readonly (Checker | undefined)[]): UnreadEvidence[] {
  const { disagreements } = finalDisagreementsOf(history);
  if (disagreements.length === 0) return [];
  const read = findRowsReadByUser(history, checkers);
  const unread = disagreements.find(({ reads }) => !reads.every(({ row }) => read.has(row)));
  if (unread === undefined) return [];
  const group = 'the final reads never agreed';
  const advice = unread.isLasting
    ? 'If they must agree, list replica-agreement under "checks". Otherwise read them in a checker of your own'
    : 'They were still changing, so allow more time with limits.settle';
  return [{ text: `${group}: ${unread.text}. ${advice}`, group, isDecisive: true }];
}

/** Checkers do not declare what they read, so the user's run once more, and their reads are observed. */
function findRowsReadByUser(history: History, checkers: readonly (Checker | undefined)[]): Set<number> {
  const rows = new Set<number>();
  const observe =
    <Body>(read: (row: number) => Body) =>
    (row: number) => {
      rows.add(row);
      return read(row);
    };
  const { body, bodyText, bodyBytes } = history;
  const view = { ...history, body: observe(body), bodyText: observe(bodyText), bodyBytes: observe(bodyBytes) };
  for (const checker of checkers) if (checker?.isCustom) checker.check({ ...view, readings: new Map() }, {});
  return rows;
}

const MAX_ERROR_LENGTH = 120;

/**
 * Finds a key or an account that got only errors after the last fault, from a node that meanwhile served others. If that
 * includes all its final reads, its state is unknown.
 */
function findUnavailableData(history: History): UnreadEvidence[] {
  const { invoke, end, ending, at, args, isHarness } = clientOperationsOf(history);
  if (ending.every((one) => one === ENDED_OK)) return [];
  const { lastEnd } = faultImpactOf(history);
  const errors = lastErrorsOf(history);
  if (errors.size < MIN_RECOVERY_ATTEMPTS) return [];
  const isServed = (i: number) => ending[i] === ENDED_OK || isFinalAnswerCode(errors.get(i)?.code);
  const subjectOf = (i: number) => {
    const { key, account } = args(i);
    return account === undefined
      ? key === undefined
        ? ''
        : `key ${formatReported(key)}`
      : `account ${formatReported(account)}`;
  };
  const calm = [...invoke.keys()].filter((i) => invoke[i] > lastEnd && end[i] >= 0);
  const lastServed = new Map(calm.filter(isServed).map((i) => [`${at[i]} ${args(i).do}`, i]));
  const found = new Map<boolean, UnreadEvidence>();
  for (const [subject, operations] of groupByKey(calm, subjectOf)) {
    const failed = operations.slice(operations.findLastIndex(isServed) + 1);
    const refused = failed.filter((i) => errors.has(i) && lastServed.get(`${at[i]} ${args(i).do}`)! > i);
    if (subject === '' || refused.length < MIN_RECOVERY_ATTEMPTS) continue;
    const { code, text } = errors.get(refused.at(-1)!)!;
    const error =
      text === undefined ? `error ${code}` : `"${truncateText(String(text), MAX_ERROR_LENGTH)}" (error ${code})`;
    const isDecisive = failed.some(isHarness) && !operations.some((i) => isHarness(i) && isServed(i));
    getOrCreate(found, isDecisive, () => ({
      text: `${subject} stayed unavailable without a fault: it failed ${formatTimes(failed.length)} from event ${invoke[failed[0]]} on, last with ${error}, while others were served`,
      group: 'a key or an account stayed unavailable without a fault',
      isDecisive,
    }));
  }
  return [...found.values()];
}
