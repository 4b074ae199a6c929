import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** The core builds without the folders of the features and the links. */
export const isPresent = (entry: string): boolean => existsSync(join(PACKAGE_ROOT, entry));

/** The library's entry points, as listed under `exports` in package.json. */
export const LIBRARY_ENTRIES = ['src/api/exports.ts', 'src/api/jest.ts'];

/** `touchstone/node`. It has a small bundle of its own, because every start of a user's node loads it. */
export const NODE_ENTRY = 'src/api/node.ts';

export const COMMAND_ENTRY = 'src/cli/main.ts';

/** The bundle loads this file before the library, the command or one of `WORKER_ENTRIES`, except `CHILD_ENTRY`. */
export const FEATURE_LIST = 'src/features/index.ts';

/** The process of a built-in node. It loads the features only if it needs them. */
export const CHILD_ENTRY = 'src/run/child.ts';

/** The processes and threads that need much of the product. */
export const WORKER_ENTRIES = [
  'src/app/run/run-worker.ts',
  'src/features/workers/conformance/record-worker.ts',
  'src/features/search/shrink/confirm-worker.ts',
  'src/features/search/variants/worker.ts',
  'src/features/search/explore/worker.ts',
  CHILD_ENTRY,
  'src/features/courses/live/check-worker.ts',
].filter(isPresent);

/** Those that need little of it. They have their own small bundles, and use no cache, so a simulator can run them. */
export const STANDALONE_ENTRIES = [
  'src/cli/progress/ticker-worker.ts',
  'src/support/typescript/compiler-main.ts',
  'src/features/clusters/adapter/adapter-main.ts',
  'src/features/clusters/real/ownership/probe-main.ts',
  'src/features/simulators/lockstep/monitor-worker.ts',
  'src/nats/embedded-broker/worker.ts',
].filter(isPresent);

export const BUNDLE_ENTRIES = [...LIBRARY_ENTRIES, NODE_ENTRY, COMMAND_ENTRY, ...WORKER_ENTRIES, ...STANDALONE_ENTRIES];
