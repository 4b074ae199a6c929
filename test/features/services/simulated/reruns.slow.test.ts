import { QUOTES, useServices } from '../../../support/examples/compared-services.js';

const { testWith, touchstone } = useServices('simulated');

testWith(QUOTES)('conform --last-failed repeats the failed comparison of a service, and is partial', async () => {
  const only = ['--only', 'price + price', '--only', 'quote + quote'];
  const conform = (mode: string, ...flags: string[]) =>
    touchstone('conform', QUOTES, '--jobs', '1', '--config', `mode=${mode}`, ...only, ...flags);
  const [code, text] = await conform('two-races');
  expect([code, text]).toEqual([1, expect.stringMatching(/FAIL .*Ran 2 of .* 1 passed, 1 failed/)]);
  expect(text).toMatch(/Unconfirmed: compare price \+ price: compare\/[\w-]+\. It counts/);
  expect(await conform('correct', '--last-failed')).toEqual([0, expect.stringMatching(/PARTIAL Ran 1 of /)]);
});
