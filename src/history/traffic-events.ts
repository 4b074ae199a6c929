import type { History } from './history.js';

/** What one simulated machine has sent to another. A `traffic` event has one in `routes` for each such pair. */
export interface RouteTraffic {
  from: string;
  to: string;
  bytes: number;
  /** The CRC-32 of those bytes. */
  crc: number;
  connects?: number;
  resets?: number;
  datagrams?: number;
  /** The data that a partition had held, and that has arrived in this period. Times are in ns. */
  held?: { bytes: number; since: number; until: number };
  /** The arrivals that a fault has split, each after the first `first` of its `bytes`. */
  splits?: { time: number; first: number; bytes: number }[];
}

/** A `traffic` event covers at most this many ns before it. */
export const TRAFFIC_PERIOD = 1e9;

/** Returns the routes of a `traffic` event. A history may be malformed, so their fields are not to be trusted. */
export function readTrafficRoutes(history: History, row: number): Partial<RouteTraffic>[] {
  const { routes } = history.body(row);
  return Array.isArray(routes) ? routes.map(Object) : [];
}
