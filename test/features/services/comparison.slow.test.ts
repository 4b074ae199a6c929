import { appendFileSync, cpSync, mkdtempSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  BIKES,
  MEMORY_WALLET,
  PASSED_WITH_RESTORES,
  payFrom,
  useServices,
  WALLET,
} from '../../support/examples/compared-services.js';

// Each bug needs one mechanism of the comparison, so its test fails if that mechanism does nothing.

describe.each(['simulated', 'real time'] as const)('%s', (host) => {
  const { testCases, testWith, runOnWallet } = useServices(host);

  testCases([
    [WALLET, 'mode=atomic', 'compare', 0, PASSED_WITH_RESTORES],
    [WALLET, 'mode=lost-update', 'pay + pay', 1, /no-serial-order.*\(at once\).*is 5 instead of 10/],
    [WALLET, 'mode=two-writes', 'pay + fault', 1, /not-atomic.*crash after INCRBY total.*receipts lacks a row/],
    [WALLET, 'mode=retries', 'pay + fault', 1, /not-atomic.*lost reply to INCRBY total.*is 10 instead of/],
    [WALLET, 'mode=locking-adapter', 'pay + pay', 3, /"pay \+ pay" was not tested for races/],
  ]);

  testWith(WALLET)('a hold alone shows a lost update, with its statements', async () => {
    const trials = { races: [[payFrom('c1'), payFrom('c2')]], wait: '100ms', first: 'pay held at SET total' };
    expect(await runOnWallet('split-update', { trials, limits: { patience: '1s' } })).toEqual([
      1,
      expect.stringMatching(/^FAIL.*\(pay held at SET total\).*is 5 instead of 10.*GET total/),
    ]);
  });
});

describe('other state', () => {
  useServices('simulated').testCases([
    [MEMORY_WALLET, 'mode=memory', 'pay + pay', 0, /passed.*a timer begins more than 10 s/],
    [MEMORY_WALLET, 'mode=memory-race', 'pay + pay', 1, /is 5 instead of 10/],
    [WALLET, 'mode=idle-adapter', 'pay + pay', 3, /changed nothing/],
    [BIKES, 'bug=no-outbox', 'rent + fault', 1, /^(?!.*fresh members).*crash after COMMIT.*RENTALS lacks a row/],
  ]);
});

describe('with rules', () => {
  const { out, testWith, conform } = useServices('simulated');

  testWith(WALLET)('an adapter that prevents every race is reported, and an ordinary one is not', async () => {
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
  });
});
