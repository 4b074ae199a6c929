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
 * Turns what somebody's program printed for an input of any phase into the lines of an unsealed history. Throws
 * InputError where a file cannot be read at all; what has not the form of the original becomes a misprint.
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
      warn(`left out ${objects.length - entries.length} entries of ${output.file} that are of a log`);
    return entries;
  });
  rejectOverlappingOutputs(
    outputs,
    parts.map((part) => part.flatMap(subjectsOf)),
  );
  const values = parts.flat();
  const name = outputs.map(({ file }) => file).join(', ');
  if (values.length === 0)
    throw new AssignmentInputError(name, 1, 'the output is empty: expected the lists that the original prints');
  if (is2021Format(values)) return historyFrom2021Format(bank, input.file, values);
  return bank.phase === 2
    ? historyFromClockLists(bank, input.file, values, name)
    : historyFromBranchReplies(bank, values, warn);
}

/** What a part of an output has a list of: a customer, a branch. The list of all events may tell of anybody. */
function subjectsOf(value: TolerantValue): string[] {
  const key = ['pid', 'eventid', 'id'].find((name) => lookupValue(value, name) !== undefined);
  if (key === undefined || lookupValue(value, 'customer-request-id') !== undefined) return [];
  return [
    `${lookupText(value, 'type')?.toLowerCase() ?? (key === 'id' ? 'customer' : key)} ${lookupNumber(value, key)}`,
  ];
}

/** Servers may log in JSON, too. */
function isLogEntry(value: TolerantValue): boolean {
  return (
    lookupValue(value, 'id', 'pid', 'eventid') === undefined &&
    lookupValue(value, 'level', 'severity', 'msg') !== undefined
  );
}
