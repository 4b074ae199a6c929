/** The standard input of a node that uses the stdio transport. Each delivery is one line of it. */
import { Socket } from 'node:net';
import { Readable } from 'node:stream';
import { awaitInput, incarnation, perIncarnation, unwindIfEnded } from './incarnation.js';
import { refuseMissingMembers } from './stand-in.js';

const STREAM_NAMES = ['stdin', 'stdout', 'stderr'];

/** For each descriptor that refers to a standard stream: 0, 1, 2, or more for an adapter's outputs. Opening a path such as /dev/stdin adds one. */
export const standardStreams = perIncarnation(() => new Map<unknown, number>(STREAM_NAMES.map((_, fd) => [fd, fd])));

/** Returns the standard stream that a descriptor or a path refers to, if any. */
export function standardStreamOf(file: unknown): number | undefined {
  if (typeof file !== 'string') return standardStreams().get(file);
  const output = incarnation.machine?.outputs.indexOf(file) ?? -1;
  if (output >= 0) return STREAM_NAMES.length + output;
  const [, name, fd] = /^\/dev\/(std\w+)$|^\/(?:dev|proc\/self)\/fd\/(\d+)$/.exec(file) ?? [];
  return standardStreams().get(name === undefined ? Number(fd) : STREAM_NAMES.indexOf(name));
}

export const isStdin = (file: unknown) => incarnation.isStdio && standardStreamOf(file) === 0;

const input = perIncarnation(() => ({
  stream: undefined as Readable | undefined,
  /** Whether the stream has asked for data. */
  isReading: false,
  isReferenced: true,
  /** Asynchronous calls of fs.read() that wait for input. */
  reads: [] as (() => void)[],
}));

const INPUT_STREAM = Object.create(Readable.prototype);
// In a real process, a pipe is a socket.
refuseMissingMembers(INPUT_STREAM, Socket.prototype, 'process.stdin');

/** Returns `process.stdin`. */
export function stdinStream(): Readable {
  const state = input();
  if (state.stream !== undefined) return state.stream;
  const stream = new Readable({
    read() {
      // On NATS it is empty. The real stdin would not do, because it ends only once in a process that serves many runs.
      if (incarnation.isStdio) state.isReading = true;
      else this.push(null);
    },
  });
  Object.setPrototypeOf(stream, INPUT_STREAM);
  const reference = (isReferenced: boolean) => () => {
    state.isReferenced = isReferenced;
    return stream;
  };
  state.stream = Object.assign(stream, { fd: 0, ref: reference(true), unref: reference(false) });
  return stream;
}

/** Whether a read keeps the program alive. */
export function isAwaitingStdin(): boolean {
  const { stream, isReading, isReferenced, reads } = input();
  if (reads.length > 0) return true;
  if (stream === undefined || stream.destroyed || !isReading || !isReferenced) return false;
  // A 'readable' listener also pauses a stream, but keeps reading it.
  return !stream.isPaused() || stream.listenerCount('readable') > 0;
}

/** Passes one delivery to whatever reads stdin, or returns false if nothing does. */
export function deliverToStdin(): boolean {
  const { stream, isReading, reads } = input();
  if (reads.length > 0) reads.shift()!();
  else if (isReading && !stream!.destroyed) pushLine(stream!, incarnation.deliveries.shift()!.data);
  else return false;
  return true;
}

/** A flowing stream would emit the line at once too, but then spend a tick on asking for more. */
function pushLine(stream: Readable, line: Buffer): void {
  const encoding = stream.readableEncoding;
  const isDirect = stream.readableFlowing && stream.readableLength === 0 && (encoding ?? 'utf8') === 'utf8';
  if (isDirect && stream.listenerCount('data') > 0) stream.emit('data', encoding === null ? line : line.toString());
  else stream.push(line);
}

/** Calls `read` from the event loop when there is input. */
export function whenStdinReadable(read: () => void): void {
  input().reads.push(read);
}

/** Blocks until there is input, and copies as much of it as fits. Returns the number of bytes. */
export function readStdin(target: Uint8Array): number {
  while (!incarnation.ended && incarnation.deliveries.length === 0) awaitInput('idle');
  unwindIfEnded();
  const delivery = incarnation.deliveries[0];
  const count = delivery.data.copy(target);
  delivery.data = delivery.data.subarray(count);
  if (delivery.data.length === 0) incarnation.deliveries.shift();
  return count;
}

/** Returns the header of the frame that carries what the program writes to a standard stream other than 0. */
export function outputFrameOf(stream: number): string {
  if (stream >= STREAM_NAMES.length) return `output ${stream - STREAM_NAMES.length}`;
  return incarnation.isStdio && stream === 1 ? 'stdout' : 'log';
}
