import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Envelope } from '../../../../hosts/node-api/envelope.js';
import { BATCH_DEST } from '../../../../hosts/process/batch.js';
import type { IncarnationContext } from '../../../../hosts/sim/incarnation.js';
import { createScratchFolder } from '../data-folder.js';
import type { LinkCommand } from '../environment.js';
import { type Frame, LOCKSTEP_VERSION, syncedWords, withDiskState } from '../frames.js';
import { type LinkProcess, MAX_STEP_BYTES, MAX_STEP_FRAMES, type StepResult } from '../link-process.js';
import { currentHostedRun, HostingError, MispredictionError, type SyncEnd } from './hosting.js';
import type { HostedIncarnation, InputFrame, InputWords, LinkChannel } from './link-api.js';
import { nodeArgvOf } from './node-script.js';

const NO_PAYLOAD = Buffer.alloc(0);
const END: InputFrame = { words: ['end'], payload: NO_PAYLOAD };
const BATCH_WORDS = ['send', BATCH_DEST, '-', '-'];
const READY: StepResult = {
  frames: [],
  last: { words: ['ready', LOCKSTEP_VERSION, '-', 'space'], payload: NO_PAYLOAD },
};

const argvByCommand = new Map<string, string[] | undefined>();
const freeDataFolders: string[] = [];

/**
 * Returns a link that runs one incarnation in this process, or undefined if the run or the command is not hosted.
 *
 * The simulator cannot go on while a program's blocking sync is on the stack. The sync therefore returns at once, with the
 * outcome and the clocks that it will probably have, and the program runs ahead. Its further steps are kept until the simulator
 * gets there. If a pause or another fault has changed the outcome by then, `step` throws MispredictionError.
 */
export function startHostedLink(command: LinkCommand, context: IncarnationContext): LinkProcess | undefined {
  const run = currentHostedRun();
  if (run === undefined || command.native !== undefined) return undefined;
  if (!argvByCommand.has(command.key)) argvByCommand.set(command.key, nodeArgvOf(command.command));
  const argv = argvByCommand.get(command.key);
  if (argv === undefined) return undefined;

  const { corrections, host } = run;
  const dataFolder = freeDataFolders.pop() ?? createDataFolder();
  /** The steps that the program has taken, and the simulator has not asked for yet, with the inputs that were predicted. */
  const steps: StepResult[] = [];
  const predictions: InputWords[] = [];
  let frames: Frame[] = [];
  let frameCount = 0;
  let byteCount = 0;
  /** The virtual time that the program has reached. */
  let time = 0;
  let unansweredSyncs = 0;
  let program: HostedIncarnation | undefined;
  let isAbandoned = false;
  let hasEnded = false;

  const keyOf = (id: string | number): string => `${context.node} ${context.incarnation} ${id}`;

  const channel: LinkChannel = {
    write(header, payload) {
      if (!admit(1, payload.length)) return;
      const words = header.includes(' ') ? header.split(' ') : [header];
      if (words[0] === 'sync') unansweredSyncs++;
      frames.push({ words, payload: payload.length === 0 ? NO_PAYLOAD : Buffer.from(payload) });
    },
    writeBatch(lines, size) {
      if (admit(lines.length, size)) frames.push({ words: BATCH_WORDS, payload: NO_PAYLOAD, lines });
    },
    wait: (how, time) => endStep({ words: [how, '-'], payload: NO_PAYLOAD, time }),
    flush: () => endStep(frames.pop()!),
    read() {
      const { frames, last } = steps.at(-1) ?? {};
      const [word, , id] = frames?.at(-1)?.words ?? [];
      // What ends a sleep or a read of stdin, or which of several syncs ends first, is too hard to predict.
      isAbandoned ||= word !== 'sync' || last?.words[0] !== 'block' || last.time !== undefined || unansweredSyncs !== 1;
      if (isAbandoned) return END;
      unansweredSyncs--;
      const prediction = corrections.get(keyOf(id!)) ?? predictSync(id!);
      time = prediction.time;
      predictions.push(prediction.words);
      return { words: prediction.words, payload: NO_PAYLOAD };
    },
    abandon: () => void (isAbandoned = true),
  };

  function admit(count: number, bytes: number): boolean {
    frameCount += count;
    byteCount += bytes;
    isAbandoned ||= frameCount > MAX_STEP_FRAMES || byteCount > MAX_STEP_BYTES;
    return !isAbandoned;
  }

  function endStep(last: Frame): void {
    if (isAbandoned) return;
    steps.push({ frames, last });
    frames = [];
  }

  function predictSync(id: string): SyncEnd {
    const { latency, fails } = context.disk.predictSync(predictions.length);
    const words = syncedWords(context.clock, time + latency, id, fails);
    return { words: withDiskState(words, context.disk.faults), time: time + latency };
  }

  function takeStep(words: InputWords, payload: Uint8Array | Envelope): void {
    const input = toInputFrame(command, words, payload);
    time = context.now();
    frameCount = byteCount = 0;
    if (words[0] === 'synced') unansweredSyncs--;
    if (program === undefined) {
      program = host.start(channel, { argv: argv!, execArgv: [], env: command.environment }, input);
      program.step();
    } else program.step(input);
    if (isAbandoned) throw new HostingError(`${context.node} needs a process of its own`);
  }

  function end(): void {
    if (hasEnded) return;
    hasEnded = true;
    program?.end();
    freeDataFolders.push(dataFolder);
  }

  return {
    command,
    dataFolder,
    hasLink: () => true,
    isUsable: () => !hasEnded,
    isAhead: () => predictions.length > 0,
    awaitReady: () => READY,
    step(words, payload = NO_PAYLOAD) {
      const predicted = predictions.shift();
      if (predicted === undefined) takeStep(words, payload);
      else if (predicted.length !== words.length || predicted.some((word, index) => word !== words[index])) {
        const key = keyOf(predicted[3]!);
        if (corrections.has(key)) throw new HostingError(`${context.node} is not deterministic`);
        corrections.set(key, { words, time: context.now() });
        throw new MispredictionError();
      }
      return steps.shift()!;
    },
    endIncarnation: end,
    takeDirectOutput: () => '',
    terminate: end,
  };
}

function toInputFrame({ transport }: LinkCommand, words: InputWords, payload: Uint8Array | Envelope): InputFrame {
  if (!(payload instanceof Uint8Array)) return { words, payload: NO_PAYLOAD, envelope: payload };
  // A program on NATS gets these very bytes, and may change them.
  const needsCopy = transport !== 'stdio' && payload.length > 0;
  return { words, payload: needsCopy ? Buffer.from(payload) : (payload as Buffer), envelope: undefined };
}

function createDataFolder(): string {
  const folder = join(createScratchFolder(), 'data');
  mkdirSync(folder);
  return folder;
}
