import { appendFileSync } from 'node:fs';
import { addEventHandler } from 'jest-circus';
import { treeCpuSeconds } from '../../bench/tree-cpu.js';
import { resetSecrets } from '../../src/support/redact.js';

function afterEachFile(hook: () => void): void {
  let currentFile: object | undefined;
  addEventHandler((_, { rootDescribeBlock, currentDescribeBlock }) => {
    if (currentFile === rootDescribeBlock || currentDescribeBlock !== rootDescribeBlock) return;
    currentFile = rootDescribeBlock;
    afterAll(hook);
  });
}

// Test files share a process, so one file's secrets would be masked in the reports of the next.
afterEachFile(resetSecrets);

/**
 * If TOUCHSTONE_TEST_CPU_LOG names a file, each test file appends its CPU seconds and its name, for `npm run slices`. Jest's own
 * times depend on the machine's load, and leave out what a file does while it loads.
 */
const log = process.env.TOUCHSTONE_TEST_CPU_LOG;

if (log !== undefined) {
  let before = treeCpuSeconds();
  afterEachFile(() => {
    const now = treeCpuSeconds();
    const name = expect.getState().testPath!.replace(/^.*\/dist\/tests\/(.*)\.js$/, '$1.ts');
    appendFileSync(log, `${(now - before).toFixed(1)} ${name}\n`);
    before = now;
  });
}
