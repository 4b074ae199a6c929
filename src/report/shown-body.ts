import type { History } from '../history/history.js';
import type { TrialEvent } from '../history/trials.js';

/** The event `trial` has whole rows of the stores, with their secrets. Reports show only the masked cells of a finding. */

type EventBodies = Pick<History, 'kinds' | 'body'> & { kind: ArrayLike<number> };

function isTrialEvent({ kinds, kind }: EventBodies, row: number): boolean {
  const { v, k } = kinds[kind[row]];
  return v === 'run' && k === 'trial';
}

export function shownBodyOf(history: EventBodies, row: number): Record<string, unknown> {
  if (!isTrialEvent(history, row)) return history.body(row);
  const { number, stage, test, problem }: Partial<TrialEvent> = history.body(row);
  return { number, stage, ...(test && { test }), ...(problem && { problem }) };
}

export function shownBodyTextOf(history: History, row: number): string {
  return isTrialEvent(history, row) ? JSON.stringify(shownBodyOf(history, row)) : history.bodyText(row);
}
