/**
 * Turns the packets of a simulated network into those that a real one would carry, as their senders see them. Wireshark
 * chooses a dissector by the port, and identifies machines by their addresses, so some of both are replaced.
 */

import { type AddressPair, isLocalhost, type TcpSegment } from '../../simulators/network/packets.js';
import type { NetworkTap, TappedPacket } from '../../simulators/network/tap.js';
import { recognizeProtocol } from '../traffic/protocols.js';
import { createPacketStore } from './packet-store.js';
import {
  encodeHostName,
  encodePacketBlock,
  encodePcapHeader,
  encodeTcpPacket,
  encodeUdpPacket,
  type IpEndpoint,
  MAX_SEGMENT_BYTES,
  TCP_FLAGS,
} from './pcapng.js';

export interface PacketCapture {
  tap: NetworkTap;
  /** Writes the packets that are held back. */
  finish(): void;
}

interface CapturedEnd extends IpEndpoint {
  /** The next sequence number, and the peer's next one that is expected. Both count from 0. */
  sent: number;
  received: number;
  hasReceivedFin: boolean;
}

/** Packets wait until the protocol of their server's port is known, or until they take this many bytes. */
const MAX_HELD_BYTES = 16 * 2 ** 20;
const EPHEMERAL_PORTS = { first: 32768, count: 28232 };

/** `write` receives the blocks of a pcapng file. */
export function createPacketCapture(write: (block: Buffer) => void): PacketCapture {
  /** By `machine:port`. */
  const shownPorts = new Map<string, number>();
  /** The real ports of the servers that have connections but no entry above. */
  const unknownServers = new Map<string, number>();
  const serverOfConnection = new Map<number, string>();
  const encode = createPacketEncoder(write, (machine, port) => shownPorts.get(`${machine}:${port}`) ?? port);
  const held = createPacketStore();

  function learnPort({ content, connection, isClient, to }: TappedPacket & { connection: number }): void {
    if (content.kind === 'connect' && !shownPorts.has(`${to}:${content.to.port}`)) {
      unknownServers.set(`${to}:${content.to.port}`, content.to.port);
      serverOfConnection.set(connection, `${to}:${content.to.port}`);
    }
    const server = serverOfConnection.get(connection) ?? '';
    const port = unknownServers.get(server);
    if (content.kind !== 'data' || port === undefined) return;
    const start = Buffer.from(content.bytes.subarray(0, 64)).toString('latin1');
    shownPorts.set(server, recognizeProtocol(start, isClient).port ?? port);
    unknownServers.delete(server);
  }

  function release(): void {
    for (const packet of held.takeAll()) encode(packet);
  }

  write(encodePcapHeader());
  return {
    tap(packet) {
      if (packet.connection !== undefined) learnPort(packet);
      held.add(packet);
      if (unknownServers.size > 0 && held.size() < MAX_HELD_BYTES) return;
      unknownServers.clear();
      serverOfConnection.clear();
      release();
    },
    finish: release,
  };
}

