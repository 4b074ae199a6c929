/**
 * The base class of the errors that the user's input causes, as opposed to bugs in Touchstone. The message states what
 * is wrong and how to fix it, so it is printed without a stack trace.
 */
export class UserError extends Error {}
