import { UsageError } from '../../../app/usage-error.js';
import { readSourceFile } from '../../../scenario/source-file.js';
import type { System } from '../../../system/system.js';
import { type AssignmentFile, AssignmentInputError, OutputPatternError } from '../course/assignment.js';
import { compilePatternFiles } from '../program/output-history.js';

/** Reads and validates the file of `--patterns`. Throws UsageError or ScenarioError. */
export function readPatternFile(file: string, system: System): AssignmentFile {
  if (file === '-') throw new UsageError('--patterns needs a file, and cannot read standard input.');
  try {
    const source = { file, text: readSourceFile(file, 'pattern') };
    compilePatternFiles(system, [source]);
    return source;
  } catch (error) {
    if (error instanceof OutputPatternError || error instanceof AssignmentInputError)
      throw new UsageError(error.message);
    throw error;
  }
}
