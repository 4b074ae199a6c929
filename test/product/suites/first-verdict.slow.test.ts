/** Small systems without scenario files must get their deserved verdict from the scenarios that `conform` derives. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { useSharedWorkers } from '../../support/shared-workers.js';

useSharedWorkers();
const out = mkdtempSync(join(tmpdir(), 'touchstone-suites-'));
afterAll(() => rmSync(out, { recursive: true }));

const pathOf = (file: string) => join(PACKAGE_ROOT, 'test/product/suites/testdata', file);
const run = (...args: string[]) => runCli([...args, '--out', out]);

/** `system` is a folder with a `system.yaml`, or a file in one. Returns the report on one line. */
async function conform(system: string, ...flags: string[]) {
  const file = pathOf(system.includes('/') ? system : `${system}/system.yaml`);
  const { code, out: report } = await run('conform', file, '--jobs', '1', '--fail-fast', ...flags);
  return { code, report: report.replace(/\s+/g, ' ') };
}

const SIMULATED = ['--sim', '--no-shrink', '--seeds', '1'];
const only = (...names: string[]) => names.flatMap((name) => ['--only', `reference-edge-${name}`]);
const exiting = (code: number, text = '') => ({ code, report: expect.stringContaining(text) });

describe('a correct system passes', () => {
  test.each([
    ['its clients stay with one node', 'stamp-cards'],
    ['its own scenario only reads', 'visits'],
  ])('all scenarios if %s', async (_, system) => {
    // With `--first`, no search follows.
    expect(await conform(system, ...SIMULATED, '--first', '99')).toEqual(exiting(0, 'PASS'));
  });

  test.each([
    ['its amounts are far above the default ones', 'rents', only('lost-replies', 'second-init')],
    ['it checks only serializability', 'cells', only('unknown-fields', 'large-numbers', 'second-init')],
    ['it compares the final reads of a set', 'guest-lists', only('partitions')],
    [
      'a transaction takes several requests',
      'interactive-transactions/system.mjs',
      only('unknown-fields', 'second-init', 'large-numbers'),
    ],
    ['it has no leader for ten seconds', 'late-leader', only('large-numbers', 'partitions')],
    ['it has no transfer', 'wallet', only('invalid-moves')],
    ['it rejects a request with or without an unknown field', 'warehouse', only('unknown-fields')],
  ])('its edge scenarios if %s', async (_, system, flags) => {
    const { code, report } = await conform(system, ...SIMULATED, ...flags);
    expect({ code, report }).toEqual(exiting(0, `${flags.length / 2} passed`));
  });

  test('if it takes a minute to start', async () => {
    const result = await conform('notice-board', ...SIMULATED, '--first', '2', '--config', 'warmingMs=60000');
    expect(result).toEqual(exiting(0, '2 passed'));
  });

  test('in real time if it starts slowly', async () => {
    expect(await conform('late-leader', ...only('large-numbers'), '--config', 'ms=2500')).toEqual(
      exiting(0, '1 passed'),
    );
  });

  test('if no comparison succeeds in one scenario, which is then named as not tested', async () => {
    const result = await conform('thermostat', ...SIMULATED, '--first', '2', '--verbose');
    expect(result).toEqual(exiting(0, 'unlike other scenarios: reference-edge-lost-replies'));
  });

  test('a search whose run is too hard for a check', async () => {
    const flags = [...SIMULATED, '--jobs', '1', '--first-seed', '96'];
    const { code, out: report } = await run('explore', pathOf('canteen/system.yaml'), ...flags);
    expect({ code, report }).toEqual(exiting(0, 'pass on 1 of 1 seed'));
    expect(report).toContain('1 of 1 run had less load');
  });

  test('a scenario with a long quiet time', async () => {
    expect((await run('run', pathOf('turnstiles/late-reply.yaml'), '--sim', '--seed', '1')).code).toBe(0);
  });
});

describe('a broken system does not pass', () => {
  test('if it books a retry again', async () => {
    const result = await conform('double-booking', ...SIMULATED, ...only('late-retries'));
    expect(result).toEqual(exiting(1, 'money-conservation/'));
  });

  test('if its counter has 32 bits', async () => {
    const result = await conform('visits', ...SIMULATED, ...only('large-numbers'), '--config', 'bits=32');
    expect(result).toEqual(exiting(1, 'counter/'));
  });

  test.each([
    ['the simulator', SIMULATED],
    ['real time', []],
  ])('in %s if it has a split brain', async (_, flags) => {
    expect(await conform('split-brain', ...flags, ...only('partitions'))).toEqual(exiting(1, 'linearizability/'));
  });

  test('if it never serves, and only one scenario waits for it', async () => {
    const { code, report } = await conform('notice-board', ...SIMULATED, '--config', 'warmingMs=100000000');
    expect(code).not.toBe(0);
    expect(report).toContain('Ran 1 of 7 scenarios');
  });
});
