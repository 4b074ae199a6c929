import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

export const MANUAL_PAGES = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', ...markdownIn('docs')];

export const GUIDES = ['README.md', ...markdownIn('docs').filter((page) => !page.startsWith('docs/reference/'))];

/** This page installs a project, so it has a test of its own. */
export const TUTORIAL = 'docs/tutorial.md';

/** The `sh external` blocks of these pages are slow, or need a set-up. external-commands.slow.test.ts runs those of the others. */
export const PAGES_WITH_OWN_TESTS = {
  'README.md': 'test/features/services/services-page.slow.test.ts',
  'docs/distributed.md': 'test/features/workers/distributed-page.slow.test.ts',
  'docs/real-bugs.md': 'test/campaigns/real-bugs.ts',
  'docs/real-time.md': 'test/product/docs/real-time-page.slow.test.ts',
  'docs/services.md': 'test/features/services/services-page.slow.test.ts',
  'docs/setup.md': 'test/support/installed-package.ts',
};

export function markdownIn(folder: string): string[] {
  return readdirSync(join(PACKAGE_ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.md'))
    .map((file) => `${folder}/${file}`);
}
