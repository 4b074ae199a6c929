import type { History } from '../../../history/history.js';
import type { CapturedTraffic } from '../../../history/traffic/exchange.js';
import type { NodeOutput } from '../../../runtime/hosts/sim/simulator.js';

/** A run without faults, or a script's part of one, with its traffic. */
export interface TracedRun {
  log: History;
  traffic?: CapturedTraffic | undefined;
  /** The pairs of machines of which the first has connected to the second. A simulated history shows them too. */
  connections?: readonly (readonly [string, string])[] | undefined;
  /** Set if the members were shared: when the script began and ended, in ns. */
  window?: { start: number; end: number } | undefined;
  /** Set if the members were shared: the tables, keys and streams that it has changed. */
  changed?: string[] | undefined;
  /** Set if the members were shared: what they have printed since the previous script. */
  output?: readonly NodeOutput[] | undefined;
}

/** How to run a script. */
export interface TraceSettings {
  /** Set if the suite does not need it. */
  isOptional?: boolean;
  /** The first step whose changes count for `TracedRun.changed`. */
  changesFrom?: number | undefined;
}
