import { decodeMessage } from '../node-api/envelope.js';
import type { NodeProgram } from '../node-api/program.js';
import { createNodeRuntime } from '../node-runtime.js';
import type { IncarnationContext, SimulatedCode } from './incarnation.js';

/** Runs a built-in program in this process. An exception ends the incarnation with exit code 1. */
export function startBuiltInNode(program: NodeProgram<never>, context: IncarnationContext): SimulatedCode {
  const { node, clock } = context;
  const disk = context.disk.open(context.incarnation, context.allowCall, context.runCallback);
  let handling: number | undefined;
  const runtime = createNodeRuntime(node, program, {
    publish: (to, body, seq, seen) => context.publish(to, { src: node, dest: to, body }, { seq, seen }),
    report: (event, seq, seen) => context.report(event, { seq, seen }),
    setTimer: (ms, action) => context.after(Math.round((ms * 1e6) / clock.rate()), action),
    // The reading is recorded in an event, whose integers must be exact.
    now: () => Math.max(-Number.MAX_SAFE_INTEGER, Math.min(clock.wall(), Number.MAX_SAFE_INTEGER)),
    disk: {
      ...disk,
      sync(done) {
        const requester = handling;
        disk.sync((error) => {
          handling = requester;
          done(error);
          handling = undefined;
        });
      },
    },
  });
  return {
    consume(delivery, payload) {
      handling = delivery;
      runtime.consume(delivery, decodeMessage(payload));
      handling = undefined;
    },
    handling: () => handling,
    handleError(error) {
      const stderrTail = error instanceof Error ? error.message : String(error);
      context.exit({ code: 1, signal: null, planned: false, stderrTail });
    },
  };
}
