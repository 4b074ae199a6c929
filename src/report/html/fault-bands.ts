import { oncePerHistory } from '../../../checkers/base/once-per-history.js';
import { findFaultKind } from '../../history/fault-kinds.js';
import type { History } from '../../history/history.js';
import { nemesisLogOf } from '../../history/nemesis-log.js';
import { truncateText } from '../../support/text/format-text.js';
import { formatThousands } from '../../support/text/pluralize.js';
import { escapeTerminal } from '../escape.js';
import { describeFaultEvent, labelFault } from '../explanation/fault-label.js';
import { faultSpansOf } from '../explanation/faults.js';
import { findNemesisFaults } from '../explanation/nemesis-faults.js';
import type { FaultBand } from './packed-format.js';
import { lowerBoundOnAxis } from './timeline/axis.js';

const MAX_LABEL_LENGTH = 60;

/** A fault between two events of the history. One of Jepsen's nemesis has no events, and so has its own times. */
export interface FaultPeriod extends FaultBand {
  fromTime?: number;
  toTime?: number | undefined;
}

/** Returns the faults of a history and the times when nodes were down, in the order in which they began. */
export const findFaultPeriods = oncePerHistory((history: History): FaultPeriod[] =>
  [...findLastingFaults(history), ...findMessageFaults(history), ...findImportedFaults(history)]
    .sort((a, b) => a.from - b.from)
    .map((fault) => ({ ...fault, label: truncateText(escapeTerminal(fault.label), MAX_LABEL_LENGTH) })),
);

/** Returns the same faults, positioned among the events `rows`. */
export function findFaultBands(history: History, rows: ArrayLike<number>): FaultBand[] {
  const positionOf = (row: number) => Math.min(lowerBoundOnAxis(rows, row), rows.length - 1);
  return findFaultPeriods(history)
    .filter(({ from }) => from <= rows[rows.length - 1]!)
    .map(({ label, from, to, nodes, isCrash = false }) => ({
      label,
      from: positionOf(from),
      to: positionOf(to),
      nodes,
      isCrash,
    }));
}

function findImportedFaults(history: History): FaultPeriod[] {
  return findNemesisFaults(nemesisLogOf(history)).map(({ label, begin, end, nodes, isCrash }) => ({
    label,
    from: begin.row,
    to: end?.row ?? Infinity,
    fromTime: begin.time,
    toTime: end?.time,
    nodes,
    isCrash,
  }));
}

function findLastingFaults(history: History): FaultBand[] {
  return faultSpansOf(history).map(({ begin, end, name, nodes }) => ({
    label: name === 'down' ? `${nodes.join(', ')} down` : labelFault(history, begin),
    from: begin,
    to: end,
    nodes,
    isCrash: name === 'down' || findFaultKind(name)?.stops === 'kill',
  }));
}

/** A fault that fires on single messages becomes one band, from its first message to its last. */
function findMessageFaults(history: History): FaultBand[] {
  const strike = history.kindOf('fault', 'strike');
  const byFault = new Map<number, { from: number; to: number; count: number }>();
  for (let row = 0; row < history.length; row++) {
    if (history.kind[row] !== strike) continue;
    const { from = row, count = 0 } = byFault.get(history.seq[row]!) ?? {};
    byFault.set(history.seq[row]!, { from, to: row, count: count + 1 });
  }
  return [...byFault.values()].map(({ from, to, count }) => ({
    label:
      count === 1
        ? labelFault(history, from)
        : `${describeFaultEvent(history, from).name}, ${formatThousands(count)} times`,
    from,
    to,
    nodes: [],
  }));
}
