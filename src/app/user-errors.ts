import { CheckerError } from '../../checkers/core/checker.js';
import { SystemFileError } from '../clients/system-file-error.js';
import { FaultError } from '../faults/fault.js';
import { HistoryError } from '../history/io/errors.js';
import { NotSimulableError } from '../hosts/sim/not-simulable-error.js';
import { RunEndedError, StepError } from '../run/live/errors.js';
import { ScenarioError } from '../scenario/scenario-error.js';
import { redactUrls } from '../support/redact.js';
import { AssignmentInputError } from '../system-api/assignment.js';
import { ConfigError } from '../system-api/system.js';
import { UsageError } from './usage-error.js';
import { fileSystemErrorMessage } from './write-errors.js';

/** Errors caused by the user's input. Their messages explain how to fix them. */
const USER_ERRORS = [
  UsageError,
  NotSimulableError,
  CheckerError,
  ScenarioError,
  HistoryError,
  ConfigError,
  SystemFileError,
  FaultError,
  AssignmentInputError,
  StepError,
  RunEndedError,
];

/**
 * Returns the message for an error in the user's input or environment, or undefined for a bug in Touchstone. Messages
 * quote arguments, and a misplaced argument can be a broker's URL, so logins are masked.
 */
export function userErrorMessage(error: unknown): string | undefined {
  const message = USER_ERRORS.some((kind) => error instanceof kind)
    ? (error as Error).message
    : fileSystemErrorMessage(error);
  return message === undefined ? undefined : redactUrls(message);
}
