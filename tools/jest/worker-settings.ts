import { setFlagsFromString } from 'node:v8';

// A worker runs many different tests, so much of its CPU time would go to marking a large heap and to the optimizing compiler.
// Escape analysis can take seconds for one function of a property test.
setFlagsFromString('--heap-growing-percent=300');
setFlagsFromString('--max-inlined-bytecode-size-cumulative=200');
setFlagsFromString('--no-turbo-escape');

// Make stack traces point to the TypeScript sources.
process.setSourceMapsEnabled(true);
