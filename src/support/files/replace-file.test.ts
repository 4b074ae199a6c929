import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openReplacement, replaceFile } from './replace-file.js';

const root = fs.mkdtempSync(join(tmpdir(), 'replace-'));
afterAll(() => fs.rmSync(root, { recursive: true }));

function createOldFile() {
  const folder = fs.mkdtempSync(join(root, 'case-'));
  const file = join(folder, 'file');
  fs.writeFileSync(file, 'old');
  return { folder, file, read: () => fs.readFileSync(file, 'utf8') };
}

test('a write that does not finish leaves the old file and nothing else', () => {
  const { folder, file, read } = createOldFile();
  const replacement = openReplacement(file);
  replacement.write('half of');
  expect(read()).toBe('old');
  replacement.discard();
  expect([read(), fs.readdirSync(folder)]).toEqual(['old', ['file']]);
});

test('a file keeps its mode, unless one is given', () => {
  const { folder, file, read } = createOldFile();
  fs.chmodSync(file, 0o664);
  replaceFile(file, 'new');
  expect([read(), fs.statSync(file).mode & 0o777, fs.readdirSync(folder)]).toEqual(['new', 0o664, ['file']]);
  replaceFile(file, 'private', { mode: 0o600 });
  expect(fs.statSync(file).mode & 0o777).toBe(0o600);
});

test.each(['file', 'missing'])('a link to "%s" stays a link', (target) => {
  const { folder } = createOldFile();
  const link = join(folder, 'link');
  fs.symlinkSync(target, link);
  replaceFile(link, 'new');
  expect([fs.readlinkSync(link), fs.readFileSync(join(folder, target), 'utf8')]).toEqual([target, 'new']);
});

test('a descriptor is appended to, also through a link', () => {
  const { folder, file, read } = createOldFile();
  const fd = fs.openSync(file, 'a');
  fs.symlinkSync(`/dev/fd/${fd}`, join(folder, 'link'));
  for (const path of [`/dev/fd/${fd}`, join(folder, 'link')]) replaceFile(path, '+');
  fs.closeSync(fd);
  expect(read()).toBe('old++');
});

test('a file in a read-only folder is overwritten', () => {
  const { folder, file, read } = createOldFile();
  fs.chmodSync(folder, 0o500);
  for (const text of ['longer', 'a']) {
    replaceFile(file, text);
    expect(read()).toBe(text);
  }
  fs.chmodSync(folder, 0o700);
});

test('a new file replaces none, and the error names it', () => {
  const { folder, file, read } = createOldFile();
  expect(() => replaceFile(file, 'new', { isNew: true })).toThrow(
    expect.objectContaining({ code: 'EEXIST', path: file }),
  );
  expect([read(), fs.readdirSync(folder)]).toEqual(['old', ['file']]);
});
