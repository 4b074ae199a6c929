/** The calls of WASI preview 1 on descriptors and paths. */
import { posix } from 'node:path';
import { FD_FLAGS, type FileDescriptor, type StreamKind } from './descriptors.js';
import { ERRNO, ErrnoError, refuseModule } from './errors.js';
import { type FileNode, type ModuleFileSystem, type OpenFile, pathOfNode } from './file-system.js';
import type { ModuleImports, Sandbox } from './sandbox.js';
import type { StartedSync } from './steps.js';
import { sleepIfBusy } from './time-calls.js';

const OPEN_FLAGS = { CREAT: 1, DIRECTORY: 2, EXCL: 4, TRUNC: 8 } as const;
const FILE_TYPES = { UNKNOWN: 0, DIRECTORY: 3, REGULAR_FILE: 4 } as const;
const RIGHT_TO_WRITE = 64n;
const FILESTAT_BYTES = 64;
const DIRENT_BYTES = 24;

const DEVICES = new Map<string, StreamKind>([
  ['/dev/stdin', 'stdin'],
  ['/dev/stdout', 'stdout'],
  ['/dev/stderr', 'log'],
  ['/dev/null', 'null'],
]);

/** Begins to sync what a descriptor refers to. Throws ErrnoError. */
export function beginDescriptorSync({ descriptors, steps }: Sandbox, fd: number): StartedSync {
  const descriptor = descriptors.get(fd);
  if (descriptor.kind !== 'file') throw new ErrnoError('INVAL');
  const { node, handle } = descriptor.file;
  if (node.isDurable) return steps.beginSync(handle);
  // A careful program also syncs the parents of its data folder.
  if (node.isFolder) return { errno: 0 };
  return refuseModule(
    `it syncs ${pathOfNode(node)}, but only files in TOUCHSTONE_DATA_DIR survive a crash. Keep the file there`,
  );
}

