import {
  type OutputPattern,
  OutputPatternError,
  parseOutputPatterns,
} from '../../banks/common/assignment/output-patterns.js';
import { AssignmentInputError } from '../../systems/api/assignment.js';
import { UsageError } from '../usage-error.js';
import { readTextArgument } from './read-text.js';

/** Reads the file of `--patterns`. Throws UsageError. */
export function readPatternFile(file: string, system: string): { text: string; patterns: OutputPattern[] } {
  if (file === '-') throw new UsageError('--patterns needs a file, and cannot read standard input.');
  try {
    const source = readTextArgument('--patterns', file, 'a pattern file');
    return { text: source.text, patterns: parseOutputPatterns(source, system) };
  } catch (error) {
    if (error instanceof OutputPatternError || error instanceof AssignmentInputError)
      throw new UsageError(error.message);
    throw error;
  }
}
