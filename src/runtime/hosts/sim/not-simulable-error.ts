import { UserError } from '../../../support/user-error.js';

/** The scenario, or one of the user's programs, needs a broker and cannot be simulated. */
export class NotSimulableError extends UserError {
  override name = 'NotSimulableError';

  constructor(
    message: string,
    /** False if the program would fail in real time too, so that no message may suggest that. */
    readonly runsInRealTime = true,
  ) {
    super(message);
  }
}
