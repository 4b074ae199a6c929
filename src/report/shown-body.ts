import type { History } from '../history/history.js';
import { maskData, maskDataText } from '../history/output-masking.js';
import type { TrialEvent } from '../history/trial-events.js';

/** The bodies of events with their secrets masked. The event `trial` has whole rows of the stores, which are left out. */

type EventBodies = Pick<History, 'kinds' | 'body'> & { kind: ArrayLike<number> };

function isTrialEvent({ kinds, kind }: EventBodies, row: number): boolean {
  const { v, k } = kinds[kind[row]];
  return v === 'run' && k === 'trial';
}

export function shownBodyOf(history: EventBodies, row: number): Record<string, unknown> {
  if (!isTrialEvent(history, row)) return maskData(history.body(row));
  const { number, stage, test, problem }: Partial<TrialEvent> = history.body(row);
  return maskData({ number, stage, ...(test && { test }), ...(problem && { problem }) });
}

export function shownBodyTextOf(history: History, row: number): string {
  return isTrialEvent(history, row) ? JSON.stringify(shownBodyOf(history, row)) : maskDataText(history.bodyText(row));
}
