/** The library's entry points, as listed under `exports` in package.json. */
export const LIBRARY_ENTRIES = ['src/api/exports.ts', 'src/api/jest.ts'];

/** All entry points: the library, and every file that is started as a process or worker thread. */
export const BUNDLE_ENTRIES = [
  ...LIBRARY_ENTRIES,
  'src/cli/main.ts',
  'src/cli/progress/ticker-worker.ts',
  'src/app/run/run-worker.ts',
  'src/app/distributed/conformance/record-worker.ts',
  'src/engine/explore/shrink/confirm-worker.ts',
  'src/engine/explore/variants/worker.ts',
  'src/engine/explore/worker.ts',
  'src/engine/run/child.ts',
  'src/support/typescript/compiler-main.ts',
  'src/runtime/members/adapter/adapter-main.ts',
  'src/runtime/hosts/sim/lockstep/monitor-worker.ts',
  'src/runtime/nats/embedded-broker/worker.ts',
  'src/engine/run/live/check-worker.ts',
];
