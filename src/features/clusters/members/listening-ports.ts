import { once } from 'node:events';
import { readFileSync, readlinkSync } from 'node:fs';
import { connect, SocketAddress } from 'node:net';
import { endianness } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { readUtilityOutput } from '../../../support/processes/child-processes.js';
import type { Cluster, Member } from '../adapter/api/members.js';
import { listOpenFiles } from '../real/process-tree.js';
import type { NetworkUse } from './member-host.js';

export interface ListeningSocket {
  host: string;
  port: number;
}

/** A socket that no process holds has the inode 0, and does not match. */
const SOCKET_ROW = /: (\w+:\w+) (\S+) (\w+)(?: +\S+){5} +([1-9]\d*)/g;
export const TCP_ESTABLISHED = '01';
export const TCP_LISTEN = '0A';

const NETSTAT_PAUSE_MS = 50;
const TABLE_LIFETIME_MS = 150;

let ownTable = { sockets: [] as ListeningSocket[], startedMs: 0 };
let nextNetstat: Promise<void> | undefined;

/** All members of all runs share one `netstat` at a time. */
function refreshNetstat(): Promise<void> {
  nextNetstat ??= sleep(NETSTAT_PAUSE_MS).then(async () => {
    const startedMs = Date.now();
    ownTable = { sockets: parseNetstatListeners(await readUtilityOutput('netstat', ['-an', '-p', 'tcp'])), startedMs };
    nextNetstat = undefined;
  });
  return nextNetstat;
}

/**
 * Returns the listening TCP sockets in the network namespace of a process. Outside Linux, callers must poll: they get the latest
 * table, unless it is older than `sinceMs` and so may show an earlier process.
 */
export function listListeningSockets(pid: number, sinceMs = 0): ListeningSocket[] {
  const read = (owner: number) =>
    readSocketTable(owner, 'tcp').flatMap(({ state, local }) => (state === TCP_LISTEN ? local : []));
  if (process.platform !== 'linux') void refreshNetstat();
  else if (!sharesOwnNetwork(pid)) return read(pid);
  // The kernel takes milliseconds for each table, so the members on loopback share one.
  else if (ownTable.startedMs <= Math.max(sinceMs, Date.now() - TABLE_LIFETIME_MS))
    ownTable = { startedMs: Date.now(), sockets: read(process.pid) };
  return ownTable.startedMs >= sinceMs ? ownTable.sockets : [];
}

/** Returns the ports of localhost on which something listens now. It connects to none. */
export async function listTakenPorts(): Promise<number[]> {
  const now = Date.now();
  while (process.platform !== 'linux' && ownTable.startedMs <= now) await refreshNetstat();
  const sockets = process.platform === 'linux' ? listListeningSockets(process.pid, now) : ownTable.sockets;
  return sockets.flatMap(({ host, port }) => (isLocalHost(host) ? port : []));
}

export function isLocalHost(host: string): boolean {
  return ['localhost', '127.0.0.1', '0.0.0.0', '::1', '::'].includes(host);
}

/** Returns what the sockets of a process's descendants show. Only Linux lists them. */
export function readNetworkUse(pid: number | undefined): NetworkUse | undefined {
  if (process.platform !== 'linux' || pid === undefined) return undefined;
  const files = new Set(listOpenFiles([pid]));
  const listOwn = (protocol: 'tcp' | 'udp') => readSocketTable(pid, protocol).filter(({ file }) => files.has(file));
  return {
    hasConnected: listOwn('tcp').some(({ state }) => state === TCP_ESTABLISHED),
    hasUdpPort: listOwn('udp').length > 0,
  };
}

export function readSocketTable(pid: number, protocol: 'tcp' | 'udp') {
  return [protocol, `${protocol}6`].flatMap((table) => {
    try {
      return parseSocketTable(readFileSync(`/proc/${pid}/net/${table}`, 'latin1'));
    } catch {
      // The process has exited, or the kernel has no IPv6.
      return [];
    }
  });
}

/** Reads a table of /proc/net. `file` is the target of the socket's descriptors. */
export function parseSocketTable(table: string) {
  const parse = (hex: string) => ({ host: parseHost(hex.slice(0, -5)), port: Number.parseInt(hex.slice(-4), 16) });
  return Array.from(table.matchAll(SOCKET_ROW), ([, local, peer, state, inode]) => ({
    local: parse(local!),
    peer: parse(peer!),
    state,
    file: `socket:[${inode}]`,
  }));
}

