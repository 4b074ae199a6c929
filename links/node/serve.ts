/** Runs the user's program in its own process, once for each incarnation that the simulator starts. */
import type { ProgramLaunch } from '../../src/features/simulators/lockstep/hosted/link-api.js';
import { openChannel } from './channel.js';
import { applyInput, createIncarnation, incarnation, switchIncarnation } from './incarnation.js';
import { installEnvironment, takeTurn } from './program.js';
import { realExit, realSetImmediate } from './real.js';
import { protectGlobals, restoreSharedState } from './shared-state.js';

const PROTOCOL_VERSION = 1;

/** Node.js never frees some `vm` modules, so the process exits at either limit, and the simulator starts another. */
const MAX_INCARNATIONS = 1000;
const MAX_RESIDENT_BYTES = 256 * 2 ** 20;
const INCARNATIONS_PER_MEMORY_CHECK = 16;

/**
 * Each turn is a real immediate, because Node.js drains the nextTick and microtask queues between two of them. Setting
 * many at once saves a system call per turn.
 */
const TURNS_PER_BATCH = 256;

const measureResidentBytes = process.memoryUsage.rss;

/** Adds to the virtual environment. */
export interface LinkExtension {
  install(): void;
  /** Called before each incarnation's program. */
  start(): void;
}

export function serveSimulator(
  inputPath: string,
  outputPath: string,
  launch: ProgramLaunch,
  extension?: LinkExtension,
): void {
  const channel = openChannel(inputPath, outputPath);
  const cwd = process.cwd();
  let incarnations = 0;
  let areQueuesDrained = true;

  function startNextIncarnation(): void {
    if (incarnations++ > 0) {
      for (const cleanup of incarnation.cleanups) cleanup();
      const isTooLarge =
        incarnations % INCARNATIONS_PER_MEMORY_CHECK === 0 && measureResidentBytes() > MAX_RESIDENT_BYTES;
      if (incarnations > MAX_INCARNATIONS || isTooLarge || !restoreSharedState()) realExit(0);
    }
    // On a hang, the simulator sends the named signal, and --trace-sigint prints the stack.
    channel.write(`ready ${PROTOCOL_VERSION} SIGINT space state debug`, `Node.js ${process.versions.node}`);
    channel.flush();
    switchIncarnation(createIncarnation(channel, launch, channel.read()));
    process.exitCode = undefined;
    const { machine } = incarnation;
    // The folder of an earlier adapter may be gone, and process.cwd() would then throw.
    if (machine !== undefined || process.cwd() !== cwd) process.chdir(machine?.cwd ?? cwd);
    extension?.start();
  }

  function serveTurn(): void {
    if (!areQueuesDrained) {
      areQueuesDrained = true;
      return;
    }
    if (incarnation.ended) startNextIncarnation();
    while (!incarnation.ended && !takeTurn()) applyInput(channel.read());
  }

  function scheduleTurns(): void {
    for (let turn = 0; turn < TURNS_PER_BATCH; turn++) realSetImmediate(serveTurn);
    realSetImmediate(scheduleTurns);
  }

  installEnvironment(() => (areQueuesDrained = false));
  extension?.install();
  protectGlobals();
  scheduleTurns();
}
