import { Console } from 'node:console';
import { formatUserException, summarizeException } from '../../../support/user-code/call-site.js';
import { createMemoryDisk } from '../../node-api/memory-disk.js';
import type { Message } from '../../node-api/message.js';
import type { NodeProgram } from '../../node-api/program.js';
import type { ConfigOf, NodeProtocol, UntypedProtocol } from '../../node-api/protocol.js';
import { STATE_EVENT } from '../../node-api/state-event.js';
import { createNodeRuntime, type NodeRuntime } from '../../node-runtime.js';
import { EVENT_DEST } from '../batch.js';
import { createFileDisk } from '../file-disk.js';
import {
  CONNECT_TO_SIMULATOR,
  connectToBroker,
  connectToStdio,
  type ServedConnection,
  type ServedProcess,
} from './connection.js';

/** How long an ending process waits for its last publications to leave. */
const CLOSE_TIMEOUT_MS = 1000;

const USAGE = `This program is a node, which Touchstone starts. Pass its command to --node, as in:
  npx touchstone conform SYSTEM --node "COMMAND"
To try it by itself, pipe messages into it: one JSON object on each line, beginning with init.`;

interface ServeOptions {
  /** Like `node.state`, for state that is kept outside the program's function. */
  state?: () => unknown;
}

function offerState(describe: () => unknown): void {
  (process as NodeJS.EventEmitter).removeAllListeners(STATE_EVENT).on(STATE_EVENT, describe);
}

/**
 * Runs `program` as this process's node, on NATS or stdio as the environment says, in real time or in a simulator. Call it
 * once. The type argument gives the types of the system's messages, local events and configuration: pass a built-in
 * one such as `SnapshotBankProtocol`, or [your own]{@link NodeProtocol}.
 *
 * `serve` answers `init`, numbers the messages and sends the order evidence. It calls `program` on the first `init` after
 * each start, and then its handlers. An exception or an unhandled rejection ends the process. On stdio, `console` writes to
 * stderr from this call on.
 *
 * @example
 * import { type EchoProtocol, serve } from 'touchstone/node';
 *
 * serve<EchoProtocol>((node) => ({
 *   echo(request) {
 *     node.reply(request, { type: 'echo_ok', echo: request.body.echo });
 *   },
 * }));
 */
export function serve<Protocol extends NodeProtocol = UntypedProtocol>(
  program: NodeProgram<ConfigOf<Protocol>, Protocol>,
  options?: ServeOptions,
): void;
/** Runs a program that has a type for its configuration, and none for its messages. */
export function serve<Config>(program: NodeProgram<Config>, options?: ServeOptions): void;
export function serve(program: NodeProgram<never>, { state }: ServeOptions = {}): void {
  if (state !== undefined) offerState(state);
  let connection: ServedConnection | undefined;
  let isEnding = false;

  function end(code: number, why?: string): void {
    if (isEnding) return;
    isEnding = true;
    if (why !== undefined) process.stderr.write(`${why}\n`);
    const exit = () => process.exit(code);
    if (connection === undefined) exit();
    setTimeout(exit, CLOSE_TIMEOUT_MS).unref();
    connection?.close().then(exit);
  }

  // A report quotes the last line.
  const fail = (error: unknown) => end(1, `${formatUserException(error)}\n${summarizeException(error)}`);

  function guard(action: () => void): void {
    if (isEnding) return;
    try {
      action();
    } catch (error) {
      fail(error);
    }
  }

  function start(opened: ServedConnection): void {
    connection = opened;
    let runtime: NodeRuntime | undefined;
    opened.listen((delivery, message) => {
      runtime ??= createServedRuntime(message, program, opened, guard);
      runtime.consume(delivery, message);
    });
  }

  // These cover asynchronous handlers, and callbacks that the program has passed to Node.js itself.
  process.on('uncaughtException', fail);
  process.on('unhandledRejection', fail);
  process.on('SIGTERM', () => end(0));

  const { TOUCHSTONE_NODE: node, TOUCHSTONE_TRANSPORT: transport } = process.env;
  const isUnderTouchstone = node !== undefined;
  if (isUnderTouchstone && transport !== 'stdio') {
    const connect: typeof connectToBroker = Reflect.get(process, CONNECT_TO_SIMULATOR) ?? connectToBroker;
    connect({ guard, end }).then(start, (error: Error) => end(1, error.message));
  } else if (!isUnderTouchstone && process.stdin.isTTY) {
    end(2, USAGE);
  } else {
    globalThis.console = new Console(process.stderr);
    start(connectToStdio({ guard, end }, isUnderTouchstone));
  }
}

function createServedRuntime(
  first: Message,
  program: NodeProgram<never>,
  { capture, publish }: ServedConnection,
  guard: ServedProcess['guard'],
): NodeRuntime {
  const { TOUCHSTONE_NODE: node = first.dest, TOUCHSTONE_DATA_DIR: folder } = process.env;
  return createNodeRuntime(node, program, {
    publish: (to, body, seq, seen) => publish(to, seq, seen, { src: node, dest: to, body }),
    report: (event, seq, seen) => publish(EVENT_DEST, seq, seen, event),
    capture,
    setTimer(ms, action) {
      const timer = setTimeout(() => guard(action), ms);
      return { cancel: () => clearTimeout(timer) };
    },
    offerState,
    now: () => Math.round(performance.now() * 1e6),
    // The simulators seed Math.random.
    fallbackSeed: Math.floor(Math.random() * 2 ** 32),
    disk: folder === undefined ? createMemoryDisk((done) => setImmediate(guard, done)) : createFileDisk(folder, guard),
  });
}
