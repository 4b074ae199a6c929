/**
 * What one end of a connection gets through to its peer. There are no packets for acknowledgements: a segment is
 * acknowledged once it has arrived and the way back is open. A sender that hears nothing for one retransmission time only
 * repeats its oldest segment, so nothing newer arrives. An orphan, which is an end that no program holds, soon stops that too.
 */

import type { Timer } from '../../../hosts/node-api/program.js';
import type { MachineKernel } from './kernel.js';
import type { TcpSegment } from './packets.js';
import { type MachineRoute, RETRANSMISSION_TIME, type RoutePorts } from './routes.js';

export interface Retransmission {
  /** Whether packets pass in both directions. */
  isPeerReachable(): boolean;
  canArrive(segment: TcpSegment): boolean;
  onHeld(): void;
  onArrived(segment: TcpSegment): void;
  onReachable(): void;
  onOrphaned(): void;
  countAcknowledgedBytes(): number;
}

export interface RetransmissionPorts extends Pick<RoutePorts, 'now' | 'schedule'> {
  routeOf(from: string, to: string): MachineRoute;
  /** Whether a partition or total loss stops every packet. The network announces the end of that. */
  isBlocked(route: MachineRoute): boolean;
}

/** An orphan's last attempt comes after eight doubling delays. See tcp_orphan_retries in tcp(7). */
const ORPHAN_TIMEOUT = RETRANSMISSION_TIME * (2 ** 8 - 1);

export function createRetransmission(
  kernel: MachineKernel,
  remote: MachineKernel,
  { now, schedule, routeOf, isBlocked }: RetransmissionPorts,
  giveUp: () => void,
): Retransmission {
  const route = routeOf(kernel.name, remote.name);
  const back = routeOf(remote.name, kernel.name);
  const isPeerReachable = () => !isBlocked(route) && !isBlocked(back) && remote.hasPower;
  let arrivedBytes = 0;
  let acknowledgedBytes = 0;
  /** When the oldest unacknowledged segment arrived. */
  let unacknowledgedSince = Infinity;
  let isHeld = false;
  let isOrphan = false;
  let orphanTimer: Timer | undefined;

  function armOrphanTimer(): void {
    if (!isHeld || !isOrphan) return;
    orphanTimer ??= schedule(now() + ORPHAN_TIMEOUT, () => {
      orphanTimer = undefined;
      if (!isPeerReachable()) giveUp();
    });
  }

  function acknowledge(): void {
    acknowledgedBytes = arrivedBytes;
    unacknowledgedSince = Infinity;
  }

  return {
    isPeerReachable,
    canArrive({ kind }) {
      if (isBlocked(route) || !remote.hasPower) return false;
      if (kind === 'reset' || !isBlocked(back)) return true;
      if (back.isCut) back.hits++;
      // A server sees a connection only after the client has answered its SYN-ACK.
      return kind !== 'connect' && now() < unacknowledgedSince + RETRANSMISSION_TIME;
    },
    onHeld() {
      isHeld = true;
      armOrphanTimer();
    },
    onArrived(segment) {
      isHeld = false;
      orphanTimer?.cancel();
      orphanTimer = undefined;
      if (segment.kind !== 'data') return;
      arrivedBytes += segment.bytes.length;
      if (isBlocked(back)) unacknowledgedSince = Math.min(unacknowledgedSince, now());
      else acknowledge();
    },
    onReachable: acknowledge,
    onOrphaned() {
      isOrphan = true;
      armOrphanTimer();
    },
    countAcknowledgedBytes: () => acknowledgedBytes,
  };
}
