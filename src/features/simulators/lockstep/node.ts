import { HANDLING_TIMER } from '../../../history/event.js';
import type { Envelope } from '../../../hosts/node-api/envelope.js';
import { integerIn, keyedRandom } from '../../../hosts/node-api/random.js';
import { selectIncarnationStalls } from '../../../hosts/node-api/stalls.js';
import type { IncarnationContext, QueryTopic, SimulatedCode } from '../../../hosts/sim/incarnation.js';
import { truncateText } from '../../../support/text/format-text.js';
import { createNativeKind, createServerKind } from '../native/machine.js';
import { createAdapterKind } from './adapter-kind.js';
import { createAlarm } from './alarm.js';
import type { LinkCommand } from './environment.js';
import { createFileFrames, type FileFrames } from './file-frames.js';
import { createFolderMirror } from './folder-mirror.js';
import {
  type Frame,
  integerArgument,
  LinkError,
  malformedFrame,
  stepWords,
  syncedWords,
  withDiskState,
} from './frames.js';
import { startHostedLink } from './hosted/hosted-link.js';
import type { InputWords } from './hosted/link-api.js';
import { createLateEffects } from './late-effects.js';
import type { LinkContext, LinkedNode, LinkKind } from './link-kind.js';
import { createLinkOutput, type LinkOutput } from './link-output.js';
import { type LinkProcess, StepLimitError } from './link-process.js';
import type { ProcessEnd } from './monitor.js';
import { acquireProcess, releaseProcess } from './pool.js';
import { createPortableKind } from './portable-kind.js';
import { refuseProgram } from './refusal.js';

/**
 * Runs one incarnation in a process of the user's program, beginning after `bootDelay` ns. See specs/lockstep.md.
 *
 * The process gets one input at a time. Everything that it does in response is read first, and then applied frame by
 * frame. A crash can therefore fall between any two frames, although the process itself has finished the step.
 */
