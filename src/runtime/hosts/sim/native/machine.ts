import { constants } from 'node:os';
import type { LinkStalls } from '../../../node-api/stalls.js';
import type { SimulatedDisk } from '../disk.js';
import type { IncarnationContext } from '../incarnation.js';
import type { LinkCommand } from '../lockstep/environment.js';
import type { Frame } from '../lockstep/frames.js';
import type { Answerer } from '../lockstep/link-process.js';
import type { ProcessEnd } from '../lockstep/monitor.js';
import { describeStack } from './code/stacks.js';
import { createQuestionHandler, type QuestionHandler } from './questions.js';
import { refuseNatively } from './refusals.js';
import { encodeSettings } from './settings.js';
import { findSharedCore } from './shared-core.js';
import { createMachineSockets, type MachineSockets } from './sockets.js';

/** What the native link adds to the lockstep protocol, for one incarnation. See links/native/README.md. */
export interface NativeMachine {
  /** Returns the payload of `start`. Throws NotSimulableError. */
  boot(seed: number, stalls: LinkStalls): Buffer;
  answer: Answerer;
  sockets: MachineSockets;
  /** Handles `volatile`, `scratch`, `absent` and `stack`. Returns false for another frame. */
  note(frame: Frame): boolean;
  /** Returns a line that names the signal behind an exit code and where it occurred, or ''. */
  describeCrash(code: number | null): string;
  /** Throws NotSimulableError if the simulator may have caused the program's failing exit. */
  reviewFailure(outputTail: string): void;
  /** Explains the end of the link itself, which is never evidence against the program. */
  refuseEnd(end: ProcessEnd, outputTail: string): Error;
}

/** A program that runs this many ns after a missing call has found another way. */
const ABSENT_CALL_WINDOW = 50e6;

/** A file outside the data folder that an incarnation has synced. A node keeps its disk for the whole run. */
const volatileFiles = new WeakMap<SimulatedDisk, string>();
/** The other files that its incarnations have written there. */
const scratchFiles = new WeakMap<SimulatedDisk, Set<string>>();
/** A program may look for these after a restart, but does not need them. */
const DISPENSABLE_FILE = /\.(log|out|err|pid|lock|so|pyc)$|\/(logs?|hsperfdata_\w+|\.?cache)\//;

export function createNativeMachine(command: LinkCommand, context: IncarnationContext): NativeMachine | undefined {
  const { native, environment, server } = command;
  if (native === undefined) return undefined;
  const sockets = createMachineSockets(command, context);
  let questions: QuestionHandler;
  let absent: { name: string; time: number } | undefined;
  const scratch = scratchFiles.get(context.disk) ?? new Set();
  scratchFiles.set(context.disk, scratch);
  /** By signal. The stack of a long computation has 0. */
  const stacks = new Map<number, string>();
  return {
    boot(seed, stalls) {
      const lost = volatileFiles.get(context.disk);
      if (lost !== undefined) throw refuseNatively(command, 'volatile', lost);
      questions = createQuestionHandler(
        seed,
        server && !server.canStall ? { ...stalls, listed: [] } : stalls,
        context.isHealed,
      );
      const { stallCalls } = questions;
      const { addresses } = context.network.layout;
      return encodeSettings({
        server,
        seed,
        node: context.node,
        program: native.program,
        environment,
        stallCalls,
        lostFiles: [...scratch].filter((path) => !DISPENSABLE_FILE.test(path)),
        addresses,
        realCore: findSharedCore(),
        natsVariables: sockets.broker?.variables,
      });
    },
    sockets,
    answer(question) {
      if (question.words[1] === 'code') server?.onCode?.(question.payload.toString());
      return questions.answer(question);
    },
    note({ words: [word, name], payload }) {
      if (word === 'volatile') volatileFiles.set(context.disk, payload.toString());
      else if (word === 'stack') stacks.set(Number(name), payload.toString());
      else if (word === 'scratch') scratch.add(payload.toString());
      else if (word === 'absent') absent = { name: name!, time: context.now() };
      else return false;
      return true;
    },
    describeCrash(code) {
      const [name, signal] = Object.entries(constants.signals).find(([, number]) => code === 128 + number) ?? [];
      return signal !== undefined && stacks.has(signal) ? `Killed by ${name}${describeStack(stacks.get(signal))}` : '';
    },
    reviewFailure(outputTail) {
      if (absent !== undefined && context.now() - absent.time <= ABSENT_CALL_WINDOW)
        throw refuseNatively(command, 'absent', absent.name, outputTail);
    },
    refuseEnd: ({ hang, signal, code }, outputTail) =>
      hang === undefined
        ? refuseNatively(command, 'internal', `its link ended with ${signal ?? `code ${code}`}`, outputTail)
        : refuseNatively(command, 'hang', hang + describeStack(stacks.get(0)), outputTail),
  };
}
