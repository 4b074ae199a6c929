import fs from 'node:fs';
import { join, posix } from 'node:path';
import { ErrnoError } from './errors.js';
import type { Steps } from './steps.js';

/**
 * The files that a module sees. They are kept in memory, so inode numbers, times and listings are reproducible.
 *
 * A change in the data folder is reported to the simulator, and repeated in the real data folder. Everything else shows the
 * machine's own files, but a change to those stays in memory and ends with the incarnation. Many nodes write a log to /tmp.
 */

/** These paths are the same on every machine, because their length would otherwise affect a module's garbage collector. */
export const MODULE_DATA_FOLDER = '/touchstone/data';
export const MODULE_WORKING_FOLDER = '/touchstone/cwd';

export interface FileNode {
  readonly inode: number;
  readonly isFolder: boolean;
  /** Whether the node is on the simulated disk. */
  readonly isDurable: boolean;
  parent: FileNode | undefined;
  name: string;
  size: number;
  /** Unix time, in ms. */
  modifiedAt: number;
  /** The real file or folder whose contents have not been loaded yet. */
  origin: string | undefined;
  /** A file's contents, followed by zeros. */
  bytes: Buffer;
  /** A folder's entries. A name that maps to undefined does not exist, whatever `origin` has. */
  readonly entries: Map<string, FileNode | undefined>;
}

export interface OpenFile {
  readonly node: FileNode;
  /** Identifies the file to the simulator. */
  readonly handle: number;
  read(offset: number): Buffer;
  write(offset: number, bytes: Buffer): void;
  truncate(size: number): void;
  close(): void;
}

export type OpenMode = Record<'creates' | 'isExclusive' | 'mustBeFolder' | 'writes', boolean>;

/** Paths are absolute and normalized. Every method throws ErrnoError. */
export interface ModuleFileSystem {
  find(path: string): FileNode;
  list(folder: FileNode): FileNode[];
  open(path: string, mode: OpenMode): OpenFile;
  mkdir(path: string): void;
  remove(path: string, isFolder: boolean): void;
  rename(from: string, to: string): void;
}

const MAX_NAME_BYTES = 255;
const MAX_FILE_BYTES = 2 ** 30;
const NO_BYTES = Buffer.alloc(0);

export function pathOfNode({ parent, name }: FileNode): string {
  return parent === undefined ? '/' : posix.join(pathOfNode(parent), name);
}

