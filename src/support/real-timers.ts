import timers from 'node:timers/promises';

// A caller of the library may replace the members of this module with fake timers, so keep the originals.
export const { setImmediate: yieldToEventLoop, setTimeout: realDelay } = timers;
