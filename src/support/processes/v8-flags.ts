import { setFlagsFromString } from 'node:v8';

/**
 * A simulation spreads its work over hundreds of functions, so inlining is limited and loops are not peeled: both cost more time in the
 * compiler than they save. Events and bodies come in more than the four shapes that V8 caches per property access. Pretenuring is off,
 * because objects allocated directly in the old generation would keep half a run alive.
 */
const COMMON_FLAGS = [
  '--no-allocation-site-pretenuring',
  '--max-inlined-bytecode-size-cumulative=200',
  '--no-turbo-loop-peeling',
  '--max-valid-polymorphic-map-count=12',
];

/**
 * V8 flags for a process that simulates many runs in a row. All objects of one run are garbage when the next starts, so with a young
 * generation that fits several runs, little is ever copied. There is one process per core, so the garbage collector uses a single thread.
 */
export const SIMULATION_V8_FLAGS = [
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--single-threaded-gc',
  ...COMMON_FLAGS,
];

/**
 * Prepares a running process for a long suite. Its young generation can no longer be resized, so the old one grows in larger steps
 * instead. The process then stores no bytecode, which makes this a loss for a short command.
 */
export function tuneForLongSuite(): void {
  for (const flag of [...COMMON_FLAGS, '--heap-growing-percent=300', '--no-parallel-scavenge'])
    setFlagsFromString(flag);
}

/** The flags without which Node.js cannot load the simulator's link for Node.js programs. */
export const NODE_LINK_FLAGS = ['--experimental-vm-modules', '--experimental-import-meta-resolve'];
