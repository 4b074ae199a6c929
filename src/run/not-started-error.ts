/** No node could start, because the broker is unavailable or the setup of an outside system failed. */
export class RunNotStartedError extends Error {
  override name = 'RunNotStartedError';
}