function createPacketEncoder(
  write: (block: Buffer) => void,
  shownPortOf: (machine: string, port: number) => number,
): NetworkTap {
  const machines: string[] = [];
  const addresses = new Map<string, Buffer>();
  const clientPorts = new Map<string, Set<number>>();
  /** The server's end and the client's. */
  const connections = new Map<number, CapturedEnd[]>();

  /** Each machine gets a loopback address of its own: 127.0.N.1, or fd00::N for ::1. */
  function addressOf(machine: string, host: string): Buffer {
    const key = `${machine} ${host}`;
    if (addresses.has(key)) return addresses.get(key)!;
    const number = machines.indexOf(machine) + 1 || machines.push(machine);
    const high = number >> 8;
    const low = number & 0xff;
    const loopback = host === '::1' ? [0xfd, ...Array<number>(13).fill(0), high, low] : [127, high, low, 1];
    const isOwn = /^[\d.]+$/.test(host) && !isLocalhost({ host, port: 0 }) && host !== '0.0.0.0';
    const address = Buffer.from(isOwn ? host.split('.').map(Number) : loopback);
    addresses.set(key, address);
    write(encodeHostName(address, machine));
    return address;
  }

  function endpointsOf(packet: TappedPacket, { from, to }: AddressPair): [IpEndpoint, IpEndpoint] {
    const sourceHost = isLocalhost(to) ? to.host : from.host === '::1' ? '127.0.0.1' : from.host;
    return [
      { address: addressOf(packet.from, sourceHost), port: from.port },
      { address: addressOf(packet.to, to.host), port: to.port },
    ];
  }

  /** A program that has restarted uses the same ports again, which Wireshark reports as an error. */
  function takeClientPort(machine: string, port: number): number {
    const used = clientPorts.get(machine) ?? new Set();
    if (used.size >= EPHEMERAL_PORTS.count / 2) used.clear();
    let free = port;
    // A large step soon leaves the block of ports that is in use.
    for (let step = used.size; used.has(free) || free === 0; step += 7919)
      free = EPHEMERAL_PORTS.first + (step % EPHEMERAL_PORTS.count);
    clientPorts.set(machine, used.add(free));
    return free;
  }

  function open(packet: TappedPacket, pair: AddressPair): CapturedEnd[] {
    const [client, server] = endpointsOf(packet, pair);
    return [
      { ...server, port: shownPortOf(packet.to, server.port) },
      { ...client, port: takeClientPort(packet.from, client.port) },
    ].map((endpoint) => ({ ...endpoint, sent: 0, received: 0, hasReceivedFin: false }));
  }

  function emit(
    time: number,
    sender: CapturedEnd,
    receiver: CapturedEnd,
    flags: number,
    data?: Uint8Array,
    comment?: string,
  ): void {
    if (flags & TCP_FLAGS.syn) sender.sent = 0;
    const numbers = { sequence: sender.sent, acknowledgement: sender.received };
    const packet = encodeTcpPacket(
      sender,
      receiver,
      { ...numbers, flags: flags | (sender.received > 0 ? TCP_FLAGS.ack : 0) },
      data,
    );
    write(encodePacketBlock(time, packet, comment));
    sender.sent += data?.length ?? (flags & (TCP_FLAGS.syn | TCP_FLAGS.fin) ? 1 : 0);
  }

  function send({ time, to }: TappedPacket, segment: TcpSegment, sender: CapturedEnd, receiver: CapturedEnd): void {
    if (segment.kind === 'data')
      for (let at = 0; at < segment.bytes.length; at += MAX_SEGMENT_BYTES)
        emit(time, sender, receiver, TCP_FLAGS.psh, segment.bytes.subarray(at, at + MAX_SEGMENT_BYTES));
    else if (segment.kind === 'connect')
      emit(
        time,
        sender,
        receiver,
        TCP_FLAGS.syn,
        undefined,
        `from port ${segment.from.port} to ${segment.to.host} port ${segment.to.port} of ${to}`,
      );
    else
      emit(
        time,
        sender,
        receiver,
        segment.kind === 'accepted' ? TCP_FLAGS.syn : segment.kind === 'fin' ? TCP_FLAGS.fin : TCP_FLAGS.rst,
      );
  }

  /** Everything that arrives is acknowledged at once, so data without an acknowledgement was lost. */
  function receive(time: number, segment: TcpSegment, sender: CapturedEnd, receiver: CapturedEnd): void {
    if (segment.kind === 'connect') receiver.received = 1;
    else if (segment.kind !== 'reset') {
      receiver.received += segment.kind === 'data' ? segment.bytes.length : 1;
      receiver.hasReceivedFin ||= segment.kind === 'fin';
      emit(time, receiver, sender, 0);
    }
  }

  return (packet) => {
    const { time, hasArrived } = packet;
    if (packet.connection === undefined) {
      if (!hasArrived)
        write(encodePacketBlock(time, encodeUdpPacket(...endpointsOf(packet, packet.content), packet.content.bytes)));
      return;
    }
    const { connection, content, isClient } = packet;
    if (content.kind === 'connect' && !connections.has(connection)) connections.set(connection, open(packet, content));
    const ends = connections.get(connection);
    if (ends === undefined) return;
    const sender = ends[Number(isClient)]!;
    const receiver = ends[Number(!isClient)]!;
    if (!hasArrived) return send(packet, content, sender, receiver);
    receive(time, content, sender, receiver);
    if (content.kind === 'reset' || ends.every(({ hasReceivedFin }) => hasReceivedFin)) connections.delete(connection);
  };
}
