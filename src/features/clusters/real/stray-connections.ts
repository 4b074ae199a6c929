import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { readUtilityOutput } from '../../../support/processes/child-processes.js';
import { isLocalHost, parseSocketTable, readSocketTable } from '../members/listening-ports.js';
import { listDescendants, listOpenFiles, readOpenFiles } from './process-tree.js';

/**
 * On loopback, nothing keeps a member from a port that it was not given. So its sockets are sampled. A pool's connections last and
 * are found, but one that opens and closes between two samples is not.
 */
export interface ConnectionWatch {
  /** Resolves after a sample that began after this call. */
  sample(): Promise<void>;
  /** Takes a last sample on Linux, because a short run may end between two. `openFiles` are those of all members. */
  finish(openFiles: readonly string[]): void;
}

const EARLY_SAMPLES = 40;

interface WatchedMember {
  name: string;
  listRoots(): number[];
}

/** Calls `onConnection` for the connections of members to these local ports, until `signal` aborts. */
export function watchConnections(
  members: readonly WatchedMember[],
  ports: readonly number[],
  onConnection: (member: string, port: number) => void,
  signal: AbortSignal,
): ConnectionWatch {
  const isLinux = process.platform === 'linux';
  let known = new Set<string>();
  let latest = Promise.resolve();

  async function listProcesses(): Promise<Map<number, string>> {
    const trees = members.flatMap(({ name, listRoots }) =>
      listRoots().map(async (root) => (await listDescendants(root)).map((pid) => [pid, name] as const)),
    );
    return new Map((await Promise.all(trees)).flat());
  }

  /** Listing processes is costly, so it waits for a new socket that is not a proxy's. */
  async function readProc(): Promise<void> {
    const tables = ['tcp', 'tcp6'].map((name) => readFile(`/proc/self/net/${name}`, 'latin1').catch(() => ''));
    const sockets = parseSocketTable((await Promise.all(tables)).join('')).filter(
      ({ peer }) => ports.includes(peer.port) && isLocalHost(peer.host),
    );
    const fresh = new Map(sockets.flatMap(({ file, peer }) => (known.has(file) ? [] : [[file, peer.port]])));
    if (fresh.size > 0) for (const file of await readOpenFiles(process.pid)) fresh.delete(file);
    for (const [pid, member] of fresh.size > 0 ? await listProcesses() : [])
      for (const file of await readOpenFiles(pid)) if (fresh.has(file)) onConnection(member, fresh.get(file)!);
    known = new Set(sockets.map(({ file }) => file));
  }

  async function readLsof(): Promise<void> {
    const owners = await listProcesses();
    if (owners.size === 0) return;
    const text = await readUtilityOutput('lsof', ['-nP', '-a', '-iTCP', '-Fn', '-p', [...owners.keys()].join(',')]);
    for (const part of text.split(/^p/m))
      for (const [, host, port] of part.matchAll(/->\[?([^\]\n]+)\]?:(\d+)$/gm))
        if (isLocalHost(host!) && ports.includes(Number(port)))
          onConnection(owners.get(Number.parseInt(part, 10))!, Number(port));
  }

  function sample(): Promise<void> {
    if (ports.length > 0) latest = latest.then(isLinux ? readProc : readLsof);
    return latest;
  }

  async function keepSampling(): Promise<void> {
    const pause = (ms: number) => sleep(ms, true, { signal, ref: false }).catch(() => false);
    // Samples are costly, and a wrong address usually shows at the start.
    for (let count = 0; await pause(isLinux && count < EARLY_SAMPLES ? 250 : 1500); count++) await sample();
  }

  function finish(openFiles: readonly string[]): void {
    for (const { file, peer } of ports.length > 0 ? readSocketTable(process.pid, 'tcp') : []) {
      if (known.has(file) || !ports.includes(peer.port) || !isLocalHost(peer.host)) continue;
      const owner = openFiles.includes(file) && members.find((one) => listOpenFiles(one.listRoots()).includes(file));
      if (owner) onConnection(owner.name, peer.port);
    }
  }

  if (ports.length > 0) void keepSampling();
  return { sample, finish };
}
