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

let observer: ActivityObserver | undefined;

export function observeActivities(given: ActivityObserver | undefined): void {
  observer = given;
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
