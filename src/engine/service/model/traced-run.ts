import type { History } from '../../../history/history.js';
import type { CapturedTraffic } from '../../../history/traffic/exchange.js';

/** A run without faults, or a script's part of one, with its traffic. */
export interface TracedRun {
  log: History;
  traffic?: CapturedTraffic | undefined;
  /** The pairs of machines of which the first has connected to the second. A simulated history shows them too. */
  connections?: readonly (readonly [string, string])[] | undefined;
  /** Set if the members were shared: when the script began and ended, in ns. */
  window?: { start: number; end: number } | undefined;
}
