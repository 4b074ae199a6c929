import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findCachedFolder } from './cache.js';

const root = mkdtempSync(join(tmpdir(), 'native-cache-'));
process.env.XDG_CACHE_HOME = root;
afterAll(() => rmSync(root, { recursive: true, force: true }));

test('pruning keeps the folders that were used last, and those of other kinds', () => {
  const folders = ['link', 'code', 'code', 'code'].map((kind, key) => findCachedFolder(kind, key, () => {}));
  for (const [time, folder] of folders.entries()) utimesSync(folder, time, time);
  findCachedFolder('code', 1, () => {});
  findCachedFolder('code', 'new', () => {}, 3);
  expect(folders.map(existsSync)).toEqual([true, true, false, true]);
});

const forEachFile = (folder: string, change: (path: string) => void) =>
  readdirSync(folder).forEach((name) => void change(join(folder, name)));

test.each<[string, number, (folder: string) => void]>([
  ['nothing has changed', 1, () => {}],
  ['a file was added', 1, (folder) => writeFileSync(join(folder, 'other'), '')],
  ['a file is missing', 2, (folder) => rmSync(join(folder, 'program'))],
  ['a file has other bytes', 2, (folder) => writeFileSync(join(folder, 'program'), 'CODE')],
  ['a file is no longer executable', 2, (folder) => chmodSync(join(folder, 'program'), 0o600)],
  ['all files are empty', 2, (folder) => forEachFile(folder, (path) => writeFileSync(path, ''))],
  ['all files are missing', 2, (folder) => forEachFile(folder, rmSync)],
])('if %s, a folder is filled %i times', (name, expectedFills, damage) => {
  let fills = 0;
  const find = () =>
    findCachedFolder('damaged', name, (folder) => {
      fills++;
      writeFileSync(join(folder, 'program'), 'code', { mode: 0o700 });
    });
  damage(find());
  expect([readFileSync(join(find(), 'program'), 'utf8'), find() && fills]).toEqual(['code', expectedFills]);
});
