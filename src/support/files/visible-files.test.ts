import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listVisiblePaths } from './visible-files.js';

test('leaves out the AppleDouble files of macOS, also below a hidden folder', () => {
  const folder = mkdtempSync(join(tmpdir(), '.visible-'));
  mkdirSync(join(folder, 'bank'));
  for (const name of ['._bank', 'bank/._a.yaml', 'bank/a.yaml', '.DS_Store']) writeFileSync(join(folder, name), '');
  const paths = listVisiblePaths(folder);
  rmSync(folder, { recursive: true });
  expect(paths).toEqual(['bank', 'bank/a.yaml']);
});
