/**
 * The facts that a history records only in the text of an event's `why`. These words are therefore part of the file
 * format: stored histories have them, so they must not be reworded. Writers and readers take them from this file.
 */

/** The client's own timeout ended the operation. */
export const WHY_TIMEOUT = 'timeout';
/** The client gave up, and none of its requests had a reply. */
export const WHY_NO_REPLY = 'no reply';
/** A `raw` step got a reply that is no error. The checkers treat the effect of its request as unknown. */
export const WHY_RAW_REPLY = 'answered, but the reply to a raw request is no result';

/** The `why` of an error reply that has no text. */
export function formatErrorCodeWhy(code: unknown): string {
  return `error ${code}`;
}

export function isErrorCodeWhy(why: string): boolean {
  return /^error \d+$/.test(why);
}

/** The `why` of a publication with a defect in its envelope or headers, rather than in its body. */
export function formatEnvelopeWhy(defect: string): string {
  return `its ${defect}`;
}

export function isEnvelopeWhy(why: string): boolean {
  return why.startsWith(formatEnvelopeWhy(''));
}

/** The `why` of a line on stdout that is neither a message nor a local event. */
export function formatOutputLineWhy(defect: string): string {
  return `the line ${defect}`;
}

export function isOutputLineWhy(why: string): boolean {
  return why.startsWith(formatOutputLineWhy(''));
}

/** Returns the status with which an exit's `why` begins, such as `code 1` or `SIGSEGV`. */
export function readExitStatus(why: string): string {
  return /^(code \d+|SIG\w+)/.exec(why)?.[0] ?? 'an unknown status';
}

/** Splits the first line of an exit's `why` into the status and the first line of the node's output, if it has both. */
export function splitExitWhy(line: string): [status?: string, output?: string] {
  const [, status, output] = /^(code \d+|SIG\w+): (.*)$/.exec(line) ?? [];
  return [status, output];
}

/** Whether an exit's `why` shows the signal of a crash, also as a shell or Go's runtime reports it. */
export function isCrashExit(why: string): boolean {
  return /^(SIG(SEGV|ABRT|BUS|ILL|FPE|TRAP)|code 13[2-69])\b|^code 2\b.*(\[signal SIG|panic: runtime error)/s.test(why);
}
