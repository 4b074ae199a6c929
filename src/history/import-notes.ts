import type { History } from './history.js';

const warningsByHistory = new WeakMap<History, readonly string[]>();

/** Attaches the importer's warnings, such as skipped operations and assumptions, to its history. */
export function setImportWarnings(history: History, warnings: readonly string[]): void {
  warningsByHistory.set(history, warnings);
}

export function addImportWarning(history: History, warning: string): void {
  setImportWarnings(history, [...importWarningsOf(history), warning]);
}

/** Returns the importer's warnings. The list is empty for a history that was not imported. */
export function importWarningsOf(history: History): readonly string[] {
  return warningsByHistory.get(history) ?? [];
}

const skippedWrites = new WeakMap<History, string>();

/** Records that the importer skipped an operation that may have changed the state, such as `:delete on line 3`. */
export function setSkippedWrite(history: History, description: string): void {
  skippedWrites.set(history, description);
}

export function skippedWriteOf(history: History): string | undefined {
  return skippedWrites.get(history);
}

const ruledOutVerdicts = new WeakMap<History, Partial<Record<string, string>>>();

/** Records why the history cannot support a pass, or a failure: the importer left something out, or had to assume it. */
export function setRuledOutVerdicts(history: History, reasons: { pass?: string; fail?: string }): void {
  ruledOutVerdicts.set(history, { ...ruledOutVerdicts.get(history), ...reasons });
}

export function whyVerdictIsRuledOut(history: History, verdict: string): string | undefined {
  return ruledOutVerdicts.get(history)?.[verdict];
}
