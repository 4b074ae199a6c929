import type { History } from '../../../src/history/history.js';
import { createFieldScanner, parseValueAt } from '../../../src/history/json/field-scanner.js';
import { rowsOfKind } from '../events/event-index.js';

/** An event that a node did not report, although its other output implies the action. */
export interface EventOmission {
  /** The missing event has one of these kinds. */
  kinds: string[];
  node: string;
  /** What the node evidently did, as a predicate. */
  proof: string;
}

export function sendsOfType(history: History, name: string): Int32Array {
  const type = history.typeOf(name);
  return rowsOfKind(history, 'relay', 'send').filter((row) => history.type[row] === type);
}

/** Returns those of `rows` whose process never reports an event of `kind` with the same value of `field`. */
export function withoutEvent(history: History, kind: string, rows: Int32Array, field: string): Int32Array {
  const fields = createFieldScanner(history, [field]);
  function valueAt(row: number): string {
    const isFound = !history.isParsed && fields.scan(row) && fields.offsets[0] >= 0;
    return String(isFound ? parseValueAt(fields.bytes(), fields.offsets[0]) : history.body(row)[field]);
  }
  const reported = history.processes.map(() => new Set<string>());
  for (const row of rowsOfKind(history, 'node', kind)) reported[history.process[row]].add(valueAt(row));
  return rows.filter((row) => !reported[history.process[row]].has(valueAt(row)));
}