/** Reads the table of macOS's `netstat`, in which a dot precedes the port. */
export function parseNetstatListeners(table: string): ListeningSocket[] {
  const rows = table.matchAll(/^tcp\S*(?: +\d+){2} +(\S+)\.(\d+) .*LISTEN/gm);
  return Array.from(rows, ([, host, port]) => ({ host: host === '*' ? '0.0.0.0' : host!, port: Number(port) }));
}

/** Returns whether a process is in the network namespace of this one. */
export function sharesOwnNetwork(pid: number): boolean {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`) === readlinkSync('/proc/self/ns/net');
  } catch {
    return false;
  }
}

/** The kernel prints an address as 32-bit words in the machine's byte order. */
function parseHost(hex: string): string {
  const bytes = Buffer.from(hex, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  if (bytes.length === 4) return bytes.join('.');
  const address = bytes.toString('hex').match(/.{4}/g)!.join(':');
  return new SocketAddress({ address, family: 'ipv6' }).address.replace(/^::ffff:/, '');
}

export function hasOwnPort({ ports }: Member, sockets: readonly ListeningSocket[]): boolean {
  return sockets.some(({ port }) => Object.values(ports).includes(port));
}

const MAX_LISTED_SOCKETS = 6;

/** Explains that a member listens elsewhere than its clients expect, if it does. `sockets` are all of its network namespace. */
export function explainWrongAddress(
  { member: { name, host, ports }, cluster }: { member: Member; cluster: Cluster },
  sockets: readonly ListeningSocket[],
): string | undefined {
  const isReachable = (socket: ListeningSocket) => [host, '0.0.0.0', '::'].includes(socket.host);
  const sharing = [cluster.members, ...Object.values(cluster.groups)].flat().filter((other) => other.host === host);
  const expected = sharing.flatMap((other) => Object.values(other.ports));
  const missing = Object.entries(ports).find(
    ([, port]) => !sockets.some((one) => one.port === port && isReachable(one)),
  );
  const strays = sockets.filter((socket) => !isReachable(socket) || !expected.includes(socket.port));
  if (missing === undefined || strays.length === 0) return undefined;
  const [portName, port] = missing;
  if (sharing.length > 1) {
    const numbers = [...new Set(strays.map((one) => one.port))].sort((a, b) => a - b).join(', ');
    return `Nothing listens on ${host}:${port}, the port "${portName}" of ${name}. The members listen on ${numbers}. Pass each its {listen.${portName}}, or declare one fixed port for each member, in their order: "ports: {${portName}: [...]}".`;
  }
  const addresses = strays.map((one) => `${one.host.includes(':') ? `[${one.host}]` : one.host}:${one.port}`);
  const nearest = strays.find((one) => one.port === port) ?? strays[0]!;
  const sentences = [
    `${name} listens on ${addresses.slice(0, MAX_LISTED_SOCKETS).join(', ')}, but not on ${host}:${port}.`,
  ];
  if (!isReachable(nearest))
    sentences.push('Let it listen on {host}. For servers on 127.0.0.1, set "network: shared" under members.');
  if (nearest.port !== port)
    sentences.push(`Pass it {port.${portName}}, or declare its fixed port: "ports: {${portName}: ${nearest.port}}".`);
  return sentences.join(' ');
}

/** A killed process may need a moment to close its sockets. */
const CLOSE_ATTEMPTS = 30;
const CLOSE_INTERVAL_MS = 100;

/** Returns a loopback port of a killed member that keeps accepting connections, if there is one. */
export async function findSurvivingPort({ host, ports }: Member): Promise<number | undefined> {
  for (const port of Object.values(ports))
    for (let attempt = 1; await isListening(host, port); attempt++) {
      if (attempt === CLOSE_ATTEMPTS) return port;
      await sleep(CLOSE_INTERVAL_MS);
    }
  return undefined;
}

async function isListening(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port, timeout: CLOSE_INTERVAL_MS });
  try {
    // A closed port refuses at once, so a timeout means a full backlog.
    await Promise.race([once(socket, 'connect'), once(socket, 'timeout')]);
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
