import { escapeTerminal } from '../../../report/escape.js';
import type { DetailLines } from '../../../report/explainer.js';
import { type TextLayout, wrapText } from '../../../report/terminal/layout.js';
import { type ComparisonFinding, listRunDifferences, listWaiverChoices } from '../compare/findings/explain-finding.js';

/** The serial runs share these lines. */
const MAX_DIFFERENCE_LINES = 6;

/** Formats the requests of a trial, how it differs from each serial run, and the lines that would waive the finding. */
export function formatComparison({ details }: ComparisonFinding, layout: TextLayout): DetailLines {
  const { trial, serial, maskedArguments } = details;
  const limit = layout.isVerbose ? Infinity : Math.ceil(MAX_DIFFERENCE_LINES / serial.length);
  const evidence = [
    ...trial.requests.flatMap((one) => wrapText('request  ', 9, `${one.name} ${one.arguments} ${one.reply}`, layout)),
    ...(maskedArguments ? wrapText('', 2, maskedArguments, layout, 0) : []),
    ...serial.flatMap((run) => [
      ...wrapText('', 2, `Compared with "${run.title}":`, layout, 0),
      ...listRunDifferences(run, limit).flatMap((text) => wrapText('  ', 4, text, layout, 2)),
    ]),
  ];
  return { evidence, choices: listWaiverChoices(details).map(({ when, line }) => escapeTerminal(`${when}  ${line}`)) };
}
