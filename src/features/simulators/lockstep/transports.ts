import { HANDLING_TIMER } from '../../../history/event.js';
import { payloadBytes } from '../../../hosts/node-api/envelope.js';
import { formatInputLine } from '../../../hosts/stdio/input-line.js';
import { createStdoutReader } from '../../../hosts/stdio/stdout-reader.js';
import { hintAtNats, hintAtStdio } from '../../../hosts/stdio/transport-hints.js';
import { LinkError, stepWords } from './frames.js';
import type { LinkedNode, LinkTransport } from './link-kind.js';
import { refuseInLanguageLink } from './refusal.js';

const NATIVE_OUTPUT = 'Native libraries do that. Use the ordinary output functions of the language.';

/**
 * A program may set `seen` before its handler or after it. In the second case, `seen` is one behind while the handler runs, and the
 * returned function counts that line too. The first output for an input shows the order, unless it has waited for the disk. So a
 * later output may show it too, if the reply to `init` did not count that line.
 */
export function createSeenCorrector(): (seen: number | undefined, handling: number | undefined) => number | undefined {
  let isLate: boolean | undefined;
  let hasSkippedInit: boolean | undefined;
  let handled = 0;
  return (seen, handling = HANDLING_TIMER) => {
    hasSkippedInit ??= !seen;
    if (seen === undefined) return undefined;
    if (handling !== HANDLING_TIMER && (isLate === undefined || hasSkippedInit)) isLate ||= seen === handling - 1;
    handled = Math.max(handled, handling);
    return isLate && seen === handled - 1 ? handled : seen;
  };
}

/** The program reads messages from stdin and writes them to stdout, one on each line. */
export function createStdioTransport({ command, context, output, step }: LinkedNode): LinkTransport {
  const correctSeen = createSeenCorrector();
  const stdout = createStdoutReader(context.node, (line) => {
    const seen = correctSeen(line.order.seen, output.handling());
    if (seen !== undefined) line.order.seen = seen;
    output.publish(line);
  });
  return {
    deliver: (delivery, payload) =>
      step(
        stepWords('deliver', context.clock, context.now(), delivery),
        formatInputLine(delivery, payloadBytes(payload)),
      ),
    readStdout: ({ payload }) => stdout.read(payload),
    reviewDirectOutput(text) {
      if (output.hasPublished() || !/^\s*\{.*"in_reply_to"/m.test(text)) return;
      // The node would otherwise be accused of not replying.
      const why = 'it writes to stdout in a way that the simulator cannot intercept';
      context.fail(refuseInLanguageLink(command, why, NATIVE_OUTPUT));
    },
    explainMissingReply: (hasFailed) =>
      hintAtNats(output.log.tail()) ?? (hasFailed ? undefined : stdout.explainMissingReply()),
  };
}

/** The link gets each message as it is, in a frame. */
export function createFrameTransport({ context, output, step }: LinkedNode): LinkTransport {
  return {
    deliver: (delivery, payload) => step(stepWords('deliver', context.clock, context.now(), delivery), payload),
    readStdout() {
      throw new LinkError('sent "stdout", although the transport is not stdio');
    },
    // A program that is still running in the simulator has subscribed, or waits for something else.
    explainMissingReply: (hasFailed, hasEnded) =>
      output.hasPublished() || !hasEnded ? undefined : hintAtStdio(hasFailed, output.log.tail()),
  };
}
