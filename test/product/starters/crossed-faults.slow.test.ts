/** Bugs of the TypeScript starter of paxos-bank that only an edge case together with a fault shows. */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

const top = mkdtempSync(join(tmpdir(), 'touchstone-crossed-'));
afterAll(() => rmSync(top, { recursive: true }));
mkdirSync(join(top, 'node_modules'));
symlinkSync(PACKAGE_ROOT, join(top, 'node_modules/touchstone'));

function testWithBug(file: string, old: string, replacement: string, args: string[]) {
  for (const folder of ['internal/typescript', 'paxos-bank/typescript'])
    cpSync(join(PACKAGE_ROOT, 'examples', folder), join(top, folder), { recursive: true });
  const source = readFileSync(join(top, file), 'utf8');
  expect(source).toContain(old);
  writeFileSync(join(top, file), source.replace(old, replacement));
  const node = ['--node', 'node paxos-bank/typescript/node.mts', '--sim', '--no-shrink'];
  const main = join(PACKAGE_ROOT, 'dist/src/cli/main.js');
  const { status, stdout } = spawnSync(process.execPath, [main, ...args, ...node], { cwd: top, encoding: 'utf8' });
  return { status, stdout };
}

const LOG = 'internal/typescript/log.mts';
const failsWith = (rule: RegExp) => ({ status: 1, stdout: expect.stringMatching(rule) });

test('a log that counts characters in place of bytes', () => {
  const args = ['conform', 'paxos-bank', '--only', 'reference-edge-odd-ids-restarts'];
  expect(testWithBug(LOG, 'Buffer.byteLength(line)', 'line.length', args)).toEqual(failsWith(/durability\/lost/));
});

test('a log that does not sync what it has recovered', () => {
  const args = ['conform', 'paxos-bank', '--only', 'sync-recovered'];
  const result = testWithBug(LOG, 'synced them.\n    hasUnsyncedWrites = true;', '', args);
  expect(result).toEqual(failsWith(/durability\/unsafe/));
});

test('a prepared participant that aborts after 40 retries, within the seeds of conform', () => {
  const vote = ['!accounts.has(from)) sendVote', '!accounts.has(from) && attempt <= 40) sendVote'] as const;
  const result = testWithBug('paxos-bank/typescript/node.mts', ...vote, [
    'explore',
    'paxos-bank',
    '--first-seed',
    '1',
    '--seeds',
    '52',
  ]);
  expect(result).toEqual(failsWith(/atomic-commit\//));
});
