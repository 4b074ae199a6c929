import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { load } from 'js-yaml';
import { convertCompose } from '../../src/features/services/compose/convert.js';
import type { Repository } from '../../src/features/services/compose/repository.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

const FOLDER = '/shop';
const TEST_DATA = join(PACKAGE_ROOT, 'test/features/services/compose/testdata');

/** `files` has the texts by relative path. */
export function createMemoryRepository(folder: string, files: Record<string, string>): Repository {
  const texts = new Map(Object.entries(files).map(([path, text]) => [join(folder, path), text]));
  function list(path: string): string[] {
    const below = [...texts.keys()].filter((file) => file.startsWith(`${path}/`));
    return [...new Set(below.map((file) => relative(path, file).split('/')[0]!))];
  }
  function kindOf(path: string) {
    if (texts.has(path)) return 'file';
    return list(path).length > 0 ? 'folder' : undefined;
  }
  return { folder, kindOf, list, read: (path) => texts.get(path) };
}

/** `marks` has the marked lines directly under `members`. */
export function convertComposeText(compose: string, others: Record<string, string> = {}, profiles?: string) {
  const repository = createMemoryRepository(FOLDER, { ...others, 'compose.yaml': compose });
  const { text, preparations } = convertCompose(repository, [join(FOLDER, 'compose.yaml')], profiles);
  const { members } = Object(load(text));
  const marks = Object.keys(members).flatMap((key) => (key.startsWith('UNFINISHED') ? members[key] : []));
  return { text, preparations, members, marks };
}

/** A project is one text file, in which a line `-- PATH --` begins each of its files. */
export function listComposeProjects(): { name: string; path: string; files: Record<string, string> }[] {
  return readdirSync(TEST_DATA).map((name) => {
    const path = join(TEST_DATA, name);
    const parts = readFileSync(path, 'utf8').split(/^-- (.+) --\n/m);
    const files = parts.flatMap((part, i) => (i % 2 === 1 ? [[part, parts[i + 1]]] : []));
    return { name: basename(name, '.txt'), path, files: Object.fromEntries(files) };
  });
}

/** Returns a new folder within `parent` that has the files. */
export function writeComposeProject(parent: string, files: Record<string, string>): string {
  const folder = realpathSync(mkdtempSync(join(parent, 'project-')));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}
