import { pluralize } from '../../../support/text/pluralize.js';
import { clipHtml } from './figure.js';

/** One position in the logs of a cluster, with what each node did there. */
export interface LogSlot {
  group: number;
  number: number;
  label: string;
  entries: LogEntry[];
}

export interface LogEntry {
  row: number;
  node: string;
  tx: string | null;
  /** What the slot holds, and a remark such as what the node did with it. */
  value: string;
  note: string;
}

export interface LogHighlights {
  /** The slots to show. */
  focus: ReadonlySet<LogSlot>;
  /** A slot that a node passed over. */
  gap: LogSlot | undefined;
  witness: ReadonlySet<number>;
  /** The last event of the proof. Later entries are faint, so that the table shows the logs as they were then. */
  horizon: number;
}

const MAX_SHOWN = { nodes: 7, focusedSlots: 4, entries: 5 };

/** Renders one column per node and one row per slot, for the slots in focus and their neighbours. */
export function renderLogTable(
  cluster: string,
  nodes: readonly string[],
  slots: readonly LogSlot[],
  { focus, gap, witness, horizon }: LogHighlights,
): string {
  const centers = slots.flatMap((slot, index) => (focus.has(slot) ? [index] : [])).slice(-MAX_SHOWN.focusedSlots);
  const around = [centers[0]! - 1, ...centers, centers.at(-1)! + 1];
  const indexes = around.filter((index) => index >= 0 && index < slots.length);
  const cited = centers.flatMap((index) => slots[index]!.entries).filter(({ row }) => witness.has(row));
  const kept = [...new Set([...cited.map(({ node }) => node), ...nodes])].slice(0, MAX_SHOWN.nodes);
  const columns = nodes.filter((node) => kept.includes(node));
  const omitted = (count: number) =>
    count === 0 ? '' : `<tr class="pic-gap"><td>⋮</td><td colspan="${columns.length}">${count} more</td></tr>`;
  const rows = indexes.map((index, i) => {
    const slot = slots[index]!;
    const cells = columns.map((node) =>
      renderCell(
        slot.entries.filter((entry) => entry.node === node),
        witness,
        horizon,
      ),
    );
    const heading = `${clipHtml(slot.label, 24)}${slot === gap ? '<br><strong>gap</strong>' : ''}`;
    return `${omitted(index - (indexes[i - 1] ?? -1) - 1)}<tr><th>${heading}</th>${cells.join('')}</tr>`;
  });
  const headings = [cluster, ...columns].map((name) => `<th>${clipHtml(name, 32)}</th>`);
  const hidden = nodes.length - columns.length;
  const note = hidden === 0 ? '' : `<p class="pic-gap">Not shown: ${pluralize(hidden, 'node')}.</p>`;
  return `<div class="pic-scroll"><table><tr>${headings.join('')}</tr>${rows.join('')}${omitted(slots.length - indexes.at(-1)! - 1)}</table></div>${note}`;
}

function renderCell(entries: readonly LogEntry[], witness: ReadonlySet<number>, horizon: number): string {
  if (entries.length === 0) return '<td class="pic-gap">nothing reported</td>';
  const cited = entries.filter(({ row }) => witness.has(row));
  const latestFirst = entries.toSorted((a, b) => b.row - a.row);
  const shown = [...new Set([...cited, ...latestFirst])].slice(0, MAX_SHOWN.entries).sort((a, b) => a.row - b.row);
  // Consecutive entries with one value share a line, so that a change of value stands out.
  const runs: LogEntry[][] = [];
  for (const entry of shown) {
    const first = runs.at(-1)?.[0];
    if (first?.value === entry.value && first.row > horizon === entry.row > horizon) runs.at(-1)!.push(entry);
    else runs.push([entry]);
  }
  const lines = runs.map((run) => {
    const notes = run.map(({ row, note }) =>
      witness.has(row) ? `<strong>${clipHtml(note, 40)}</strong>` : clipHtml(note, 40),
    );
    const line = `<b>${clipHtml(run[0]!.value, 40)}</b> <small>${notes.join(', ')}</small>`;
    return run[0]!.row > horizon ? `<span class="pic-later">later: ${line}</span>` : line;
  });
  if (shown.length < entries.length) lines.push(`<small>and ${entries.length - shown.length} more</small>`);
  return `<td${cited.length > 0 ? ' class="pic-bad"' : ''}>${lines.map((line) => `<p>${line}</p>`).join('')}</td>`;
}
