import { UserError } from '../../../support/user-error.js';

/** The scenario, or one of the user's programs, needs a broker and cannot be simulated. */
export class NotSimulableError extends UserError {
  override name = 'NotSimulableError';
}
