/**
 * Replaces the callback and promise functions of node:fs. Each calls its synchronous counterpart at once and reports the
 * outcome later, in virtual time. Node.js builds its file streams on the callback functions, so those follow.
 */
import { EventEmitter } from 'node:events';
import fs from 'node:fs';
import { promisify } from 'node:util';
import { bindContext, completeLater } from './event-loop.js';
import { runWithoutBlocking, toBytes } from './files.js';
import { incarnation } from './incarnation.js';
import { nodeError, realRequire, replaceProperties, requireFunction, type Untyped } from './real.js';
import { refuseMethods } from './refusals.js';
import { createRefusingPrototype } from './stand-in.js';
import { isStdin, whenStdinReadable } from './stdio.js';

const untypedFs: Untyped = fs;

/** The synchronous functions by their asynchronous names, as they were before the program could wrap them. */
const operations: Record<string, (...args: Untyped[]) => Untyped> = {};

function startOperation(name: string, args: unknown[], callback: (error: Untyped, result?: Untyped) => void): void {
  const done = bindContext(callback);
  if ((name === 'read' || name === 'readv') && isStdin(args[0]))
    return whenStdinReadable(() => done(null, operations[name](...args)));
  try {
    const { result, sync } = runWithoutBlocking(() => operations[name](...args));
    if (sync === undefined) completeLater(() => done(null, result));
    else sync.onDone = () => incarnation.completions.push(() => done(sync.error ?? null, result));
  } catch (error) {
    completeLater(() => done(error));
  }
}

/** The asynchronous read functions have more optional arguments than readSync(). */
function normalizeReadArguments([fd, ...rest]: Untyped[]): unknown[] {
  if (ArrayBuffer.isView(rest[0]) && (typeof rest[1] === 'number' || rest.length > 2))
    return [fd, rest[0], { offset: rest[1] ?? 0, length: rest[2] ?? undefined, position: rest[3] }];
  if (ArrayBuffer.isView(rest[0])) return [fd, rest[0], rest[1] ?? {}];
  return [fd, rest[0]?.buffer ?? Buffer.alloc(16_384), rest[0] ?? {}];
}

/** These functions return a count and the buffer. The values are the names that promises give to the two. */
const TRANSFERS: Record<string, [string, string]> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
};

function createCallbackFunction(name: string) {
  return (...given: Untyped[]): void => {
    const callback = name === 'close' && given.length === 1 ? () => {} : given.pop();
    requireFunction(callback);
    const args = name === 'read' ? normalizeReadArguments(given) : given;
    startOperation(name, args, (error, result) => {
      if (name === 'exists') callback(result);
      else if (error !== null || result === undefined) callback(error);
      else if (name in TRANSFERS) callback(null, result, args[1]);
      else callback(null, result);
    });
  };
}

function runAsPromise(name: string, ...given: Untyped[]): Promise<Untyped> {
  const args = name === 'read' ? normalizeReadArguments(given) : given;
  const [count, buffer] = TRANSFERS[name] ?? [];
  return new Promise((resolve, reject) =>
    startOperation(name, args, (error, result) => {
      if (error !== null) reject(error);
      else resolve(count === undefined ? result : { [count]: result, [buffer]: args[1] });
    }),
  );
}

/** Unlike the other APIs, promises accept a FileHandle for the file, and an iterable or a stream for the data. */
async function writeFileAsPromise(name: string, file: Untyped, data: Untyped, options?: Untyped): Promise<void> {
  const isIterable =
    typeof data === 'object' && !ArrayBuffer.isView(data) && (data?.[Symbol.iterator] ?? data?.[Symbol.asyncIterator]);
  if (!isIterable) return runAsPromise(name, file.fd ?? file, data, options);
  const chunks = [];
  for await (const chunk of data)
    chunks.push(toBytes(chunk, typeof options === 'string' ? options : options?.encoding));
  return runAsPromise(name, file.fd ?? file, Buffer.concat(chunks), options);
}

