/**
 * Replaces the synchronous functions of node:fs that change files. Each makes the real change in the data folder and then
 * reports it to the simulated disk. Reads need no replacement, except to track a descriptor's position. After
 * a change, a file's modification time is set from the virtual clock.
 */
import fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  blockUntil,
  incarnation,
  perIncarnation,
  refuse,
  requireOwnProcess,
  sendFrame,
  unwindIfEnded,
} from './incarnation.js';
import { seededRandom } from './randomness.js';
import { realFs, replaceProperties, type Untyped } from './real.js';
import { refuseMethods } from './refusals.js';
import { isStdin, outputFrameOf, readStdin, standardStreamOf, standardStreams } from './stdio.js';

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_SYNC, O_DSYNC } = fs.constants;

interface OpenFile {
  isSimulated: boolean;
  appends: boolean;
  syncsWrites: boolean;
  position: number;
}

const openFiles = perIncarnation(() => {
  const files = new Map<number, OpenFile>();
  incarnation.cleanups.push(() => {
    for (const fd of files.keys()) realFs.closeSync(fd);
  });
  return files;
});

/** The data folder's path as given, and with symbolic links resolved. */
const dataFolders = perIncarnation(() => {
  const folder = resolve(incarnation.env.TOUCHSTONE_DATA_DIR);
  return [folder, realFs.realpathSync.native(folder)];
});

/** In a hosted link, a descriptor that the program has not opened may belong to another incarnation or to the simulator. */
function checkOwner(file: unknown): void {
  if (typeof file === 'number' && !openFiles().has(file)) requireOwnProcess();
}

function absolutePath(path: fs.PathLike): string {
  return resolve(path instanceof URL ? fileURLToPath(path) : Buffer.isBuffer(path) ? path.toString() : path);
}

/** Returns the path as frames name it, or undefined if it is outside the data folder. */
function framePath(path: fs.PathLike): string | undefined {
  const absolute = absolutePath(path);
  const folder = dataFolders().find((folder) => absolute === folder || absolute.startsWith(`${folder}/`));
  if (folder === undefined) return undefined;
  const relative = absolute.slice(folder.length + 1);
  return relative === '' ? '.' : relative.split('/').map(encodeURIComponent).join('/');
}

/** Like `framePath`, for a path that is about to change. */
function writablePath(path: fs.PathLike): string {
  unwindIfEnded();
  return framePath(path) ?? refuse(`writes to ${absolutePath(path)}, outside TOUCHSTONE_DATA_DIR,`);
}

function failWithNoSpace(syscall: string): never {
  sendFrame('nospace');
  throw Object.assign(new Error(`ENOSPC: no space left on device, ${syscall}`), {
    errno: -28,
    code: 'ENOSPC',
    syscall,
  });
}

/** Fails if the disk is full, unless the real call will fail because the parent is missing. */
function requireSpaceForEntry(absolute: string, syscall: string): void {
  if (incarnation.isDiskFull && realFs.existsSync(dirname(absolute))) failWithNoSpace(syscall);
}

function requireSpaceUpTo(fd: number, end: number, syscall: string): void {
  if (incarnation.isDiskFull && openFiles().get(fd)?.isSimulated && end > realFs.fstatSync(fd).size)
    failWithNoSpace(syscall);
}

function touch(file: number | string): void {
  const seconds = Number(incarnation.wallNs) / 1e9;
  if (typeof file === 'number') realFs.futimesSync(file, seconds, seconds);
  else realFs.utimesSync(file, seconds, seconds);
}

function touchParent(path: fs.PathLike): void {
  touch(dirname(absolutePath(path)));
}

const OTHER_TIMES = ['atime', 'ctime', 'birthtime'];

/** The kernel sets a file's other times from the real clock, so they are reported as its modification time. */
function withVirtualTimes(stat: (file: Untyped, options: Untyped) => Untyped) {
  return (file: fs.PathLike | number, options?: unknown) => {
    if (standardStreamOf(file) === undefined) checkOwner(file);
    const stats = stat(file, options);
    const isSimulated = typeof file === 'number' ? openFiles().get(file)?.isSimulated : framePath(file) !== undefined;
    if (stats === undefined || !isSimulated) return stats;
    for (const unit of ['', 'Ms', 'Ns'].filter((unit) => `mtime${unit}` in stats))
      for (const name of OTHER_TIMES) stats[name + unit] = stats[`mtime${unit}`];
    // Node.js creates these on first use too.
    for (const name of OTHER_TIMES)
      Object.defineProperty(stats, `${name}Instant`, { get: () => stats.mtimeInstant, configurable: true });
    return stats;
  };
}

