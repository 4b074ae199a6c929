import type { CapturedTraffic, TrafficExchange } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import type { NodeOutput } from '../../../hosts/sim/simulator.js';

/**
 * The recording of a script (a list of requests and waits) that ran without faults. If the members are shared, they
 * keep running from one script to the next, and this is only the script's part of their run.
 */
export interface TracedRun {
  /** The events of the run, such as each request and its result. */
  log: History;
  /** The statements, commands and messages that the machines sent each other, with their replies. */
  traffic?: CapturedTraffic | undefined;
  /** Set if the members were shared: the exchanges of their start, which `traffic` may lack. */
  startup?: readonly TrafficExchange[] | undefined;
  /** Who has connected to whom, as pairs of client and server. If absent, they are read from the simulated history. */
  connections?: readonly (readonly [string, string])[] | undefined;
  /** Set if the members were shared: when the script began and ended, in ns. */
  window?: { start: number; end: number } | undefined;
  /** Set if the members were shared: the tables, keys and streams that the script has changed. */
  changed?: string[] | undefined;
  /** Set if the members were shared: what they have printed since the previous script. */
  output?: readonly NodeOutput[] | undefined;
}

/** How to run a script. */
export interface TraceSettings {
  /** Set if the suite can do without this run, so that it is no error if the run does not finish. */
  isOptional?: boolean;
  /**
   * The index of the script's first request or wait whose changes count for `TracedRun.changed`. If the script sends `book` only to
   * prepare `cancel`, this is the index of `cancel`, so that what `book` writes is not listed. The default is 0.
   */
  changesFrom?: number | undefined;
}
