import { addEventHandler } from 'jest-circus';

/** Catches hanging tests. It is generous because real processes are slow on a busy machine. A test's own timeout can raise it. */
const LIMIT_MS = 600_000;

type Work = (this: unknown) => unknown;

// jest-light-runner has no timeouts of its own.
addEventHandler((event, { currentDescribeBlock: { children, hooks } }) => {
  const added = event.name === 'add_test' ? children.at(-1) : event.name === 'add_hook' ? hooks.at(-1) : undefined;
  if (added === undefined || !('fn' in added)) return;
  added.fn = limited(added.fn as Work, Math.max(LIMIT_MS, added.timeout ?? 0));
});

function limited(work: Work, limitMs: number): () => Promise<unknown> {
  return async () => {
    let timer: NodeJS.Timeout | undefined;
    const limit = new Promise((_, reject) => {
      timer = setTimeout(() => reject(new Error(`the test timed out after ${limitMs / 1000} s`)), limitMs);
    });
    try {
      return await Promise.race([work.call(undefined), limit]);
    } finally {
      clearTimeout(timer);
    }
  };
}
