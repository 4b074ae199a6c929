import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire, Module } from 'node:module';
import { join } from 'node:path';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import {
  fillCacheFolder,
  findCacheRoot,
  ignoreErrors,
  locateCacheFolder,
  pruneCache,
  touchIfIntact,
} from './files/user-cache.js';

/**
 * The product is one CommonJS bundle in ASCII, which exports a function for each entry point. Compiling it takes longer than a short
 * command, so the first process of each kind stores V8's bytecode in the user's cache. V8 runs such data almost unchecked: it
 * compares only its own version and flags, and the length of the source. The key and the cache's checksums cover the rest.
 */

const KIND = 'bytecode';
const MAX_FOLDERS = 32;
/** During a longer command, V8 discards the bytecode that ran only at the start. */
const MAX_CPU_MICROS = 5e6;
const TASKS_BEFORE_STORING = 3;

/** Runs the command line. Its bytecode is stored at exit, and so includes the functions that the command has called. */
export function startCommand(bundle: string, entry: string): void {
  const args = process.argv.slice(2);
  // These flags decide which code a command runs.
  const variant = [args[0], ...['--sim', '--help', '-h'].filter((flag) => args.includes(flag))];
  const store = runEntry(bundle, entry, variant);
  process.on('exit', (code) => {
    // A command without a verdict may have run little of its code.
    if (code <= 1 && process.cpuUsage().user < MAX_CPU_MICROS) store?.();
  });
}

/**
 * Runs a worker or a node. Either may end by being killed, so a node's bytecode is stored at once, and a worker's after its first
 * tasks, when it includes the functions that they have called.
 */
export function startWorker(bundle: string, entry: string): void {
  const store = runEntry(bundle, entry, []);
  if (store === undefined || process.send === undefined) return store?.();
  let tasks = 0;
  process.prependListener('message', () => tasks++ === TASKS_BEFORE_STORING && store());
  process.on('exit', () => tasks <= TASKS_BEFORE_STORING && store());
}

/** Returns a function that stores the bytecode, unless there is no need or no place to. */
function runEntry(bundle: string, entry: string, variant: unknown[]): (() => void) | undefined {
  const require = createRequire(bundle);
  // A spare worker runs further entries.
  if (bundle in require.cache) return void require.cache[bundle]!.exports[entry]();
  const module = Object.assign(new Module(bundle), { filename: bundle, loaded: true });
  // A user's module that imports the library must get this copy of its classes and state.
  require.cache[bundle] = module;
  const source = readFileSync(bundle);
  let store: (() => void) | undefined;
  if (process.env.TOUCHSTONE_DEBUG) {
    // Only Node.js's own loader applies source maps. The bundle does not name its map, because Jest would parse it for every test file.
    process.setSourceMapsEnabled(true);
    Object(module)._compile(`${source}\n//# sourceMappingURL=bundle.cjs.map`, bundle);
  } else {
    const compiled = compileWithCache(bundle, source, [entry, ...variant]);
    compiled.script.runInThisContext()(module, require, bundle);
    store = compiled.store;
  }
  module.exports[entry]();
  return store;
}

function compileWithCache(filename: string, source: Buffer, use: unknown[]): { script: Script; store?: () => void } {
  const v8Tag = cachedDataVersionTag();
  const key = [filename, source.length, crc32(source), process.execPath, process.version, process.arch, v8Tag, use];
  const root = process.env.NODE_DISABLE_COMPILE_CACHE ? undefined : findCacheRoot();
  const folder = root && locateCacheFolder(root, KIND, key);
  const cachedData = ignoreErrors(() =>
    folder && touchIfIntact(folder) ? readFileSync(join(folder, KIND)) : undefined,
  );
  const script = new Script(`(function (module, require, __filename) {${source.toString('latin1')}\n})`, {
    filename,
    cachedData,
  });
  if (!root || !folder || script.cachedDataRejected === false) return { script };
  const store = (): void => {
    // The command has changed V8's flags, so the next process would reject the data.
    if (cachedDataVersionTag() !== v8Tag) return;
    if (script.cachedDataRejected) rmSync(folder, { recursive: true });
    fillCacheFolder(folder, (partial) => writeFileSync(join(partial, KIND), script.createCachedData()));
    pruneCache(root, KIND, MAX_FOLDERS);
  };
  return { script, store: () => ignoreErrors(store) };
}
