import type { CapturedTraffic, TrafficExchange } from '../../../history/exchange.js';
import { clipWireText, rememberSecret } from '../../../history/secret-fields.js';
import type { NetworkTap, TappedPacket } from '../../simulators/network/tap.js';
import { type Conversation, createConversation } from '../traffic/conversation.js';
import { formatByteCount } from '../traffic/decoder.js';
import { createPacketStore } from './packet-store.js';

export interface TrafficCapture {
  tap: NetworkTap;
  /** Returns the traffic so far. Later packets may still change its exchanges. */
  peek(): CapturedTraffic;
  /** Call once, when the run is over. */
  decode(): CapturedTraffic;
}

export interface CaptureLimits {
  /** Packets are only stored, until they take this many bytes. A stream cannot be decoded without its start. */
  storedBytes: number;
  /** The latest exchanges are kept, up to this number and this size in JSON. */
  exchanges: number;
  jsonBytes: number;
}

export const CAPTURE_LIMITS: CaptureLimits = { storedBytes: 64 * 2 ** 20, exchanges: 50_000, jsonBytes: 16 * 2 ** 20 };

/** Collects the packets of a run, and decodes them only when it must. */
export function createTrafficCapture(limits = CAPTURE_LIMITS): TrafficCapture {
  const store = createPacketStore();
  let exchanges: TrafficExchange[] = [];
  let omitted = 0;
  const tracker = createConnectionTracker((exchange) => {
    if (exchanges.push(exchange) >= 1.5 * limits.exchanges) keepLatest(limits.exchanges);
  });

  function keepLatest(count: number): void {
    const excess = Math.max(0, exchanges.length - count);
    // A message is reported when it is complete, which may be long after its start.
    exchanges = exchanges.sort((a, b) => a.start - b.start).slice(excess);
    omitted += excess;
  }

  function decodeStored(): void {
    for (const packet of store.takeAll()) tracker.add(packet);
  }

  return {
    tap(packet) {
      store.add(packet);
      if (store.size() > limits.storedBytes) decodeStored();
    },
    peek() {
      decodeStored();
      keepLatest(limits.exchanges);
      return { exchanges, omitted };
    },
    decode() {
      decodeStored();
      tracker.finish();
      keepLatest(limits.exchanges);
      let bytes = 0;
      const lastOmitted = exchanges.findLastIndex(
        (exchange) => (bytes += Buffer.byteLength(JSON.stringify(exchange)) + 1) > limits.jsonBytes,
      );
      keepLatest(exchanges.length - lastOmitted - 1);
      return { exchanges, omitted };
    },
  };
}

/** A server whose reply was lost goes on for a moment after the reset, so its connection is kept for this many ns. */
const RESET_LINGER = 100e6;

/** A client that has waited this many ns for a connection may have given up on its request. */
const SLOW_CONNECT = 500e6;

interface TrackedConnection {
  conversation: Conversation;
  /** The request to connect. Absent once the client knows that the server has accepted or refused it. */
  attempt?: TrafficExchange | undefined;
  /** The server's state and the client's. */
  ends: [TrackedEnd, TrackedEnd];
}

interface TrackedEnd {
  hasClosed: boolean;
  hasFinArrived: boolean;
  /** What has arrived after its FIN. If it answers with a reset, its program had closed the socket and read none of it. */
  lateArrivals: { size: number; time: number }[];
}

/** A history lacks the bodies that were sent, so their secrets are remembered here. */
const clip = (text: string, limit: number) => clipWireText(text, limit, rememberSecret);

function createConnectionTracker(onExchange: (exchange: TrafficExchange) => void) {
  const connections = new Map<number, TrackedConnection>();
  const datagrams = new WeakMap<object, TrafficExchange>();
  /** When each connection was reset. */
  const resets = new Map<number, number>();

  function open({ from, to, time }: TappedPacket, connection: number, port: number): void {
    const createEnd = (): TrackedEnd => ({ hasClosed: false, hasFinArrived: false, lateArrivals: [] });
    const request = `connect to port ${port}`;
    connections.set(connection, {
      conversation: createConversation({ connection, client: from, server: to, clip, onExchange }),
      attempt: { protocol: 'tcp', connection, from, to, start: time, request, outcome: 'error', role: 'housekeeping' },
      ends: [createEnd(), createEnd()],
    });
  }

  function close(connection: number): void {
    const { conversation, ends, attempt } = connections.get(connection)!;
    if (attempt) onExchange({ ...attempt, outcome: 'unanswered' });
    connections.delete(connection);
    resets.delete(connection);
    for (const isClient of [true, false]) {
      conversation.end(isClient);
      for (const { size, time } of ends[Number(!isClient)]!.lateArrivals) conversation.arrive(isClient, size, time);
    }
  }

  function addSegment(packet: TappedPacket & { connection: number }, tracked: TrackedConnection): void {
    const { content, time, isClient, hasArrived, connection } = packet;
    const { conversation, attempt, ends } = tracked;
    const sender = ends[Number(isClient)]!;
    const receiver = ends[Number(!isClient)]!;
    if (content.kind === 'accepted' && hasArrived) {
      if (attempt && time - attempt.start >= SLOW_CONNECT)
        onExchange({ ...attempt, end: time, reply: 'accepted', outcome: 'ok' });
      tracked.attempt = undefined;
    } else if (content.kind === 'connect' && hasArrived && attempt) attempt.arrival = time;
    else if (content.kind === 'data') {
      const { buffer, byteOffset, length: size } = content.bytes;
      if (!hasArrived) conversation.send(isClient, Buffer.from(buffer, byteOffset, size), time);
      else if (receiver.hasClosed) receiver.lateArrivals.push({ size, time });
      else conversation.arrive(isClient, size, time);
    } else if (content.kind === 'fin') {
      sender.hasClosed = true;
      sender.hasFinArrived ||= hasArrived;
      if (sender.hasFinArrived && receiver.hasFinArrived) close(connection);
    } else if (content.kind === 'reset') {
      sender.lateArrivals = [];
      if (attempt && !isClient && !hasArrived) attempt.replied = time;
      if (attempt && !isClient && hasArrived) {
        onExchange({ ...attempt, end: time, reply: 'refused' });
        tracked.attempt = undefined;
      }
      if (hasArrived && !resets.has(connection)) resets.set(connection, time);
    }
  }

  return {
    add(packet: TappedPacket): void {
      const { from, to, time, hasArrived } = packet;
      for (const [connection, resetAt] of resets) {
        if (time - resetAt < RESET_LINGER) break;
        close(connection);
      }
      if (packet.connection !== undefined) {
        const tracked = connections.get(packet.connection);
        if (tracked !== undefined) addSegment(packet, tracked);
        else if (packet.content.kind === 'connect' && !hasArrived)
          open(packet, packet.connection, packet.content.to.port);
      } else if (hasArrived) datagrams.get(packet.content)!.arrival ??= time;
      else {
        const request = formatByteCount(packet.content.bytes.length);
        const exchange: TrafficExchange = {
          protocol: 'udp',
          connection: 0,
          from,
          to,
          start: time,
          request,
          outcome: 'sent',
        };
        datagrams.set(packet.content, exchange);
        onExchange(exchange);
      }
    },
    finish(): void {
      for (const connection of connections.keys()) close(connection);
    },
  };
}
