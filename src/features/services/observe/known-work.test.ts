import type { WireStep } from '../model/wire-steps.js';
import { createKnownWork } from './known-work.js';
import type { TracedScript } from './read-trace.js';

const LATE_MS = 2000;

const stepAt = (lagMs: number, message: string) =>
  ({ lagMs, exchange: { from: 'n1', to: 'db1', message } }) as WireStep;
const scriptOf = (...steps: WireStep[]) => ({ steps }) as TracedScript;

const ORDER = stepAt(1, 'INSERT orders');
const MAIL = stepAt(9000, 'INSERT mails');
const HOURLY = stepAt(30_000, 'DELETE sessions');

test('a late step is kept only if a repeated script shows it again', async () => {
  const repeat = async () => scriptOf(ORDER, stepAt(4000, 'INSERT mails'));
  const { steps } = await createKnownWork().omitRareWork(scriptOf(ORDER, MAIL, HOURLY), LATE_MS, repeat);
  expect(steps).toEqual([ORDER, MAIL]);
});

test('a script is repeated only for a new kind of late step', async () => {
  const { omitRareWork } = createKnownWork();
  let repetitions = 0;
  async function repeat() {
    repetitions++;
    return scriptOf(ORDER, MAIL);
  }
  for (const steps of [[ORDER], [ORDER, MAIL], [ORDER, MAIL]]) await omitRareWork(scriptOf(...steps), LATE_MS, repeat);
  expect(repetitions).toBe(1);
});
