/**
 * The Node.js link for the adapter of a simulated cluster. Unlike a node, an adapter can open TCP connections to the members.
 * Whatever else it does with the outside world is refused, and the run starts again with the adapter under the native link.
 */
import fs from 'node:fs';
import os from 'node:os';
import { incarnation, perIncarnation } from '../incarnation.js';
import { replaceStandIns } from '../modules.js';
import { preservingRandomness } from '../randomness.js';
import { realRequire, replaceProperties, type Untyped } from '../real.js';
import { serveSimulator } from '../serve.js';
import { memoize } from '../sources.js';
import { receivePackets } from './connections.js';
import { installHttp, resetHttpAgents } from './http.js';
import { restrictAdapter } from './refusals.js';
import { installSockets } from './sockets.js';
import { installSubtleCrypto } from './subtle-crypto.js';

/** The compiler of TypeScript adapters takes longer to load than a run takes, so the incarnations share it and its results. */
const COMPILER = /\/jiti\/dist\/babel\.cjs$/;
const loadCompiler = memoize((file) => {
  const compile = memoize((_key, options: object) => preservingRandomness(() => realRequire(file)(options)));
  return (options: object) => compile(JSON.stringify(options), options);
});

function installMachine(): void {
  const { readFileSync } = fs;
  replaceProperties(fs, {
    readFileSync: (path: Untyped, options: Untyped) =>
      (options === 'utf8' && incarnation.machine?.files[path]) || readFileSync(path, options),
  });
  replaceProperties(os, { hostname: () => incarnation.machine!.name });
}

/** No run may depend on when garbage is collected. `fetch` would close the connection of an unread response then. */
function hideGarbageCollection(): void {
  const { prototype } = WeakRef;
  const targets = perIncarnation(() => new Set<object>());
  function StrongRef(target: object) {
    targets().add(target);
    return Reflect.construct(prototype.constructor, [target], new.target);
  }
  replaceProperties(globalThis, { WeakRef: Object.assign(StrongRef, { prototype }) });
  replaceProperties(FinalizationRegistry.prototype, { register() {} });
}

/**
 * The first frame outside of Node.js and the packages counts as the user's mistake, so a stack must not show the link. Nor does it
 * show the real event loop, whose frames depend on earlier runs.
 */
function hideOwnFrames(): void {
  const format = Error.prepareStackTrace;
  const isShown = (frame: NodeJS.CallSite) =>
    ![import.meta.url, 'node:internal/timers'].includes(frame.getFileName()!) &&
    frame.getFunctionName() !== 'runNextTicks';
  Error.prepareStackTrace = (error, frames) => format(error, frames.filter(isShown));
  Error.stackTraceLimit = 10;
}

serveSimulator(
  process.env.TOUCHSTONE_SIM_IN!,
  process.env.TOUCHSTONE_SIM_OUT!,
  { argv: [process.execPath, ...process.argv.slice(2)], execArgv: [], env: {} },
  {
    install() {
      installMachine();
      installSockets();
      installHttp();
      installSubtleCrypto();
      restrictAdapter();
      hideGarbageCollection();
      hideOwnFrames();
      replaceStandIns((_specifier, id) => (COMPILER.test(id) ? loadCompiler(id) : undefined));
    },
    start() {
      incarnation.receivePackets = receivePackets;
      resetHttpAgents();
    },
  },
);
