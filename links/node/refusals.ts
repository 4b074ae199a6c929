/**
 * Handles the APIs that would finish outside the virtual event loop. Pure computations run inline, and the rest are
 * refused. Importing them is fine; using them is not.
 */

import { completeLater, trackAsyncContexts } from './event-loop.js';
import { refuse } from './incarnation.js';
import { saveInspector } from './queries.js';
import { withOptionalCallback } from './randomness.js';
import { realRequire, replaceProperties, type Untyped } from './real.js';

/** Replaces those of the space-separated methods that `target` has. */
export function refuseMethods(target: Untyped, names: string, action: string | ((name: string) => string)): void {
  for (const name of names.split(' ').filter((name) => name in target)) {
    // Not an arrow function, since it also replaces constructors.
    function refused() {
      refuse(typeof action === 'string' ? action : action(name));
    }
    replaceProperties(target, { [name]: refused });
  }
}

const CONNECTS = 'opens a network connection';
const LISTENS = 'listens on a socket';
const SPAWNS = 'starts a child process';

function restrictHttp(http: Untyped): void {
  refuseMethods(http, 'request get connect', 'makes an HTTP request');
  refuseMethods(http, 'WebSocket', CONNECTS);
  restrictBuiltin('net');
}

function restrictDns(dns: Untyped): void {
  for (const target of [dns, dns.promises ?? {}]) {
    const lookups = Object.keys(target).filter((name) => /^(lookup|resolve|reverse)/i.test(name));
    refuseMethods(target, lookups.join(' '), 'looks up a host name');
  }
}

/** These functions normally use the thread pool. Here they compute at once and call back in virtual time. */
function runInline(module: Untyped, names: string): void {
  for (const name of names.split(' ')) {
    const compute = module[`${name}Sync`];
    const inline = (...args: Untyped[]) => {
      try {
        withOptionalCallback(compute)(...args);
      } catch (error) {
        completeLater(() => args.at(-1)(error));
      }
    };
    replaceProperties(module, { [name]: inline });
  }
}

/** Most schemes, such as ECDSA and RSA-PSS, put a random number into each signature. */
function restrictSignatures(crypto: Untyped): void {
  function requireDeterministic(key: Untyped): void {
    const given = key?.key ?? key;
    const type = given?.asymmetricKeyType ?? crypto.createPrivateKey(key).asymmetricKeyType;
    const isPlainRsa = type === 'rsa' && key.padding !== crypto.constants.RSA_PKCS1_PSS_PADDING;
    if (!isPlainRsa && type !== 'ed25519' && type !== 'ed448')
      refuse(`uses unseeded randomness to sign with a key of type ${type}`);
  }
  for (const [target, keyIndex] of [
    [crypto, 2],
    [crypto.Sign.prototype, 0],
  ]) {
    const realSign = target.sign;
    replaceProperties(target, {
      sign(...args: unknown[]) {
        requireDeterministic(args[keyIndex]);
        return realSign.apply(this, args);
      },
    });
  }
}

function restrictCrypto(crypto: Untyped): void {
  runInline(crypto, 'argon2 pbkdf2 scrypt hkdf checkPrime');
  for (const name of ['sign', 'verify', 'decapsulate', 'diffieHellman'])
    replaceProperties(crypto, { [name]: withOptionalCallback(crypto[name]) });
  const unseeded = /^(generateKey|generatePrime|encapsulate|publicEncrypt|(create)?DiffieHellman$)/;
  const generators = Object.keys(crypto).filter((name) => unseeded.test(name));
  for (const { prototype } of [crypto.ECDH, crypto.DiffieHellmanGroup])
    refuseMethods(prototype, 'generateKeys', 'uses unseeded randomness in generateKeys()');
  refuseMethods(crypto, generators.join(' '), (name) => `uses unseeded randomness in crypto.${name}()`);
  restrictSignatures(crypto);
  const { subtle } = crypto.webcrypto;
  const methods = Object.keys(Object.getPrototypeOf(subtle));
  refuseMethods(subtle, methods.join(' '), (name) => `uses the thread pool for crypto.subtle.${name}()`);
  replaceProperties(subtle, {
    async digest(algorithm: Untyped, data: Untyped) {
      const hash = crypto.createHash((algorithm.name ?? algorithm).replace('SHA-', 'SHA'));
      const bytes = Uint8Array.from(hash.update(ArrayBuffer.isView(data) ? data : new Uint8Array(data)).digest());
      return new Promise((resolve) => completeLater(() => resolve(bytes.buffer)));
    },
  });
}

function restrictCompressionStreams(target: Untyped): void {
  refuseMethods(target, 'CompressionStream DecompressionStream', (name) => `uses the thread pool for a ${name}`);
}

/** These locks belong to the process, so they would outlive a crash, and native code decides when they are granted. */
function restrictLocks(owner: Untyped): void {
  refuseMethods(owner?.locks ?? {}, 'request query', 'uses the Web Locks API');
}

function restrictInspector(inspector: Untyped): void {
  saveInspector();
  refuseMethods(inspector, 'open waitForDebugger', 'opens the inspector');
}

