import { formatWait } from '../../../../checkers/diagnosis/gave-up.js';
import { memberEventsOf } from '../../../../checkers/evidence/members/member-events.js';
import { nodeLogsOfRun } from '../../../app/reports/node-logs.js';
import { cleanLogLine, LOG_ROUNDING_NS } from '../../../report/node-log.js';
import { truncateText } from '../../../support/text/format-text.js';
import { listPrintPatterns, type PrintsSection } from '../../clusters/adapter/api/prints.js';
import { createPrintMatcher } from '../../clusters/terminal/print-matcher.js';
import { createLineSplitter } from '../../clusters/terminal/terminal-lines.js';
import type { LoneOperation } from '../generate/calibration.js';

const MAX_LINES = 16;
const MAX_WIDTH = 90;

/** Returns lines that show what each operation prints by itself and which patterns match that, so that the user can spot a wrong one. */
export function describeLoneOperations(
  operations: readonly LoneOperation[],
  prints: PrintsSection | undefined,
): string[] {
  if (prints === undefined || operations.length === 0) return [];
  const matched = new Set(operations.flatMap(({ run }) => memberEventsOf(run.log).map(({ body }) => body?.kind)));
  // A change of role is not recorded as a member's event.
  const unmatched = [...new Set(listPrintPatterns(prints).map(({ kind }) => kind))].filter(
    (kind) => !matched.has(kind) && kind !== 'lead' && kind !== 'resign',
  );
  const transcripts = [...Map.groupBy(operations, ({ name }) => name).values()].flatMap(([operation]) => {
    const { name, member, error, latencyMs } = operation;
    const lines = readMatchedLines(operation, prints);
    if (error === undefined && unmatched.length === 0 && lines.every(({ kinds }) => kinds.length === 0)) return [];
    const outcome = error === undefined ? `took ${formatWait(latencyMs * 1e6)}` : `failed (${cleanLogLine(error)})`;
    const heading = `Note: "${name}" alone at ${member} ${outcome}, and printed${lines.length === 0 ? ' nothing.' : ':'}`;
    return [heading, ...formatLines(lines), ...listLockDoubts(operation, lines)];
  });
  return [
    ...transcripts,
    ...unmatched.map((kind) => `Note: the pattern for "${kind}" matched no line of any operation alone.`),
  ];
}

type MatchedLine = ReturnType<typeof readMatchedLines>[number];

function readMatchedLines({ run, from, until, member: asked }: LoneOperation, prints: PrintsSection) {
  const matcher = createPrintMatcher(prints, 'members.prints');
  const logs = nodeLogsOfRun(run, run.log).filter(
    ({ file, member }) => file.endsWith('.member.log') && run.log.header.nodes.includes(member!),
  );
  const all = logs.flatMap(({ member, read }) => {
    const { lines, times } = read();
    return lines.flatMap((text, i) => {
      const time = times[i] ?? -1;
      // A line has the time of its first character, which may belong to an earlier prompt.
      const followsPrompt = member === asked && time < from && !(times[i + 1]! < from) && PROMPT.test(text);
      if ((time < from && !followsPrompt) || time > until + LOG_ROUNDING_NS || text.trim() === '') return [];
      const splitter = createLineSplitter();
      const parts = `${text}\n`.split(PROMPT).flatMap((part) => splitter.add(Buffer.from(part)));
      const matches = matcher.match(parts, { name: member!, index: run.log.header.nodes.indexOf(member!) });
      return {
        member,
        time,
        text,
        kinds: matches.flatMap((one) => (one.text ? String(JSON.parse(one.text).kind) : [])),
      };
    });
  });
  return all.sort((a, b) => a.time - b.time);
}

/** A log does not show where a write ended, so any of these may end a prompt. */
const PROMPT = /(?<=[>:?] )/;

/** Lines that differ only in numbers are shown once. If there are still too many, those that matched come first. */
function formatLines(lines: readonly MatchedLine[]): string[] {
  const shapes = [...Map.groupBy(lines, ({ text, kinds }) => `${kinds} ${text.replace(/\d+/g, '0')}`).values()];
  const shown = new Set(shapes.toSorted(([a], [b]) => b.kinds.length - a.kinds.length).slice(0, MAX_LINES));
  const width = Math.max(1, ...shapes.map(([{ kinds }]) => kinds.join().length));
  const rows = shapes
    .filter((shape) => shown.has(shape))
    .map(([{ member, text, kinds }, ...repeats]) => {
      const count = repeats.length === 0 ? '' : `  (${repeats.length + 1} such lines)`;
      return `  ${member}  ${(kinds.join() || '-').padEnd(width)}  ${truncateText(cleanLogLine(text), MAX_WIDTH)}${count}`;
    });
  return shapes.length > shown.size ? [...rows, `  and ${shapes.length - shown.size} more`] : rows;
}

/** Without a rival, a member takes each step of a lock once, in order. */
function listLockDoubts({ run, member }: LoneOperation, lines: readonly MatchedLine[]): string[] {
  const { enter, leave } = run.log.header.spec.mutualExclusion ?? {};
  const steps = lines
    .flatMap((line) => (line.member === member ? line.kinds : []))
    .filter((kind) => kind === enter || kind === leave);
  if (steps.length % 2 === 0 && steps.every((kind, i) => kind === (i % 2 === 0 ? enter : leave))) return [];
  return [
    `  Check the patterns: ${member} matched ${truncateText(steps.join(', '), MAX_WIDTH)}. Expected ${enter}, then ${leave}.`,
  ];
}
