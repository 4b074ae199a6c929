import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { UTILITY_TIMEOUT_MS, utilityOptions, watchChild } from '../../../support/child-processes.js';
import { guardGroup, releaseGroup } from '../../../support/process-groups.js';
import type { Member } from '../../node-api/members.js';
import { withDeadline } from './adapter.js';
import { memberSearchPath } from './requirements.js';

/** Where a member listens, and the words that run a command on its side of the network. */
export type MemberPlace = Pick<Member, 'host' | 'ports'> & { prefix: string[] };

export interface MemberNetwork {
  /** One for each list of port names that the network was opened with. */
  places: MemberPlace[];
  /** The words that run a command where it reaches every member. */
  clientPrefix: string[];
  /** The same, for a command that mounts a file system which the members see. Absent without namespaces. */
  mountPrefix?: string[];
  /** Drops all packets on these directed channels between hosts, and restores the other channels. */
  cut(channels: readonly (readonly [from: string, to: string])[]): Promise<void>;
  close(): Promise<void>;
}

/** Gives the members free loopback ports. Such a network cannot be partitioned. */
export async function openLoopbackNetwork(portNames: readonly string[][]): Promise<MemberNetwork> {
  const host = '127.0.0.1';
  // All ports are held at once, so that they differ.
  const servers = portNames.flat().map(() => createServer().listen(0, host));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const free = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return {
    places: portNames.map((names) => ({
      host,
      ports: Object.fromEntries(names.map((name) => [name, free.pop()!])),
      prefix: [],
    })),
    clientPrefix: [],
    async cut() {},
    async close() {},
  };
}

const FIRST_PORT = 7000;

/**
 * Gives each member a network namespace with a link to a private router, where the clients are. One process holds the router's
 * namespaces, and the members' are mounted in its mount namespace. So the kernel removes everything when the processes end.
 */
export async function openNamespaceNetwork(portNames: readonly string[][], folder: string): Promise<MemberNetwork> {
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

  const interfaces = portNames.map(
    (_, i) => `: >"$0/net${i}"; unshare --net="$0/net${i}" true
      ip link add name member${i} up type veth peer name eth0 netns "$0/net${i}"
      ip address add ${hostOf(i, 1)}/24 dev member${i}
      printf '%s\\n' 'link set lo up' 'link set eth0 up' 'address add ${hostOf(i)}/24 dev eth0' \\
        'route add default via ${hostOf(i, 1)}' | nsenter --net="$0/net${i}" ip -batch -`,
  );
  try {
    // Before its first line, the process may still be in the namespaces of this machine.
    const started = Promise.race([once(router.stdout, 'data'), exited]);
    await withDeadline(started, performance.now() + UTILITY_TIMEOUT_MS, "creating the members' network");
    await runOnRouter(['ip link set lo up', 'echo 1 >/proc/sys/net/ipv4/ip_forward', ...interfaces].join('\n'));
  } catch (error) {
    await close();
    throw error;
  }

  let rules = new Set<string>();
  return {
    places: portNames.map((names, i) => ({
      host: hostOf(i),
      ports: Object.fromEntries(names.map((name, position) => [name, FIRST_PORT + position])),
      prefix: [...mountPrefix, 'nsenter', `--net=${join(folder, `net${i}`)}`],
    })),
    clientPrefix: [...enter, '--net'],
    mountPrefix,
    async cut(channels) {
      const wanted = new Set(channels.map(([from, to]) => `from ${from} to ${to} blackhole`));
      const changes = [
        ...[...wanted].filter((rule) => !rules.has(rule)).map((rule) => `rule add ${rule}`),
        ...[...rules].filter((rule) => !wanted.has(rule)).map((rule) => `rule delete ${rule}`),
      ];
      rules = wanted;
      // An argument may not be longer than 128 KiB.
      while (changes.length > 0) await runOnRouter(`ip -batch - <<END\n${changes.splice(0, 2000).join('\n')}\nEND`);
    },
    close,
  };
}
