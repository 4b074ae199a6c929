import type { CliConsole } from '../../../cli/console.js';
import type { History } from '../../../history/history.js';
import { whyVerdictIsRuledOut } from '../../../history/import-notes.js';
import { escapeTerminal } from '../../../report/escape.js';
import type { Report } from '../../../report/report.js';
import { draftPatternsOf } from '../program/output-notes.js';

const EXAMPLE = [
  'If their values are right, describe such lines in a file and pass it with --patterns. For example:',
  '  done: moved {amount} from {from} to {to}',
  '  balance: {account} owns {balance}',
  '  ignore: heartbeat {*}',
  'docs/reference/output-formats.md lists all kinds and fields.',
];

/**
 * Advises on an assignment output whose verdict is unknown because of lines that were not understood. It prints the draft
 * pattern file if `check` reaches a verdict with it, and otherwise the lines in doubt.
 */
export function printPatternAdvice(
  history: History,
  { checks }: Report,
  check: (history: History) => Report,
  { err }: CliConsole,
): void {
  const draft = draftPatternsOf(history);
  if (draft === undefined || draft.doubtfulLines.length === 0) return;
  const isUnread = checks.some(({ coverage }) => coverage.unjudged.some(({ code }) => code === 'unread-line'));
  if (!isUnread && whyVerdictIsRuledOut(history, 'fail') === undefined) return;
  const trial = draft.reread();
  const verdict = trial && check(trial).verdict;
  const lines =
    verdict === 'pass' || verdict === 'fail'
      ? formatDraft(draft.lines, verdict)
      : ['Lines in doubt:', ...draft.doubtfulLines.map((line) => `  ${line}`), ...EXAMPLE];
  err(`\n${lines.map((line) => escapeTerminal(line)).join('\n')}\n\n`);
}

function formatDraft(lines: readonly string[], verdict: string): string[] {
  const hint = lines.some((line) => line.startsWith('transfer:'))
    ? ['# If a line has an outcome, change "transfer" to done, refused, failed or queued. Otherwise it is not checked.']
    : [];
  return [
    `# A draft pattern file, with which the verdict is ${verdict}. Its kinds and fields are guesses, so check them first.`,
    '# Save it, below your own patterns if you have any, and pass the file with --patterns.',
    ...hint,
    ...lines,
  ];
}
