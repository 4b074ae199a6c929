import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';

const testNatively = testUnlessMissing(probeNativeLink());
const folder = mkdtempSync(join(tmpdir(), 'example-programs-'));
cpSync(join(PACKAGE_ROOT, 'examples/programs'), folder, { recursive: true });
skipConfirmations();
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function explore(...args: string[]) {
  const flags = [
    '--sim',
    '--first-seed',
    '1',
    '--seeds',
    '1',
    '--jobs',
    '1',
    '--no-shrink',
    '--out',
    join(folder, 'runs'),
  ];
  const { code, out } = await runCli(['explore', ...args, ...flags]);
  return { code, text: out.replace(/\s+/g, ' ') };
}

const removeCode = (file: string, code: string) => writeFileSync(file, readFileSync(file, 'utf8').replace(code, ''));

testNatively("Lamport's mutual exclusion passes, unless a client ignores the queue", async () => {
  const scenario = join(folder, 'lamport-mutex/scenario.yaml');
  expect(await explore(scenario)).toEqual({ code: 0, text: expect.not.stringContaining('mutual-exclusion') });
  removeCode(join(folder, 'lamport-mutex/client.py'), ' and self.queue[0][1] == self.pid');
  expect(await explore(scenario)).toEqual({
    code: 1,
    text: expect.stringContaining('mutual-exclusion/physical-overlap'),
  });
});

testNatively('a lock whose pattern never matches does not pass', async () => {
  const copy = join(folder, 'mistyped');
  cpSync(join(PACKAGE_ROOT, 'examples/programs/lamport-mutex'), copy, { recursive: true });
  removeCode(join(copy, 'system.yaml'), 'Entering ');
  const { code, out } = await runCli(['run', join(copy, 'scenario.yaml'), '--sim', '--out', join(folder, 'runs')]);
  expect([code, out.replace(/\s+/g, ' ')]).toEqual([
    3,
    expect.stringContaining('no printed line matched members.prints.enter'),
  ]);
});

testNatively('the Chandy-Lamport bank passes, unless it records a channel beyond the marker', async () => {
  const master = join(folder, 'chandy-lamport/master.py');
  const args = [
    'snapshot-bank',
    '--input',
    join(folder, 'chandy-lamport/input.txt'),
    '--program',
    `python3 ${master} {input}`,
  ];
  expect(await explore(...args)).toEqual({ code: 0, text: expect.stringContaining('covered the output of each run') });
  removeCode(master, 'self.recording.discard(sender)');
  expect(await explore(...args)).toEqual({
    code: 1,
    text: expect.stringContaining('snapshot-consistency/script-channel'),
  });
});