export interface PendingSync {
  done: boolean;
  error?: Error;
  onDone?: () => void;
}

/** While an asynchronous call runs, its sync is stored here instead of blocking. A call syncs at most once, at its end. */
let deferred: { sync?: PendingSync } | undefined;

export function runWithoutBlocking<Result>(operation: () => Result): { result: Result; sync?: PendingSync } {
  deferred = {};
  try {
    return { result: operation(), ...deferred };
  } finally {
    deferred = undefined;
  }
}

function syncFile(fd: number, syscall: string): void {
  unwindIfEnded();
  // For any other descriptor, fstat throws the same EBADF as fsync would.
  if (!openFiles().get(fd)?.isSimulated) return void replacements.fstatSync(fd);
  const sync: PendingSync = { done: false };
  const failure = () => Object.assign(new Error(`EIO: i/o error, ${syscall}`), { errno: -5, code: 'EIO', syscall });
  incarnation.syncs.set(++incarnation.lastSyncId, (ok) => {
    sync.done = true;
    if (!ok) sync.error = failure();
    sync.onDone?.();
  });
  sendFrame(`sync ${fd} ${incarnation.lastSyncId}`);
  if (deferred !== undefined) deferred.sync = sync;
  else blockUntil(() => sync.done);
  // A new error has the caller's stack.
  if (sync.error !== undefined) throw failure();
}

function parseFlags(flags: string | number): number {
  if (typeof flags === 'number') return flags;
  const has = (letter: string, bits: number) => (flags.includes(letter) ? bits : 0);
  const access = has('+', O_RDWR) || (flags.includes('r') ? O_RDONLY : O_WRONLY);
  return access | has('w', O_CREAT | O_TRUNC) | has('a', O_CREAT | O_APPEND) | has('x', O_EXCL) | has('s', O_SYNC);
}

function openSync(path: fs.PathLike, flags?: string | number, mode?: fs.Mode): number {
  const bits = parseFlags(flags ?? 'r');
  const absolute = absolutePath(path);
  const stream = standardStreamOf(absolute);
  const changes =
    (bits & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) !== 0 && stream === undefined && absolute !== '/dev/null';
  if (/^\/dev\/u?random$/.test(absolute)) refuse(`reads unseeded randomness from ${absolute}`);
  const name = changes ? writablePath(path) : framePath(path);
  const isNew = name !== undefined && (bits & O_CREAT) !== 0 && !realFs.existsSync(path);
  if (isNew) requireSpaceForEntry(absolute, 'open');
  const fd = realFs.openSync(stream === undefined ? path : '/dev/null', bits & ~(O_SYNC | O_DSYNC), mode);
  if (stream !== undefined) standardStreams().set(fd, stream);
  openFiles().set(fd, {
    isSimulated: name !== undefined,
    appends: (bits & O_APPEND) !== 0,
    syncsWrites: (bits & (O_SYNC | O_DSYNC)) !== 0,
    position: 0,
  });
  if (name === undefined) return fd;
  const truncates = (bits & O_TRUNC) !== 0;
  sendFrame(`open ${fd} ${name}`);
  if (truncates) sendFrame(`truncate ${fd} 0`);
  if (truncates || isNew) touch(fd);
  if (isNew) touchParent(path);
  return fd;
}

function closeSync(fd: number): void {
  checkOwner(fd);
  realFs.closeSync(fd);
  openFiles().delete(fd);
  standardStreams().delete(fd);
}

function withOpenFile(path: fs.PathOrFileDescriptor, flags: string, mode: Untyped, use: (fd: number) => void): void {
  if (typeof path === 'number') return use(path);
  const fd = openSync(path, flags, mode);
  try {
    use(fd);
  } finally {
    closeSync(fd);
  }
}

const isPosition = (position: unknown) => position !== null && position !== undefined && Number(position) >= 0;