export function startLockstepNode(command: LinkCommand, context: LinkContext, bootDelay: number): SimulatedCode {
  const { node, clock, disk } = context;
  const files = createFileFrames(command, context, beginSync);
  const lateEffects = createLateEffects(context);
  const alarm = createAlarm(context, wake);
  const output = createLinkOutput(context, {
    link: () => link,
    handling: () => handling,
    onStdout: (frame) => kind.transport.readStdout(frame),
    onDirectOutput: (text) => kind.transport.reviewDirectOutput?.(text),
  });
  const linked: LinkedNode = { command, context, output, step, interrupt, readCpuMs: () => link.readCpuMs?.() };
  const kind = createLinkKind(linked);
  const folder = createFolderMirror(linked, files);
  const inbox: { delivery: number; payload: Uint8Array | Envelope }[] = [];
  let link: LinkProcess = startHostedLink(command, context) ?? acquireProcess(command);
  /** Deliveries wait unless the state is `idle`. In `stepping`, the data folder may be ahead of the simulated disk. */
  let state: 'booting' | 'stepping' | 'idle' | 'blocked' = 'booting';
  let hasEnded = false;
  let hasFailed = false;
  let isFailing = false;
  let isApplying = false;
  let deliveries = 0;
  /** Whether the link's last step left the program running. */
  let isRunning = false;
  /** Whether the link has announced that it can stall goroutines or threads. */
  let canStall = false;
  /** Whether the link has announced that it can simulate a full disk. */
  let canFillDisk = false;
  let features: string[] | undefined;
  /** What caused the current step. See EventLine.handling. */
  let handling: number | undefined;
  /** When each stalled goroutine resumes, in virtual time. */
  let stallEnds: number[] = [];

  function begin(): void {
    // A link that cannot reset its process exits after each incarnation.
    while ((features = awaitFeatures(link, kind)) === undefined) link = acquireProcess(command);
    canStall = features.includes('stalls');
    canFillDisk = features.includes('space');
    // Output from before this incarnation would make the log depend on which process serves it.
    link.takeDirectOutput();
    folder.rebuild(link);
    const seed = integerIn(keyedRandom(context.seed, 'process', node)(context.incarnation), 0, 2 ** 32 - 1);
    const stalls = canStall ? selectIncarnationStalls(context.stalls, node, context.incarnation) : undefined;
    step(stepWords('start', clock, context.now()), kind.boot(seed, stalls, link.dataFolder));
  }

  function deliverNext(): void {
    if (state !== 'idle' || inbox.length === 0) return;
    const { delivery, payload } = inbox.shift()!;
    // By now the program has handled `init` and opened its files. A crash may leave no later chance to compare them.
    if (++deliveries === 2 && !isFolderAhead()) {
      flushMappings();
      if (hasEnded) return;
      folder.verify(link);
    }
    alarm.resetBackoff();
    handling = delivery;
    kind.transport.deliver(delivery, payload);
  }

  function wake(): void {
    // A goroutine that resumes after a stall may be handling any earlier message.
    handling = stallEnds.length === 0 ? HANDLING_TIMER : undefined;
    stallEnds = stallEnds.filter((end) => end > context.now());
    step(stepWords('wake', clock, context.now()));
  }

  function interrupt(words: InputWords, payload?: Uint8Array): void {
    alarm.resetBackoff();
    handling = undefined;
    step(words, payload);
  }

  /** The step after a sync continues the work that requested it. */
  function beginSync(id: string): (error?: string) => void {
    const requester = handling;
    return (error) => {
      handling = requester;
      step(syncedWords(clock, context.now(), id, error !== undefined));
    };
  }

  function step(words: InputWords, payload?: Uint8Array | Envelope): void {
    // The program has exited in a step whose effects are still held.
    if (state === 'stepping' && !isRunning) return;
    context.onStep?.(node, state === 'booting' && command.native !== undefined);
    state = 'stepping';
    const input = canFillDisk ? withDiskState(words, disk.faults) : words;
    const send = () => link.step(canStall && context.isHealed() ? [...input, 'healed'] : input, payload, kind.answer);
    let result = send();
    // The native link begins again once it has recorded a start-up.
    if (command.native && words[0] === 'start' && result.last?.words[0] === 'ready') result = send();
    isRunning = result.last?.words[0] === 'idle' || result.last?.words[0] === 'block';
    // These outcomes invalidate the run even if a crash would have cut the step short.
    if (result.last?.words[0] === 'unsupported') throw kind.refuse(result.last);
    if (result.last === undefined) {
      const { hang } = result.end;
      if (hang !== undefined) result.frames.filter(isDiagnostic).forEach(apply);
      const refusal = kind.refuseEnd(result.end);
      if (refusal) throw refusal;
      if (hang !== undefined) return reportHang(linked, words, hang);
    }
    const cause = handling;
    const goesOn = isRunning;
    lateEffects.add(result.frames, () => {
      handling = cause;
      isApplying = true;
      isFailing = !goesOn && (result.last === undefined ? result.end.code !== 0 : result.last.words[1] !== '0');
      files.applyStep(result.frames, apply);
      isApplying = false;
      if (hasEnded || goesOn) return;
      if (result.last === undefined) exit(result.end);
      else finishStep(result.last);
    });
    if (goesOn && !hasEnded) finishStep(result.last!);
  }

  function apply(frame: Frame): void {
    if (output.apply(frame)) return;
    if (frame.words[0] !== 'stall') return kind.applyFrame?.(frame);
    const length = integerArgument(frame, 2);
    const nth = integerArgument(frame, 1);
    stallEnds.push(context.now() + length);
    context.stalled({ at: output.decode(frame), nth, length, ...(kind.stallsThreads && { thread: true }) });
  }

  function finishStep(last: Frame): void {
    const [word, argument] = last.words;
    if (word === 'ready') throw new LinkError('sent "ready" before its incarnation had ended');
    if (word === 'exit') {
      if (!/^-?\d{1,10}$/.test(argument!)) throw malformedFrame(last.words);
      const code = Number(argument);
      return exit({ code, signal: null }, kind.explainExit(code, last));
    }
    state = word === 'idle' ? 'idle' : 'blocked';
    alarm.set(argument === '-' ? last.time : integerArgument(last, 1));
    if (state === 'idle' && inbox.length > 0) context.after(0, deliverNext);
  }

  function exit({ code, signal }: ProcessEnd, text = ''): void {
    output.collectDirectOutput();
    if (text !== '') output.log.append(`${text.trimEnd()}\n`, context.now());
    hasFailed = code !== 0;
    const stderrTail = output.log.tail();
    kind.reviewExit?.(hasFailed, stderrTail);
    context.exit({ code, signal, planned: false, ...(stderrTail !== '' && { stderrTail }) });
  }

  const isFolderAhead = () => isApplying || lateEffects.listFrames().length > 0;

  function flushMappings(): void {
    if (files.isMapped() && isRunning && link.isUsable()) collectMappedStores(context, link, kind, files);
  }

  function end(): void {
    hasEnded = true;
    alarm.set(undefined);
    try {
      files.end(lateEffects.listFrames());
      flushMappings();
    } catch (error) {
      link.terminate();
      failRun(linked, error);
    }
    kind.end?.();
    if (state !== 'booting') output.collectDirectOutput();
    const text = output.log.text();
    if (text !== '') context.saveOutput(text);
    if (link.isUsable() && !link.isAhead() && !isFolderAhead() && (state === 'idle' || state === 'blocked'))
      folder.verify(link);
    else folder.forgetInstalled();
    if (link.isUsable() && state !== 'booting') folder.save(link);
    releaseProcess(link);
  }

  context.after(bootDelay, begin);
  return {
    consume(delivery, payload) {
      inbox.push({ delivery, payload });
      deliverNext();
    },
    handling: () => (handling === HANDLING_TIMER ? undefined : handling),
    explainMissingReply: () => kind.transport.explainMissingReply(hasFailed, hasEnded),
    isFailing: () => isApplying && isFailing,
    outputTail: output.log.tail,
    outputText: output.log.text,
    canAnswer: (topic) => !hasEnded && isRunning && link.isUsable() && features?.includes(topic) === true,
    query: (topic, argument) => queryLink(link, topic, argument),
    finishStartup: () => kind.finishStartup?.(),
    flushMappings: () => isFolderAhead() || flushMappings(),
    signal: (number) =>
      void context.after(0, () => state === 'booting' || interrupt(stepWords('signal', clock, context.now(), number))),
    handleError(error) {
      if (!hasEnded) link.terminate();
      failRun(linked, error);
    },
    end,
  };
}

