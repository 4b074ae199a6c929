import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openSystemFile } from '../../../src/engine/run/open-system.js';
import { discardPooledProcesses } from '../../../src/runtime/hosts/sim/lockstep/pool.js';
import { findMissingServer } from '../../../src/runtime/members/requirements.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';
import { sample } from '../../support/sample.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/contracts/native-simulator/testdata/compare');
const [WALLET, MEMORY, BIKES] = ['wallet/system', 'wallet/memory', 'bikes/system'].map((name) =>
  join(TESTDATA, `${name}.yaml`),
);
const testWith = (system: string) =>
  testUnlessMissing(probeNativeLink(), findMissingServer(openSystemFile(system).cluster!));

const out = mkdtempSync(join(tmpdir(), 'comparison-'));
afterAll(discardPooledProcesses);
afterAll(() => rmSync(out, { recursive: true, force: true }));

async function conform(system: string, only: string, ...flags: string[]) {
  const result = await runCli(['conform', system, '--sim', '--jobs', '1', '--out', out, '--only', only, ...flags]);
  return { code: result.code, text: result.out.replace(/\s+/g, ' ') };
}

const CASES: [system: string, setting: string, only: string, code: number, text: RegExp][] = [
  [BIKES, 'bug=no-outbox', 'rent + fault', 1, /crash after COMMIT.*RENTALS lacks a row/],
  [WALLET, 'mode=idle-adapter', 'pay + pay', 3, /changed nothing/],
  [MEMORY, 'mode=memory', 'pay + pay', 0, /passed.*a timer begins more than 10 s/],
  [MEMORY, 'mode=memory-race', 'pay + pay', 1, /is 5 instead of 10/],
  [WALLET, 'mode=dead', 'compare', 3, /timed out/],
  [WALLET, 'mode=wrong-password', 'compare', 3, /WRONGPASS/],
  [WALLET, 'mode=cached', 'compare', 0, /each trial got fresh members/],
  [WALLET, 'mode=watchful', 'pay + pay', 0, /passed/],
  [WALLET, 'mode=stays-broken', 'pay + fault', 3, /did not recover from a lost reply/],
  [WALLET, 'mode=registers', 'pay + fault', 0, /starts/],
  [WALLET, 'mode=resets', 'pay + fault', 1, /is 0 instead of 5/],
  [WALLET, 'mode=exits', 'pay + fault', 1, /protocol\/died/],
  [WALLET, 'mode=timer', 'pay + pay', 0, /passed/],
  [WALLET, 'mode=timer', 'pay + fault', 1, /crash at the reply to POST \/pay/],
  [WALLET, 'mode=pops-job', 'pay + fault', 1, /total lacks a row/],
  [BIKES, 'bug=none', 'compare', 0, /All scenarios passed/],
  [BIKES, 'bug=lost-update', 'rent + top-up', 1, /riders.credit/],
  [BIKES, 'bug=double-rent', 'rent + rent', 1, /rentals has an extra row/],
  [BIKES, 'bug=no-transaction', 'rent + fault', 1, /not-atomic.*crash after/],
  [BIKES, 'bug=ignores-key', 'top-up + fault', 1, /lost reply to POST \/top-up.*riders.credit/],
];

for (const [system, setting, only, code, text] of sample(CASES.slice(0, 3), CASES))
  testWith(system)(`exits with ${code} for ${setting} in "${only}"`, async () => {
    expect(await conform(system, only, '--config', setting)).toEqual({ code, text: expect.stringMatching(text) });
  });

sample(test.skip, testWith(WALLET))('a kept finding fails until a fix, which may change the statements', async () => {
  const kept = join(out, 'kept');
  await conform(WALLET, 'pay + pay', '--config', 'mode=lost-update', '--save-failures', kept);
  const run = async (...flags: string[]) => (await runCli(['run', kept, '--out', out, ...flags])).code;
  expect([await run(), await run('--config', 'mode=atomic')]).toEqual([1, 0]);
});

const TEMPLATE_BUGS = Object.entries({
  'no bug': /All scenarios passed/,
  SKIP_ROW_LOCK: /no-serial-order/,
  IGNORE_IDEMPOTENCY_KEY: /not-atomic.*lost reply/,
  SKIP_CONFIRMATION: /not-atomic.*shipments lacks a row/,
});

for (const [bug, text] of sample([], TEMPLATE_BUGS))
  testWith(BIKES)(`the template http-service needs no rules for ${bug}`, async () => {
    const folder = mkdtempSync(join(out, 'shop-'));
    cpSync(join(PACKAGE_ROOT, 'examples/templates/http-service'), folder, { recursive: true });
    symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
    const switches = join(folder, 'src/bugs.ts');
    writeFileSync(switches, readFileSync(switches, 'utf8').replace(`${bug} = false`, `${bug} = true`));
    const code = bug === 'no bug' ? 0 : 1;
    expect(await conform(join(folder, 'system.yaml'), 'compare')).toEqual({ code, text: expect.stringMatching(text) });
  });
