/**
 * Lets code at any depth say why it is about to block its thread, as for a build or a long simulation. The entry point of the
 * process decides who hears of it. Nothing flows back, so an observer cannot change the work.
 */

/** The two parts of a progress line. */
export interface Activity {
  label: string;
  text: string;
}

/** Returns the function to call when the activity has ended. */
export type ActivityObserver = (activity: Activity) => () => void;

/** Receives the calls of `setActivityDetail`. */
export type DetailObserver = (detail: string | undefined, worker?: object) => void;

let observer: ActivityObserver | undefined;
let detailObserver: DetailObserver | undefined;

export function observeActivities(given: ActivityObserver | undefined, onDetail?: DetailObserver): void {
  observer = given;
  detailObserver = onDetail;
}

/**
 * Sets or removes a clause on how far the innermost work has got, in this process or in `worker`. It is added to whichever
 * progress line is shown, so that a simulation need not know what it is for.
 */
export function setActivityDetail(detail: string | undefined, worker?: object): void {
  detailObserver?.(detail, worker);
}

/** Returns the function that ends the activity. */
export function beginActivity(activity: Activity): () => void {
  return observer?.(activity) ?? (() => {});
}

/** `work` must be synchronous. */
export function withActivity<Result>(label: string, text: string, work: () => Result): Result {
  const end = beginActivity({ label, text });
  try {
    return work();
  } finally {
    end();
  }
}
