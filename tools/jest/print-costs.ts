import { readFileSync } from 'node:fs';
import { formatCosts } from './costs.js';

/** Prints the CPU times that the tests have recorded in the file TOUCHSTONE_TEST_COSTS. */
const lines = readFileSync(process.env.TOUCHSTONE_TEST_COSTS!, 'utf8').trim().split('\n');
process.stdout.write(formatCosts(lines.map((line) => JSON.parse(line))));
