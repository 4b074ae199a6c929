import { CommandError, EXIT } from '../../../app/exit-code.js';

/**
 * `setup` needs a change by the user, `unavailable` may pass by itself, `lost` means that a job's stream is gone, and
 * `full` that the server, the account or a stream has reached its storage limit.
 */
type QueueErrorKind = 'setup' | 'unavailable' | 'lost' | 'full';

/** A problem with the NATS server. */
export class QueueError extends CommandError {
  readonly kind: QueueErrorKind;
  /** For a request that failed: what it could not do and why, as a clause that follows "cannot". */
  readonly failure: string | undefined;

  constructor(kind: QueueErrorKind, message: string, failure?: string) {
    super(message, kind === 'setup' ? EXIT.badInput : EXIT.broken);
    this.name = 'QueueError';
    this.kind = kind;
    this.failure = failure;
  }
}
