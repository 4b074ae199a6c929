import type { ConnectionEnd, MachineKernel } from './kernel.js';
import type { AddressPair, TcpSegment } from './packets.js';
import type { MachineRoute } from './routes.js';
import { createSegmentQueue, type SegmentQueuePorts } from './segment-queue.js';
import { createTcpTimers, type TcpTimers } from './tcp-timers.js';
import type { TrafficMeter } from './traffic-meter.js';

export interface ConnectionPorts extends Pick<SegmentQueuePorts, 'now' | 'schedule' | 'awaitChange'> {
  routeOf(from: string, to: string): MachineRoute;
  meter: TrafficMeter;
}

/** Returns the client's end of a new connection, on which `connect` must be sent first. */
export function createTcpConnection(
  client: MachineKernel,
  id: number,
  server: MachineKernel,
  ports: ConnectionPorts,
): ConnectionEnd {
  const near: TcpEnd = createTcpEnd(client, server, () => far, ports);
  const far = createTcpEnd(server, client, () => near, ports);
  near.open(id);
  return near;
}

/** An end as its peer sees it. */
interface TcpEnd extends ConnectionEnd {
  readonly timers: TcpTimers;
  /** Undefined unless the end is open. */
  id: number | undefined;
  isEstablished: boolean;
  open(id: number): void;
  receive(segment: TcpSegment): void;
}

function createTcpEnd(
  kernel: MachineKernel,
  remote: MachineKernel,
  peer: () => TcpEnd,
  ports: ConnectionPorts,
): TcpEnd {
  const { now, schedule, meter } = ports;
  const route = ports.routeOf(kernel.name, remote.name);
  const timers = createTcpTimers({ now, schedule, probe, expire });
  /** The kernel's count when this end last sent something. */
  let powerLosses = 0;
  let hasSentFin = false;
  let hasReceivedFin = false;
  const outgoing = createSegmentQueue({
    now,
    schedule,
    route,
    canArrive: () => !route.isCut && remote.hasPower,
    awaitChange(retry) {
      timers.onUnacknowledged();
      // The client is still waiting for the answer to its `connect`.
      if (!peer().isEstablished && peer().id !== undefined) peer().timers.onUnacknowledged();
      ports.awaitChange(retry);
    },
    arrive(segment, heldSince) {
      if (powerLosses !== kernel.powerLosses) return;
      if (heldSince !== undefined && segment.kind === 'data' && peer().id !== undefined)
        meter.countHeld(route, segment.bytes.length, heldSince);
      peer().receive(segment);
    },
  });

  function open(id: number): void {
    end.id = id;
    kernel.ends.set(id, end);
  }

  function send(segment: TcpSegment): void {
    // The kernel of a paused machine has answered already.
    if (segment.kind === 'accepted' && end.isEstablished) return;
    if (powerLosses !== kernel.powerLosses) outgoing.clear();
    powerLosses = kernel.powerLosses;
    hasSentFin ||= segment.kind === 'fin';
    meter.count(route, segment);
    outgoing.push(segment);
    if (!isPeerReachable()) timers.onUnacknowledged();
    advanceState(segment);
  }

  function abandon(): void {
    // Linux resets the connection if input was unread. The network cannot see that, so it chooses.
    if (kernel.hasPower && !hasSentFin) send({ kind: end.isEstablished && route.random() < 0.5 ? 'fin' : 'reset' });
    close();
  }

  function reset(): void {
    const { id } = end;
    if (id === undefined) return;
    outgoing.clear();
    send({ kind: 'reset' });
    kernel.receive?.({ id, kind: 'reset' });
  }

  function onNetworkChange(): void {
    if (isPeerReachable()) timers.onReachable();
  }

  function receive(segment: TcpSegment): void {
    if (segment.kind === 'connect') admit(segment);
    const { id } = end;
    if (id === undefined) {
      const isExpected =
        segment.kind === 'reset' || segment.kind === 'credit' || (segment.kind === 'fin' && hasSentFin);
      if (!isExpected) send({ kind: 'reset' });
      return;
    }
    hasReceivedFin ||= segment.kind === 'fin';
    timers.onReceived();
    advanceState(segment);
    kernel.receive?.({ id, ...segment });
  }

  /** A running program answers for itself, because only it knows whether it still listens. */
  function admit({ to }: AddressPair): void {
    if (kernel.receive === undefined || (kernel.isPaused && !kernel.listening.tcp.has(to.port))) return;
    open(kernel.nextIncomingId);
    kernel.nextIncomingId += 2;
    if (kernel.isPaused) send({ kind: 'accepted' });
  }

  function advanceState({ kind }: TcpSegment): void {
    end.isEstablished ||= kind === 'accepted';
    if (kind === 'reset' || (hasSentFin && hasReceivedFin)) close();
  }

  function isPeerReachable(): boolean {
    return !route.isCut && !peer().route.isCut && remote.hasPower;
  }

  function probe(): boolean {
    if (route.isCut) route.hits++;
    if (!isPeerReachable()) return false;
    if (peer().id === undefined) peer().send({ kind: 'reset' });
    return true;
  }

  function expire(): void {
    outgoing.clear();
    receive({ kind: 'reset', reason: 'timeout' });
  }

  function close(): void {
    if (end.id !== undefined) kernel.ends.delete(end.id);
    end.id = undefined;
    timers.stop();
  }

  const end: TcpEnd = {
    route,
    timers,
    id: undefined,
    isEstablished: false,
    open,
    receive,
    send,
    configure: timers.configure,
    abandon,
    reset,
    onNetworkChange,
  };
  return end;
}
