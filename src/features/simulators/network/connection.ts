import type { ConnectionEnd, MachineKernel } from './kernel.js';
import type { ConnectSegment, TcpSegment } from './packets.js';
import { createPartialRequests, type PartialRequestPorts } from './partial-requests.js';
import { createReplyWatch, type ReplyWatch } from './reply-loss.js';
import { createRetransmission, type RetransmissionPorts } from './retransmission.js';
import { createSegmentQueue, type SegmentQueuePorts } from './segment-queue.js';
import type { NetworkTap, TappedEnd } from './tap.js';
import { createTcpTimers, FIRST_SYN_DELAY, type TcpTimers } from './tcp-timers.js';
import type { PortHolder } from './time-wait.js';
import type { TrafficMeter } from './traffic-meter.js';
import {
  decideWrite,
  type LiveDecoder,
  listAnsweredRequests,
  type TurnReader,
  type WireListener,
  type WireMessage,
  type WireProtocols,
} from './wire.js';

export interface ConnectionPorts
  extends RetransmissionPorts,
    Pick<SegmentQueuePorts, 'awaitChange'>,
    Pick<PartialRequestPorts, 'mayLoseRequests'> {
  meter: TrafficMeter;
  protocols: WireProtocols;
  tap: NetworkTap | undefined;
  onMessage: WireListener | undefined;
  nextConnection(): number;
}

/** A machine learns this many ns later that its reply was lost, so that it can finish the requests that it has received. */
const LOST_REPLY_RESET_DELAY = 10e6;

/** Returns the client's end of a new connection, on which `connect` must be sent first. */
export function createTcpConnection(
  client: MachineKernel,
  id: number,
  server: MachineKernel,
  ports: ConnectionPorts,
): ConnectionEnd {
  const connection = ports.nextConnection();
  const decoders =
    ports.onMessage && client !== server
      ? ports.protocols.createDecoders(connection, client.name, server.name, ports)
      : [];
  const turns = ports.protocols.createTurnReader();
  const near: TcpEnd = createTcpEnd(
    client,
    server,
    () => far,
    { connection, isClient: true },
    turns,
    decoders[0],
    ports,
  );
  const far = createTcpEnd(server, client, () => near, { connection, isClient: false }, turns, decoders[1], ports);
  near.open(id);
  return near;
}

/** An end as its peer sees it. */
interface TcpEnd extends ConnectionEnd {
  readonly timers: TcpTimers;
  readonly replies: ReplyWatch;
  /** Undefined unless the end is open. */
  id: number | undefined;
  isEstablished: boolean;
  /** Set once the connection has been dropped. */
  resetsAt?: number;
  open(id: number): void;
  receive(segment: TcpSegment): void;
  retryConnect(): void;
}

