import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PASSED_WITH_RESTORES, SHELF, useServices } from '../../../support/examples/compared-services.js';

const { out, testWith, conform } = useServices('real time');
afterAll(() => delete process.env.STARTS_FILE);

testWith(SHELF)('with one job, the member starts once for a pair, a further state and a lost reply', async () => {
  const starts = (process.env.STARTS_FILE = join(out, 'starts'));
  const [code, text] = await conform(SHELF, '--jobs', '1', '--only', 'lend + stock', '--only', 'rate + fault');
  expect([code, text]).toEqual([0, expect.stringMatching(PASSED_WITH_RESTORES)]);
  expect(text).toMatch(/pass compare lend \+ stock, state 2.*pass compare rate \+ fault/);
  expect(readFileSync(starts, 'utf8')).toBe('start\n');
});
