import { maskData } from '../history/output-masking.js';
import { truncateText } from '../support/text/format-text.js';
import { pluralize } from '../support/text/pluralize.js';
import { escapeTerminal } from './escape.js';

/** Formatting of times, counters and event data, shared by all reports. */

/** Formats nanoseconds in a suitable unit: `850 ns`, `12.3 ms`, `4.21 s`, `3 min 20 s`. */
export function formatElapsed(ns: number): string {
  if (ns < 1e3) return `${Math.round(ns)} ns`;
  for (const [unit, name] of [
    [1e3, 'µs'],
    [1e6, 'ms'],
    [1e9, 's'],
  ] as const) {
    if (ns < unit * 1e3 && (unit < 1e9 || ns < 60e9)) return `${Number((ns / unit).toPrecision(3))} ${name}`;
  }
  const seconds = Math.round(ns / 1e9);
  return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** Formats nanoseconds as milliseconds with three decimals, so that a column of times lines up. */
export function formatTimestamp(ns: number): string {
  return `${(ns / 1e6).toFixed(3)} ms`;
}

/** Formats nanoseconds as whole milliseconds, the unit in which simulated packets travel. */
export function formatMilliseconds(ns: number): string {
  return `${Math.floor(ns / 1e6)} ms`;
}

/** Turns `criticalSections` or `critical-sections` into `critical sections`. */
export function splitIdentifier(name: string): string {
  return name
    .replace(/([a-z0-9])([A-Z])/g, '$1 $2')
    .replace(/[-_]/g, ' ')
    .toLowerCase();
}

/** Labels for the counters whose JSON keys do not explain themselves. A label that is a noun is in the plural. */
const COUNTER_LABELS = new Map([
  ['borrowedRuns', 'of those shared with an earlier scenario'],
  ['claims', 'reported clocks'],
  ['crossed', 'in flight across a cut'],
  ['crossing', 'nonempty channels'],
  ['decided', 'definite outcomes'],
  ['disturbed', 'interrupted by a fault'],
  ['promised', 'checked reads'],
  ['publications', 'published payloads'],
  ['questions', 'final reads'],
  ['steps', 'clock transitions'],
  ['told', 'collected states'],
]);

/** Formats a checker's coverage counter: `3 blocks`, `1 block`, `1 critical section`, `1 applied`. */
export function formatCounter(n: number, name: string): string {
  const plural = COUNTER_LABELS.get(name) ?? splitIdentifier(name);
  return pluralize(n, plural.replace(/ies$/, 'y').replace(/s$/, ''), plural);
}

/** Formats an object as `to=n2 amount=4`, escaped for a terminal. Long values and hashes are cut with an ellipsis. */
export function formatFields(data: Record<string, unknown>, limit: number): string {
  const pairs = Object.entries(maskData(data)).map(([key, value]) => `${key}=${formatFieldValue(value)}`);
  return truncateText(escapeTerminal(truncateText(pairs.join(' '), limit * 2)), limit);
}

function formatFieldValue(value: unknown): string {
  if (typeof value === 'string') {
    if (/^[0-9a-f]{32,}$/.test(value)) return `${value.slice(0, 8)}…`;
    return /^[\w.:-]+$/.test(value) ? value : JSON.stringify(value);
  }
  return JSON.stringify(value) ?? String(value);
}
