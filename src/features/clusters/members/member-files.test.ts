import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addSecrets } from '../../../support/secrets/redact.js';
import { keepMemberFiles } from './member-files.js';

const folder = mkdtempSync(join(tmpdir(), 'member-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('keeps what fits the limit, lists the rest, and follows no link', () => {
  const dir = join(folder, 'n0');
  const padding = '\0'.repeat(100_000);
  mkdirSync(dir);
  writeFileSync(join(dir, 'server.log'), 'started\n');
  writeFileSync(join(dir, 'table'), 'x'.repeat(50_000));
  writeFileSync(join(dir, 'wal.log'), `a hunter22${padding}`);
  symlinkSync(join(dir, 'server.log'), join(dir, 'file-link'));
  symlinkSync(folder, join(dir, 'folder-link'));
  addSecrets([{ value: 'hunter22' }]);
  keepMemberFiles([{ name: 'n0', dir }], folder, 20_000);

  const read = (path: string) => readFileSync(join(folder, 'members', path), 'utf8');
  expect(readdirSync(join(folder, 'members/n0'))).toEqual(['server.log', 'wal.log']);
  expect(read('n0/wal.log')).toBe(`a ********${padding}`);
  expect(read('omitted.txt')).toBe('n0/table: its 50000 bytes exceed the limit\n');
});
