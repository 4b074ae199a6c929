import { IncarnationEndError } from '../errors.js';
import { classifySourceLine, type GoSources } from './sources.js';

/** The exit code of a panic, and of a fatal error in Go's runtime. */
export const FATAL_ERROR_CODE = 2;

const CAUSE = /^(?:panic|fatal error): .*/gm;
const STACK_FRAME = /^\t(\S.*\.go):(\d+)/gm;
/** Go's text for the calls that WASI lacks, such as os.Pipe. */
const MISSING_CALL = /not implemented (on|for) wasip1/i;

/** Returns the end of a Go program that has exited with an error. `log` is the end of what it has printed. */
export function explainGoExit(code: number, log: string, sources: GoSources | undefined): IncarnationEndError {
  const cause = code === FATAL_ERROR_CODE ? [...log.matchAll(CAUSE)].at(-1) : undefined;
  const lastWords = cause?.[0] ?? log.trimEnd().split('\n').at(-1)!;
  // Natively, the call would have succeeded.
  if (MISSING_CALL.test(lastWords))
    return new IncarnationEndError('unsupported', `it exits after a call that WebAssembly lacks: ${lastWords}`);
  if (cause === undefined) return new IncarnationEndError(`exit ${code}`);
  // The stacks that follow the cause may be longer than the part of the log that the history keeps.
  const frames = Array.from(log.slice(cause.index).matchAll(STACK_FRAME), ([, file, line]) =>
    sources === undefined ? undefined : classifySourceLine(sources, file!, Number(line)),
  );
  const caller = frames.find((frame) => frame !== undefined && frame.origin !== 'standard');
  return new IncarnationEndError(`exit ${code}`, caller === undefined ? lastWords : `${lastWords} at ${caller.at}`);
}
