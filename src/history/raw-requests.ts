/**
 * A `raw` step sends a body that no operation has built. If the body is a valid request of an operation, it is recorded as that
 * operation, with an unknown outcome unless it gets a definite error. Any other body is recorded as the operation `raw`. No checker
 * knows what such a request does, so it leaves the run's results unexplained unless it is rejected or only reads.
 */

/** The name of the operation for a body that is no valid request. */
export const RAW_OPERATION = 'raw';

/** The field of the invocation that holds the body of a `raw` step. */
export const RAW_BODY_FIELD = 'rawRequest';

/** Whether a request is one of the harness's own reads, which change nothing. */
export function isHarnessRead({ type }: { type?: unknown }): boolean {
  return type === 'dump' || type === 'outcome';
}
