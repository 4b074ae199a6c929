import 'touchstone/jest';
import { readdirSync } from 'node:fs';
import { explore, run, whyNoSimulator } from 'touchstone';

const obstacle = whyNoSimulator();
const sim = obstacle === undefined;
if (!sim) console.warn(`These tests run in real time and skip the search, so a pass is weaker evidence. ${obstacle}`);

for (const file of readdirSync('failures').filter((name) => name.endsWith('.yaml'))) {
  test(`${file} stays fixed`, async () => {
    // In real time, causal order is assumed.
    expect(await run(`failures/${file}`, sim ? { sim } : { nats: 'embedded', blackBox: true })).toSatisfy();
  });
}

// Fixed seeds give the same result every time. The workflow searches new ones.
(sim ? test : test.skip)('a short search finds no violation', async () => {
  expect(await explore('with-rules.yaml', { sim, seeds: 2, firstSeed: 1, saveFailures: 'failures' })).toSatisfy();
});
