import { execFile, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { UTILITY_TIMEOUT_MS, utilityOptions, watchChild } from '../../../support/processes/child-processes.js';
import { guardGroup, releaseGroup } from '../../../support/processes/process-groups.js';
import { withDeadline } from '../adapter/adapter.js';
import { assignMemberPorts, listFixedPorts, type PortRequests, whyNotOnLoopback } from '../adapter/api/member-ports.js';
import type { Member } from '../adapter/api/members.js';
import { listTakenPorts } from '../members/listening-ports.js';
import { memberSearchPath } from '../members/requirements.js';
import { createPacketSinks, type HostChannel } from './packet-sinks.js';

/** Where a member listens, and the words that run a command on its side of the network. */
export type MemberPlace = Pick<Member, 'host' | 'ports'> & { prefix: string[] };

export interface MemberNetwork {
  /** One for each member that the network was opened with. */
  places: MemberPlace[];
  /** The words that run a command where it reaches every member. */
  clientPrefix: string[];
  /** The same, for a command that mounts a file system which the members see. Absent without namespaces. */
  mountPrefix?: string[];
  /** Adds names, with their addresses, to the /etc/hosts that the members see. Absent without namespaces. */
  addHostNames?(hosts: Record<string, string>): Promise<void>;
  /** Rejects if a fixed port of this member, or of any, is taken. Absent with namespaces. */
  ensureFree?(index?: number): Promise<void>;
  /** Drops all packets on these directed channels between hosts, and restores the other channels. */
  cut(channels: readonly HostChannel[]): Promise<void>;
  /** Starts to count the packets dropped on these channels. Read the count before they are restored. */
  watchDrops(channels: readonly HostChannel[]): () => number;
  close(): Promise<void>;
}

const LOOPBACK = '127.0.0.1';

/** Systems give higher ports to outgoing connections and to proxies, which could take that of a member while it is down. */
const FIRST_PORT = 10_000;
const PORT_COUNT = 11_000;
const PORT_ATTEMPTS = 100;

/** A member takes its port only later. So each port has a UDP port above the range, which serves as a lock between all runs. */
async function reserveFreePort(attempt = 1): Promise<{ port: number; release(): void }> {
  const port = FIRST_PORT + randomInt(PORT_COUNT);
  const lock = createSocket('udp4').unref();
  try {
    await once(lock.bind(port + PORT_COUNT, LOOPBACK), 'listening');
    const probe = createServer().listen(port, LOOPBACK);
    await once(probe, 'listening');
    await once(probe.close(), 'close');
    return { port, release: () => void lock.close() };
  } catch (error) {
    lock.close();
    if (attempt === PORT_ATTEMPTS) throw error;
    return reserveFreePort(attempt + 1);
  }
}

/** The clients would otherwise reach the server of another run, or a real one. */
async function ensurePortsFree(ports: readonly number[]): Promise<void> {
  const taken = ports.length === 0 ? undefined : (await listTakenPorts()).find((port) => ports.includes(port));
  if (taken !== undefined)
    throw new Error(
      `another program listens on port ${taken}, which is fixed under "ports". Stop that program, or let yours take its port from {port.NAME} in "env"`,
    );
}

let lastTurn = Promise.resolve();

/** Runs with fixed ports take turns. Resolves with the function that ends this one's. */
function awaitTurn(): Promise<() => void> {
  return new Promise((begin) => {
    lastTurn = lastTurn.then(() => new Promise<void>((end) => begin(end)));
  });
}

/** Gives the members loopback ports. Such a network cannot be partitioned. */
export async function openLoopbackNetwork(requests: readonly PortRequests[]): Promise<MemberNetwork> {
  const fixed = listFixedPorts(requests);
  const obstacle = whyNotOnLoopback(fixed);
  if (obstacle !== undefined) throw new Error(`this run has no namespaces, but ${obstacle}. Pass that in "env"`);
  const reserved = await Promise.all(requests.flatMap(Object.keys).map(() => reserveFreePort()));
  const free = reserved.map(({ port }) => port);
  const endTurn = fixed.length > 0 ? await awaitTurn() : undefined;
  return {
    places: requests.map((ports) => ({
      host: LOOPBACK,
      ports: Object.fromEntries(Object.entries(ports).map(([name, port]) => [name, port ?? free.pop()!])),
      prefix: [],
    })),
    clientPrefix: [],
    async cut() {},
    watchDrops: () => () => 0,
    ensureFree: (index) => ensurePortsFree(index === undefined ? fixed : listFixedPorts([requests[index]!])),
    async close() {
      for (const { release } of reserved) release();
      endTurn?.();
    },
  };
}

/** The reverse path filter would drop a packet before its sink counts it, and IPv6 would send packets of its own there. */
const ROUTER_SETUP = `ip link set lo up
  cd /proc/sys/net
  echo 1 >ipv4/ip_forward
  echo 0 >ipv4/conf/all/rp_filter
  echo 0 >ipv4/conf/default/rp_filter
  if [ -d ipv6 ]; then echo 1 >ipv6/conf/default/disable_ipv6; fi`;

/** Lets a member listen on a port below 1024, and keeps outgoing connections from taking the port of one that is down. */
function formatPortSetup(ports: readonly Member['ports'][]): string {
  const numbers = ports.flatMap((own) => Object.values(own)).join(',');
  return `cd /proc/sys/net/ipv4; echo 0 >ip_unprivileged_port_start; echo ${numbers} >ip_local_reserved_ports`;
}

/**
 * Gives each member a network namespace with a link to a private router, where the clients are. One process holds the router's
 * namespaces, and the members' are mounted in its mount namespace. So the kernel removes everything when the processes end.
 * If `isShared`, the members run in the router's namespace instead, and have its loopback address.
 */
export async function openNamespaceNetwork(
  requests: readonly PortRequests[],
  folder: string,
  isShared: boolean,
): Promise<MemberNetwork> {
  const ports = assignMemberPorts(requests, isShared);
  const env = { PATH: memberSearchPath() };
  const router = spawn('unshare', ['--map-root-user', '--net', '--mount', '/bin/sh', '-c', 'echo; exec cat'], {
    env,
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const { exited, stop } = watchChild(router);
  guardGroup(router.pid!);
  const enter = ['nsenter', `--target=${router.pid}`, '--preserve-credentials', '--user'];
  const mountPrefix = [...enter, '--net', '--mount'];
  const hostOf = (index: number, last = 2) => `10.77.${index}.${last}`;

  function runOnRouter(script: string): Promise<void> {
    const args = [...mountPrefix.slice(1), '/bin/sh', '-ec', script, folder];
    return new Promise((resolve, reject) => {
      execFile('nsenter', args, utilityOptions(env), (error, _stdout, stderr) =>
        error === null
          ? resolve()
          : reject(
              new Error(`cannot configure the members' network: ${stderr.trim() || (error.signal ?? error.code)}`),
            ),
      );
    });
  }

  async function close(): Promise<void> {
    stop('SIGKILL');
    await exited;
    releaseGroup(router.pid!);
  }

  const interfaces = ports.map(
    (own, i) => `: >"$0/net${i}"; unshare --net="$0/net${i}" /bin/sh -ec '${formatPortSetup([own])}'
      ip link add name member${i} up type veth peer name eth0 netns "$0/net${i}"
      ip address add ${hostOf(i, 1)}/24 dev member${i}
      printf '%s\\n' 'link set lo up' 'link set eth0 up' 'address add ${hostOf(i)}/24 dev eth0' \\
        'route add default via ${hostOf(i, 1)}' | nsenter --net="$0/net${i}" ip -batch -`,
  );
  try {
    // Before its first line, the process may still be in the namespaces of this machine.
    const started = Promise.race([once(router.stdout, 'data'), exited]);
    await withDeadline(started, performance.now() + UTILITY_TIMEOUT_MS, "creating the members' network");
    await runOnRouter([ROUTER_SETUP, ...(isShared ? [formatPortSetup(ports)] : interfaces)].join('\n'));
  } catch (error) {
    await close();
    throw error;
  }

  const sinks = createPacketSinks(() => readFileSync(`/proc/${router.pid}/net/dev`, 'latin1'));
  return {
    places: ports.map((own, i) => ({
      host: isShared ? LOOPBACK : hostOf(i),
      ports: own,
      prefix: isShared ? mountPrefix : [...mountPrefix, 'nsenter', `--net=${join(folder, `net${i}`)}`],
    })),
    clientPrefix: [...enter, '--net'],
    mountPrefix,
    async addHostNames(hosts) {
      const lines = Object.entries(hosts).map(([name, host]) => `${host} ${name}\n`);
      if (lines.length === 0) return;
      // This machine may know a real server by the same name, and a client tries every address.
      const inherited = readFileSync('/etc/hosts', 'utf8').replace(/\S+/g, (word) =>
        Object.hasOwn(hosts, word) ? '' : word,
      );
      writeFileSync(join(folder, 'hosts'), lines.join('') + inherited);
      await runOnRouter('mount --bind "$0/hosts" /etc/hosts');
    },
    async cut(channels) {
      const changes = sinks.reroute(channels);
      // An argument may not be longer than 128 KiB.
      while (changes.length > 0) await runOnRouter(`ip -batch - <<END\n${changes.splice(0, 2000).join('\n')}\nEND`);
    },
    watchDrops: sinks.watch,
    close,
  };
}
