import { BATCH_DEST, EVENT_DEST, parseBatch } from '../../../hosts/process/batch.js';
import type { IncarnationContext } from '../../../hosts/sim/incarnation.js';
import { createStampedLog, type StampedLog } from '../../../hosts/sim/stamped-log.js';
import type { OutputLine } from '../../../hosts/stdio/output-line.js';
import { type Frame, parseOrderClaims } from './frames.js';
import type { BatchLine } from './hosted/link-api.js';
import type { LinkProcess } from './link-process.js';

/** What an incarnation emits: messages, local events and its log. */
export interface LinkOutput {
  log: StampedLog;
  /** Whether the link has sent a message, an event or any stdout. */
  hasPublished(): boolean;
  publish(line: OutputLine): void;
  /** What caused the current step. See EventLine.handling. */
  handling(): number | undefined;
  /** Logs what the program has printed in the current step. It may trigger a fault. */
  print(text: string, hasPrompts?: boolean): void;
  /** Applies `send`, `event`, `stdout` and `log`. Returns false for another frame. */
  apply(frame: Frame): boolean;
  /** Returns the text of a frame. */
  decode(frame: Frame): string;
  /** Logs what the process has written to its real stdout and stderr. */
  collectDirectOutput(): void;
  /** Returns the last lines of the log, after `collectDirectOutput`. */
  collectTail(): string;
}

interface OutputSource {
  link(): LinkProcess;
  /** What caused the current step. See EventLine.handling. */
  handling(): number | undefined;
  onStdout(frame: Frame): void;
  onDirectOutput(text: string): void;
}

export function createLinkOutput(context: IncarnationContext, source: OutputSource): LinkOutput {
  const log = createStampedLog();
  let hasPublished = false;

  /** The folder's real path differs between processes, and output can become part of the history. */
  const hideDataFolder = (text: string) => text.replaceAll(source.link().dataFolder, '$TOUCHSTONE_DATA_DIR');
  const decode = ({ payload }: Frame) => hideDataFolder(payload.toString());

  function publish({ to, payload, order }: OutputLine): void {
    // A program may queue its messages, so its own account of what it has read is better.
    if (order.seen === undefined) order.handling = source.handling();
    if (to === undefined) context.report(payload, order);
    else context.publish(to, payload, order);
  }

  const publishBatch = (batch: Uint8Array) =>
    parseBatch(batch, (dest, payload, order) =>
      publish({ to: dest === EVENT_DEST ? undefined : dest, payload, order }),
    );

  function publishLine({ dest, seq, seen, payload }: BatchLine): void {
    const order = { seq, seen, handling: seen === undefined ? source.handling() : undefined };
    if ('src' in payload) context.publish(dest, payload, order);
    else context.report(payload, order);
  }

  function print(text: string, hasPrompts?: boolean): void {
    log.append(text, context.now(), hasPrompts);
    context.printed(text);
  }

  function collectDirectOutput(): void {
    const text = hideDataFolder(source.link().takeDirectOutput());
    log.append(text, undefined);
    source.onDirectOutput(text);
  }

  return {
    log,
    hasPublished: () => hasPublished,
    publish,
    handling: source.handling,
    print,
    apply(frame) {
      const { words, payload } = frame;
      const word = words[0];
      hasPublished ||= word === 'send' || word === 'event' || word === 'stdout';
      if (frame.lines !== undefined) frame.lines.forEach(publishLine);
      else if (word === 'send' && words[1] === BATCH_DEST) publishBatch(payload);
      else if (word === 'send') publish({ to: words[1]!, payload, order: parseOrderClaims(words[2]!, words[3]!) });
      else if (word === 'event') publish({ to: undefined, payload, order: parseOrderClaims(words[1]!, words[2]!) });
      else if (word === 'stdout') source.onStdout(frame);
      else if (word === 'log') print(decode(frame));
      else return false;
      return true;
    },
    decode,
    collectDirectOutput,
    collectTail() {
      collectDirectOutput();
      return log.tail();
    },
  };
}
