import { addEventHandler } from 'jest-circus';
import { resetSecrets } from '../../src/support/secrets/redact.js';
import { recordCost } from './costs.js';

function finishFile(): void {
  // Test files share a process, so one file's secrets would be masked in the reports of the next.
  resetSecrets();
  recordCost(expect.getState().testPath!);
}

// This hook follows the file's own, because they end the processes whose CPU time it records.
addEventHandler((_, { rootDescribeBlock: root }) => {
  const hook = { type: 'afterAll', fn: finishFile, parent: root } as (typeof root.hooks)[number];
  root.hooks = [...root.hooks.filter(({ fn }) => fn !== finishFile), hook];
});
