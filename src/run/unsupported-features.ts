import type { NewEvent } from '../history/event.js';
import type { History } from '../history/history.js';

/** Returns the event that records why a run performs no operation: some nodes or clients lack an optional feature. */
export function createUnsupportedFeatureEvent(
  feature: string,
  lacking: readonly string[],
  nodes: readonly string[],
): NewEvent {
  const who = nodes.every((node) => lacking.includes(node)) ? 'the nodes' : lacking.join(', ');
  const why = `the scenario needs ${feature}, but ${who} did not list "${feature}" under "features" in init_ok`;
  return { v: 'run', k: 'stalled', why, body: JSON.stringify({ feature }) };
}

/** Returns the optional feature that the run's scenario needed and its nodes lacked, if any. */
export function findUnsupportedFeature(history: History): string | undefined {
  const row = history.kind.indexOf(history.kindOf('run', 'stalled'));
  const feature = row < 0 || row >= history.length ? undefined : history.body(row).feature;
  return typeof feature === 'string' ? feature : undefined;
}
