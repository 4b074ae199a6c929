/** The library's entry points, as listed under `exports` in package.json. */
export const LIBRARY_ENTRIES = ['src/api/exports.ts', 'src/api/jest.ts'];

/** All entry points: the library, and every file that is started as a process or worker thread. */
export const BUNDLE_ENTRIES = [
  ...LIBRARY_ENTRIES,
  'src/cli/main.ts',
  'src/app/run/run-worker.ts',
  'src/distributed/conformance/record-worker.ts',
  'src/explore/shrink/confirm-worker.ts',
  'src/explore/worker.ts',
  'src/run/child.ts',
  'src/outside/cluster/adapter-main.ts',
  'src/hosts/sim/lockstep/monitor-worker.ts',
  'src/nats/embedded-broker/worker.ts',
  'src/run/live/check-worker.ts',
];
