import { UserError } from '../user-error.js';

/** A function in a user's system file threw, or returned an invalid value. The message names the file. */
export class SystemFileError extends UserError {
  constructor(message: string) {
    super(message);
    this.name = 'SystemFileError';
  }
}