/** FileHandle's methods, and the functions on descriptors that they call. */
const HANDLE_METHODS = {
  chmod: 'fchmod',
  chown: 'fchown',
  datasync: 'fdatasync',
  read: 'read',
  readFile: 'readFile',
  readv: 'readv',
  stat: 'fstat',
  sync: 'fsync',
  truncate: 'ftruncate',
  utimes: 'futimes',
  write: 'write',
  writev: 'writev',
};

const FILE_HANDLE = createRefusingPrototype('a FileHandle', EventEmitter.prototype);
const isFileHandle = (value: unknown) => Object.prototype.isPrototypeOf.call(FILE_HANDLE, value as object);

function createFileHandle(fd: number) {
  const whileOpen =
    (call: (...args: Untyped[]) => Promise<unknown>) =>
    (...args: unknown[]) =>
      handle.fd === -1 ? Promise.reject(nodeError('EBADF', 'file closed')) : call(fd, ...args);
  // A stream must close the handle, not only its descriptor.
  const streamOptions = (options: object) => ({
    ...options,
    fd,
    fs: { ...fs, close: (_fd: number, done: () => void) => handle.close().then(done, done) },
  });
  const handle: Untyped = Object.create(FILE_HANDLE);
  Object.assign(handle, new EventEmitter(), {
    fd,
    async close() {
      if (handle.fd === -1) return;
      handle.fd = -1;
      const closed = runAsPromise('close', fd);
      handle.emit('close');
      await closed;
    },
    [Symbol.asyncDispose]: () => handle.close(),
    createReadStream: (options: object) => fs.createReadStream('', streamOptions(options)),
    createWriteStream: (options: object) => fs.createWriteStream('', streamOptions(options)),
    readLines: (options: object) =>
      realRequire('node:readline').createInterface({ input: handle.createReadStream(options), crlfDelay: Infinity }),
    writeFile: whileOpen((fd, data, options) => writeFileAsPromise('writeFile', fd, data, options)),
    appendFile: whileOpen((fd, data, options) => writeFileAsPromise('appendFile', fd, data, options)),
  });
  for (const [method, name] of Object.entries(HANDLE_METHODS))
    handle[method] = whileOpen((...args) => runAsPromise(name, ...args));
  return handle;
}

export function installAsyncFiles(): void {
  const names = Object.keys(fs).filter((name) => `${name}Sync` in fs);
  for (const name of names) {
    operations[name] = untypedFs[`${name}Sync`];
    const asPromise = (...args: unknown[]) => runAsPromise(name, ...args);
    replaceProperties(fs, { [name]: Object.assign(createCallbackFunction(name), { [promisify.custom]: asPromise }) });
    if (name in fs.promises) replaceProperties(fs.promises, { [name]: asPromise });
  }
  // Node.js accepts only its own class of handles for `fd`.
  for (const name of ['createReadStream', 'createWriteStream']) {
    const create = untypedFs[name];
    replaceProperties(fs, {
      [name]: (path: unknown, options: Untyped) =>
        isFileHandle(options?.fd) ? options.fd[name](options) : create(path, options),
    });
  }
  untypedFs.realpath.native = untypedFs.realpath;
  replaceProperties(fs.promises, {
    open: (...args: unknown[]) => runAsPromise('open', ...args).then(createFileHandle),
    mkstemp: (prefix: string) =>
      runAsPromise('mkstemp', prefix).then(({ path, fd }) => ({ path, handle: createFileHandle(fd) })),
    readFile: (file: Untyped, options: unknown) => runAsPromise('readFile', file?.fd ?? file, options),
    writeFile: writeFileAsPromise.bind(null, 'writeFile'),
    appendFile: writeFileAsPromise.bind(null, 'appendFile'),
  });
  refuseMethods(fs, 'openAsBlob', 'calls fs.openAsBlob()');
  refuseMethods(fs.promises, 'watch glob mkdtempDisposable', (name) => `calls fs.promises.${name}()`);
  // A directory stream reads in the thread pool, and in the file system's own order.
  for (const target of [fs, fs.promises])
    refuseMethods(target, 'opendir opendirSync', 'calls fs.opendir() instead of fs.readdir()');
}
