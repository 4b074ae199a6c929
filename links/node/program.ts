/** The virtual environment as a whole, and the life of a program in it. serve.ts and host.ts drive it. */
import { installAsyncFiles } from './async-files.js';
import { installClocks } from './clocks.js';
import { isProgramAlive, runNextTask } from './event-loop.js';
import { installFiles } from './files.js';
import { incarnation, perIncarnation } from './incarnation.js';
import { installModules, runEntryPoint } from './modules.js';
import { deliverToSubscriptions } from './nats-client.js';
import { exitProgram, installProcess, reportUncaught } from './process.js';
import { installRandomness } from './randomness.js';
import { installRefusals } from './refusals.js';
import { installServedConnection } from './served-connection.js';
import { deliverToStdin, isAwaitingStdin } from './stdio.js';
import { installTimers } from './timers.js';
import { installSourceMaps } from './typescript.js';

/** Node.js's exit code for a program whose top-level `await` can never finish. */
const UNSETTLED_AWAIT = 13;

const life = perIncarnation(() => ({ hasStarted: false, isEvaluating: true, hasEmittedBeforeExit: false }));

/** `onUncaught` is called when an exception has interrupted Node.js's nextTick or microtask queue. */
export function installEnvironment(onUncaught: () => void): void {
  installTimers();
  installClocks();
  installRandomness();
  installFiles();
  installAsyncFiles();
  installRefusals();
  installModules();
  installServedConnection();
  installSourceMaps();
  installProcess(onUncaught);
}

/**
 * Runs the next piece of the program, or ends the step and returns false if it waits for input. The caller must drain the
 * nextTick and microtask queues between calls.
 */
export function takeTurn(): boolean {
  const state = life();
  try {
    if (!state.hasStarted) {
      state.hasStarted = true;
      runEntryPoint(incarnation.launch.argv[1])
        .catch(reportUncaught)
        .finally(() => (state.isEvaluating = false));
    } else if (isAwaitingStdin() || isProgramAlive()) {
      state.hasEmittedBeforeExit = false;
      return runNextTask(incarnation.isStdio ? deliverToStdin : deliverToSubscriptions);
    } else if (!state.hasEmittedBeforeExit) {
      state.hasEmittedBeforeExit = true;
      process.emit('beforeExit', Number(process.exitCode ?? 0));
    } else if (state.isEvaluating) {
      exitProgram(process.exitCode ?? UNSETTLED_AWAIT, 'a top-level await never finished');
    } else {
      exitProgram(undefined);
    }
  } catch (error) {
    reportUncaught(error);
  }
  return true;
}