export function createModuleFileSystem(
  realDataFolder: string,
  steps: Pick<Steps, 'send' | 'now' | 'wallOffset' | 'isDiskFull'>,
): ModuleFileSystem {
  let inodes = 0;
  const root = add(undefined, '', { isFolder: true, origin: '/' });
  const mounts = add(root, 'touchstone', { isFolder: true });
  add(mounts, 'cwd', { isFolder: true, origin: process.cwd() });
  const data = add(mounts, 'data', { ...inspect(realDataFolder, true), isDurable: true });
  // These show the state of the machine, which differs from run to run.
  for (const name of ['proc', 'sys', 'dev']) add(root, name, { isFolder: true });
  loadTree(data);

  function add(parent: FileNode | undefined, name: string, fields: Partial<FileNode>): FileNode {
    const node: FileNode = {
      ...{ inode: ++inodes, isFolder: false, isDurable: parent?.isDurable ?? false, parent, name, size: 0 },
      ...{ modifiedAt: 0, origin: undefined, bytes: NO_BYTES, entries: new Map(), ...fields },
    };
    parent?.entries.set(name, node);
    return node;
  }

  /** The data folder is loaded at once, because a rename would invalidate the origins below it. */
  function loadTree(node: FileNode): void {
    if (node.isFolder) list(node).forEach(loadTree);
    else load(node);
  }

  function entryOf(folder: FileNode, name: string): FileNode | undefined {
    if (!folder.isFolder) throw new ErrnoError('NOTDIR');
    if (name.includes('\0')) throw new ErrnoError('INVAL');
    if (Buffer.byteLength(name) > MAX_NAME_BYTES) throw new ErrnoError('NAMETOOLONG');
    if (folder.origin === undefined || folder.entries.has(name)) return folder.entries.get(name);
    const fields = inspect(join(folder.origin, name), folder.isDurable);
    return fields && add(folder, name, fields);
  }

  function list(folder: FileNode): FileNode[] {
    const { origin } = folder;
    if (origin !== undefined) for (const name of readReal(() => fs.readdirSync(origin)).sort()) entryOf(folder, name);
    folder.origin = undefined;
    return [...folder.entries.keys()].sort().flatMap((name) => folder.entries.get(name) ?? []);
  }

  function locate(path: string): { parent: FileNode; name: string; node: FileNode | undefined } {
    if (path === '/') return { parent: root, name: '', node: root };
    const parent = find(posix.dirname(path));
    const name = posix.basename(path);
    return { parent, name, node: entryOf(parent, name) };
  }

  function find(path: string): FileNode {
    const { node } = locate(path);
    if (node === undefined) throw new ErrnoError('NOENT');
    return node;
  }

  const relativePathOf = (node: FileNode) => posix.relative(MODULE_DATA_FOLDER, pathOfNode(node)) || '.';
  const realPathOf = (node: FileNode) => join(realDataFolder, relativePathOf(node));
  const wordOf = (node: FileNode) => relativePathOf(node).split('/').map(encodeURIComponent).join('/');

  /** Sets the modification time. The simulator saves that of the real file for the next incarnation. */
  function touch(node: FileNode, descriptor?: number): void {
    node.modifiedAt = Number((BigInt(steps.now) + steps.wallOffset) / 1_000_000n);
    if (!node.isDurable) return;
    const seconds = node.modifiedAt / 1000;
    if (descriptor === undefined) fs.utimesSync(realPathOf(node), seconds, seconds);
    else fs.futimesSync(descriptor, seconds, seconds);
  }

  /** Throws unless a file can grow, or a folder can get a new entry. */
  function ensureSpace(node: FileNode): void {
    if (!node.isDurable || !steps.isDiskFull) return;
    steps.send('nospace');
    throw new ErrnoError('NOSPC');
  }

  function openNode(node: FileNode, isNew: boolean): OpenFile {
    const { O_CREAT, O_RDWR } = fs.constants;
    const real = node.isDurable && !node.isFolder ? fs.openSync(realPathOf(node), O_CREAT | O_RDWR) : undefined;
    const handle = node.inode;
    if (node.isDurable) steps.send(`open ${handle} ${wordOf(node)}`);
    if (isNew) {
      touch(node, real);
      touch(node.parent!);
    }
    return {
      node,
      handle,
      read: (offset) => load(node).subarray(Math.min(offset, node.size), node.size),
      write(offset, bytes) {
        if (bytes.length === 0) return;
        if (offset + bytes.length > node.size) ensureSpace(node);
        resize(node, Math.max(node.size, offset + bytes.length));
        node.bytes.set(bytes, offset);
        if (real !== undefined) {
          fs.writeSync(real, bytes, 0, bytes.length, offset);
          steps.send(`write ${handle} ${offset}`, bytes);
        }
        touch(node, real);
      },
      truncate(size) {
        if (size > node.size) ensureSpace(node);
        resize(node, size);
        if (real !== undefined) {
          fs.ftruncateSync(real, size);
          steps.send(`truncate ${handle} ${size}`);
        }
        touch(node, real);
      },
      close: () => real === undefined || fs.closeSync(real),
    };
  }

  /** Throws unless `node` could be removed as a file or as a folder. */
  function ensureRemovable(node: FileNode, isFolder: boolean): void {
    if (node.isFolder !== isFolder) throw new ErrnoError(isFolder ? 'NOTDIR' : 'ISDIR');
    if (node === data) throw new ErrnoError('ACCES');
    if (isFolder && list(node).length > 0) throw new ErrnoError('NOTEMPTY');
  }

  return {
    find,
    list,
    open(path, { creates, isExclusive, mustBeFolder, writes }) {
      const { parent, name, node } = locate(path);
      if (node === undefined) {
        if (!creates) throw new ErrnoError('NOENT');
        ensureSpace(parent);
        return openNode(add(parent, name, {}), true);
      }
      if (creates && isExclusive) throw new ErrnoError('EXIST');
      if (mustBeFolder && !node.isFolder) throw new ErrnoError('NOTDIR');
      if (writes && !mustBeFolder && node.isFolder) throw new ErrnoError('ISDIR');
      return openNode(node, false);
    },
    mkdir(path) {
      const { parent, name, node } = locate(path);
      if (node !== undefined) throw new ErrnoError('EXIST');
      ensureSpace(parent);
      const folder = add(parent, name, { isFolder: true });
      if (folder.isDurable) {
        fs.mkdirSync(realPathOf(folder));
        steps.send(`mkdir ${wordOf(folder)}`);
      }
      touch(folder);
      touch(parent);
    },
    remove(path, isFolder) {
      const node = find(path);
      ensureRemovable(node, isFolder);
      node.parent!.entries.set(node.name, undefined);
      if (node.isDurable) {
        (isFolder ? fs.rmdirSync : fs.unlinkSync)(realPathOf(node));
        steps.send(`remove ${wordOf(node)}`);
      }
      touch(node.parent!);
    },
    rename(from, to) {
      const node = find(from);
      const { parent, name, node: replaced } = locate(to);
      if (replaced === node) return;
      if ([root, mounts, data].includes(node) || parent.isDurable !== node.isDurable) throw new ErrnoError('XDEV');
      if (to.startsWith(`${from}/`)) throw new ErrnoError('INVAL');
      if (replaced !== undefined) ensureRemovable(replaced, node.isFolder);
      const old = { ...node };
      old.parent!.entries.set(old.name, undefined);
      parent.entries.set(name, Object.assign(node, { parent, name }));
      if (node.isDurable) {
        fs.renameSync(realPathOf(old), realPathOf(node));
        steps.send(`rename ${wordOf(old)} ${wordOf(node)}`);
      }
      touch(old.parent!);
      touch(parent);
    },
  };
}

/** Describes a real file or folder. Returns undefined if there is none. Only the data folder's times are virtual. */
function inspect(origin: string, isDurable: boolean): Partial<FileNode> | undefined {
  try {
    const stats = fs.statSync(origin);
    const modifiedAt = isDurable ? Math.round(stats.mtimeMs) : 0;
    if (stats.isDirectory()) return { origin, modifiedAt, isFolder: true };
    return stats.isFile() ? { origin, modifiedAt, size: stats.size } : undefined;
  } catch {
    return undefined;
  }
}

function readReal<Result>(read: () => Result): Result {
  try {
    return read();
  } catch {
    throw new ErrnoError('ACCES');
  }
}

function load(file: FileNode): Buffer {
  const { origin } = file;
  if (origin !== undefined) {
    file.bytes = readReal(() => fs.readFileSync(origin));
    file.size = file.bytes.length;
    file.origin = undefined;
  }
  return file.bytes;
}

function resize(file: FileNode, size: number): void {
  if (size > MAX_FILE_BYTES) throw new ErrnoError('FBIG');
  const bytes = load(file);
  if (size > bytes.length) file.bytes = Buffer.concat([bytes, NO_BYTES], Math.max(size, 2 * bytes.length));
  if (size < file.size) bytes.fill(0, size, file.size);
  file.size = size;
}
