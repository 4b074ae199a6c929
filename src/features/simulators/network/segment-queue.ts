import type { Timer } from '../../../hosts/node-api/program.js';
import { integerIn } from '../../../hosts/node-api/random.js';
import { INTERRUPT_INTERVAL, type TcpSegment } from './packets.js';
import { type MachineRoute, RETRANSMISSION_TIME, type RoutePorts } from './routes.js';

/** The segments in flight in one direction of a connection. They are never lost, repeated or reordered. */
export interface SegmentQueue {
  /** The caller may postpone or shorten the result until the current step ends. */
  push(segment: TcpSegment): QueuedSegment;
  release(queued: QueuedSegment): void;
  /** Forgets what has not arrived, because its sender has given up or lost power. */
  clear(): void;
}

export interface QueuedSegment {
  segment: TcpSegment;
  due: number;
  /** While this is set, neither the segment nor a later one arrives. */
  awaitsRelease?: boolean;
}

export interface SegmentQueuePorts extends Pick<RoutePorts, 'now' | 'schedule'> {
  route: MachineRoute;
  canArrive(segment: TcpSegment): boolean;
  /** Returns the probability that the data that is due now arrives in parts. */
  splitProbability(): number;
  onSplit(first: number, bytes: number): void;
  /** Calls `retry` after the next change of partitions or power. */
  awaitChange(retry: () => void): void;
  /** `heldSince` is set if a partition has held the segment. */
  arrive(segment: TcpSegment, heldSince: number | undefined): void;
}

export function createSegmentQueue(ports: SegmentQueuePorts): SegmentQueue {
  const { route, now } = ports;
  const queue: QueuedSegment[] = [];
  let timer: Timer | undefined;
  let isHeld = false;
  /** When a partition last ended that had stopped the queue. What was due by then has been held. */
  let releasedAt = -1;

  function scheduleHead(earliest = now()): void {
    if (queue.length > 0) timer ??= ports.schedule(Math.max(queue[0]!.due, earliest), deliverHead);
  }

  function deliverHead(): void {
    timer = undefined;
    if (queue[0]!.awaitsRelease) return;
    if (queue[0]!.due > now()) return scheduleHead();
    if (!ports.canArrive(queue[0]!.segment)) {
      hold();
      return;
    }
    const { due } = queue[0]!;
    const segment = queue[0]!.segment.kind === 'data' ? takeDueData() : queue.shift()!.segment;
    scheduleHead();
    ports.arrive(segment, due <= releasedAt ? due : undefined);
  }

  function hold(): void {
    const { isCut } = route;
    if (isCut) route.hits++;
    isHeld = true;
    const since = now();
    ports.awaitChange(() => {
      isHeld = false;
      if (isCut) releasedAt = now();
      scheduleHead(now() + RETRANSMISSION_TIME - ((now() - since) % RETRANSMISSION_TIME));
    });
  }

  /** Joins the data that is due, because each arrival costs a step of the receiver. */
  function takeDueData(): TcpSegment {
    const parts: Uint8Array[] = [];
    for (const { segment, due, awaitsRelease } of queue) {
      if (segment.kind !== 'data' || due > now() || awaitsRelease) break;
      parts.push(segment.bytes);
    }
    queue.splice(0, parts.length);
    const bytes = parts.length === 1 ? parts[0]! : Buffer.concat(parts);
    const probability = ports.splitProbability();
    const sample = probability > 0 ? route.random() / probability : 1;
    if (sample >= 1 || bytes.length < 2) return { kind: 'data', bytes };
    const size = integerIn(sample, 1, bytes.length - 1);
    ports.onSplit(size, bytes.length);
    queue.unshift({ segment: { kind: 'data', bytes: bytes.subarray(size) }, due: now() + INTERRUPT_INTERVAL });
    return { kind: 'data', bytes: bytes.subarray(0, size) };
  }

  return {
    push(segment) {
      const queued = { segment, due: route.planArrivals(segment)[0]! };
      queue.push(queued);
      if (!isHeld) scheduleHead();
      else if (route.isCut) route.hits++;
      return queued;
    },
    release(queued) {
      queued.awaitsRelease = false;
      if (!isHeld) scheduleHead();
    },
    clear() {
      queue.length = 0;
      timer?.cancel();
      timer = undefined;
    },
  };
}
