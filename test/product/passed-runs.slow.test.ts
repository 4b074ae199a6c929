/** Which folders of its runs `conform --sim` keeps. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { compiledEntry } from '../../src/support/package-root.js';

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'passed-runs-'));
});
afterEach(() => rmSync(cwd, { recursive: true }));

/** Returns each run's verdict and history. */
function conform(...flags: string[]): { verdict: string; history: string | null }[] {
  const args = [
    'conform',
    'mutex-ledger',
    '--sim',
    '--only',
    'reference-contention',
    '--seeds',
    '2',
    '--jobs',
    '1',
    '--no-shrink',
    '--json',
  ];
  const { stdout } = spawnSync(process.execPath, [compiledEntry('src/cli/main.ts'), ...args, ...flags], {
    cwd,
    encoding: 'utf8',
  });
  return JSON.parse(stdout).runs;
}

const listRuns = () => readdirSync(join(cwd, 'runs')).filter((name) => name.includes('-seed-'));

test('it deletes only the folders that it has created for runs that pass', () => {
  const kept = conform('--out', 'runs');
  const earlier = listRuns();
  expect(earlier).toHaveLength(kept.length);
  const note = join(cwd, dirname(kept[0].history!), 'notes', 'mine.txt');
  mkdirSync(dirname(note));
  writeFileSync(note, '');
  expect(conform('--html', 'report.html')).toMatchObject(kept.map(() => ({ verdict: 'pass', history: null })));
  expect([listRuns(), existsSync(note), existsSync(join(cwd, 'report.html'))]).toEqual([earlier, true, true]);
});

test('it keeps a run that fails', () => {
  const failed = conform('--mutant', 'queue-ignored').filter(({ verdict }) => verdict === 'fail');
  expect(failed.length).toBeGreaterThan(0);
  expect(failed.filter(({ history }) => !existsSync(join(cwd, history!)))).toEqual([]);
});
