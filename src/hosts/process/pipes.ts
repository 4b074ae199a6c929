import { type ChildProcess, execFileSync, type SpawnOptions, spawn } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { utilityOptions } from '../../support/processes/child-processes.js';

/** The two ends of a FIFO, in blocking mode. */
interface Fifo {
  reader: number;
  writer: number;
}

/** Creates and opens FIFOs. A temporary reader keeps the calls to `open` from blocking. */
export function createFifos(paths: readonly string[]): Fifo[] {
  // Its own process group keeps Ctrl-C from it, which only this process must handle.
  const options = { ...utilityOptions(), stdio: 'ignore', detached: true } as const;
  execFileSync('mkfifo', paths, options);
  return paths.map((path) => {
    const temporary = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const writer = openSync(path, constants.O_WRONLY);
    const reader = openSync(path, constants.O_RDONLY);
    closeSync(temporary);
    return { reader, writer };
  });
}

/**
 * Like `spawn`, but a 'pipe' is a real pipe. Node.js uses sockets, which Linux cannot open as /dev/stdin, /dev/stdout or
 * /dev/stderr. Use the returned streams instead of the child's, and destroy them when done. The child's 'close' event
 * does not wait for them.
 */
export function spawnWithPipes(
  program: string,
  args: readonly string[],
  options: SpawnOptions & { env: NodeJS.ProcessEnv; stdio: ('pipe' | 'ignore' | number)[] },
): { child: ChildProcess; streams: (Socket | undefined)[] } {
  const fifos = process.platform === 'linux' ? createUnnamedFifos(options.stdio.length) : undefined;
  if (fifos === undefined) {
    const child = spawn(program, args, options);
    return { child, streams: child.stdio.map((stream) => (stream ?? undefined) as Socket | undefined) };
  }
  const ends = fifos.map(({ reader, writer }, fd) => (fd === 0 ? [reader, writer] : [writer, reader]));
  const unused = new Set(ends.flat());
  try {
    const stdio = options.stdio.map((kind, fd) => (kind === 'pipe' ? ends[fd]![0] : kind));
    const child = spawn(program, args, { ...options, stdio });
    const streams = ends.map(([, ours], fd) => {
      if (options.stdio[fd] !== 'pipe') return undefined;
      unused.delete(ours!);
      return new Socket({ fd: ours!, readable: fd > 0, writable: fd === 0 });
    });
    return { child, streams };
  } finally {
    for (const fd of unused) closeSync(fd);
  }
}

/** Returns undefined on a machine without `mkfifo` or a writable temporary folder, where sockets must do. */
function createUnnamedFifos(count: number): Fifo[] | undefined {
  let folder: string | undefined;
  try {
    folder = mkdtempSync(join(tmpdir(), 'touchstone-pipes-'));
    return createFifos(Array.from({ length: count }, (_, fd) => join(folder!, String(fd))));
  } catch {
    return undefined;
  } finally {
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
  }
}
