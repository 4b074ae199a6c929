import { UserError } from '../../../support/user-error.js';

/** A live run rejected a step without executing it. The run continues. */
export class StepError extends UserError {
  override name = 'StepError';
}

/** A live run ended before or while it executed a step. */
export class RunEndedError extends UserError {
  override name = 'RunEndedError';

  constructor(reason: string | undefined) {
    super(reason === undefined ? 'the run has ended' : `the run has ended: ${reason}`);
  }
}
