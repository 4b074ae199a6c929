import fs from 'node:fs';
import { join } from 'node:path';
import { createTestDisk } from '../../../../test/support/disk/test-disk.js';
import { removeGuardedFolder } from '../../../support/processes/process-groups.js';
import { createScratchFolder, findUnreportedChange, rebuildDataFolder, saveFileAttributes } from './data-folder.js';

const folder = createScratchFolder();
afterAll(() => removeGuardedFolder(folder));

function createFolder() {
  const { disk, mount } = createTestDisk(1);
  const files = mount();
  files.mkdir('wal');
  files.open(1, 'wal/1');
  files.truncate(1, 10e9);
  files.write(1, 5e9, Buffer.from('middle'));
  files.link('wal/1', 'backup');
  files.symlink('current', 'wal');
  rebuildDataFolder(folder, disk, 1000);
  return disk;
}

const statusOf = (path: string) => fs.lstatSync(join(folder, path));

test('rebuilds holes, hard links and symbolic links', () => {
  expect(findUnreportedChange(folder, createFolder().listing())).toBeUndefined();
  expect(statusOf('current/1')).toMatchObject({ size: 10e9, nlink: 2, ino: statusOf('backup').ino });
  expect(statusOf('backup').blocks).toBeLessThan(10_000);
});

test.each([0, 30e6, 5e9, 10e9])('finds an unreported write at offset %d', (offset) => {
  const disk = createFolder();
  const file = fs.openSync(join(folder, 'backup'), 'r+');
  fs.writeSync(file, 'x', offset);
  fs.closeSync(file);
  expect(findUnreportedChange(folder, disk.listing())).toBe('backup');
});

test('keeps permissions for the same disk only', () => {
  const disk = createFolder();
  const modes = { '.': 0o700, wal: 0o500, backup: 0o400 };
  for (const [path, mode] of Object.entries(modes)) fs.chmodSync(join(folder, path), mode);
  saveFileAttributes(folder, disk);
  rebuildDataFolder(folder, disk, 2000);
  expect(Object.keys(modes).map((path) => statusOf(path).mode & 0o777)).toEqual(Object.values(modes));
  saveFileAttributes(folder, disk);
  createFolder();
  expect(statusOf('.').mode & 0o777).toBe(0o755);
});
