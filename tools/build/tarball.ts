import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/**
 * This script writes the release tarball to the given folder (default: dist/). The tarball is prebuilt, so its manifest
 * omits the `prepare` script, and npm does not have to ask for permission to run install scripts.
 */
const to = resolve(process.argv[2] ?? join(PACKAGE_ROOT, 'dist'));
const staged = mkdtempSync(join(tmpdir(), 'tarball-'));
try {
  const pack = ['pack', '--ignore-scripts', '--silent', '--pack-destination', staged];
  const name = execFileSync('npm', pack, { cwd: PACKAGE_ROOT, encoding: 'utf8' }).trim();
  execFileSync('tar', ['-xzf', name], { cwd: staged });
  const file = join(staged, 'package', 'package.json');
  const {
    scripts: _,
    devDependencies: _tools,
    overrides: _theirs,
    ...manifest
  } = JSON.parse(readFileSync(file, 'utf8'));
  writeFileSync(file, `${JSON.stringify(manifest, undefined, 2)}\n`);
  mkdirSync(to, { recursive: true });
  execFileSync('tar', ['-czf', join(to, name), 'package'], { cwd: staged });
  console.log(join(to, name));
} finally {
  rmSync(staged, { recursive: true });
}
