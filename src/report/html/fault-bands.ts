import type { History } from '../../history/history.js';
import { truncateText } from '../../support/format-text.js';
import { formatThousands } from '../../support/pluralize.js';
import { escapeTerminal } from '../escape.js';
import { describeFaultEvent, labelFault } from '../explanation/fault-label.js';
import { faultSpansOf } from '../explanation/faults.js';
import type { FaultBand } from './packed-format.js';
import { lowerBoundOnAxis } from './timeline/axis.js';

const MAX_LABEL_LENGTH = 60;

/** Returns the faults of a history and the times when nodes were down, positioned among the events `rows`. */
export function findFaultBands(history: History, rows: ArrayLike<number>): FaultBand[] {
  const positionOf = (row: number) => Math.min(lowerBoundOnAxis(rows, row), rows.length - 1);
  return [...findLastingFaults(history), ...findMessageFaults(history)]
    .filter(({ from }) => from <= rows[rows.length - 1]!)
    .sort((a, b) => a.from - b.from)
    .map(({ label, from, to, nodes }) => ({
      label: truncateText(escapeTerminal(label), MAX_LABEL_LENGTH),
      from: positionOf(from),
      to: positionOf(to),
      nodes,
    }));
}

function findLastingFaults(history: History): FaultBand[] {
  return faultSpansOf(history).map(({ begin, end, name, nodes }) => ({
    label: name === 'down' ? `${nodes.join(', ')} down` : labelFault(history, begin),
    from: begin,
    to: end,
    nodes,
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
