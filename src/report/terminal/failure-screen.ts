import { displayWidth, truncateToWidth } from '../../support/text/display-width.js';
import { escapeTerminal, quoteShellWord } from '../escape.js';
import { type ExplanationStep, isExplainedByTraffic } from '../explanation/step.js';
import { formatRelevantSteps } from './explanation-steps.js';
import type { TextLayout } from './layout.js';

/** A failure as `run`, `check` and `explore` print it by default. All but the steps are formatted lines. */
export interface FailureScreen {
  /** What went wrong, and in which run. */
  head: readonly string[];
  /** They get the room that is left. */
  steps: readonly ExplanationStep[];
  /** The other findings, and one command. */
  tail: readonly string[];
}

export const SCREEN_HEIGHT = 30;
/** A service's failure passes through several members, and each statement takes a line. */
const EXTRA_HEIGHT_FOR_TRAFFIC = 5;
/** Fewer lines explain nothing, so a long head makes the report longer than a screen. */
const MIN_STEPS_HEIGHT = 9;

/** Traffic gets a few lines beyond `height`, unless `isStrict`. */
export function formatFailureScreen(
  { head, steps, tail }: FailureScreen,
  layout: TextLayout,
  height = SCREEN_HEIGHT,
  isStrict = false,
): string {
  const blankLines = 2;
  const extra = isExplainedByTraffic(steps) && !isStrict ? EXTRA_HEIGHT_FOR_TRAFFIC : 0;
  const room = Math.max(height + extra - head.length - tail.length - blankLines, MIN_STEPS_HEIGHT);
  return joinSections([head, formatRelevantSteps(steps, room, layout), tail]);
}

/** Separates the sections that have lines by blank lines. */
export function joinSections(sections: readonly (readonly string[])[]): string {
  return `${sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

/** Points to all of a run's traffic and logs. */
export function formatTrafficCommand(program: readonly string[], history: string): string {
  return `traffic  ${[...program, 'show', history, '--traffic', '--logs'].map(quoteShellWord).join(' ')}`;
}

const MAX_OTHER_FINDINGS = 6;
const LABEL = 'also     ';
/** A summary that would be cut to fewer columns is left out. */
const MIN_SUMMARY_WIDTH = 12;

/** Formats one line for each finding besides the one that is explained. A name is never cut, but a summary is. */
export function formatOtherFindings(
  findings: readonly { name: string; summary?: string }[],
  layout: TextLayout,
): string[] {
  const listed = findings.length > MAX_OTHER_FINDINGS ? findings.slice(0, MAX_OTHER_FINDINGS - 1) : findings;
  const lines = listed.map(({ name, summary }) => {
    const start = `${LABEL}${escapeTerminal(name)}`;
    const room = layout.width - displayWidth(`${start}: `);
    return summary === undefined || room < MIN_SUMMARY_WIDTH
      ? start
      : `${start}: ${truncateToWidth(escapeTerminal(summary), room)}`;
  });
  const more = findings.length - listed.length;
  return more === 0 ? lines : [...lines, `${LABEL}${more} more, which --verbose lists`];
}