function writeBytes(fd: number, bytes: Uint8Array, position?: unknown, flush = false): number {
  unwindIfEnded();
  const file = openFiles().get(fd);
  const stream = standardStreamOf(fd);
  if (stream !== undefined && stream > 0) {
    sendFrame(outputFrameOf(stream), bytes);
    return bytes.length;
  }
  checkOwner(fd);
  if (!file?.isSimulated) return realFs.writeSync(fd, bytes);
  const explicit = isPosition(position) ? Number(position) : null;
  // Linux appends even if a position is given.
  const offset = file.appends ? realFs.fstatSync(fd).size : (explicit ?? file.position);
  if (bytes.length > 0) requireSpaceUpTo(fd, offset + bytes.length, 'write');
  const count = realFs.writeSync(fd, bytes, 0, bytes.length, explicit);
  if (explicit === null) file.position = offset + count;
  if (count > 0) {
    touch(fd);
    sendFrame(`write ${fd} ${offset}`, bytes.subarray(0, count));
  }
  if (flush || file.syncsWrites) syncFile(fd, flush ? 'fsync' : 'write');
  return count;
}

export function toBytes(data: Untyped, encoding?: BufferEncoding): Uint8Array {
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  // For anything but a string, the real function throws the proper error before it uses the descriptor.
  if (typeof data !== 'string') realFs.writeSync(2 ** 31 - 1, data);
  return Buffer.from(data, encoding ?? 'utf8');
}

function writeSync(fd: number, data: Untyped, ...rest: Untyped[]): number {
  if (typeof data === 'string') return writeBytes(fd, toBytes(data, rest[1]), rest[0]);
  const { offset, length, position } =
    typeof rest[0] === 'object' && rest[0] !== null ? rest[0] : { offset: rest[0], length: rest[1], position: rest[2] };
  const start = offset ?? 0;
  return writeBytes(
    fd,
    toBytes(data).subarray(start, typeof length === 'number' ? start + length : undefined),
    position,
  );
}

function writeWholeFile(path: fs.PathOrFileDescriptor, data: unknown, options: Untyped, defaultFlag: string): void {
  const { encoding, flag, mode, flush } =
    typeof options === 'string' ? ({ encoding: options } as Untyped) : (options ?? {});
  const bytes = toBytes(data, encoding);
  withOpenFile(path, flag ?? defaultFlag, mode, (fd) => writeBytes(fd, bytes, null, flush));
}

function advancePosition(fd: number, count: number, position: unknown): number {
  const file = openFiles().get(fd);
  if (file !== undefined && !isPosition(position)) file.position += count;
  return count;
}

function readSync(fd: number, buffer: Untyped, ...rest: Untyped[]): number {
  if (!isStdin(fd)) {
    checkOwner(fd);
    return advancePosition(fd, realFs.readSync(fd, buffer, ...(rest as [Untyped])), rest[0]?.position ?? rest[2]);
  }
  const { offset, length } =
    typeof rest[0] === 'object' && rest[0] !== null ? rest[0] : { offset: rest[0], length: rest[1] };
  const start = offset ?? 0;
  return readStdin(toBytes(buffer).subarray(start, typeof length === 'number' ? start + length : undefined));
}

function readFileSync(path: fs.PathOrFileDescriptor, options?: Untyped): string | Buffer {
  if (isStdin(path)) refuse('waits for the end of stdin, which stays open during the run,');
  checkOwner(path);
  // A flag such as 'a+' creates the file.
  if (typeof path !== 'number' && options?.flag !== undefined) closeSync(openSync(path, options.flag));
  const contents = realFs.readFileSync(path, options);
  const file = typeof path === 'number' ? openFiles().get(path) : undefined;
  if (file !== undefined) file.position = Math.max(file.position, realFs.fstatSync(path as number).size);
  return contents;
}

function ftruncateSync(fd: number, length = 0): void {
  unwindIfEnded();
  checkOwner(fd);
  requireSpaceUpTo(fd, length, 'ftruncate');
  realFs.ftruncateSync(fd, length);
  if (!openFiles().get(fd)?.isSimulated) return;
  touch(fd);
  sendFrame(`truncate ${fd} ${Math.max(0, length)}`);
}

