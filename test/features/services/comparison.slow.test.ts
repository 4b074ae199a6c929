import { appendFileSync, cpSync, mkdtempSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BIKES, MEMORY_WALLET, payFrom, useServices, WALLET } from '../../support/examples/compared-services.js';

// Each case needs one mechanism of the comparison, so its test fails if that mechanism does nothing.

const { out, testCases, testWith, conform, runOnWallet } = useServices('simulated');

testCases([
  [WALLET, 'mode=wears-out', 'pay + pay', 1, /protocol\/died/],
  [WALLET, 'mode=locking-adapter', 'pay + pay', 3, /"pay \+ pay" was not tested for races/],
  [MEMORY_WALLET, 'mode=memory-race', 'pay + pay', 1, /is 5 instead of 10/],
  [BIKES, 'bug=no-outbox', 'rent + fault', 1, /^(?!.*fresh members).*crash after COMMIT.*RENTALS lacks a row/],
]);

testWith(WALLET)('a hold alone shows a lost update, with its statements', async () => {
  const trials = { races: [[payFrom('c1'), payFrom('c2')]], wait: '100ms', first: 'pay held at SET total' };
  expect(await runOnWallet('split-update', { trials, limits: { patience: '1s' } })).toEqual([
    1,
    expect.stringMatching(/^FAIL.*\(pay held at SET total\).*is 5 instead of 10.*GET total/),
  ]);
});

testWith(WALLET)(
  'with rules, an adapter that prevents every race is reported, and an ordinary one is not',
  async () => {
    const folder = mkdtempSync(join(out, 'wallet-'));
    cpSync(dirname(MEMORY_WALLET), folder, { recursive: true });
    appendFileSync(join(folder, 'memory.yaml'), 'checks: [./rules.mjs]\n');
    async function derive(mode: string) {
      const [, text] = await conform(join(folder, 'memory.yaml'), '--first', '1', '--config', `mode=${mode}`);
      return text;
    }
    expect(await derive('locking-adapter')).toContain(
      'Races: the adapter sent the requests of "pay and pay at once" one at a time',
    );
    expect(await derive('memory')).toMatch(/^(?!.*Races:).*1 pass pay alone/);
  },
);
