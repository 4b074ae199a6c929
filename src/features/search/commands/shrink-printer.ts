import type { RunRequest } from '../../../app/options/run-request.js';
import { escapeTerminal } from '../../../report/escape.js';
import type { TextLayout } from '../../../report/terminal/layout.js';
import type { ShrinkObserver } from '../session/shrink-failures.js';
import { formatShrunkFile } from '../session/shrink-report.js';

/** Returns the callbacks that announce each shrinking and print its result. */
export function createShrinkPrinter(
  { flags }: RunRequest,
  print: (text: string) => void,
  program: readonly string[],
  layout: TextLayout,
): ShrinkObserver {
  return {
    onShrinkStart: (rule, timeout) => print(`\nshrinking ${escapeTerminal(rule)} for at most ${timeout}\n`),
    onShrunk: (file) => print(formatShrunkFile(file, flags, program, layout)),
  };
}
