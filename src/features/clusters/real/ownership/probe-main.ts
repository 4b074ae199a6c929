/** Runs `probeServer` inside the members' network. It reads a ProbeTarget and prints the ServerEnd, each as a line of JSON. */

import { createInterface } from 'node:readline';
import { probeServer } from '../../stores/server-probe.js';

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
void lines.next().then(({ value }) =>
  probeServer(JSON.parse(value!), (end) => {
    process.stdout.write(`${JSON.stringify(end ?? null)}\n`);
    // The session stays open until the input ends.
    return lines.next();
  }),
);
