import type { History } from '../history.js';

const warningsByHistory = new WeakMap<History, readonly string[]>();

/** Notes what a user must know of how a log was read: what was left out, what was taken for granted. */
export function setImportWarnings(history: History, warnings: readonly string[]): void {
  warningsByHistory.set(history, warnings);
}

/** What the reader of an imported log has to say about it. */
export function importWarningsOf(history: History): readonly string[] {
  return warningsByHistory.get(history) ?? [];
}
