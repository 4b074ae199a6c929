import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { readdir, readlink } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { readRunQueueWait } from '../../../hosts/process/lag-meter.js';
import { readUtilityOutput } from '../../../support/processes/child-processes.js';

interface ProcessEntry {
  pid: number;
  parent: number;
}

const MIN_PAUSE_MS = 20;

let nextScan: Promise<ReadonlyMap<number, ProcessEntry[]>> | undefined;
let earliestScanAt = 0;

/**
 * Returns parents before their children. A process group would not do, because PostgreSQL's backends leave theirs.
 * Reading all of the machine's processes blocks the thread, so concurrent callers share one scan.
 */
export async function listDescendants(root: number): Promise<number[]> {
  nextScan ??= scanAfterPause();
  return collectDescendants(root, await nextScan);
}

function collectDescendants(root: number, children: ReadonlyMap<number, ProcessEntry[]>): number[] {
  const found = [root];
  for (const pid of found) found.push(...(children.get(pid) ?? []).map((child) => child.pid));
  return found.slice(1);
}

/** The pause counts from the end of the last scan, so that exits and signals are handled however long a scan takes. */
async function scanAfterPause(): Promise<ReadonlyMap<number, ProcessEntry[]>> {
  await sleep(Math.max(0, earliestScanAt - performance.now()));
  nextScan = undefined;
  const processes = process.platform === 'linux' ? listProcesses() : await listWithPs();
  const children = Map.groupBy(processes, ({ parent }) => parent);
  earliestScanAt = performance.now() + MIN_PAUSE_MS;
  return children;
}

function listLinuxDescendants(roots: readonly number[]): number[] {
  if (process.platform !== 'linux') return [];
  const children = Map.groupBy(listProcesses(), ({ parent }) => parent);
  return roots.flatMap((root) => collectDescendants(root, children));
}

function orNone(read: () => string[]): string[] {
  try {
    return read();
  } catch {
    // The process has exited, or has closed the file.
    return [];
  }
}

/**
 * Returns for how many ns each thread of the descendants has waited for a CPU, by its ID. The main threads would not do, because that
 * of a JVM only waits for another. Only Linux shows them.
 */
export function readCpuWaits(roots: readonly number[]): Map<number, number> {
  const listThreads = (pid: number) => orNone(() => readdirSync(`/proc/${pid}/task`)).map(Number);
  return new Map(
    listLinuxDescendants(roots).flatMap((pid) =>
      listThreads(pid).map((id) => [id, readRunQueueWait(pid, id)] as const),
    ),
  );
}

/** Returns the files that the descendants of these processes have open. Only Linux shows them. */
export function listOpenFiles(roots: readonly number[]): string[] {
  return listLinuxDescendants(roots)
    .flatMap((pid) => orNone(() => readdirSync(`/proc/${pid}/fd`).map((fd) => `/proc/${pid}/fd/${fd}`)))
    .flatMap((link) => orNone(() => [readlinkSync(link)]));
}

/** Returns the files that one process has open, without blocking. */
export async function readOpenFiles(pid: number): Promise<string[]> {
  const descriptors = await readdir(`/proc/${pid}/fd`).catch(() => []);
  return Promise.all(descriptors.map((fd) => readlink(`/proc/${pid}/fd/${fd}`).catch(() => '')));
}

/** Returns the file that a process executes, unless the process has exited or may not be inspected. */
export async function readProcessExecutable(pid: number): Promise<string | undefined> {
  if (process.platform === 'linux') return readlink(`/proc/${pid}/exe`).catch(() => undefined);
  return (await readUtilityOutput('ps', ['-o', 'comm=', '-p', String(pid)])).trim() || undefined;
}

async function listWithPs(): Promise<ProcessEntry[]> {
  const table = await readUtilityOutput('ps', ['-A', '-o', 'pid=', '-o', 'ppid=']);
  return Array.from(table.matchAll(/(\d+) +(\d+)/g), ([, pid, parent]) => ({
    pid: Number(pid),
    parent: Number(parent),
  }));
}

function listProcesses(): ProcessEntry[] {
  return readdirSync('/proc').flatMap((entry) => {
    if (!/^\d+$/.test(entry)) return [];
    try {
      const stat = readFileSync(`/proc/${entry}/stat`, 'latin1');
      return { pid: Number(entry), parent: Number(stat.slice(stat.lastIndexOf(')')).split(' ')[2]) };
    } catch {
      // The process has exited since the folder was listed.
      return [];
    }
  });
}