/** What to change in each built-in module. This is done on first use, since loading them all would slow the start. */
const RESTRICTIONS = new Map<string, (module: Untyped) => void>(
  Object.entries({
    async_hooks: trackAsyncContexts,
    child_process(module) {
      refuseMethods(module, 'spawn spawnSync exec execSync execFile execFileSync fork', SPAWNS);
      refuseMethods(module.ChildProcess.prototype, 'spawn', SPAWNS);
    },
    cluster: (module) => refuseMethods(module, 'fork', SPAWNS),
    crypto: restrictCrypto,
    dgram: (module) => refuseMethods(module, 'createSocket Socket', 'opens a UDP socket'),
    dns: restrictDns,
    'dns/promises': restrictDns,
    http: restrictHttp,
    http2: restrictHttp,
    https: restrictHttp,
    inspector: restrictInspector,
    'inspector/promises': restrictInspector,
    net(module) {
      refuseMethods(module.Socket.prototype, 'connect', CONNECTS);
      refuseMethods(module.Server.prototype, 'listen', LISTENS);
      refuseMethods(module, 'BoundSocket', 'binds a socket');
      const Socket = new Proxy(module.Socket, {
        construct: (target, args, subclass) =>
          args[0]?.fd === undefined
            ? Reflect.construct(target, args, subclass)
            : refuse('wraps a file descriptor in a socket'),
      });
      replaceProperties(module, { Socket });
    },
    'stream/web': restrictCompressionStreams,
    tls: () => restrictBuiltin('net'),
    tty: (module) => refuseMethods(module, 'ReadStream WriteStream', 'wraps a file descriptor in a terminal stream'),
    util: (module) => refuseMethods(module, 'debounce throttle', (name) => `uses real timers in util.${name}()`),
    v8: (module) => refuseMethods(module, 'getHeapSnapshot writeHeapSnapshot', 'takes a heap snapshot'),
    vm(module) {
      for (const target of [module, module.Script.prototype])
        refuseMethods(target, 'createContext runInNewContext', 'creates a vm context, which has the real clock,');
      refuseMethods(module, 'measureMemory', 'waits for a garbage collection');
    },
    worker_threads(module) {
      refuseMethods(module, 'postMessageToThread', 'posts to another thread');
      refuseMethods(module, 'Worker', 'starts a worker thread');
      restrictLocks(module);
    },
    zlib(module) {
      runInline(module, 'gzip gunzip deflate inflate deflateRaw inflateRaw unzip brotliCompress brotliDecompress');
      runInline(module, 'zstdCompress zstdDecompress');
      const streams = Object.keys(module).filter(
        (name) => name.startsWith('create') || 'flush' in (module[name].prototype ?? {}),
      );
      refuseMethods(module, streams.join(' '), (name) => `uses the thread pool for zlib.${name}()`);
      // ZIP archives use the thread pool, and their entries have the real time.
      const archives = Object.keys(module).filter((name) => /^(createZ|Z|z)ip/.test(name));
      refuseMethods(module, archives.join(' '), 'uses a ZIP archive');
    },
  } satisfies Record<string, (module: Untyped) => void>),
);

/** Must be called before the program gets the built-in module `name`, which has no "node:" prefix. */
export function restrictBuiltin(name: string): void {
  const restrict = RESTRICTIONS.get(name);
  RESTRICTIONS.delete(name);
  restrict?.(realRequire(`node:${name}`));
}

/** V8 would compile in the background, and finish at a time that the simulator does not control. */
function compileWebAssemblyInline(wasm: Untyped): void {
  refuseMethods(wasm, 'compileStreaming instantiateStreaming', 'compiles WebAssembly in the background');
  replaceProperties(wasm, {
    compile: async (bytes: unknown) => new wasm.Module(bytes),
    async instantiate(source: unknown, imports: unknown) {
      if (source instanceof wasm.Module) return new wasm.Instance(source, imports);
      const module = new wasm.Module(source);
      return { module, instance: new wasm.Instance(module, imports) };
    },
  });
}

export function installRefusals(): void {
  compileWebAssemblyInline((globalThis as Untyped).WebAssembly ?? {});
  refuseMethods(Atomics, 'waitAsync', 'calls Atomics.waitAsync()');
  // The global `crypto` is available without an import.
  restrictBuiltin('crypto');
  refuseMethods(Blob.prototype, 'stream textStream', (name) => `uses real timers in Blob.${name}()`);
  refuseMethods(globalThis, 'Worker', 'starts a worker thread');
  refuseMethods(URL, 'createObjectURL', 'uses unseeded randomness in URL.createObjectURL()');
  refuseMethods(globalThis, 'fetch', 'makes an HTTP request');
  refuseMethods(globalThis, 'WebSocket EventSource', CONNECTS);
  restrictCompressionStreams(globalThis);
  restrictLocks((globalThis as Untyped).navigator);
  refuseMethods(process, 'dlopen', 'loads a native add-on');
  refuseMethods(process, 'execve', 'replaces its process');
  // These would see the simulator's own exceptions and event loop.
  refuseMethods(
    process,
    'setUncaughtExceptionCaptureCallback addUncaughtExceptionCaptureCallback getActiveResourcesInfo _getActiveHandles _getActiveRequests',
    (name) => `calls process.${name}()`,
  );
  const port = MessagePort.prototype;
  for (const target of [port, BroadcastChannel.prototype])
    refuseMethods(target, 'postMessage', 'posts to a message port');
}
