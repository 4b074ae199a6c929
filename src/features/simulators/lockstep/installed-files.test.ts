import fs from 'node:fs';
import { join } from 'node:path';
import { createTestDisk } from '../../../../test/support/disk/test-disk.js';
import { freezeContents } from '../../../hosts/sim/disk-contents.js';
import { removeGuardedFolder } from '../../../support/processes/process-groups.js';
import { createScratchFolder, findUnreportedChange, rebuildDataFolder } from './data-folder.js';
import { forgetChangedFiles, type InstalledFiles } from './installed-files.js';

const folder = createScratchFolder();
afterAll(() => removeGuardedFolder(folder));

const FROZEN = ['base/1', 'base/2', 'top'].map((path) => ({
  path,
  contents: freezeContents({ length: 8192, extents: [{ at: 4096, bytes: Buffer.from(path) }] }),
}));

function install() {
  const test = createTestDisk(1);
  const files = test.mount();
  files.mkdir('base');
  for (const [handle, { path, contents }] of FROZEN.entries()) {
    files.open(handle, path);
    files.adopt(handle, contents);
    test.disk.attributes.set(path, { mode: fs.constants.S_IFREG | 0o600, modifiedAt: 1000 });
  }
  return { ...test, files };
}

test('a change to an adopted file reaches no other disk', () => {
  const first = install();
  const second = install();
  const before = second.read();
  first.files.write(0, 4097, Buffer.from('X'));
  first.disk.writeBack();
  first.disk.find('base/2')!.contents!.flip(8 * 4096);
  first.files.truncate(2, 4097);
  expect(Object.keys(before).filter((path) => first.read()[path] !== before[path])).toHaveLength(3);
  expect([second.read(), install().read()]).toEqual([before, before]);
});

test.each<[string, (path: string) => void]>([
  ['written', (path) => fs.writeFileSync(path, 'X', { flag: 'r+' })],
  ['made executable', (path) => fs.chmodSync(path, 0o700)],
  ['removed', (path) => fs.rmSync(path)],
  ['renamed', (path) => fs.renameSync(path, `${path}.old`)],
])('the next run keeps the untouched files, and replaces one that was %s', (_, change) => {
  const installed: InstalledFiles = new Map();
  const { disk } = install();
  rebuildDataFolder(folder, disk, 2000, installed);
  // An open descriptor keeps the inode's number from being used again.
  const untouched = fs.openSync(join(folder, 'base/2'), 'r');
  change(join(folder, 'base/1'));
  fs.mkdirSync(join(folder, 'base/new'));
  forgetChangedFiles(installed, folder, disk);
  expect(findUnreportedChange(folder, disk.listing(), installed)).toBeDefined();

  const next = install().disk;
  rebuildDataFolder(folder, next, 3000, installed);
  expect(findUnreportedChange(folder, next.listing())).toBeUndefined();
  expect(fs.statSync(join(folder, 'base/2')).ino).toBe(fs.fstatSync(untouched).ino);
  expect(fs.statSync(join(folder, 'base/1')).mode & 0o777).toBe(0o600);
  fs.closeSync(untouched);
});
