import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { UsageError } from '../../app/usage-error.js';
import { PACKAGE_ROOT, VERSION } from '../../support/package-root.js';

export const TARBALL_NAME = `touchstone-${VERSION}.tgz`;

/** What running the examples leaves in their folders. */
export const EXAMPLE_LEFTOVERS = ['**/{node_modules,runs,target,__pycache__}/**', '**/{package-lock.json,*.log}'];

/**
 * Returns this installation or built checkout as a tarball for `npm install`. Its manifest has no scripts, so npm need not ask for
 * permission to run them. `npm pack` would keep them, and some versions would rebuild the code that is running.
 */
export function packPackage(): Buffer {
  const {
    scripts: _scripts,
    devDependencies: _tools,
    overrides: _overrides,
    ...manifest
  } = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8'));
  const options = { cwd: PACKAGE_ROOT, ignore: EXAMPLE_LEFTOVERS };
  const files = globSync(['README.md', 'LICENSE', ...manifest.files], options);
  const staged = mkdtempSync(join(tmpdir(), 'touchstone-package-'));
  try {
    for (const file of files) cpSync(join(PACKAGE_ROOT, file), join(staged, 'package', file));
    writeFileSync(join(staged, 'package', 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
    // Otherwise the tar of macOS adds a file ._NAME for each file with extended attributes.
    const env = { ...process.env, COPYFILE_DISABLE: '1' };
    const tar = spawnSync('tar', ['-czf', TARBALL_NAME, 'package'], { cwd: staged, env, encoding: 'utf8' });
    if (tar.status !== 0)
      throw new UsageError(
        `cannot pack Touchstone for the project, which needs tar and gzip: ${tar.error?.message ?? tar.stderr.trim()}`,
      );
    return readFileSync(join(staged, TARBALL_NAME));
  } finally {
    rmSync(staged, { recursive: true });
  }
}
