import { constants } from 'node:os';
import type { LinkChannel } from '../../src/features/simulators/lockstep/hosted/link-api.js';
import { keyedRandom } from '../../src/hosts/node-api/random.js';
import type { LinkStalls } from '../../src/hosts/node-api/stalls.js';
import { createBusyLoopDetector } from './busy-loops.js';
import { createDescriptorTable } from './descriptors.js';
import { ErrnoError, IncarnationEndError, refuseModule } from './errors.js';
import { createFileCalls } from './file-calls.js';
import { createModuleFileSystem, MODULE_DATA_FOLDER, MODULE_WORKING_FOLDER } from './file-system.js';
import { createOverlayCalls, selectRuntimeVariables } from './go/overlay-calls.js';
import { createModuleMemory } from './memory.js';
import { createProcessCalls } from './process-calls.js';
import { OVERLAY_IMPORTS, WASI_IMPORTS, type WasiProgram } from './program.js';
import type { ModuleImports, Sandbox } from './sandbox.js';
import { createSteps } from './steps.js';
import { createTimeCalls } from './time-calls.js';

/** Nodes start up to this many ns apart. Otherwise all would get the same seed from `time.Now().UnixNano()`. */
const MAX_BOOT_DELAY = 1e6;
const MAX_STACK_LINES = 10;

/** The payload of `start`. */
interface StartSettings {
  seed: number;
  env: Record<string, string>;
  stalls?: LinkStalls;
}

/** Reads `start`, and runs a new instance of the module until it exits or the simulator ends it. */
export function runIncarnation(program: WasiProgram, channel: LinkChannel): void {
  const start = channel.read();
  const settings: StartSettings = JSON.parse(start.payload.toString());
  const steps = createSteps(channel, start);
  const sandbox: Sandbox = {
    program,
    seed: settings.seed,
    steps,
    memory: createModuleMemory(),
    descriptors: createDescriptorTable(steps),
    busyLoops: createBusyLoopDetector(steps),
  };
  const imports = createImports(sandbox, settings);
  try {
    const bootTime = steps.now + Math.ceil(MAX_BOOT_DELAY * keyedRandom(settings.seed, 'boot', '')(0));
    while (steps.now < bootTime) steps.wait('block', bootTime);
    const { exports } = new WebAssembly.Instance(program.module, imports);
    sandbox.memory.attach(exports.memory as WebAssembly.Memory);
    (exports._start as () => void)();
    steps.send('exit 0');
  } catch (error) {
    const { frame, message } = interpretFailure(error as Error);
    if (frame !== undefined) steps.send(frame, message);
  }
  sandbox.descriptors.closeAll();
}

function createImports(sandbox: Sandbox, { env, stalls }: StartSettings): WebAssembly.Imports {
  const { environment, sources, imports: wanted } = sandbox.program;
  const own = { ...env, TOUCHSTONE_DATA_DIR: MODULE_DATA_FOLDER, PWD: MODULE_WORKING_FOLDER, TMPDIR: '/tmp' };
  const provided: Record<string, ModuleImports | undefined> = {
    [WASI_IMPORTS]: {
      ...createProcessCalls(sandbox, { ...(sources ? selectRuntimeVariables(environment) : environment), ...own }),
      ...createTimeCalls(sandbox),
      ...createFileCalls(sandbox, createModuleFileSystem(env.TOUCHSTONE_DATA_DIR!, sandbox.steps)),
    },
    [OVERLAY_IMPORTS]: sources && stalls && createOverlayCalls(sandbox, sources, stalls, own),
  };
  const imports: WebAssembly.Imports = { [WASI_IMPORTS]: {}, [OVERLAY_IMPORTS]: {} };
  for (const { module, name } of wanted) {
    const call = provided[module]?.[name] ?? (() => refuseModule(`it calls ${name}, which the simulator lacks`));
    imports[module]![name] = module === WASI_IMPORTS ? asSystemCall(call) : call;
  }
  return imports;
}

/** Makes a call take unsigned addresses, which matters above 2 GiB, and return its ErrnoError as a number. */
function asSystemCall(call: ModuleImports[string]): (...args: (number | bigint)[]) => unknown {
  return (...args) => {
    for (let i = 0; i < args.length; i++) if (typeof args[i] === 'number') args[i] = (args[i] as number) >>> 0;
    try {
      return call(...(args as never[])) ?? 0;
    } catch (error) {
      if (error instanceof ErrnoError) return error.errno;
      throw error;
    }
  };
}

function interpretFailure(error: Error): IncarnationEndError {
  if (error instanceof IncarnationEndError) return error;
  const functions = Array.from(error.stack?.matchAll(/^ +at (\S+) \(wasm:/gm) ?? [], ([, name]) => name);
  // A trap is how Rust and C abort.
  if (error instanceof WebAssembly.RuntimeError) {
    const stack = functions.slice(0, MAX_STACK_LINES).map((name) => `\n    at ${name}`);
    return new IncarnationEndError(
      `exit ${128 + constants.signals.SIGABRT}`,
      `trap: ${error.message}${stack.join('')}`,
    );
  }
  const where = functions.length === 0 ? '' : ` in ${findMostFrequent(functions)}`;
  // Any other error is the link's, and must not count as a crash of the node.
  const why = /call stack size/.test(error.message)
    ? `it recurses more deeply${where} than WebAssembly allows. If the recursion is meant to end, replace it with a loop`
    : `a system call${where} failed in the simulator: ${error.message}`;
  return new IncarnationEndError('unsupported', why);
}

function findMostFrequent(names: readonly string[]): string {
  const countOf = (name: string) => names.filter((other) => other === name).length;
  return names.reduce((best, name) => (countOf(name) > countOf(best) ? name : best));
}
