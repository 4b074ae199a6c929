import type { ConnectionEnd, MachineKernel } from './kernel.js';
import type { AddressPair, TcpSegment, TcpTimeouts } from './packets.js';
import type { MachineRoute } from './routes.js';
import { createSegmentQueue, type SegmentQueue, type SegmentQueuePorts } from './segment-queue.js';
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
  const near = new TcpEnd(client, server, ports);
  const far = new TcpEnd(server, client, ports);
  near.peer = far;
  far.peer = near;
  near.open(id);
  return near;
}

class TcpEnd implements ConnectionEnd {
  peer!: TcpEnd;
  private readonly kernel: MachineKernel;
  private readonly meter: TrafficMeter;
  private readonly route: MachineRoute;
  private readonly outgoing: SegmentQueue;
  private readonly timers: TcpTimers;
  /** Undefined unless the end is open. */
  private id: number | undefined;
  private powerLosses = 0;
  private isEstablished = false;
  private hasSentFin = false;
  private hasReceivedFin = false;

  constructor(kernel: MachineKernel, remote: MachineKernel, ports: ConnectionPorts) {
    const { now, schedule } = ports;
    this.kernel = kernel;
    this.meter = ports.meter;
    this.route = ports.routeOf(kernel.name, remote.name);
    this.timers = createTcpTimers({ now, schedule, probe: () => this.probe(), expire: () => this.expire() });
    this.outgoing = createSegmentQueue({
      now,
      schedule,
      route: this.route,
      canArrive: () => !this.route.isCut && remote.hasPower,
      awaitChange: (retry) => {
        this.timers.onUnacknowledged();
        // The client is still waiting for the answer to its `connect`.
        if (!this.peer.isEstablished && this.peer.id !== undefined) this.peer.timers.onUnacknowledged();
        ports.awaitChange(retry);
      },
      arrive: (segment) => {
        if (this.powerLosses === kernel.powerLosses) this.peer.receive(segment);
      },
    });
  }

  open(id: number): void {
    this.id = id;
    this.kernel.ends.set(id, this);
  }

  send(segment: TcpSegment): void {
    // The kernel of a paused machine has answered already.
    if (segment.kind === 'accepted' && this.isEstablished) return;
    if (this.powerLosses !== this.kernel.powerLosses) this.outgoing.clear();
    this.powerLosses = this.kernel.powerLosses;
    this.hasSentFin ||= segment.kind === 'fin';
    this.meter.count(this.route, segment);
    this.outgoing.push(segment);
    if (!this.isPeerReachable()) this.timers.onUnacknowledged();
    this.advanceState(segment);
  }

  configure(timeouts: TcpTimeouts): void {
    this.timers.configure(timeouts);
  }

  abandon(): void {
    // Linux resets the connection if input was unread. The network cannot see that, so it chooses.
    if (this.kernel.hasPower && !this.hasSentFin)
      this.send({ kind: this.isEstablished && this.route.random() < 0.5 ? 'fin' : 'reset' });
    this.close();
  }

  onNetworkChange(): void {
    if (this.isPeerReachable()) this.timers.onReachable();
  }

  private receive(segment: TcpSegment): void {
    if (segment.kind === 'connect') this.admit(segment);
    const { id } = this;
    if (id === undefined) {
      const isExpected =
        segment.kind === 'reset' || segment.kind === 'credit' || (segment.kind === 'fin' && this.hasSentFin);
      if (!isExpected) this.send({ kind: 'reset' });
      return;
    }
    this.hasReceivedFin ||= segment.kind === 'fin';
    this.timers.onReceived();
    this.advanceState(segment);
    this.kernel.receive?.({ id, ...segment });
  }

  /** A running program answers for itself, because only it knows whether it still listens. */
  private admit({ to }: AddressPair): void {
    const { kernel } = this;
    if (kernel.receive === undefined || (kernel.isPaused && !kernel.listening.tcp.has(to.port))) return;
    this.open(kernel.nextIncomingId);
    kernel.nextIncomingId += 2;
    if (kernel.isPaused) this.send({ kind: 'accepted' });
  }

  private advanceState({ kind }: TcpSegment): void {
    this.isEstablished ||= kind === 'accepted';
    if (kind === 'reset' || (this.hasSentFin && this.hasReceivedFin)) this.close();
  }

  private isPeerReachable(): boolean {
    return !this.route.isCut && !this.peer.route.isCut && this.peer.kernel.hasPower;
  }

  private probe(): boolean {
    if (this.route.isCut) this.route.hits++;
    if (!this.isPeerReachable()) return false;
    if (this.peer.id === undefined) this.peer.send({ kind: 'reset' });
    return true;
  }

  private expire(): void {
    this.outgoing.clear();
    this.receive({ kind: 'reset', reason: 'timeout' });
  }

  private close(): void {
    if (this.id !== undefined) this.kernel.ends.delete(this.id);
    this.id = undefined;
    this.timers.stop();
  }
}