function createTcpEnd(
  kernel: MachineKernel,
  remote: MachineKernel,
  peer: () => TcpEnd,
  identity: TappedEnd,
  turns: TurnReader,
  decoder: LiveDecoder | undefined,
  ports: ConnectionPorts,
): TcpEnd {
  const { now, schedule, meter } = ports;
  const route = ports.routeOf(kernel.name, remote.name);
  const timers = createTcpTimers({ now, schedule, probe, expire });
  const retransmission = createRetransmission(kernel, remote, ports, giveUp);
  const isPeerReachable = () => end.resetsAt === undefined && retransmission.isPeerReachable();
  /** The kernel's count when this end last sent something. */
  let powerLosses = 0;
  let hasSentFin = false;
  let hasReceivedFin = false;
  /** Whether data has arrived since this end last sent some. */
  let mayHaveUnreadInput = false;
  /** Set if the program knows the local port, and so may want it again. */
  let holder: PortHolder | undefined;
  let syn: ConnectSegment;
  let synRetries = 0;
  const replies = createReplyWatch(kernel, remote.name, identity.isClient, turns, ports);
  const partials = createPartialRequests(decoder, ports);
  /** Set once a fault has discarded data, after which only a reset can follow. */
  let hasLostData = false;
  const outgoing = createSegmentQueue({
    now,
    schedule,
    route,
    canArrive: retransmission.canArrive,
    splitProbability() {
      if (kernel === remote) return 0;
      return Math.max(0, ...kernel.splitProbabilities, ...remote.splitProbabilities);
    },
    onSplit: (first, bytes) => meter.countSplit(route, first, bytes),
    awaitChange(retry) {
      retransmission.onHeld();
      timers.onUnacknowledged();
      // The client is still waiting for the answer to its `connect`.
      if (!peer().isEstablished && peer().id !== undefined) peer().timers.onUnacknowledged();
      ports.awaitChange(retry);
    },
    arrive(segment, heldSince) {
      if (end.resetsAt === undefined) retransmission.onArrived(segment);
      if (powerLosses !== kernel.powerLosses) return;
      if (end.resetsAt !== undefined) return discard(segment, end.resetsAt);
      if (hasLostData && segment.kind === 'data' && segment.bytes.length === 0) return;
      if (heldSince !== undefined && segment.kind === 'data' && peer().id !== undefined)
        meter.countHeld(route, segment.bytes.length, heldSince);
      if (peer().id !== undefined || segment.kind === 'connect') tap(segment, true);
      peer().receive(segment);
      if (decoder === undefined || segment.kind !== 'data') return;
      for (const message of decoder.arrive(segment.bytes.length))
        if (peer().id !== undefined) ports.onMessage!(message, true);
    },
  });

  function tap(content: TcpSegment, hasArrived: boolean): void {
    ports.tap?.({ time: now(), hasArrived, from: kernel.name, to: remote.name, ...identity, content });
  }

  function open(id: number): void {
    end.id = id;
    kernel.ends.set(id, end);
  }

  function send(segment: TcpSegment): void {
    // The kernel of a paused machine has answered already.
    if (segment.kind === 'accepted' && end.isEstablished) return;
    if (powerLosses !== kernel.powerLosses) outgoing.clear();
    powerLosses = kernel.powerLosses;
    if (segment.kind === 'data') mayHaveUnreadInput = false;
    else if (segment.kind === 'connect') {
      syn = segment;
      if (syn.reuse !== undefined) holder = { at: syn.from, reuse: syn.reuse };
    } else if (segment.kind === 'fin') {
      hasSentFin = true;
      if (segment.isClosed) retransmission.onOrphaned();
      if (holder !== undefined && !hasReceivedFin) kernel.timeWait.add(holder);
    }
    if (segment.kind === 'reset') releasePort();
    meter.count(route, segment);
    tap(segment, false);
    if (segment.kind === 'fin') partials.flush();
    if (segment.kind === 'data') sendData(segment.bytes);
    else if (!hasLostData || segment.kind === 'reset') outgoing.push(segment);
    if (!isPeerReachable()) timers.onUnacknowledged();
    advanceState(segment);
  }

  /** A write is one packet however many messages it has, so that decoding changes nothing until a fault acts on one. */
  function sendData(data: Uint8Array): void {
    const { bytes, written } = partials.add(data, decoder?.write(data) ?? []);
    if (!hasLostData && replies.loses(data, listAnsweredRequests(written))) breakConnection();
    const isKeptBack = bytes.length === 0 && data.length > 0;
    const queued = hasLostData || isKeptBack ? undefined : outgoing.push({ kind: 'data', bytes });
    const due = queued?.due ?? 0;
    const release = () => queued && outgoing.release(queued);
    function decide(message: WireMessage): ReturnType<WireListener> {
      const outcome = replies.review(message, () => ports.onMessage!(message, false, release));
      return hasLostData || partials.hasGoneAhead(message) ? outcome : peer().replies.reviewRequest(message, outcome);
    }
    for (const { delay = 0, dropped, held, cutAt } of decideWrite(written, decide, () => end.id === undefined)) {
      if (queued === undefined || hasLostData) continue;
      queued.due = Math.max(queued.due, due + delay);
      if (held) queued.awaitsRelease = true;
      if (cutAt !== undefined) queued.segment = { kind: 'data', bytes: bytes.subarray(0, cutAt) };
      if (dropped) breakConnection();
    }
    partials.awaitRest(sendKeptData);
  }

  function sendKeptData(bytes: Uint8Array): void {
    if (!hasLostData && end.id !== undefined) outgoing.push({ kind: 'data', bytes });
  }

  /** TCP loses data only together with its connection. What is already in flight arrives before the reset. */
  function breakConnection(): void {
    hasLostData = true;
    // The program may write the reply in several parts during this step.
    schedule(now(), () => {
      meter.count(route, { kind: 'reset' });
      tap({ kind: 'reset' }, false);
      outgoing.push({ kind: 'reset' });
    });
    schedule(now() + LOST_REPLY_RESET_DELAY, () => receive({ kind: 'reset' }));
  }

  function abandon(): void {
    // Linux resets the connection if input was unread. The network cannot see that, so it chooses where that is likely.
    const isOrderly = end.isEstablished && (!mayHaveUnreadInput || route.random() < 0.5);
    if (kernel.hasPower && !hasSentFin) send({ kind: isOrderly ? 'fin' : 'reset' });
    close();
  }

  function reset(): void {
    const { id } = end;
    if (id === undefined) return;
    outgoing.clear();
    send({ kind: 'reset' });
    kernel.receive?.({ id, kind: 'reset' });
  }

  function drop(resetsAt: number): boolean {
    if (!end.isEstablished || !peer().isEstablished || end.resetsAt !== undefined) return false;
    end.resetsAt = peer().resetsAt = resetsAt;
    return true;
  }

  function discard({ kind }: TcpSegment, resetsAt: number): void {
    if (kind !== 'data' && kind !== 'fin') return;
    timers.onUnacknowledged();
    if (resetsAt < Infinity) schedule(Math.max(now(), resetsAt), () => receive({ kind: 'reset' }));
  }

  function onNetworkChange(): void {
    if (!isPeerReachable()) return;
    timers.onReachable();
    retransmission.onReachable();
  }

  function receive(segment: TcpSegment): void {
    if (segment.kind === 'connect' && isBacklogFull(segment)) return overflow();
    if (segment.kind === 'connect') admit(segment);
    if (segment.kind === 'reset') releasePort();
    const { id } = end;
    if (id === undefined) {
      const isExpected =
        segment.kind === 'reset' || segment.kind === 'credit' || (segment.kind === 'fin' && hasSentFin);
      if (!isExpected) send({ kind: 'reset' });
      return;
    }
    hasReceivedFin ||= segment.kind === 'fin';
    mayHaveUnreadInput ||= segment.kind === 'data';
    if (segment.kind === 'data') replies.received(segment.bytes);
    if (segment.kind === 'credit' && segment.size > 0) timers.onWindow(false);
    timers.onReceived();
    advanceState(segment);
    if (segment.kind === 'connect' && end.isEstablished) kernel.receive?.({ id, ...segment, isEstablished: true });
    else kernel.receive?.({ id, ...segment });
  }

  /** Linux queues one connection more than the backlog. A running program counts for itself. */
  function isBacklogFull({ to: { port } }: ConnectSegment): boolean {
    return (kernel.acceptedInPause.get(port) ?? 0) > (kernel.listenOptions.get(port)?.backlog ?? Infinity);
  }

  /** A running program answers for itself, because only it knows whether it still listens. */
  function admit({ to }: ConnectSegment): void {
    if (kernel.receive === undefined || (kernel.isPaused && !kernel.listening.tcp.has(to.port))) return;
    open(kernel.nextIncomingId);
    kernel.nextIncomingId += 2;
    const options = kernel.listenOptions.get(to.port);
    holder = options && { at: to, reuse: options.reuse };
    if (!kernel.isPaused) return;
    kernel.acceptedInPause.set(to.port, (kernel.acceptedInPause.get(to.port) ?? 0) + 1);
    send({ kind: 'accepted' });
  }

  function overflow(): void {
    forgetId();
    peer().retryConnect();
  }

  function retryConnect(): void {
    schedule(now() + FIRST_SYN_DELAY * 2 ** synRetries++, () => {
      if (end.id === undefined) return;
      if (synRetries > timers.maxSynRetries()) expire();
      else send(syn);
    });
  }

  function releasePort(): void {
    if (holder !== undefined) kernel.timeWait.delete(holder);
  }

  function advanceState({ kind }: TcpSegment): void {
    end.isEstablished ||= kind === 'accepted';
    if (kind === 'reset' || (hasSentFin && hasReceivedFin)) close();
  }

  function probe(): boolean {
    if (now() >= (end.resetsAt ?? Infinity)) schedule(now(), () => receive({ kind: 'reset' }));
    if (route.isCut) route.hits++;
    if (!isPeerReachable()) return false;
    if (peer().id === undefined) peer().send({ kind: 'reset' });
    return true;
  }

  function expire(): void {
    outgoing.clear();
    receive({ kind: 'reset', reason: 'timeout' });
  }

  /** The peer is left half open, unless it keeps resending something, which will be answered with a reset. */
  function giveUp(): void {
    expire();
    if (kernel.hasPower && peer().id !== undefined && peer().timers.isResending()) send({ kind: 'reset' });
  }

  function forgetId(): void {
    if (end.id !== undefined) kernel.ends.delete(end.id);
    end.id = undefined;
  }

  function close(): void {
    forgetId();
    timers.stop();
    retransmission.onOrphaned();
  }

  const end: TcpEnd = {
    route,
    timers,
    replies,
    id: undefined,
    isEstablished: false,
    open,
    receive,
    send,
    configure: timers.configure,
    onWindow: timers.onWindow,
    countAcknowledgedBytes: retransmission.countAcknowledgedBytes,
    overflow,
    retryConnect,
    abandon,
    reset,
    drop,
    onNetworkChange,
  };
  return end;
}
