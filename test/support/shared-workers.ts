import { withSharedWorkers } from '../../src/run/worker-pool.js';
import { withCommandCache } from '../../src/support/files/command-cache.js';

/**
 * Lets the tests of a file pass their worker processes on to each other. A worker keeps the programs that it has loaded, so these
 * tests must not edit a program that has run.
 */
export function useSharedWorkers(): void {
  const end = Promise.withResolvers<void>();
  let scope: Promise<void>;
  beforeAll(() => {
    // A worker serves only the command whose cache it was given.
    scope = withCommandCache(() => withSharedWorkers(() => end.promise));
  });
  afterAll(() => {
    end.resolve();
    return scope;
  });
}
