import { addEventHandler } from 'jest-circus';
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
