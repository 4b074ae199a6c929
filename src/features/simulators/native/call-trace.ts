import type { TraceDifference } from '../../../run/divergence.js';
import { maskPasswords, maskSecrets, redactUrls } from '../../../support/secrets/redact.js';
import { createStreamRedactor } from '../../../support/secrets/redact-bytes.js';

/** The trace that links/native/threads/call-trace.c writes. All machines append to one file, in the order in which they run. */

const CONTEXT_LINES = 4;
/** The machine may have been idle for long. */
const CONTEXT_BYTES = 2 ** 20;
const LINE_FEED = 10;

let chosenFile: string | undefined;

/** Returns the file to which the links that start now must write, if any. */
export function findTraceFile(): string | undefined {
  return chosenFile ?? process.env.TOUCHSTONE_NATIVE_TRACE;
}

export function chooseTraceFile(path: string | undefined): void {
  chosenFile = path;
}

/** The link cuts off the bytes of a call, perhaps within a secret. A stream's redactor holds back such a beginning. */
function maskLine(line: string): string {
  return maskSecrets(line).replace(/(?<= = \d+ ").*(?=" hash )/, (bytes) =>
    redactUrls(maskPasswords(createStreamRedactor()(Buffer.from(bytes)).toString())),
  );
}

export function compareTraces(first: Buffer, second: Buffer): TraceDifference | undefined {
  if (first.equals(second)) return undefined;
  let at = 0;
  while (first[at] === second[at]) at++;
  const start = first.subarray(0, at).lastIndexOf(LINE_FEED) + 1;
  const lineOf = (trace: Buffer) => trace.toString('utf8', start, start + CONTEXT_BYTES).split('\n')[0]!;
  const a = lineOf(first);
  const b = lineOf(second);
  const [machine] = (a || b).split(' ');
  const earlier = first.toString('utf8', Math.max(0, start - CONTEXT_BYTES), start).split('\n');
  const before = earlier.filter((line) => line.startsWith(`${machine} `)).slice(-CONTEXT_LINES);
  return {
    before: before.map(maskLine),
    ...(a !== '' && { first: maskLine(a) }),
    ...(b !== '' && { second: maskLine(b) }),
  };
}
