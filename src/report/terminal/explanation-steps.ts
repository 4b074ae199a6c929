import { displayWidth, padToWidth } from '../../support/text/display-width.js';
import { truncateText } from '../../support/text/format-text.js';
import { pluralize } from '../../support/text/pluralize.js';
import { escapeTerminal } from '../escape.js';
import { type ExplanationStep, formatStepText, isExplainedByTraffic, RELEVANCE } from '../explanation/step.js';
import { formatMilliseconds, formatTimestamp } from '../format.js';
import { type TextLayout, wrapText } from './layout.js';

/** A longer route pushes its own text to the right, but not that of the other lines. */
const MAX_SUBJECT_WIDTH = 12;

/** Whether steps say more than the operations that the violation itself lists. */
export function hasCauseSteps(steps: readonly ExplanationStep[]): boolean {
  return steps.some(({ kind }) => kind !== 'operation');
}

/** Formats an explanation as one entry per step: its event, time, actor and text. */
export function formatExplanationSteps(
  steps: readonly ExplanationStep[],
  indent: number,
  layout: TextLayout,
): string[] {
  const heading = wrapText(
    ' '.repeat(indent),
    indent,
    'What led to it (▶ marks the evidence, numbered by step):',
    layout,
  );
  return [...heading.map(layout.palette.dim), ...formatStepTable(steps, indent, layout)];
}

/** The columns before a step's text take a third of a line, so a table may be wider than prose. */
const MAX_TABLE_WIDTH = 120;
/** An arrival repeats the text of its message. */
const MAX_ARRIVAL_LENGTH = 70;

/** Formats the most relevant steps that fit into `height` lines, with a heading that says how many are left out. */
export function formatRelevantSteps(all: readonly ExplanationStep[], height: number, layout: TextLayout): string[] {
  const steps = all.map((step) =>
    step.kind === 'arrival' ? { ...step, text: truncateText(step.text, MAX_ARRIVAL_LENGTH) } : step,
  );
  const wide = { ...layout, width: layout.isTerminal ? layout.width : MAX_TABLE_WIDTH, maxWidth: MAX_TABLE_WIDTH };
  const levels = [...new Set(steps.map(({ relevance }) => relevance))].filter((level) => level > RELEVANCE.none);
  let shown = steps.filter(({ relevance }) => relevance === RELEVANCE.cause);
  for (const level of levels.sort((a, b) => b - a)) {
    const more = steps.filter((step) => step.relevance === level || shown.includes(step));
    if (formatStepTable(more, 2, wide).length < height) shown = more;
  }
  if (shown.length === 0) return [];
  const count = pluralize(steps.length - shown.length, 'more step');
  // Of operations alone, a verbose report lists only a few.
  const hint = hasCauseSteps(steps) ? `rerun with --verbose for ${count}` : `--json has ${count}`;
  const omitted = shown.length === steps.length ? '' : `; ${hint}`;
  const heading = wrapText('', 0, `What led to it (▶ marks the evidence${omitted}):`, layout);
  return [...heading.map(layout.palette.dim), ...formatStepTable(shown, 2, wide)];
}

function formatStepTable(
  steps: readonly ExplanationStep[],
  indent: number,
  layout: TextLayout & { maxWidth?: number },
): string[] {
  const { bold, warning } = layout.palette;
  // Statements need the room.
  const formatTime = isExplainedByTraffic(steps) ? formatMilliseconds : formatTimestamp;
  const columns = steps.map(({ events, time, subject, proves }) => ({
    mark: proves.length === 0 ? '' : `▶${proves[0]}`,
    index: events.length === 0 ? '' : `#${events[0]}`,
    time: time === undefined ? '' : formatTime(time),
    subject: escapeTerminal(subject),
  }));
  const widthOf = (name: keyof (typeof columns)[number]) => Math.max(...columns.map((one) => displayWidth(one[name])));
  const markWidth = widthOf('mark');
  const indexWidth = widthOf('index');
  const timeWidth = widthOf('time');
  const subjectWidth = Math.min(widthOf('subject'), MAX_SUBJECT_WIDTH);
  return steps.flatMap((step, i) => {
    const { mark, index, time, subject } = columns[i]!;
    const start = `${' '.repeat(indent)}${mark.padEnd(markWidth)} ${index.padStart(indexWidth)} ${time.padStart(timeWidth)}  `;
    const prefix = `${start}${padToWidth(subject, subjectWidth)}  `;
    const wrapped = wrapText(prefix, start.length + 4, formatStepText(step), layout, displayWidth(prefix));
    return mark !== '' ? wrapped.map(bold) : step.kind === 'fault' ? wrapped.map(warning) : wrapped;
  });
}
