import { tuneForLongSuite } from '../../src/support/processes/v8-flags.js';

// A worker runs many test files. With V8's defaults, a fifth of its CPU time goes to marking the heap and to inlining.
tuneForLongSuite();

// Make stack traces point to the TypeScript sources.
process.setSourceMapsEnabled(true);
