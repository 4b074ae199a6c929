import { closeSync, fstatSync, ftruncateSync, mkdirSync, readSync, writeSync } from 'node:fs';
import { constants as osConstants, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { type Envelope, payloadBytes } from '../../../hosts/node-api/envelope.js';
import { MAX_LOG_BYTES } from '../../../hosts/process/bounded-log.js';
import { createFifos } from '../../../hosts/process/pipes.js';
import { stepLimitSeconds } from '../../../hosts/sim/step-limit.js';
import { openUnnamedFile } from '../../../support/files/unnamed-file.js';
import { sampleProcessTree } from '../../../support/processes/hang-detector.js';
import { guardGroup, releaseGroup, removeGuardedFolder } from '../../../support/processes/process-groups.js';
import { findSharedCore, moveToSharedCore } from '../../../support/processes/shared-core.js';
import { createScratchFolder } from './data-folder.js';
import { type LinkCommand, processVariables, UNLINKED_NATS_URL } from './environment.js';
import { createFrameReader, encodeFrame, type Frame, LinkError, LOCKSTEP_VERSION, malformedFrame } from './frames.js';
import type { InputWords } from './hosted/link-api.js';
import type { ProcessEnd, ProcessMonitor } from './monitor.js';
import { refuseProgram } from './refusal.js';
import { mapHungStack } from './typescript-launch.js';

/** A process of the user's program, which serves one incarnation after another. All calls block. */
export interface LinkProcess {
  readonly command: LinkCommand;
  readonly dataFolder: string;
  /** Whether the link has ever sent `ready`. */
  hasLink(): boolean;
  /** Whether the process has not been terminated, and so may serve another incarnation. */
  isUsable(): boolean;
  /** Whether the program has run past the steps that were returned, so that its data folder is ahead of the disk. */
  isAhead(): boolean;
  /** Waits until the link can begin an incarnation. Throws LinkError. */
  awaitReady(): StepResult;
  /** Sends a frame and reads the whole step that it causes. Throws LinkError. */
  step(words: InputWords, payload?: Uint8Array | Envelope, answer?: Answerer): StepResult;
  /** Tells the link to forget its incarnation, if it has one. Does not wait. */
  endIncarnation(): void;
  /** Returns and forgets what the process has written to its real stdout and stderr. */
  takeDirectOutput(): string;
  /** Returns the CPU time of the process and its descendants, if the system reports it. This is slow. */
  readCpuMs?(): number | undefined;
  /** Kills the process and removes its files. Does nothing the second time. */
  terminate(): void;
}

/** The frames of a step, followed by either the frame that ended the step or the end of the process. */
export type StepResult = { frames: Frame[]; last: Frame } | { frames: Frame[]; last?: undefined; end: ProcessEnd };

/**
 * Answers a question that a link asks during a step. `frame` takes the question's place among the frames of the step. With
 * `isProgress`, the step's time limit begins again.
 */
export type Answerer = (question: Frame) => { payload: Uint8Array; frame?: Frame; isProgress?: boolean };

const LAST_WORDS = new Set(['idle', 'block', 'exit', 'unsupported', 'ready']);
export const MAX_STEP_FRAMES = 200_000;
export const MAX_STEP_BYTES = 256 * 2 ** 20;

/** A step has exceeded one of these limits, which is the message. */
export class StepLimitError extends LinkError {
  /** What the step had produced by then. */
  readonly frames: readonly Frame[];

  constructor(limit: string, frames: readonly Frame[]) {
    super(limit);
    this.frames = frames;
  }
}

/** Starts a process without waiting for its link, so that several can start in parallel. Throws NotSimulableError. */
export function startLinkProcess(command: LinkCommand, monitor: ProcessMonitor): LinkProcess {
  const stepLimitMs = 1000 * stepLimitSeconds();
  const folder = createScratchFolder();
  const dataFolder = join(folder, 'data');
  const inPath = join(folder, 'in');
  const outPath = join(folder, 'out');
  mkdirSync(dataFolder);
  const [toLink, fromLink] = createFifos([inPath, outPath]);
  // Output goes to a file because, unlike a pipe, a file never blocks the writer while the simulator is blocked too.
  const output = openUnnamedFile(join(tmpdir(), `${basename(folder)}.log`));
  const spawned = monitor.spawn({
    command: (command.native ?? command.adapter ?? command.wasi ?? command.typescript ?? command).command,
    cwd: command.wasi?.cwd ?? command.cwd,
    environment: {
      ...command.environment,
      ...(command.native ?? command.wasi)?.variables,
      ...processVariables(command.transport, dataFolder),
      TOUCHSTONE_NATS_URL: UNLINKED_NATS_URL,
      TOUCHSTONE_SIM_IN: inPath,
      TOUCHSTONE_SIM_OUT: outPath,
    },
    output,
    inPath,
    outPath,
    stepLimitMs,
  });
  closeSync(toLink.reader);
  closeSync(fromLink.writer);
  if (typeof spawned === 'string') {
    removeFiles();
    throw refuseProgram(command, `it cannot be started: ${spawned}`);
  }
  const pid = spawned;
  guardGroup(pid);

  const readFrame = createFrameReader((buffer, at) => readSync(fromLink.reader, buffer, at, buffer.length - at, null));
  /** `resetting`: the link owes a `ready`. `serving`: it has an incarnation. */
  let state: 'resetting' | 'ready' | 'serving' | 'terminated' = 'resetting';
  let hasLink = false;
  let stackSignal = 0;
  let finalOutput = '';
  let core: number | undefined;

  function removeFiles(): void {
    for (const descriptor of [toLink.writer, fromLink.reader, output]) closeSync(descriptor);
    removeGuardedFolder(folder);
  }

  function terminate(): ProcessEnd {
    state = 'terminated';
    const end = monitor.reap(pid);
    releaseGroup(pid);
    finalOutput = drainFile(output);
    if (end.hang && command.typescript) finalOutput = mapHungStack(finalOutput, command.typescript);
    removeFiles();
    return end;
  }

  function write(bytes: Buffer): void {
    try {
      for (let at = 0; at < bytes.length;) at += writeSync(toLink.writer, bytes, at);
    } catch (error) {
      // The process has exited. The next read reports that.
      if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error;
    }
  }

  /** Reads the next frame that is not a question. The time that an answer takes does not count towards a hang. */
  function readAnswering(answer: Answerer | undefined): Frame | undefined {
    for (;;) {
      const next = readFrame();
      if (next?.words[0] !== 'ask') return next;
      if (answer === undefined) throw malformedFrame(next.words);
      monitor.unwatch();
      const { payload, frame, isProgress } = answer(next);
      if (isProgress) monitor.watch(pid, false, stackSignal);
      else monitor.resume(pid);
      write(encodeFrame('answer', payload));
      if (frame !== undefined) return frame;
    }
  }

  function exchange(input?: Buffer, answer?: Answerer): StepResult {
    const frames: Frame[] = [];
    let last: Frame | undefined;
    monitor.watch(pid, !hasLink, stackSignal);
    try {
      if (input !== undefined) write(input);
      last = readStep(() => readAnswering(answer), frames);
    } catch (error) {
      terminate();
      throw error;
    } finally {
      monitor.unwatch();
    }
    if (last !== undefined && !monitor.hasTimedOut()) return { frames, last };
    // A hung link may answer the request for a stack by ending the step, with the stack as the text.
    if (last !== undefined) frames.push({ words: ['log'], payload: last.payload });
    return { frames, end: terminate() };
  }

  function acceptReady({ words }: Frame): void {
    const [, version, signal = '-'] = words;
    if (version !== LOCKSTEP_VERSION)
      throw new LinkError(
        `speaks version ${version} of the lockstep protocol, but version ${LOCKSTEP_VERSION} is required`,
      );
    if (signal !== '-' && !Object.hasOwn(osConstants.signals, signal)) throw malformedFrame(words);
    stackSignal = osConstants.signals[signal as NodeJS.Signals] ?? 0;
    hasLink = true;
    state = 'ready';
  }

  return {
    command,
    dataFolder,
    hasLink: () => hasLink,
    isUsable: () => state !== 'terminated',
    isAhead: () => false,
    readCpuMs: () => sampleProcessTree(pid)?.cpuMs,
    awaitReady() {
      if (command.adapter && core !== findSharedCore()) core = moveToSharedCore(pid);
      const result = exchange();
      if (result.last?.words[0] === 'ready') acceptReady(result.last);
      return result;
    },
    step(words, payload, answer) {
      state = 'serving';
      const result = exchange(encodeFrame(words.join(' '), payload && payloadBytes(payload)), answer);
      if (result.last?.words[0] === 'exit') state = 'resetting';
      return result;
    },
    endIncarnation() {
      if (state !== 'serving') return;
      state = 'resetting';
      write(encodeFrame('end'));
    },
    takeDirectOutput() {
      const text = state === 'terminated' ? finalOutput : drainFile(output);
      finalOutput = '';
      return text;
    },
    terminate() {
      // The CPU time of an incarnation counts as this process's only once the native link has waited for its end.
      try {
        if (state === 'resetting' && hasLink && command.native) exchange();
      } catch (error) {
        if (!(error instanceof LinkError)) throw error;
      }
      if (state !== 'terminated') terminate();
    },
  };
}

/** Adds the frames of a step to `frames`. Returns the frame that ends the step, or undefined if the input ends first. */
function readStep(readFrame: () => Frame | undefined, frames: Frame[]): Frame | undefined {
  let count = 0;
  let bytes = 0;
  let logBytes = 0;
  for (let frame = readFrame(); frame !== undefined; frame = readFrame()) {
    const word = frame.words[0]!;
    if (LAST_WORDS.has(word)) return frame;
    if (word === 'log') {
      // As on a broker, a program may print any amount, and the excess is discarded.
      if (logBytes <= MAX_LOG_BYTES) frames.push(frame);
      logBytes += Math.max(frame.payload.length, 16);
      continue;
    }
    frames.push(frame);
    bytes += frame.payload.length;
    if (++count > MAX_STEP_FRAMES) throw new StepLimitError(`${MAX_STEP_FRAMES} messages, events and writes`, frames);
    if (bytes > MAX_STEP_BYTES) throw new StepLimitError(`${MAX_STEP_BYTES} bytes`, frames);
  }
  return undefined;
}

function drainFile(file: number): string {
  const size = Math.min(fstatSync(file).size, MAX_LOG_BYTES + 1);
  if (size === 0) return '';
  const bytes = Buffer.allocUnsafe(size);
  const text = bytes.toString('utf8', 0, readSync(file, bytes, 0, size, 0));
  ftruncateSync(file, 0);
  return text;
}
