import { CHECKERS } from '../../checkers/registry.js';
import { codeOnly } from './code-only.js';
import { BANS, isInFileSet, PACKAGES, SCENARIO_INTERPRETERS, TEST_FOR_MEMBERS, TOP_LEVEL } from './conventions.js';
import {
  BANK_CATALOG,
  ENTRY_POINTS,
  forbiddenImports,
  importsOf,
  LAYERS,
  RESTRICTED_FOLDERS,
  resolveImport,
  SERVICE_ORDER,
} from './layers.js';
import { isTest, readRepositoryFile, repositoryFiles, topLevel } from './source-files.js';

/** These tests enforce the conventions in CONTRIBUTING.md. Each compares a list of offenders with the empty list. */
const files = repositoryFiles();
// The examples are users' code.
const sources = files
  .filter((file) => file.endsWith('.ts') && !file.startsWith('examples/'))
  .map((path) => ({ path, text: readRepositoryFile(path) }));
const nonTests = sources.filter(({ path }) => !isTest(path) && path.includes('/'));
const productFiles = nonTests.filter(({ path }) => /^(src|checkers|links)\//.test(path));

test('every path that a convention names exists', () => {
  const sets = [SCENARIO_INTERPRETERS, ...BANS.map((ban) => ban.files)];
  const named = [
    ...sets.flatMap(({ paths, except = [] }) => [...paths, ...except]),
    ...Object.values(PACKAGES).flat(),
    ...LAYERS,
    ...Object.entries(ENTRY_POINTS).flat(),
    ...Object.entries(RESTRICTED_FOLDERS).flat(2),
    ...SERVICE_ORDER,
  ];
  expect(named.filter((path) => !files.some((file) => isInFileSet(file, { paths: [path] })))).toEqual([]);
});

test('product files import only the layers that they may use', () => {
  expect(productFiles.flatMap(({ path, text }) => forbiddenImports(path, text))).toEqual([]);
});

test('each package is imported only by the files listed for it', () => {
  const offenders = nonTests.flatMap(({ path, text }) =>
    importsOf(text)
      .filter((module) => !module.startsWith('.') && !module.startsWith('node:'))
      .filter((module) => !isInFileSet(path, { paths: PACKAGES[module.split('/')[0]!] ?? [] }))
      .map((module) => `${path} imports ${module}`),
  );
  expect(offenders).toEqual([]);
});

test("code that interprets a scenario's data imports only pure modules of Node.js", () => {
  const offenders = nonTests
    .filter(({ path }) => isInFileSet(path, SCENARIO_INTERPRETERS))
    .flatMap(({ path, text }) =>
      importsOf(text)
        .filter((module) => /^node:(?!(buffer|crypto|path|url|util|zlib)$)/.test(module))
        .map((module) => `${path} imports ${module}`),
    );
  expect(offenders).toEqual([]);
});

test('no code uses a forbidden construct', () => {
  const found = nonTests.flatMap(({ path, text }) =>
    BANS.filter((ban) => isInFileSet(path, ban.files))
      // Parsing is slow, and most files do not have the words even in a comment.
      .filter(({ words }) => text.split('\n').some((line) => words.test(line)))
      .flatMap(({ words, instead }) =>
        codeOnly(text)
          .split('\n')
          .flatMap((line, i) =>
            words.test(line) ? [`${path}:${i + 1}: ${words.exec(line)![0]}: use ${instead}`] : [],
          ),
      ),
  );
  expect(found).toEqual([]);
});

test.each([
  ['if (history.header.spec.members === undefined) return;', true],
  ["profile.members === 'simulated'", true],
  ['const count = scenario.members ? 1 : 2;', true],
  ['if (!scenario.definition.cluster) return;', true],
  ['if (scenario.members) return;', true],
  ['const isSlow = isLong && system.cluster;', true],
  ['const { hasMembers } = traits;', true],
  ['const others = spec.members?.others ?? [];', false],
  ['if (!members.includes(node)) return;', false],
  ['if (account.cluster === undefined) return;', false],
])('whether `%s` counts as a test for members: %s', (code, isTest) => {
  expect(TEST_FOR_MEMBERS.test(code)).toBe(isTest);
});

test('no file is longer than 400 lines', () => {
  const lengths = sources.map(({ path, text }) => ({ path, lines: text.split('\n').length - 1 }));
  expect(lengths.filter(({ lines }) => lines > 400)).toEqual([]);
});

test('no two product files export the same name', () => {
  const filesByName = new Map<string, string[]>();
  for (const { path, text } of productFiles) {
    for (const [, name] of text.matchAll(/^export (?:async )?(?:function\*?|const|interface|type|class) (\w+)/gm))
      filesByName.set(name!, [...new Set(filesByName.get(name!)).add(path)]);
  }
  // The mutant build expects every system's node.ts to export `program`.
  filesByName.delete('program');
  expect([...filesByName].filter(([, paths]) => paths.length > 1)).toEqual([]);
});

test('src/ has only feature.ts as a loose file, and checkers/ only its README and its registry', () => {
  expect(files.filter((file) => /^(src|checkers)\/[^/]+$/.test(file))).toEqual([
    'checkers/README.md',
    'checkers/registry.ts',
    'src/feature.ts',
  ]);
});

test('there are no barrel files and no catch-all names such as utils', () => {
  const barrels = nonTests
    // The public API has the only intended lists of re-exports, and the list of features is the only index.
    .filter(({ path }) => !/^src\/(api\/(exports|node)|features\/(exports|index))\.ts$/.test(path))
    .filter(({ path, text }) => /(^|\/)index\.ts$/.test(path) || onlyReExports(text))
    .map(({ path }) => path);
  const vague = files
    // This folder sets what several banks use apart from the banks themselves.
    .map((file) => file.replace('/banks/common/', '/'))
    .filter((file) => /(^|\/)(_?utils?|helpers?|misc|common|shared)(\.|\/|$)/i.test(file));
  expect([...barrels, ...vague]).toEqual([]);
});

function onlyReExports(text: string): boolean {
  if (!/^export\s+(type\s+)?\{[^}]*\}\s*from/m.test(text)) return false;
  const statements = codeOnly(text).replace(/export\s+(type\s+)?\{[^}]*\}\s*from\s*;/g, '');
  return statements.trim() === '';
}

