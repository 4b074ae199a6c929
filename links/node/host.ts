/**
 * The hosted link. It runs incarnations in the simulator's own process and thread, where they take turns. Whatever would let
 * them affect each other or the simulator abandons the run, which is then repeated in processes.
 */
import type {
  HostedIncarnation,
  InputFrame,
  LinkHost,
} from '../../src/features/simulators/lockstep/hosted/link-api.js';
import {
  applyInput,
  createIncarnation,
  type Incarnation,
  incarnation,
  requireOwnProcess,
  switchIncarnation,
} from './incarnation.js';
import { reportUncaught } from './process.js';
import { installEnvironment, takeTurn } from './program.js';
import { realm, replaceProperties, requireFunction, type Untyped } from './real.js';
import { findSharedChange, protectGlobals } from './shared-state.js';

/** Runs the nextTick and microtask queues. Inside a microtask it would do nothing. */
const drainQueues: () => void = (process as Untyped)._tickCallback;

export function installHost(): LinkHost {
  realm.isHosted = true;
  installEnvironment(() => {});
  const { nextTick } = process;
  replaceProperties(process, {
    // An exception would otherwise leave the queue with a corrupt stack of asynchronous contexts.
    nextTick(callback: (...args: unknown[]) => void, ...args: unknown[]) {
      requireFunction(callback);
      nextTick(runTick, callback, args);
    },
    chdir: requireOwnProcess,
    umask: requireOwnProcess,
    // These belong to the simulator's channel to its parent.
    send: undefined,
    channel: undefined,
    connected: undefined,
    disconnect: undefined,
  });
  // The simulator can write bigints as JSON, but a program cannot.
  replaceProperties(BigInt.prototype, { toJSON: undefined });
  // This getter replaces itself, with a new value each time. An import from node:process would call it.
  process.allowedNodeEnvironmentFlags;
  protectGlobals();
  realm.isInProgram = false;
  return {
    start: (channel, launch, start) => host(createIncarnation(channel, launch, start)),
    findChange: () => realm.assignedKey ?? findSharedChange(),
  };
}

function runTick(callback: (...args: unknown[]) => void, args: unknown[]): void {
  try {
    callback(...args);
  } catch (error) {
    reportUncaught(error);
  }
}

function host(hosted: Incarnation): HostedIncarnation {
  // This property of `process` cannot be replaced.
  let exitCode: typeof process.exitCode;

  function enter(action: () => void): void {
    // The simulator's own callbacks must not run as the program's.
    drainQueues();
    switchIncarnation(hosted);
    realm.isInProgram = true;
    if (exitCode !== undefined) process.exitCode = exitCode;
    try {
      action();
    } finally {
      exitCode = process.exitCode;
      if (exitCode !== undefined) process.exitCode = undefined;
      realm.isInProgram = false;
    }
  }

  return {
    step: (input?: InputFrame) =>
      enter(() => {
        if (input !== undefined) applyInput(input);
        while (!incarnation.ended && takeTurn()) drainQueues();
        // A key on Object.prototype would appear in the simulator's own loops long before `findChange` is called.
        for (const _ in {}) incarnation.channel.abandon();
      }),
    end: () =>
      enter(() => {
        incarnation.ended = true;
        for (const cleanup of incarnation.cleanups) cleanup();
      }),
  };
}
