import { assertHarmFails } from '../../support/verdicts/harm-fails.js';

/** The campaign `changed-mutants` tries many more cases. */
const SAMPLE_SIZE = 10;

test('a history that check fails never gives exit code 0, unless its scenario expects that', async () => {
  expect(await assertHarmFails(SAMPLE_SIZE, 1)).toBeGreaterThan(SAMPLE_SIZE / 4);
}, 600_000);
