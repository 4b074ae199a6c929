import { UsageError, unknownNameError } from '../../app/usage-error.js';
import type { History } from '../../history/history.js';
import { setImportWarnings } from '../../history/import/warnings.js';
import { HistoryError } from '../../history/io/errors.js';
import { parseHistory } from '../../history/io/read.js';
import { stripLogPrefixes } from '../../support/plain-text.js';
import { SYSTEMS } from '../../systems/registry.js';
import { readTextArgument } from './read-text.js';

export interface AssignmentFlags {
  system?: string;
  input?: string;
  output?: readonly string[];
}

/** Whether a user means the output of a program of their own. Throws UsageError where only half of it is said. */
export function wantsAssignmentOutput({ system, input, output }: AssignmentFlags): boolean {
  const flagCount = [system, input, output].filter((option) => option !== undefined).length;
  if (flagCount === 0) return false;
  if (flagCount === 3) return true;
  throw new UsageError(
    '--system, --input and --output go together: check --system branch-bank --input input.json --output output.json',
  );
}

/**
 * What somebody's own program printed for an original input, as a history. Throws UsageError where there is nothing of
 * the kind, InputError where a file is not what it should be.
 */
export function readAssignmentOutput({ system: name, input, output }: AssignmentFlags): History {
  if (!Object.hasOwn(SYSTEMS, name!)) throw unknownNameError('system', name!, Object.keys(SYSTEMS));
  const { readOutput } = SYSTEMS[name!]!;
  if (readOutput === undefined) {
    const supported = Object.values(SYSTEMS).filter((system) => system.readOutput !== undefined);
    const hint =
      supported.length === 0 ? '' : ` It can be read for ${supported.map((system) => system.name).join(', ')}.`;
    throw new UsageError(
      `the output of programs for ${name} cannot be read: it does not show enough to be judged.${hint}`,
    );
  }
  const warnings: string[] = [];
  const inputText = readTextArgument('--input', input!);
  const outputTexts = output!.map((file) => {
    const { text, ...rest } = readTextArgument('--output', file);
    const stripped = stripLogPrefixes(text);
    if (stripped !== text) warnings.push(`left out the times and levels in front of the lines of ${file}`);
    return { ...rest, text: stripped };
  });
  const lines = readOutput(inputText, outputTexts, (text) => warnings.push(text));
  const displayName = output!.join(', ');
  try {
    const history = parseHistory(Buffer.from(`${lines.join('\n')}\n`), displayName);
    setImportWarnings(history, warnings);
    return history;
  } catch (error) {
    // Those lines are ours, whatever the files held.
    if (error instanceof HistoryError)
      throw new Error(`the history made of ${displayName} cannot be read: ${error.message}`);
    throw error;
  }
}

/** The words that ask for the same again. */
export function assignmentOutputArgs({ system, input, output }: AssignmentFlags): string[] {
  return ['--system', system!, '--input', input!, '--output', ...output!];
}
