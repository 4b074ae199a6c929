/**
 * Lists the sockets that the members may hold, and says which member holds each. A member's processes are the descendants of its
 * command. A daemon leaves that tree, but on Linux it keeps the member's mark (see `MemberProcessOptions`), or else works in its folder.
 */

import { readdir, readFile, readlink, realpath } from 'node:fs/promises';
import { basename } from 'node:path';
import { readUtilityOutput } from '../../../../support/processes/child-processes.js';
import { type ListeningSocket, readSocketTable, TCP_ESTABLISHED, TCP_LISTEN } from '../../members/listening-ports.js';
import { listDescendants, readOpenFiles } from '../process-tree.js';
import type { HeldSocket } from './server-ownership.js';

export interface SocketHolder {
  name: string;
  dir: string;
  mark: number;
  listRoots(): number[];
}

export function listHeldSockets(members: readonly SocketHolder[]): Promise<HeldSocket[]> {
  return process.platform === 'linux' ? listFromProc(members) : listWithLsof(members);
}

/** Returns the member of each process. */
async function mapDescendants(members: readonly SocketHolder[]): Promise<Map<number, string>> {
  const trees = members.flatMap(({ name, listRoots }) =>
    listRoots().map(async (root) => (await listDescendants(root)).map((pid) => [pid, name] as const)),
  );
  return new Map((await Promise.all(trees)).flat());
}

/** A process may exit at any time, and some of its files are readable only for its user. */
const orEmpty = (reading: Promise<string>) => reading.catch(() => '');

async function listFromProc(members: readonly SocketHolder[]): Promise<HeldSocket[]> {
  const pids = members.length === 0 ? [] : (await readdir('/proc')).filter((entry) => /^\d+$/.test(entry)).map(Number);
  const owners = await mapDescendants(members);
  const folders = await Promise.all(members.map(({ dir }) => realpath(dir).catch(() => dir)));
  async function adoptDaemon(pid: number): Promise<void> {
    const mark = /^Max file locks +(\d+)/m.exec(await orEmpty(readFile(`/proc/${pid}/limits`, 'latin1')))?.[1];
    const cwd = `${await orEmpty(readlink(`/proc/${pid}/cwd`))}/`;
    const member = members.find((one, i) => one.mark === Number(mark) || cwd.startsWith(`${folders[i]}/`));
    if (member !== undefined) owners.set(pid, member.name);
  }
  await Promise.all(pids.filter((pid) => !owners.has(pid)).map(adoptDaemon));

  const holders = new Map<string, string>();
  // Each network namespace has its own tables. This has one process of each.
  const namespaces = new Map([[await orEmpty(readlink('/proc/self/ns/net')), process.pid]]);
  for (const [pid, member] of owners) {
    for (const file of await readOpenFiles(pid)) holders.set(file, member);
    namespaces.set(await orEmpty(readlink(`/proc/${pid}/ns/net`)), pid);
  }
  const ownFiles = new Set(await readOpenFiles(process.pid));
  let visibleFiles: Promise<string[][]> | undefined;
  const tables = await Promise.all([...new Set([process.pid, ...namespaces.values()])].map(readTables));
  return tables.flat().map(({ file, ...socket }) => ({
    ...socket,
    member: holders.get(file),
    isTouchstone: ownFiles.has(file),
    async isHidden() {
      visibleFiles ??= Promise.all(pids.map(readOpenFiles));
      return !(await visibleFiles).some((files) => files.includes(file));
    },
  }));
}

/** The columns are the flags, the type, the state, the inode and the path. A socket without a path does not match. */
const UNIX_ROW = /^\w+: \w+ \w+ (\w+) \w+ \w+ +([1-9]\d*) (.+)$/gm;
const UNIX_LISTEN = '00010000';

async function readTables(pid: number) {
  const tcp = readSocketTable(pid, 'tcp')
    .filter(({ state }) => state === TCP_LISTEN || state === TCP_ESTABLISHED)
    .map(({ state, ...socket }) => ({ ...socket, isListening: state === TCP_LISTEN }));
  const unix = Array.from(
    (await orEmpty(readFile(`/proc/${pid}/net/unix`, 'utf8'))).matchAll(UNIX_ROW),
    ([, flags, inode, path]) => ({
      isListening: flags === UNIX_LISTEN,
      name: basename(path!),
      file: `socket:[${inode}]`,
    }),
  );
  return [...tcp, ...unix];
}

/** `lsof` shows only this user's processes, and not where a daemon came from. */
export async function listWithLsof(members: readonly SocketHolder[]): Promise<HeldSocket[]> {
  const owners = await mapDescendants(members);
  const text = await readUtilityOutput('lsof', ['-nPw', '-iTCP', '-U', '-Fn']);
  return text.split(/^p/m).flatMap((part) => {
    const pid = Number.parseInt(part, 10);
    const holder = { member: owners.get(pid), isTouchstone: pid === process.pid, isHidden: async () => true };
    return Array.from(part.matchAll(/^n(\S+)/gm)).flatMap(([, name]): HeldSocket[] => {
      const [local, peer] = name!.split('->').map(parseAddress);
      if (local !== undefined) return [{ ...holder, isListening: peer === undefined, local, ...(peer && { peer }) }];
      // A Unix socket that listens looks like one that was accepted, so it counts as both.
      return [true, false].map((isListening) => ({ ...holder, isListening, name: basename(name!) }));
    });
  });
}

function parseAddress(text: string): ListeningSocket | undefined {
  const [, host, port] = /^\[?([^/\]]+)\]?:(\d+)$/.exec(text) ?? [];
  return host === undefined ? undefined : { host: host === '*' ? '0.0.0.0' : host, port: Number(port) };
}