test('every checker, fault and system is registered', () => {
  const forgotten = [
    ...unregistered('checkers', /^export const \w+: Checker\b/m),
    ...unregistered('src/system/faults', /^export const \w+: Fault\b/m),
    ...unregistered('src/banks', /^export const \w+: Bank</m, BANK_CATALOG),
  ];
  expect(forgotten).toEqual([]);
});

/** Returns the files in `folder` that match `entry` but are not imported by `registry`. */
function unregistered(folder: string, entry: RegExp, registry = `${folder}/registry.ts`): string[] {
  const modules = importsOf(readRepositoryFile(registry)).map((module) => resolveImport(registry, module));
  const entries = nonTests.filter(({ path, text }) => path.startsWith(`${folder}/`) && entry.test(text));
  return entries.map(({ path }) => path).filter((path) => !modules.includes(path));
}

test('every checker is registered under its own name', () => {
  expect(Object.entries(CHECKERS).filter(([name, checker]) => checker.name !== name)).toEqual([]);
});

test('the top level has only the listed entries', () => {
  expect(topLevel().filter((name) => !TOP_LEVEL.includes(name))).toEqual([]);
});

test('every unit test is next to the module that it tests', () => {
  const isBeside = ({ path, text }: { path: string; text: string }): boolean => {
    const name = path.replace(/(slow\.)?test\.ts$/, '');
    const sibling = importsOf(text).some((module) => module.startsWith('./'));
    return sibling || files.some((file) => file !== path && file.startsWith(name));
  };
  const tests = sources.filter(
    ({ path }) => path.endsWith('.test.ts') && !/^test\/(contracts|features|product)\//.test(path),
  );
  expect(tests.filter((source) => !isBeside(source)).map(({ path }) => path)).toEqual([]);
});

test('no file contains a to-do marker', () => {
  const later = files
    .filter((file) => /\.(ts|md|ya?ml|json)$/.test(file) && file !== 'package-lock.json')
    .flatMap((file) =>
      readRepositoryFile(file)
        .split('\n')
        .flatMap((line, i) => (/\b(TO[D]O|FIX[M]E|X[X]X)\b/.test(line) ? [`${file}:${i + 1}`] : [])),
    );
  expect(later).toEqual([]);
});
