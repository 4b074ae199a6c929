import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PASSED_WITH_RESTORES, SHELF, useServices } from '../../../support/examples/compared-services.js';

const { out, testWith, conform } = useServices('real time');
afterAll(() => delete process.env.STARTS_FILE);

testWith(SHELF)('with one job, the member starts once for every pair, state and lost reply', async () => {
  const starts = (process.env.STARTS_FILE = join(out, 'starts'));
  expect(await conform(SHELF, '--jobs', '1')).toEqual([0, expect.stringMatching(PASSED_WITH_RESTORES)]);
  expect(readFileSync(starts, 'utf8')).toBe('start\n');
});
