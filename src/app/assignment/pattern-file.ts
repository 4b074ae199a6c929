import { compilePatternFiles } from '../../engine/run/program/output-history.js';
import { readSourceFile } from '../../engine/scenario/source-file.js';
import { type AssignmentFile, AssignmentInputError, OutputPatternError } from '../../systems/api/assignment.js';
import type { System } from '../../systems/api/system.js';
import { UsageError } from '../usage-error.js';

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
