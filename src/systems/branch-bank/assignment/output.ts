import { rejectOverlappingOutputs } from '../../assignments/overlapping-outputs.js';
import { type AssignmentFile, AssignmentInputError } from '../../system.js';
import { readBankFile } from './bank-file.js';
import { historyFrom2021Format, is2021Format } from './clocks/format-2021.js';
import { historyFromClockLists } from './clocks/history.js';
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
): string[] {
  const bank = readBankFile(input);
  const parts = outputs.map((output) => {
    const objects = flattenOutputObjects(parseTolerantJson(stripBranchLogLines(output, warn)));
    const entries = objects.filter((object) => !isLogEntry(object));
    if (entries.length < objects.length)
      warn(`ignored ${objects.length - entries.length} log entries in ${output.file}`);
    return entries;
  });
  rejectOverlappingOutputs(
    outputs,
    parts.map((part) => part.flatMap(subjectsOf)),
  );
  const values = parts.flat();
  const name = outputs.map(({ file }) => file).join(', ');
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
