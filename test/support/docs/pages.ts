import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

export const MANUAL_PAGES = ['README.md', 'CONTRIBUTING.md', ...markdownIn('docs')];

/** This page installs a project, so tools/build/tarball.test.ts runs its commands. */
export const TUTORIAL = 'docs/tutorial.md';

export function markdownIn(folder: string): string[] {
  return readdirSync(join(PACKAGE_ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.md'))
    .map((file) => `${folder}/${file}`);
}
