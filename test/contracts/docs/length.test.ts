import { readRepositoryFile } from '../../../tools/lint/source-files.js';
import { markdownIn } from '../../support/docs/pages.js';

const pages = markdownIn('docs');

test('the guides have at most 29,000 words', () => {
  expect(countWords(pages.filter((page) => !page.startsWith('docs/reference/')))).toBeLessThanOrEqual(29_000);
});

test('the guides and the reference have at most 99,000 words', () => {
  expect(countWords(pages)).toBeLessThanOrEqual(99_000);
});

/** Counts as `wc -w` does in a UTF-8 locale. */
function countWords(files: readonly string[]): number {
  return files.flatMap((file) => readRepositoryFile(file).match(/\S+/g) ?? []).length;
}
