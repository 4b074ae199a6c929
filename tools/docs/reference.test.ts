import { join } from 'node:path';
import { CHECKERS } from '../../checkers/registry.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { expectGolden } from '../../test/support/golden.js';
import { generateReferencePage, REFERENCE_PAGES } from './reference.js';

test.each(REFERENCE_PAGES)('docs/reference/%s is up to date', async (file) => {
  expectGolden(join(PACKAGE_ROOT, 'docs', 'reference', file), await generateReferencePage(file));
});

test.each(REFERENCE_PAGES)('every row of docs/reference/%s has a description', async (file) => {
  const rows = (await generateReferencePage(file)).split('\n').filter((line) => line.startsWith('| '));
  expect(rows.length).toBeGreaterThan(10);
  expect(rows.filter((row) => /\| (Required\.)? ?(Default: `[^`]*`\.)? \|$/.test(row))).toEqual([]);
});

test('the rule reference lists every rule', async () => {
  const page = await generateReferencePage('rules.md');
  const rules = Object.values(CHECKERS).flatMap(({ name, rules }) =>
    Object.keys(rules).map((rule) => `${name}/${rule}`),
  );
  expect(rules.filter((rule) => !page.includes(`\`${rule}\``))).toEqual([]);
});
