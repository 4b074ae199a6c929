import { HANDLING_TIMER } from '../../../../history/event.js';
import { type Envelope, payloadBytes } from '../../../node-api/envelope.js';
import type { Timer } from '../../../node-api/program.js';
import { integerIn, keyedRandom } from '../../../node-api/random.js';
import { selectIncarnationStalls } from '../../../node-api/stalls.js';
import { formatInputLine } from '../../stdio/input-line.js';
import type { OutputLine } from '../../stdio/output-line.js';
import { createStdoutReader } from '../../stdio/stdout-reader.js';
import { hintAtNats, hintAtStdio } from '../../stdio/transport-hints.js';
import type { IncarnationContext, SimulatedCode } from '../incarnation.js';
import { createNativeMachine } from '../native/machine.js';
import { refuseNatively } from '../native/refusals.js';
import { findUnreportedChange, rebuildDataFolder, saveFileAttributes } from './data-folder.js';
import { incarnationVariables, type LinkCommand } from './environment.js';
import { createFileFrames } from './file-frames.js';
import {
  EPOCH_SECONDS,
  type Frame,
  integerArgument,
  LinkError,
  malformedFrame,
  parseOrderClaims,
  stepWords,
  syncedWords,
  withDiskState,
} from './frames.js';
import { startHostedLink } from './hosted/hosted-link.js';
import type { InputWords } from './hosted/link-api.js';
import { createLateEffects } from './late-effects.js';
import type { LinkProcess } from './link-process.js';
import type { ProcessEnd } from './monitor.js';
import { acquireProcess, releaseProcess } from './pool.js';
import {
  refuseBusyGoroutine,
  refuseInLanguageLink,
  refuseProgram,
  refuseUnlinkedProgram,
  refuseUnsupported,
  refuseWrapper,
} from './refusal.js';
import { createStampedLog } from './stamped-log.js';

/**
 * A timer fires after at least MIN_TIMER_DELAY ns. The minimum doubles, up to MAX_POLL_DELAY, with each consecutive step
 * that a timer causes, so that a program that polls in a tight loop does not keep virtual time from advancing.
 */
const MIN_TIMER_DELAY = 1000;
const MAX_POLL_DELAY = 1_000_000;

/**
 * Runs one incarnation in a process of the user's program, beginning after `bootDelay` ns. See specs/lockstep.md.
 *
 * The process gets one input at a time. Everything that it does in response is read first, and then applied frame by
 * frame. A crash can therefore fall between any two frames, although the process itself has finished the step.
 */
