import { readExitStatus, splitExitWhy } from '../../../src/history/recorded-why.js';
import { matchesMasked } from '../../../src/support/secrets/redact.js';
import { dropDataWords } from '../../../src/support/text/data-words.js';
import { FATAL_LINE, readStackTraces } from '../../../src/support/text/stack-traces.js';
import { ERROR_WORDS } from './exit-summary.js';

/**
 * Names a crash by its assertion or exception and by its function, as in `KeyError: * (in merge)`. One bug must get one name on
 * every seed and after unrelated edits, so a name has no paths or data. It does not depend on which secrets the environment
 * has: like any text, it is masked where it leaves.
 */
export function nameCrash(recorded: string): string | undefined {
  const [status, ...rest] = recorded.split(/\r*\n/);
  const lines = [splitExitWhy(status)[1] ?? '', ...rest].filter((line) => line.trim() !== '');
  const [, signal, withLine, withOffset] = KILLED.exec(lines.at(-1) ?? '') ?? [];
  const killedIn = withLine ?? withOffset;
  // A fault of the processor prints nothing, so the program's last output is about something else.
  if (/^(SIG(?!ABRT)|code 13[25-9])/.test(readExitStatus(status))) return withPlace(signal, killedIn);
  const assertion = lines.map((line) => C_ASSERTION.exec(line)).findLast(Boolean);
  if (assertion) return `assert(${assertion[1]})`;
  const fatal = lines.findLast((line) => FATAL_LINE.test(line));
  const trace = fatal === undefined ? readStackTraces(lines, { endsInExit: true }).at(-1) : undefined;
  if (trace === undefined) {
    const cause = fatal ?? lines.slice(-LAST_LINES).findLast((line) => /^\S/.test(line) && ERROR_WORDS.test(line));
    const name = cause && withoutData(/"(?:msg|message)": ?"([^"]+)/.exec(cause)?.[1] ?? cause);
    return withPlace(name && name !== '*' ? name : signal, killedIn);
  }
  // Python shows the condition only in the source line of the frame.
  const condition =
    trace.message === 'AssertionError' ? lines.findLast((line) => /^\s+assert\b/.test(line)) : undefined;
  const what = condition?.trim() ?? withoutData(trace.message);
  // Rust prints no function, and every `unwrap` has the same message. A kept file shows where the line is after an edit.
  const line = trace.file.endsWith('.rs') ? `${trace.file.split('/').at(-1)}:${trace.line}` : undefined;
  return withPlace(what, trace.function ?? line);
}

function withPlace(what: string | undefined, place: string | undefined): string | undefined {
  return what && place ? `${what} (in ${place})` : what;
}

/** Whether a stored name and a new one differ at most in their place and in an assertion's variables, which may have been renamed. */
export function haveSameException(stored: string, found: string): boolean {
  const [a, b] = [stored, found].map((name) =>
    name.replace(/ \(in \S+\)$/, '').replace(/(?<=^assert\b.+)\b[A-Za-z_]\w*/g, '_'),
  );
  return matchesMasked(a, b) || differsInOldMasks(stored, found);
}

/** Earlier releases stored a secret as `*`, like data. That hides one word, so the other words and the place must be equal. */
function differsInOldMasks(stored: string, found: string): boolean {
  const a = stored.split(' ');
  const b = found.split(' ');
  return a.length === b.length && a.every((word, i) => word === '*' || word === b[i]);
}

const C_ASSERTION = /: Assertion [`'](.{1,120})' failed\.$/;
/** The native simulator logs where a signal has ended a program. */
const KILLED = /^Killed by (SIG\w+)(?:.*? at (?:\S+:\d+ in (\S+)|([\w:]+)\+0x[\da-f]+)$)?/;
/** An earlier error is likely to be one that the program has survived. */
const LAST_LINES = 2;
const withoutData = (message: string) => dropDataWords(message).join(' ');
