import type { History } from '../../../history/history.js';

const comparedValues = new WeakMap<History, number>();

/** Records how many values of an assignment output the history contains. */
export function setComparedValues(history: History, count: number): void {
  comparedValues.set(history, count);
}

export function comparedValuesOf(history: History): number | undefined {
  return comparedValues.get(history);
}

export interface DraftPatterns {
  lines: readonly string[];
  /** Quotes of the output's lines that may have prevented a verdict. */
  doubtfulLines: readonly string[];
  /** Reads the output again with the draft. Returns undefined if the draft is invalid or leaves no results. */
  reread(): History | undefined;
}

const draftPatterns = new WeakMap<History, DraftPatterns>();

/** Attaches a draft pattern file for the lines of an assignment output that were not understood. */
export function setDraftPatterns(history: History, draft: DraftPatterns): void {
  draftPatterns.set(history, draft);
}

export function draftPatternsOf(history: History): DraftPatterns | undefined {
  return draftPatterns.get(history);
}
