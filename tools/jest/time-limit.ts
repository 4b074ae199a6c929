import { addEventHandler } from 'jest-circus';

/** Catches hanging tests. It is generous because real processes are slow on a busy machine. */
const LIMIT_MS = 600_000;

type Work = (this: unknown) => unknown;

// jest-light-runner has no timeouts of its own.
addEventHandler((event, { currentDescribeBlock: { children, hooks } }) => {
  const added = event.name === 'add_test' ? children.at(-1) : event.name === 'add_hook' ? hooks.at(-1) : undefined;
  if (added !== undefined && 'fn' in added) added.fn = limited(added.fn as Work);
});

function limited(work: Work): () => Promise<unknown> {
  return async () => {
    let timer: NodeJS.Timeout | undefined;
    const limit = new Promise((_, reject) => {
      timer = setTimeout(() => reject(new Error(`the test timed out after ${LIMIT_MS / 1000} s`)), LIMIT_MS);
    });
    try {
      return await Promise.race([work.call(undefined), limit]);
    } finally {
      clearTimeout(timer);
    }
  };
}

// Make stack traces point to the TypeScript sources.
process.setSourceMapsEnabled(true);