function createLinkKind(node: LinkedNode): LinkKind {
  const { server, native } = node.command;
  if (server) return native ? createServerKind(node, server) : createAdapterKind(node, server);
  return native ? createNativeKind(node) : createPortableKind(node);
}

/** Returns the features that the link announces, or undefined if its process has ended after an earlier incarnation. */
function awaitFeatures(link: LinkProcess, kind: LinkKind): string[] | undefined {
  const result = link.awaitReady();
  const first = [...result.frames, result.last].find((frame) => frame && frame.words[0] !== 'log');
  if (first?.words[0] === 'ready') return first.words.slice(3);
  if (first?.words[0] === 'unsupported') throw kind.refuse(first);
  if (first !== undefined) throw new LinkError(`sent "${first.words[0]}" instead of "ready"`);
  if (result.last === undefined && !link.hasLink()) throw kind.refuseUnlinked(result.end);
  return undefined;
}

/** Collects what the program has stored through memory maps. No code of the program runs. */
function collectMappedStores(context: IncarnationContext, link: LinkProcess, kind: LinkKind, files: FileFrames): void {
  const { frames, last } = link.step(stepWords('flush', context.clock, context.now()));
  if (last?.words[0] === 'unsupported') throw kind.refuse(last);
  if (last?.words[0] !== 'idle') throw new LinkError('did not answer "flush" with "idle"');
  files.applyStep(frames, ({ words }) => {
    throw new LinkError(`answered "flush" with "${words[0]}"`);
  });
}

/** Nothing that the program does meanwhile is applied. The answer is the last `log` frame. */
function queryLink(link: LinkProcess, topic: QueryTopic, argument = ''): string | undefined {
  const { frames, last } = link.step(['query', topic], Buffer.from(argument));
  const isWaiting = last?.words[0] === 'idle' || last?.words[0] === 'block';
  return isWaiting ? frames.findLast(({ words }) => words[0] === 'log')?.payload.toString() : undefined;
}

function isDiagnostic({ words }: Frame): boolean {
  return words[0] === 'log' || words[0] === 'stack';
}

const INPUT_DESCRIPTIONS: Readonly<Record<string, string>> = {
  start: 'while starting',
  deliver: 'while handling a message',
  wake: 'while handling a timer',
  synced: 'after a sync',
};

function reportHang({ context, output }: LinkedNode, [input]: InputWords, hang: string): void {
  const tail = output.collectTail();
  const when = `at t=${(context.now() / 1e9).toFixed(3)} s, ${INPUT_DESCRIPTIONS[input!]}`;
  context.hang(
    `hung ${when}: it ${hang} without waiting for a message, a timer or a sync. Look for an endless loop, or for a ` +
      'blocking call that the simulator does not control. If the node needs such a call, run it on a broker' +
      (tail === '' ? '' : `. Its last output:\n${tail}`),
  );
  context.exit({ code: null, signal: 'SIGKILL', planned: true });
}

/** The number of frames of an endless step that are applied, and the number of characters that are quoted from its output. */
const MAX_APPLIED_FRAMES = 20;
const MAX_QUOTE_LENGTH = 200;

const isOutput = ({ words }: Frame): boolean => words[0] === 'stdout' || words[0] === 'log';

function quoteLastOutput(frames: readonly Frame[], output: LinkOutput): string {
  // A program may write a line and its end separately.
  const printed = frames.slice(-MAX_APPLIED_FRAMES).filter(isOutput).map(output.decode);
  const lines = printed.join('').trim().split('\n');
  return lines[0] === '' ? '' : `. Its last output:\n${truncateText(lines.at(-2) ?? lines[0], MAX_QUOTE_LENGTH)}`;
}

function failRun({ command, context, output }: LinkedNode, error: unknown): void {
  if (error instanceof StepLimitError) {
    const quote = quoteLastOutput(error.frames, output);
    // As in real time, what the program printed first may break the protocol. Only a prefix of the step is a true history.
    const first = error.frames.slice(0, MAX_APPLIED_FRAMES);
    const other = first.findIndex((frame) => !isOutput(frame));
    first.slice(0, other < 0 ? undefined : other).forEach(output.apply);
    context.hang(
      `exceeded the simulator's limit: it produced more than ${error.message} without waiting for anything. Look for an ` +
        `endless loop. If that much is intended, omit --sim, and set "limits: {traffic: 10}"${quote}`,
    );
    return context.exit({ code: null, signal: 'SIGKILL', planned: true });
  }
  const isLinkError = error instanceof LinkError;
  context.fail(isLinkError ? refuseProgram(command, `its link ${error.message} (see specs/lockstep.md)`) : error);
}
