/** The server redelivers a task after this long without an acknowledgement or a progress signal. */
export const ACK_WAIT_MS = 8000;
export const PROGRESS_SIGNAL_MS = 2000;

/** A task is given up after this many deliveries. A worker that shuts down returns its tasks, which resets the count. */
export const MAX_DELIVERIES = 6;
/**
 * From this delivery on, a worker runs the task alone. Otherwise a task that kills its worker would use up the deliveries
 * of the tasks that run beside it.
 */
export const FIRST_ISOLATED_DELIVERY = 3;

/** How often coordinators announce their jobs and workers publish their status. */
export const HEARTBEAT_MS = 1000;

/** A job without a coordinator is removed after this long without activity. */
export const JOB_EXPIRY_DAYS = 7;
export const JOB_EXPIRY_MS = JOB_EXPIRY_DAYS * 24 * 3600_000;
