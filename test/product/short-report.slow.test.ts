/** The reports of `conform` and `run` fit a screen, however large the suite or the run is. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../support/cli/run-cli.js';
import { useSharedWorkers } from '../support/shared-workers.js';

useSharedWorkers();
const folder = mkdtempSync(join(tmpdir(), 'short-report-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function touchstone(...args: string[]) {
  const { code, out, err } = await runCli([...args, '--sim', '--jobs', '1', '--out', join(folder, 'runs')]);
  const text = out + err;
  return { code, text, lines: text.trimEnd().split('\n') };
}

const conform = (...flags: string[]) => touchstone('conform', 'mutex-ledger', '--seeds', '1', ...flags);

test('a pass of all scenarios takes at most 15 lines, and a selection does not look like it', async () => {
  // With `--first`, no search follows.
  const { code, lines } = await conform('--first', '99');
  expect([code, lines[0]]).toEqual([0, expect.stringMatching(/^PASS {2}Ran (\d+) of \1 scenarios .* \1 passed/)]);
  expect(lines.length).toBeLessThanOrEqual(15);
  const part = await conform('--first', '1');
  expect([part.code, part.lines[0]]).toEqual([0, expect.stringMatching(/^PARTIAL {2}Ran 1 of /)]);
}, 120_000);

test('a suite that fails states its bug once in at most 50 lines, and ends with its only command', async () => {
  const { code, text, lines } = await conform('--mutant', 'queue-ignored');
  expect(code).toBe(1);
  expect(text).toMatch(/^FAIL .*^Fix next: mutual-exclusion\/.*^Requirement mutual-exclusion: .*^shrunk .*▶1/ms);
  expect(lines.length).toBeLessThanOrEqual(50);
  expect(text.split(/^Fix next: \S+ (.*)/m.exec(text)![1])).toHaveLength(2);
  expect(lines.filter((line) => line.includes('npx touchstone'))).toEqual([lines.at(-1)]);
  expect((await runCli([...lines.at(-1)!.split(/ +/).slice(3), '--out', folder, '--json'])).out).toContain(
    '"verdict": "fail"',
  );
}, 120_000);

test('after --fail-fast, the scenarios that ran and those that did not add up', async () => {
  const { text } = await conform('--mutant', 'queue-ignored', '--seeds', '5', '--fail-fast', '--no-shrink');
  const counts = /Ran (\d+) of (\d+) .*; (\d+) passed, 1 failed\..* (\d+) scenarios not run because of --fail-fast/;
  const [ran, total, passed, notRun] = counts.exec(text.replace(/\s+/g, ' '))!.slice(1).map(Number);
  expect([ran, total]).toEqual([passed + 1, ran + notRun]);
}, 60_000);

test('a long ledger shows its first and last blocks, and all of them with --verbose', async () => {
  const file = join(folder, 'long.yaml');
  const steps = Array.from({ length: 300 }, (_, i) => ({
    transfer: { from: `n${(i % 2) + 1}`, to: `n${2 - (i % 2)}`, amount: 1 },
  }));
  writeFileSync(file, JSON.stringify({ system: 'mutex-ledger', config: { initialBalance: 1000 }, steps }));
  const listBlocks = ({ lines }: { lines: string[] }) => lines.filter((line) => line.includes(' pays '));
  const [brief, full] = [await touchstone('run', file), await touchstone('run', file, '--verbose')];
  const [some, all] = [brief, full].map(listBlocks);
  expect([brief.code, all.length, some[0], some.at(-1)]).toEqual([0, steps.length, all[0], all.at(-1)]);
  expect(brief.lines.length).toBeLessThanOrEqual(50);
}, 60_000);

test('a run of many scenarios explains three failures, names the others, and only counts the rest', async () => {
  const files = Array.from({ length: 25 }, (_, i) => {
    const file = join(folder, `many-${i}.yaml`);
    const step = { transfer: { from: 'n1', to: 'n2', amount: i < 5 ? 1000 : 1 }, expect: 'ok' };
    writeFileSync(file, JSON.stringify({ system: 'mutex-ledger', steps: [step] }));
    return file;
  });
  const { text, lines } = await touchstone('run', ...files);
  expect([text.match(/^NOT AS EXPECTED/gm)?.length, text.match(/^missed .*many-[34]/gm)?.length]).toEqual([3, 2]);
  expect([text.includes('many-24'), lines.at(-1)]).toEqual([false, '25 runs, 5 not as expected.']);
}, 60_000);
