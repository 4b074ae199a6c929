import { type AssignmentFile, AssignmentInputError } from '../../course/assignment.js';
import { rejectOverlappingOutputs } from '../common/overlapping-outputs.js';
import { historyOfUnreadLines, type UnreadLine } from '../common/unread-lines.js';
import { readBankFile } from './bank-file.js';
import { historyFrom2021Format, is2021Format } from './clocks/format-2021.js';
import { historyFromClockLists } from './clocks/history.js';
import { parseEventComment } from './clocks/listed-event.js';
import { flattenOutputObjects, lookupNumber, lookupText } from './json-fields.js';
import { stripBranchLogLines } from './log-noise.js';
import { historyFromBranchReplies } from './replies/history.js';
import { lookupValue, parseTolerantJson, type TolerantValue } from './tolerant-json.js';

/**
 * Converts a program's output for an input of any phase to the lines of an unsealed history. Deviations from the
 * assignment's format become `misprint` events. Throws AssignmentInputError if a file cannot be parsed at all.
 */
export function readBranchOutput(
  input: AssignmentFile,
  outputs: readonly AssignmentFile[],
  warn: (text: string) => void = () => {},
  onCompared: (values: number) => void = () => {},
): string[] {
  const bank = readBankFile(input);
  const unread: UnreadLine[] = [];
  const parts = outputs.map((output) => {
    const json = stripBranchLogLines(output, warn);
    const objects = flattenOutputObjects(parseTolerantJson(json));
    const entries = objects.filter((object) => !isLogEntry(object));
    if (entries.length < objects.length)
      warn(`ignored ${objects.length - entries.length} log entries in ${output.file}`);
    const comments = bank.phase === 2 ? entries.flatMap(findUnreadComments) : [];
    for (const one of [...json.unread, ...comments])
      unread.push(outputs.length > 1 ? { ...one, file: output.file } : one);
    return entries;
  });
  rejectOverlappingOutputs(
    outputs,
    parts.map((part) => part.flatMap(subjectsOf)),
  );
  const values = parts.flat();
  const name = outputs.map(({ file }) => file).join(', ');
  if (unread.length > 0) return historyOfUnreadLines('branch-bank', unread, values.length > 0);
  onCompared(values.reduce((sum, value) => sum + countResults(value), 0));
  if (values.length === 0)
    throw new AssignmentInputError(
      name,
      1,
      'the output is empty: expected the JSON lists that the assignment specifies',
    );
  if (is2021Format(values)) return historyFrom2021Format(bank, input.file, values);
  return bank.phase === 2
    ? historyFromClockLists(bank, input.file, values, name)
    : historyFromBranchReplies(bank, values, warn);
}

/** Returns the events whose comment is not understood. Skipping one would look like a lost message. */
function findUnreadComments(value: TolerantValue): UnreadLine[] {
  const events = lookupValue(value, 'events');
  return (events?.kind === 'array' ? events.items : [value]).flatMap((event) => {
    const text = lookupText(event, 'comment');
    const why = 'has a comment that is not of the form "event_recv from branch 1"';
    return text === undefined || parseEventComment(text) !== undefined ? [] : [{ line: event.line, text, why }];
  });
}

/** Counts the replies or events of an entry. An entry without a list is one itself. */
function countResults(value: TolerantValue): number {
  const list = lookupValue(value, 'recv', 'events', 'data');
  return list?.kind === 'array' ? list.items.length : 1;
}

/**
 * Returns the customer, branch or event that an entry describes. Entries of the combined event list have no subject.
 */
function subjectsOf(value: TolerantValue): string[] {
  const key = ['pid', 'eventid', 'id'].find((name) => lookupValue(value, name) !== undefined);
  if (key === undefined || lookupValue(value, 'customer-request-id') !== undefined) return [];
  return [
    `${lookupText(value, 'type')?.toLowerCase() ?? (key === 'id' ? 'customer' : key)} ${lookupNumber(value, key)}`,
  ];
}

/** Recognizes server log entries in JSON format. */
function isLogEntry(value: TolerantValue): boolean {
  return (
    lookupValue(value, 'id', 'pid', 'eventid') === undefined &&
    lookupValue(value, 'level', 'severity', 'msg') !== undefined
  );
}
