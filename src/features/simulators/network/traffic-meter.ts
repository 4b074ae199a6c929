import { crc32 } from 'node:zlib';
import { type RouteTraffic, TRAFFIC_PERIOD } from '../../../history/traffic-events.js';
import type { TcpSegment, UdpDatagram } from './packets.js';
import type { MachineRoute, RoutePorts } from './routes.js';

/** Sums up what is sent, so that a history stays small, but differs if any byte does. */
export interface TrafficMeter {
  count(route: MachineRoute, packet: TcpSegment | UdpDatagram): void;
  /** Counts data that arrives now, after a partition has held it. */
  countHeld(route: MachineRoute, bytes: number, since: number): void;
  /** Counts data of which only the first bytes arrive now. */
  countSplit(route: MachineRoute, first: number, bytes: number): void;
  /** Reports the unfinished period. */
  flush(): void;
}

/** For each route and period. The latest are kept, because an exit ends the period. */
const MAX_SPLITS = 1000;

export function createTrafficMeter(ports: RoutePorts, report: (routes: RouteTraffic[]) => void): TrafficMeter {
  const totals = new Map<MachineRoute, RouteTraffic>();

  function endPeriod(): void {
    if (totals.size > 0) report([...totals.values()]);
    totals.clear();
  }

  function totalOf(route: MachineRoute): RouteTraffic {
    if (totals.size === 0) ports.schedule(ports.now() + TRAFFIC_PERIOD, endPeriod);
    const total = totals.get(route) ?? { from: route.from, to: route.to, bytes: 0, crc: 0 };
    totals.set(route, total);
    return total;
  }

  return {
    flush: endPeriod,
    countHeld(route, bytes, since) {
      const total = totalOf(route);
      const { held = { bytes: 0, since } } = total;
      total.held = { bytes: held.bytes + bytes, since: Math.min(held.since, since), until: ports.now() };
    },
    countSplit(route, first, bytes) {
      route.splits++;
      const splits = (totalOf(route).splits ??= []);
      splits.push({ time: ports.now(), first, bytes });
      if (splits.length > MAX_SPLITS) splits.shift();
    },
    count(route, packet) {
      const total = totalOf(route);
      if (packet.kind === 'datagram') total.datagrams = (total.datagrams ?? 0) + 1;
      if (packet.kind === 'connect') total.connects = (total.connects ?? 0) + 1;
      else if (packet.kind === 'reset') total.resets = (total.resets ?? 0) + 1;
      else if ('bytes' in packet && packet.bytes.length > 0) {
        total.bytes += packet.bytes.length;
        total.crc = crc32(packet.bytes, total.crc);
      }
    },
  };
}
