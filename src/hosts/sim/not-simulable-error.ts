import { UserError } from '../../support/user-error.js';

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

/** A program has no link, or exceeds what its language's link can do. The native simulator may be able to run it. */
export class LinkLimitError extends NotSimulableError {
  constructor(
    message: string,
    /** A clause, such as "it starts a thread at node.py:4". */
    readonly reason: string,
    readonly subject = 'the node',
  ) {
    super(message);
  }
}
