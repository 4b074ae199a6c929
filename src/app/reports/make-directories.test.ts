import fs, { mkdtempSync, rmSync, statSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeDirectories } from './make-directories.js';

const folder = mkdtempSync(join(tmpdir(), 'make-directories-'));
afterAll(() => {
  jest.restoreAllMocks();
  syncBuiltinESMExports();
  rmSync(folder, { recursive: true });
});

test('uses a parent that a concurrent run has just created, and does not return it', () => {
  const { mkdirSync } = fs;
  jest.spyOn(fs, 'mkdirSync').mockImplementationOnce((path, options) => {
    // The other run is first.
    mkdirSync(path);
    return mkdirSync(path, options);
  });
  syncBuiltinESMExports();
  const path = join(folder, 'runs', 'first');
  expect(makeDirectories(path)).toEqual([path]);
  expect(statSync(path).isDirectory()).toBe(true);
});
