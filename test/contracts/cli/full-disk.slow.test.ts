import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { inTempDir } from '../../campaigns/temp-dir.js';

// A limit on the size of files stands in for a full disk.
test('an update of a baseline that does not fit leaves the old one', () =>
  inTempDir(async (folder) => {
    const baseline = join(folder, 'known.txt');
    const old = Array.from({ length: 40_000 }, (_, i) => `old-scenario-${i}: exactly-once/lost\n`).join('');
    writeFileSync(baseline, old);
    const conform = 'conform mutex-ledger --mutant queue-ignored --sim --first 3 --seeds 1 --jobs 1 --no-shrink';
    const command = [process.execPath, join(PACKAGE_ROOT, 'dist/src/cli/main.js'), ...conform.split(' ')];
    const { status, stderr } = spawnSync(
      'sh',
      ['-c', 'ulimit -f 1024; exec "$@"', 'sh', ...command, '--baseline', baseline, '--update-baseline'],
      { cwd: folder, encoding: 'utf8' },
    );
    expect([status, stderr]).toEqual([2, expect.stringContaining('--baseline cannot write')]);
    expect(readFileSync(baseline, 'utf8') === old).toBe(true);
    expect(readdirSync(folder).filter((name) => name.endsWith('.tmp'))).toEqual([]);
  }));