export function startLockstepNode(command: LinkCommand, context: IncarnationContext, bootDelay: number): SimulatedCode {
  const { node, clock, disk } = context;
  const { server } = command;
  const files = createFileFrames(command, context, beginSync);
  const lateEffects = createLateEffects(context);
  const log = createStampedLog();
  const inbox: { delivery: number; payload: Uint8Array | Envelope }[] = [];
  const native = createNativeMachine(command, context);
  const broker = native?.sockets.broker;
  let link: LinkProcess = startHostedLink(command, context) ?? acquireProcess(command);
  /** Deliveries wait unless the state is `idle`. In `stepping`, the data folder may be ahead of the simulated disk. */
  let state: 'booting' | 'stepping' | 'idle' | 'blocked' = 'booting';
  let hasEnded = false;
  let isApplying = false;
  let deliveries = 0;
  let hasPublished = false;
  let alarm: { time: number; timer: Timer } | undefined;
  let minTimerDelay = MIN_TIMER_DELAY;
  let hasFailed = false;
  /** Whether the link's last step left the program running. */
  let isRunning = false;
  /** Whether the link has announced that it can stall goroutines. */
  let canStall = false;
  /** Whether the link has announced that it can simulate a full disk. */
  let canFillDisk = false;
  /** What caused the current step. See EventLine.handling. */
  let handling: number | undefined;
  /** When each stalled goroutine resumes, in virtual time. */
  let stallEnds: number[] = [];
  const stdout =
    command.transport === 'stdio' && !server ? createStdoutReader(node, { onLine: publish, onFlood }) : undefined;

  function publish({ to, payload, order }: OutputLine): void {
    // A program may queue its messages, so its own account of what it has read is better.
    if (order.seen === undefined) order.handling = handling;
    if (to === undefined) context.report(payload, order);
    else context.publish(to, payload, order);
  }

  function onFlood(why: string): void {
    context.misbehaved(why);
    context.exit({ code: null, signal: 'SIGKILL', planned: true });
  }

  function begin(): void {
    awaitLink();
    // Output from before this incarnation would make the log depend on which process serves it.
    link.takeDirectOutput();
    rebuildDataFolder(link.dataFolder, disk, EPOCH_SECONDS + clock.wall() / 1e9);
    const seed = integerIn(keyedRandom(context.seed, 'process', node)(context.incarnation), 0, 2 ** 32 - 1);
    const env = incarnationVariables(command.transport, node, link.dataFolder);
    const stalls = canStall ? selectIncarnationStalls(context.stalls, node, context.incarnation) : undefined;
    const settings = { seed, env, stalls, ...(clock.isLegacy && { frozenClocks: true }) };
    native?.sockets.attach(receivePacket);
    step(
      stepWords('start', clock, context.now()),
      native?.boot(seed, stalls!) ?? Buffer.from(JSON.stringify(settings)),
    );
  }

  function receivePacket(words: InputWords, payload?: Uint8Array): void {
    minTimerDelay = MIN_TIMER_DELAY;
    handling = undefined;
    step(words, payload);
  }

  function awaitLink(): void {
    for (;;) {
      const result = link.awaitReady();
      const unexpected = [...result.frames, result.last].find((frame) => frame && frame.words[0] !== 'log');
      const features = unexpected?.words.slice(3) ?? [];
      canStall = features.includes('stalls');
      canFillDisk = features.includes('space');
      if (unexpected?.words[0] === 'ready') return;
      if (unexpected?.words[0] === 'unsupported') throw refusalOf(unexpected);
      if (unexpected !== undefined) throw new LinkError(`sent "${unexpected.words[0]}" instead of "ready"`);
      if (result.last === undefined && !link.hasLink())
        throw native?.refuseEnd(result.end, outputTail()) ?? refuseUnlinkedProgram(command, result.end, outputTail());
      // A link that cannot reset its process exits after each incarnation.
      link = acquireProcess(command);
    }
  }

  function step(words: InputWords, payload?: Uint8Array): void {
    // The program has exited in a step whose effects are still held.
    if (state === 'stepping' && !isRunning) return;
    state = 'stepping';
    const input = canFillDisk ? withDiskState(words, disk.faults) : words;
    const result = link.step(canStall && context.isHealed() ? [...input, 'healed'] : input, payload, native?.answer);
    isRunning = result.last?.words[0] === 'idle' || result.last?.words[0] === 'block';
    // These outcomes invalidate the run even if a crash would have cut the step short.
    if (result.last?.words[0] === 'unsupported') throw refusalOf(result.last);
    if (result.last === undefined && result.end.hang !== undefined) return reportHang(words, result.frames, result.end);
    if (result.last === undefined && native) throw native.refuseEnd(result.end, outputTail());
    const [cause, goesOn] = [handling, isRunning];
    lateEffects.add(result.frames, () => {
      handling = cause;
      isApplying = true;
      files.applyStep(result.frames, apply);
      isApplying = false;
      if (hasEnded || goesOn) return;
      if (result.last === undefined) exit(result.end);
      else finishStep(result.last);
    });
    if (goesOn && !hasEnded) finishStep(result.last!);
  }

  function apply(frame: Frame): void {
    const { words, payload } = frame;
    hasPublished ||= words[0] === 'send' || words[0] === 'event' || words[0] === 'stdout';
    if (words[0] === 'send') publish({ to: words[1]!, payload, order: parseOrderClaims(words[2]!, words[3]!) });
    else if (words[0] === 'event') publish({ to: undefined, payload, order: parseOrderClaims(words[1]!, words[2]!) });
    else if (words[0] === 'log' || (words[0] === 'stdout' && broker)) log.append(decode(frame), context.now());
    else if (words[0] === 'stdout') readStdout(payload);
    else if (words[0] === 'output') server?.onOutput?.(integerArgument(frame, 1), payload);
    else if (words[0] === 'stall') reportStall(frame);
    else if (native?.note(frame) === false) native.sockets.apply(frame);
  }

  function reportStall(frame: Frame): void {
    const length = integerArgument(frame, 2);
    stallEnds.push(context.now() + length);
    context.stalled({ at: decode(frame), nth: integerArgument(frame, 1), length, ...(native && { thread: true }) });
  }

  function readStdout(bytes: Buffer): void {
    if (server) return server.onStdout ? server.onStdout(bytes) : log.append(bytes.toString(), context.now());
    if (stdout === undefined) throw new LinkError('sent "stdout", although the transport is not stdio');
    stdout.read(bytes);
  }

  /** Collects what the program has stored through memory maps. No code of the program runs. */
  function flushMappings(): void {
    if (!files.isMapped() || !isRunning || !link.isUsable()) return;
    const { frames, last } = link.step(stepWords('flush', clock, context.now()));
    if (last?.words[0] === 'unsupported') throw refusalOf(last);
    if (last?.words[0] !== 'idle') throw new LinkError('did not answer "flush" with "idle"');
    files.applyStep(frames, ({ words }) => {
      throw new LinkError(`answered "flush" with "${words[0]}"`);
    });
  }

  /** The step after a sync continues the work that requested it. */
  function beginSync(id: string): (error?: string) => void {
    const requester = handling;
    return (error) => {
      handling = requester;
      step(syncedWords(clock, context.now(), id, error !== undefined));
    };
  }

  function finishStep(last: Frame): void {
    const [word, argument] = last.words;
    if (word === 'ready') throw new LinkError('sent "ready" before its incarnation had ended');
    if (word === 'exit') {
      if (!/^-?\d{1,10}$/.test(argument!)) throw malformedFrame(last.words);
      const refusal =
        argument === '0' &&
        context.incarnation === 1 &&
        !hasPublished &&
        !native &&
        !command.wasi &&
        !command.typescript &&
        refuseWrapper(command);
      if (refusal) throw refusal;
      return exit({ code: Number(argument), signal: null }, native?.describeCrash(Number(argument)) ?? decode(last));
    }
    state = word === 'idle' ? 'idle' : 'blocked';
    setAlarm(argument === '-' ? last.time : integerArgument(last, 1));
    if (state === 'idle' && inbox.length > 0) context.after(0, deliverNext);
  }

  function deliverNext(): void {
    if (state !== 'idle' || inbox.length === 0) return;
    const { delivery, payload } = inbox.shift()!;
    // By now the program has handled `init` and opened its files. A crash may leave no later chance to compare them.
    if (++deliveries === 2 && !isFolderAhead()) {
      flushMappings();
      if (hasEnded) return;
      verifyDataFolder();
    }
    minTimerDelay = MIN_TIMER_DELAY;
    handling = delivery;
    const bytes = payloadBytes(payload);
    if (broker) broker.deliver(delivery, bytes);
    else
      step(
        stepWords('deliver', clock, context.now(), delivery),
        stdout === undefined ? bytes : formatInputLine(delivery, bytes),
      );
  }

  /** Wakes the link when the monotonic clock reaches `time`. Replaces the previous alarm. */
  function setAlarm(time: number | undefined): void {
    if (alarm?.time === time) return;
    alarm?.timer.cancel();
    alarm = undefined;
    if (time === undefined) return;
    const delay = Math.max(minTimerDelay, Math.ceil((time - clock.monotonic()) / clock.rate()));
    const timer = context.after(delay, () => {
      alarm = undefined;
      // The clock may have slowed down since the alarm was set.
      if (clock.monotonic() < time) return setAlarm(time);
      minTimerDelay = Math.min(2 * minTimerDelay, MAX_POLL_DELAY);
      // A goroutine that resumes after a stall may be handling any earlier message.
      handling = stallEnds.length === 0 ? HANDLING_TIMER : undefined;
      stallEnds = stallEnds.filter((end) => end > context.now());
      step(stepWords('wake', clock, context.now()));
    });
    alarm = { time, timer };
  }

  function exit({ code, signal }: ProcessEnd, text = ''): void {
    collectDirectOutput();
    if (text !== '') log.append(`${text.trimEnd()}\n`, context.now());
    hasFailed = code !== 0;
    const stderrTail = log.tail();
    native?.sockets.refuseMissingService();
    if (hasFailed) native?.reviewFailure(stderrTail);
    context.exit({ code, signal, planned: false, ...(stderrTail !== '' && { stderrTail }) });
  }

  function reportHang([input]: InputWords, frames: readonly Frame[], end: ProcessEnd): void {
    const { hang } = end;
    for (const frame of frames) if (frame.words[0] === 'log' || frame.words[0] === 'stack') apply(frame);
    const tail = outputTail();
    if (native) throw native.refuseEnd(end, tail);
    if (command.wasi?.hasGoroutines) throw refuseBusyGoroutine(command, hang!, tail);
    const when = `at t=${(context.now() / 1e9).toFixed(3)} s, ${INPUT_DESCRIPTIONS[input!]}`;
    context.hang(
      `hung ${when}: it ${hang} without waiting for a message, a timer or a sync. Look for an endless loop, or for a ` +
        'blocking call that the simulator does not control. If the node needs such a call, run it on a broker' +
        (tail === '' ? '' : `. Its last output:\n${tail}`),
    );
    context.exit({ code: null, signal: 'SIGKILL', planned: true });
  }

  function collectDirectOutput(): void {
    const text = hideDataFolder(link.takeDirectOutput());
    log.append(text, undefined);
    // The node would otherwise be accused of not replying.
    if (stdout !== undefined && !hasPublished && /^\s*\{.*"in_reply_to"/m.test(text))
      context.fail(
        refuseInLanguageLink(
          command,
          'it writes to stdout in a way that the simulator cannot intercept',
          NATIVE_OUTPUT,
        ),
      );
  }

  function outputTail(): string {
    collectDirectOutput();
    return log.tail();
  }

  /** The folder's real path differs between processes, and output can become part of the history. */
  const hideDataFolder = (text: string) => text.replaceAll(link.dataFolder, '$TOUCHSTONE_DATA_DIR');
  const decode = ({ payload }: Frame) => hideDataFolder(payload.toString());

  const isFolderAhead = () => isApplying || lateEffects.listFrames().length > 0;

  /** A program that writes files without its link would lose them at every restart, and be accused of losing data. */
  function verifyDataFolder(): void {
    const path = findUnreportedChange(link.dataFolder, disk.listing());
    if (path === undefined) return;
    const why = `${node} changed ${JSON.stringify(path)} in its data folder in a way that the simulator cannot intercept`;
    context.fail(
      refuseInLanguageLink(command, why, 'Native libraries, such as database engines, and memory maps do that.'),
    );
  }

  function fail(error: unknown): void {
    const isLinkError = error instanceof LinkError;
    context.fail(isLinkError ? refuseProgram(command, `its link ${error.message} (see specs/lockstep.md)`) : error);
  }

  function endFiles(): void {
    try {
      files.end(lateEffects.listFrames());
      flushMappings();
    } catch (error) {
      link.terminate();
      fail(error);
    }
  }

  function refusalOf(frame: Frame): Error {
    if (native) return refuseNatively(command, frame.words[1] ?? '', decode(frame));
    return refuseUnsupported(command, decode(frame), frame.words.slice(1));
  }

  context.after(bootDelay, begin);
  return {
    consume(delivery, payload) {
      inbox.push({ delivery, payload });
      deliverNext();
    },
    explainMissingReply() {
      if (stdout !== undefined) return hintAtNats(log.tail()) ?? (hasFailed ? undefined : stdout.explainMissingReply());
      if (broker) return broker.hasSubscribed() ? undefined : hintAtStdio(hasFailed, log.tail());
      // A program that is still running in the simulator has subscribed, or waits for something else.
      return hasPublished || !hasEnded ? undefined : hintAtStdio(hasFailed, log.tail());
    },
    outputTail: log.tail,
    flushMappings: () => isFolderAhead() || flushMappings(),
    handleError(error) {
      if (!hasEnded) link.terminate();
      fail(error);
    },
    end() {
      hasEnded = true;
      alarm?.timer.cancel();
      endFiles();
      if (context.isHealed()) native?.sockets.refuseMissingService();
      if (state !== 'booting') collectDirectOutput();
      const output = log.text();
      if (output !== '') context.saveOutput(output);
      if (link.isUsable() && !link.isAhead() && !isFolderAhead() && (state === 'idle' || state === 'blocked'))
        verifyDataFolder();
      if (link.isUsable() && state !== 'booting') saveFileAttributes(link.dataFolder, disk);
      releaseProcess(link);
    },
  };
}

const NATIVE_OUTPUT = 'Native libraries do that. Use the ordinary output functions of the language.';

const INPUT_DESCRIPTIONS: Readonly<Record<string, string>> = {
  start: 'while starting',
  deliver: 'while handling a message',
  wake: 'while handling a timer',
  synced: 'after a sync',
};
