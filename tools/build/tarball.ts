import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { packPackage, TARBALL_NAME } from '../../src/cli/starters/pack-package.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** This script writes the release tarball to the given folder (default: dist/). */
const folder = resolve(process.argv[2] ?? join(PACKAGE_ROOT, 'dist'));
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, TARBALL_NAME), packPackage());
console.log(join(folder, TARBALL_NAME));
