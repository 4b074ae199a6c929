import type { History } from '../../../src/history/history.js';
import { importedWorkloadLogOf } from '../../../src/history/workload-log.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Explanation, step } from '../../base/findings.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { formatWorkloadValue } from '../../evidence/workloads/objects.js';
import type { TransactionFormatter } from './formatter.js';
import type { DependencyEdge } from './result.js';

const MAX_LISTED = 10;

/**
 * Explains a cycle in the log of a set, if it consists of an acknowledged add and a later read that lacks the element.
 * The summary lists all acknowledged elements that the read lacks.
 */
export function explainMissingElement(
  history: History,
  cycle: readonly DependencyEdge[],
  format: TransactionFormatter,
): Explanation | undefined {
  const log = importedWorkloadLogOf(history);
  const missed = cycle.find(({ type }) => type === 'rw');
  if (log?.kind !== 'set' || cycle.length !== 2 || missed === undefined) return undefined;
  const [read, add] = [missed.from, missed.to].map((t) => log.operations.find(({ end }) => end === format.row(t)));
  if (read === undefined || add?.outcome !== 'ok' || add.end > read.invoke) return undefined;
  const present = new Set(read.elements);
  const acknowledged = log.operations.filter(
    ({ f, outcome, end }) => f === 'add' && outcome === 'ok' && end < read.invoke,
  );
  const missing = acknowledged.filter(({ value }) => !present.has(value));
  const names = missing.slice(0, MAX_LISTED).map(({ value }) => formatWorkloadValue(log, value));
  const list = `${names.join(', ')}${missing.length > names.length ? ` and ${missing.length - names.length} more` : ''}`;
  const reader = nodeAt(history, read.invoke);
  const element = formatWorkloadValue(log, add.value);
  const others = log.operations.filter(({ elements }) => elements?.includes(add.value));
  const other = others.findLast(({ end }) => end < read.invoke) ?? others[0];
  const seenText =
    other === undefined
      ? `No read returned ${element}.`
      : `${other.end < read.invoke ? 'An earlier' : 'Another'} read returned ${element}.`;
  return [
    `${reader}'s read lacks ${missing.length === 1 ? 'element' : 'elements'} ${list}. The add of ${element} was acknowledged before that read began. ${seenText}`,
    step(`${nodeAt(history, add.invoke)} adds ${element}, and the add is acknowledged`, add.invoke, add.end),
    ...(other === undefined
      ? []
      : [step(`${nodeAt(history, other.invoke)} reads a set that contains ${element}`, other.invoke, other.end)]),
    step(
      `${reader} reads ${pluralize(present.size, 'element')}, without ${list}. The read began after the add but must be ordered before it, which is a cycle`,
      read.invoke,
      read.end,
    ),
  ];
}
