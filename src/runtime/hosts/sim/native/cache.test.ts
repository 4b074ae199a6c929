import { existsSync, mkdtempSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findCachedFolder, pruneCachedFolders } from './cache.js';

const root = mkdtempSync(join(tmpdir(), 'native-cache-'));
process.env.XDG_CACHE_HOME = root;
afterAll(() => rmSync(root, { recursive: true, force: true }));

test('pruning keeps the folders that were used last, and those of other kinds', () => {
  const folders = ['link', 'code', 'code', 'code'].map((kind, key) => findCachedFolder(kind, key, () => {}));
  for (const [time, folder] of folders.entries()) utimesSync(folder, time, time);
  findCachedFolder('code', 1, () => {});
  pruneCachedFolders('code', 2);
  expect(folders.map(existsSync)).toEqual([true, true, false, true]);
});
