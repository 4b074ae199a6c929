import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { formatWholeVerdict } from '../../support/checkers/format-verdict.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';
import { expectGolden } from '../../support/golden.js';

/** Keeps checkers/README.md true to the code. UPDATE_GOLDEN=1 rewrites its table of methods. */

const FOLDER = join(PACKAGE_ROOT, 'checkers');
const PAGE = join(FOLDER, 'README.md');
const page = readFileSync(PAGE, 'utf8');

const isMain = (name: string) => existsSync(join(FOLDER, name));

function formatMethodRows(name: string): string[] {
  const link = `[${name}](${isMain(name) ? '' : 'more/'}${name}/checker.ts)`;
  const { methods = [], modelMethod = [] } = CHECKERS[name];
  return [methods, modelMethod]
    .flat()
    .map(({ evidence }, index) => `| ${index === 0 ? link : ''} | ${index + 1} | ${evidence} |\n`);
}

test('the table of methods is up to date', () => {
  const names = Object.keys(CHECKERS).sort();
  const rows = [...names.filter(isMain), ...names.filter((name) => !isMain(name))].flatMap(formatMethodRows);
  const table = /(?<=^\| Checker \| Method \| Evidence \|\n[-|]+\n)(\|.*\n)*/m;
  expect(page).toMatch(table);
  expectGolden(
    PAGE,
    page.replace(table, () => rows.join('')),
  );
});

test('each name that links to a source file is exported by that file', () => {
  const links = [...page.matchAll(/\[`(\w+)`\]\((.*?\.ts)\)/g)];
  const isExported = ([, name, file]: RegExpExecArray) =>
    new RegExp(`^export \\w+ ${name}\\b`, 'm').test(readFileSync(join(FOLDER, file), 'utf8'));
  expect(links).not.toEqual([]);
  expect(links.filter((link) => !isExported(link)).map(([link]) => link)).toEqual([]);
});

test('the stale read has the message that the page shows', () => {
  const file = join(FOLDER, /\[this history\]\((.*?)\)/.exec(page)![1]);
  const verdict = runChecker(CHECKERS['read-your-writes'], parseHistory(readFileSync(file), file));
  const shown = parseCodeBlocks(page).find(({ text }) => text.startsWith('stale-read:'))!;
  expect(formatWholeVerdict(verdict).replaceAll(/^ {2}/gm, '')).toContain(shown.text);
});