function mkdirSync(path: fs.PathLike, options?: Untyped): string | undefined {
  const missing: string[] = [];
  for (let folder = absolutePath(path); !realFs.existsSync(folder); folder = dirname(folder)) missing.unshift(folder);
  const names = missing.map(writablePath);
  if (missing.length > 0) requireSpaceForEntry(options?.recursive ? missing[0] : absolutePath(path), 'mkdir');
  const result = realFs.mkdirSync(path, options);
  for (const name of names) sendFrame(`mkdir ${name}`);
  for (const folder of missing) touch(folder);
  if (missing.length > 0) touchParent(missing[0]);
  return result;
}

function removeEntry(path: fs.PathLike, remove: (path: fs.PathLike) => void): void {
  const name = realFs.existsSync(path) ? writablePath(path) : undefined;
  remove(path);
  sendFrame(`remove ${name}`);
  if (name !== '.') touchParent(path);
}

function rmSync(path: fs.PathLike, options?: fs.RmOptions): void {
  const isFolder = realFs.lstatSync(path, { throwIfNoEntry: false })?.isDirectory();
  // The real function ignores a missing file or throws the proper error.
  if (isFolder === undefined || (isFolder && !options?.recursive)) return realFs.rmSync(path, options);
  if (isFolder) for (const name of realFs.readdirSync(path)) rmSync(join(absolutePath(path), name), options);
  removeEntry(path, isFolder ? realFs.rmdirSync : realFs.unlinkSync);
}

const temporaryPath = (prefix: string) => prefix + seededRandom().toString(36).slice(2, 8);

const replacements = {
  openSync,
  closeSync,
  readFileSync,
  writeSync,
  ftruncateSync,
  mkdirSync,
  rmSync,
  statSync: withVirtualTimes(realFs.statSync),
  lstatSync: withVirtualTimes(realFs.lstatSync),
  fstatSync: withVirtualTimes(realFs.fstatSync),
  fsyncSync: (fd: number) => syncFile(fd, 'fsync'),
  fdatasyncSync: (fd: number) => syncFile(fd, 'fdatasync'),
  readSync,
  readvSync(fd: number, buffers: Untyped, position?: number) {
    if (isStdin(fd)) return readStdin(toBytes(buffers[0]));
    checkOwner(fd);
    return advancePosition(fd, realFs.readvSync(fd, buffers, position), position);
  },
  writevSync: (fd: number, buffers: unknown[], position?: number) =>
    writeBytes(fd, Buffer.concat(buffers.map((buffer) => toBytes(buffer))), position),
  writeFileSync: (path: fs.PathLike, data: unknown, options: unknown) => writeWholeFile(path, data, options, 'w'),
  appendFileSync: (path: fs.PathLike, data: unknown, options: unknown) => writeWholeFile(path, data, options, 'a'),
  truncateSync: (path: fs.PathLike, length?: number) =>
    withOpenFile(path, 'r+', undefined, (fd) => ftruncateSync(fd, length)),
  copyFileSync(from: fs.PathLike, to: fs.PathLike, mode = 0) {
    writeWholeFile(to, realFs.readFileSync(from), {}, mode & fs.constants.COPYFILE_EXCL ? 'wx' : 'w');
  },
  renameSync(from: fs.PathLike, to: fs.PathLike) {
    const header = `rename ${writablePath(from)} ${writablePath(to)}`;
    realFs.renameSync(from, to);
    sendFrame(header);
    touchParent(from);
    touchParent(to);
  },
  unlinkSync: (path: fs.PathLike) => removeEntry(path, realFs.unlinkSync),
  rmdirSync: (path: fs.PathLike, options?: Untyped) =>
    removeEntry(path, (folder) => (realFs as Untyped).rmdirSync(folder, options)),
  mkdtempSync(prefix: string) {
    const path = temporaryPath(prefix);
    mkdirSync(path);
    return path;
  },
  mkstempSync(prefix: string) {
    const path = temporaryPath(prefix);
    return { path, fd: openSync(path, 'wx+', 0o600) };
  },
};

export function installFiles(): void {
  replaceProperties(fs, replacements);
  const unsimulated = 'linkSync symlinkSync cpSync mkdtempDisposableSync watch watchFile openAsBlobSync';
  refuseMethods(fs, unsimulated, (name) => `calls fs.${name.replace(/Sync$/, '')}()`);
  refuseMethods(fs, 'Utf8Stream', 'uses real timers in fs.Utf8Stream');
}
