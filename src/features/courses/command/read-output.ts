import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { SYSTEMS } from '../../../banks/registry.js';
import type { History } from '../../../history/history.js';
import { courseOf } from '../banks/courses.js';
import { formatInputSettings, type InputSettingFlags, parseInputSettings } from '../inputs/input-settings.js';
import { readPatternFile } from '../inputs/pattern-file.js';
import { readTextArgument } from '../inputs/read-text.js';
import { convertOutput } from '../program/output-history.js';

export interface AssignmentFlags extends InputSettingFlags {
  system?: string;
  input?: string;
  output?: readonly string[];
  patterns?: string;
}

/** Throws UsageError unless the flags name a system, an input and an output. */
export function ensureOutputFlags({ system, input, output }: AssignmentFlags): void {
  if ([system, input, output].every((flag) => flag !== undefined)) return;
  throw new UsageError(
    '--system, --input and --output must be given together, as in: check --system branch-bank --input input.json --output output.json',
  );
}

/**
 * Converts a program's output for an assignment input into a history. Throws UsageError if the system does not support
 * this or a file is missing, and AssignmentInputError if a file cannot be parsed.
 */
export function readAssignmentOutput({
  system: name,
  input,
  output,
  patterns: patternFile,
  ...flags
}: AssignmentFlags): History {
  if (!Object.hasOwn(SYSTEMS, name!)) throw unknownValueError('system', name!, Object.keys(SYSTEMS));
  const system = SYSTEMS[name!]!;
  if (courseOf(system) === undefined) {
    const supported = Object.values(SYSTEMS).filter((one) => courseOf(one) !== undefined);
    const hint = supported.length === 0 ? '' : ` Supported systems: ${supported.map((one) => one.name).join(', ')}.`;
    throw new UsageError(`${name} has no assignment whose output could be checked.${hint}`);
  }
  const settings = parseInputSettings(system, flags);
  const inputText = readTextArgument('--input', input!);
  const patterns = patternFile === undefined ? [] : [readPatternFile(patternFile, system)];
  const outputs = output!.map((file) => readTextArgument('--output', file));
  return convertOutput({ system, inputText, outputs, settings, displayName: output!.join(', ') }, patterns);
}

/** Returns the arguments that check the same output again. */
export function assignmentOutputArgs({ system, input, output, patterns, ...flags }: AssignmentFlags): string[] {
  const patternArgs = patterns === undefined ? [] : ['--patterns', patterns];
  return [
    '--system',
    system!,
    '--input',
    input!,
    ...formatInputSettings(flags),
    ...patternArgs,
    '--output',
    ...output!,
  ];
}
