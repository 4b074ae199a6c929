import type { Violation } from '../../../../checkers/core/verdict.js';
import { escapeTerminal } from '../../../report/escape.js';
import { type TextLayout, wrapText } from '../../../report/terminal/layout.js';
import { listRunDifferences, listWaiverChoices } from '../compare/findings/explain-finding.js';

/** The serial runs share these lines. */
const MAX_DIFFERENCE_LINES = 6;

/** Formats the requests of a trial, and how it differs from each serial run. Other violations have no such lines. */
export function formatComparison({ details }: Violation, layout: TextLayout): string[] {
  if (details?.kind !== 'comparison') return [];
  const { trial, serial, maskedArguments } = details;
  const limit = layout.isVerbose ? Infinity : Math.ceil(MAX_DIFFERENCE_LINES / serial.length);
  return [
    ...trial.requests.flatMap((one) => wrapText('request  ', 9, `${one.name} ${one.arguments} ${one.reply}`, layout)),
    ...(maskedArguments ? wrapText('', 2, maskedArguments, layout, 0) : []),
    ...serial.flatMap((run) => [
      ...wrapText('', 2, `Compared with "${run.title}":`, layout, 0),
      ...listRunDifferences(run, limit).flatMap((text) => wrapText('  ', 4, text, layout, 2)),
    ]),
  ];
}

/** The lines are never wrapped, so they can be copied. */
export function formatWaiverChoices({ details }: Violation): string[] {
  if (details?.kind !== 'comparison') return [];
  return listWaiverChoices(details).map(({ when, line }) => escapeTerminal(`${when}  ${line}`));
}
