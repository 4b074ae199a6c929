import { escapeTerminal } from '../escape.js';
import type { ExplanationStep } from '../explanation/step.js';
import { formatTimestamp } from '../format.js';
import { displayWidth, padToWidth, type TextLayout, wrapText } from './layout.js';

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
  const { dim, bold, warning } = layout.palette;
  const columns = steps.map(({ events, time, subject, proves }) => ({
    mark: proves.length === 0 ? '' : `▶${proves[0]}`,
    index: events.length === 0 ? '' : `#${events[0]}`,
    time: time === undefined ? '' : formatTimestamp(time),
    subject: escapeTerminal(subject),
  }));
  const widthOf = (name: keyof (typeof columns)[number]) => Math.max(...columns.map((one) => displayWidth(one[name])));
  const [markWidth, indexWidth, timeWidth] = [widthOf('mark'), widthOf('index'), widthOf('time')];
  const subjectWidth = Math.min(widthOf('subject'), MAX_SUBJECT_WIDTH);
  const lines = steps.flatMap((step, i) => {
    const { mark, index, time, subject } = columns[i]!;
    const start = `${' '.repeat(indent)}${mark.padEnd(markWidth)} ${index.padStart(indexWidth)} ${time.padStart(timeWidth)}  `;
    const prefix = `${start}${padToWidth(subject, subjectWidth)}  `;
    const wrapped = wrapText(prefix, start.length + 4, formatStepText(step), layout, displayWidth(prefix));
    return mark !== '' ? wrapped.map(bold) : step.kind === 'fault' ? wrapped.map(warning) : wrapped;
  });
  return [
    ...wrapText(' '.repeat(indent), indent, 'What led to it (▶ marks the evidence, numbered by step):', layout).map(
      dim,
    ),
    ...lines,
  ];
}

/** Returns a step's text with its notes, without its subject. */
export function formatStepText({ text, context, warnings, handledBefore }: ExplanationStep): string {
  const notes = [
    ...warnings,
    ...context,
    ...(handledBefore === undefined ? [] : [`last input before #${handledBefore}`]),
  ];
  return notes.length === 0 ? text : `${text} [${notes.join('; ')}]`;
}