export function createFileCalls(sandbox: Sandbox, files: ModuleFileSystem): ModuleImports {
  const { steps, memory, descriptors } = sandbox;
  const rootMode = { creates: false, isExclusive: false, mustBeFolder: true, writes: false };
  const preopened = addFile(files.open('/', rootMode), 0, false);

  function addFile(file: OpenFile, flags: number, isWritable: boolean): number {
    return descriptors.add({ kind: 'file', file, flags, isWritable, offset: 0 });
  }

  function resolvePath(fd: number, at: number, length: number): string {
    return posix.resolve(pathOfNode(descriptors.getFile(fd).file.node), memory.readText(at, length));
  }

  function nodeOf(fd: number): FileNode | undefined {
    const descriptor = descriptors.get(fd);
    return descriptor.kind === 'file' ? descriptor.file.node : undefined;
  }

  function syncAndWait(fd: number): number {
    const sync = beginDescriptorSync(sandbox, fd);
    while (sync.errno === undefined) steps.wait('block');
    return sync.errno;
  }

  function readFile({ file }: FileDescriptor, vectors: number, count: number, offset: number): number {
    if (file.node.isFolder) throw new ErrnoError('ISDIR');
    return memory.scatter(vectors, count, file.read(offset));
  }

  function writeFile(fd: number, bytes: Buffer, offset: number): number {
    const { file, flags, isWritable } = descriptors.getFile(fd);
    if (!isWritable) throw new ErrnoError('BADF');
    file.write(offset, bytes);
    return flags & (FD_FLAGS.SYNC | FD_FLAGS.DSYNC) ? syncAndWait(fd) : 0;
  }

  function writeStat(out: number, node: FileNode | undefined): void {
    const bytes = memory.bytes().fill(0, out, out + FILESTAT_BYTES);
    memory.writeU64(out + 8, node?.inode ?? 0);
    bytes[out + 16] = fileTypeOf(node);
    memory.writeU64(out + 24, 1);
    memory.writeU64(out + 32, node?.size ?? 0);
    for (const at of [40, 48, 56]) bytes.writeBigUInt64LE(BigInt(node?.modifiedAt ?? 0) * 1_000_000n, out + at);
  }

  function seek(fd: number, delta: bigint, whence: number, out: number): void {
    const descriptor = descriptors.getFile(fd);
    const offset = Number(delta) + [0, descriptor.offset, descriptor.file.node.size][whence]!;
    if (!(offset >= 0)) throw new ErrnoError('INVAL');
    descriptor.offset = offset;
    memory.writeU64(out, offset);
  }

  function truncate(fd: number, size: number): void {
    const { file, isWritable } = descriptors.getFile(fd);
    if (!isWritable || size < 0) throw new ErrnoError('INVAL');
    file.truncate(size);
  }

  const refuseLink = () => refuseModule('it creates a link, which the simulated disk does not have');

  return {
    fd_read(fd: number, vectors: number, count: number, out: number) {
      const descriptor = descriptors.get(fd);
      while (!descriptors.isReadable(fd)) {
        if (descriptor.flags & FD_FLAGS.NONBLOCK) {
          sleepIfBusy(sandbox);
          return ERRNO.AGAIN;
        }
        steps.wait('idle');
      }
      let length = 0;
      if (descriptor.kind === 'stdin') {
        length = memory.scatter(vectors, count, steps.stdin);
        steps.stdin = steps.stdin.subarray(length);
      } else if (descriptor.kind === 'file') {
        length = readFile(descriptor, vectors, count, descriptor.offset);
        descriptor.offset += length;
      }
      memory.writeU32(out, length);
      return descriptor.kind === 'sync' ? descriptor.sync.errno : 0;
    },
    fd_write(fd: number, vectors: number, count: number, out: number) {
      const descriptor = descriptors.get(fd);
      const bytes = memory.gather(vectors, count);
      memory.writeU32(out, bytes.length);
      if (descriptor.kind === 'stdout' || descriptor.kind === 'log') return steps.print(descriptor.kind, bytes);
      if (descriptor.kind !== 'file') return descriptor.kind === 'null' ? 0 : ERRNO.BADF;
      const offset = descriptor.flags & FD_FLAGS.APPEND ? descriptor.file.node.size : descriptor.offset;
      const errno = writeFile(fd, bytes, offset);
      descriptor.offset = offset + bytes.length;
      return errno;
    },
    fd_pread(fd: number, vectors: number, count: number, offset: bigint, out: number) {
      memory.writeU32(out, readFile(descriptors.getFile(fd), vectors, count, Number(offset)));
    },
    fd_pwrite(fd: number, vectors: number, count: number, offset: bigint, out: number) {
      const bytes = memory.gather(vectors, count);
      memory.writeU32(out, bytes.length);
      return offset < 0n ? ERRNO.INVAL : writeFile(fd, bytes, Number(offset));
    },
    fd_sync: syncAndWait,
    fd_datasync: syncAndWait,
    fd_advise() {},
    fd_allocate(fd: number, offset: bigint, length: bigint) {
      if (offset + length > descriptors.getFile(fd).file.node.size) truncate(fd, Number(offset + length));
    },
    fd_seek: seek,
    fd_tell: (fd: number, out: number) => seek(fd, 0n, 1, out),
    fd_close: descriptors.close,
    fd_fdstat_get(fd: number, out: number) {
      // The last 16 bytes grant all rights.
      const bytes = memory.bytes().fill(0, out, out + 8);
      bytes.fill(255, out + 8, out + 24);
      bytes[out] = fileTypeOf(nodeOf(fd));
      bytes[out + 2] = descriptors.get(fd).flags;
    },
    // Go makes stdin non-blocking when it starts. If that failed, a read of stdin would stop every goroutine.
    fd_fdstat_set_flags: (fd: number, flags: number) => void (descriptors.get(fd).flags = flags),
    fd_filestat_get: (fd: number, out: number) => writeStat(out, nodeOf(fd)),
    fd_filestat_set_size: (fd: number, size: bigint) => truncate(fd, Number(size)),
    fd_filestat_set_times() {},
    fd_prestat_get(fd: number, out: number) {
      if (fd !== preopened) throw new ErrnoError('BADF');
      memory.writeU32(out, 0);
      memory.writeU32(out + 4, '/'.length);
    },
    fd_prestat_dir_name: (_fd: number, out: number) => void memory.bytes().write('/', out),
    fd_readdir(fd: number, out: number, length: number, cookie: bigint, used: number) {
      const descriptor = descriptors.getFile(fd);
      if (!descriptor.file.node.isFolder) throw new ErrnoError('NOTDIR');
      // A cookie is a position, so the listing must not change while the module removes its entries.
      if (cookie === 0n || !descriptor.listing) descriptor.listing = files.list(descriptor.file.node).map(encodeEntry);
      const entries = Buffer.concat(descriptor.listing.slice(Number(cookie)));
      memory.writeU32(used, entries.copy(memory.bytes().subarray(out, out + length)));
    },
    path_open(
      fd: number,
      _lookup: number,
      at: number,
      length: number,
      how: number,
      rights: bigint,
      _inherited: bigint,
      flags: number,
      out: number,
    ) {
      const path = resolvePath(fd, at, length);
      const device = DEVICES.get(path);
      if (device !== undefined) return memory.writeU32(out, descriptors.add({ kind: device, flags }));
      const has = (flag: number) => (how & flag) !== 0;
      const writes = (rights & RIGHT_TO_WRITE) !== 0n;
      const file = files.open(path, {
        creates: has(OPEN_FLAGS.CREAT),
        isExclusive: has(OPEN_FLAGS.EXCL),
        mustBeFolder: has(OPEN_FLAGS.DIRECTORY),
        writes,
      });
      if (has(OPEN_FLAGS.TRUNC) && !file.node.isFolder) file.truncate(0);
      memory.writeU32(out, addFile(file, flags, writes && !file.node.isFolder));
    },
    path_filestat_get(fd: number, _lookup: number, at: number, length: number, out: number) {
      const path = resolvePath(fd, at, length);
      writeStat(out, DEVICES.has(path) ? undefined : files.find(path));
    },
    path_filestat_set_times() {},
    path_readlink(fd: number, at: number, length: number) {
      files.find(resolvePath(fd, at, length));
      return ERRNO.INVAL;
    },
    path_link: refuseLink,
    path_symlink: refuseLink,
    path_create_directory: (fd: number, at: number, length: number) => files.mkdir(resolvePath(fd, at, length)),
    path_unlink_file: (fd: number, at: number, length: number) => files.remove(resolvePath(fd, at, length), false),
    path_remove_directory: (fd: number, at: number, length: number) => files.remove(resolvePath(fd, at, length), true),
    path_rename(fd: number, at: number, length: number, toFd: number, toAt: number, toLength: number) {
      files.rename(resolvePath(fd, at, length), resolvePath(toFd, toAt, toLength));
    },
  };
}

/** The streams are pipes, for which WASI has no type. */
function fileTypeOf(node: FileNode | undefined): number {
  if (node === undefined) return FILE_TYPES.UNKNOWN;
  return node.isFolder ? FILE_TYPES.DIRECTORY : FILE_TYPES.REGULAR_FILE;
}

/** Encodes a `dirent`: the cookie of the next entry, the inode, the name's length, the type and the name. */
function encodeEntry(node: FileNode, index: number): Buffer {
  const entry = Buffer.concat([Buffer.alloc(DIRENT_BYTES), Buffer.from(node.name)]);
  entry.writeUInt32LE(index + 1, 0);
  entry.writeUInt32LE(node.inode, 8);
  entry.writeUInt32LE(entry.length - DIRENT_BYTES, 16);
  entry[20] = fileTypeOf(node);
  return entry;
}
