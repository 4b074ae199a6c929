/** A Node.js program offers its state to reports by adding a listener of this name to `process`. The link calls it for its result. */
export const STATE_EVENT = 'touchstone:state';
