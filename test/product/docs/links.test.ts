import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { readRepositoryFile, repositoryFiles } from '../../../tools/lint/source-files.js';
import { MANUAL_PAGES } from '../../support/docs/pages.js';

test.each(repositoryFiles().filter((file) => file.endsWith('.md')))('the links in %s resolve', (page) => {
  const links = [...readRepositoryFile(page).matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]*))?\)/g)];
  const broken = links.filter(([, file, anchor]) => {
    const target = file === '' ? page : join(dirname(page), file!);
    return !resolves(target, anchor);
  });
  expect(broken.map(([link]) => link)).toEqual([]);
});

test('the pages that messages, schemas, templates and comments name exist', () => {
  const mentions = repositoryFiles().flatMap((file) =>
    [...readRepositoryFile(file).matchAll(/\b((?:docs|specs)\/[\w/-]+\.md)(?:#([\w-]+))?/g)].map(
      ([mention, page, anchor]) => ({ where: `${file}: ${mention}`, page: page!, anchor }),
    ),
  );
  expect(mentions.some(({ where }) => where.startsWith('src/'))).toBe(true);
  expect(mentions.filter(({ page, anchor }) => !resolves(page, anchor)).map(({ where }) => where)).toEqual([]);
});

test("the manual's index links to every page", () => {
  const index = readRepositoryFile('docs/README.md');
  const pages = MANUAL_PAGES.filter((page) => !page.endsWith('README.md'));
  expect(pages.filter((page) => !index.includes(`](${relative('docs', page)})`))).toEqual([]);
});

test('the README stays under 8,000 bytes', () => {
  expect(Buffer.byteLength(readRepositoryFile('README.md'))).toBeLessThan(8000);
});

function resolves(path: string, anchor: string | undefined): boolean {
  return existsSync(join(PACKAGE_ROOT, path)) && (anchor === undefined || anchorsOf(path).includes(anchor));
}

/** Returns the anchors that GitHub generates for a page's headings. */
function anchorsOf(page: string): string[] {
  return [...readRepositoryFile(page).matchAll(/^#+ (.*)$/gm)].map(([, heading]) =>
    heading!
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}
