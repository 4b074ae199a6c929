import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { MANUAL_PAGES, markdownIn } from '../../support/docs/pages.js';

test.each([...MANUAL_PAGES, ...markdownIn('specs'), ...markdownIn('examples')])('the links in %s resolve', (page) => {
  const links = [...readRepositoryFile(page).matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]*))?\)/g)];
  const broken = links.filter(([, file, anchor]) => {
    const target = file === '' ? page : join(dirname(page), file!);
    return !existsSync(join(PACKAGE_ROOT, target)) || (anchor !== undefined && !anchorsOf(target).includes(anchor));
  });
  expect(broken.map(([link]) => link)).toEqual([]);
});

test("the manual's index links to every page", () => {
  const index = readRepositoryFile('docs/README.md');
  const pages = MANUAL_PAGES.filter((page) => !page.endsWith('README.md'));
  expect(pages.filter((page) => !index.includes(`](${relative('docs', page)})`))).toEqual([]);
});

test('the README stays under 6,000 bytes', () => {
  expect(Buffer.byteLength(readRepositoryFile('README.md'))).toBeLessThan(6000);
});

/** Returns the anchors that GitHub generates for a page's headings. */
function anchorsOf(page: string): string[] {
  return [...readRepositoryFile(page).matchAll(/^#+ (.*)$/gm)].map(([, heading]) =>
    heading!
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}
