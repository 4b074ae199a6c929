import { CheckerError } from '../../checkers/core/checker.js';
import { FaultError } from '../faults/fault.js';
import { HistoryError } from '../history/io/errors.js';
import { ScenarioError } from '../scenario/scenario-error.js';
import { AssignmentInputError, ConfigError } from '../systems/system.js';
import { UsageError } from './usage-error.js';
import { fileSystemErrorMessage } from './write-errors.js';

/** Errors that are the user's to mend; their messages say how. */
const USER_ERRORS = [
  UsageError,
  CheckerError,
  ScenarioError,
  HistoryError,
  ConfigError,
  FaultError,
  AssignmentInputError,
];

/** What the user is told of an error that is theirs to mend, or their machine's; undefined: it is ours. */
export function userErrorMessage(error: unknown): string | undefined {
  return USER_ERRORS.some((kind) => error instanceof kind) ? (error as Error).message : fileSystemErrorMessage(error);
}
