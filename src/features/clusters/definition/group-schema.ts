/**
 * Expands `schema` in a group. Its files are copied to `schema.d` in the member's folder, because a server that runs as "nobody"
 * may be unable to read the user's. The file `schema.list` names those that the group's `install` must run, one per line.
 * A single plain script becomes the group's file `schema` instead, which is how stored histories have loaded it.
 */

import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import { readSourceFile } from '../../../scenario/source-file.js';
import type { SystemFileSource } from '../../../scenario/system-file/source.js';
import type { FieldPath } from '../../../scenario/validate/field-error.js';
import { kindOfPath } from '../../../support/user-code/source-files.js';
import { escapeMemberTemplate } from '../adapter/api/member-template.js';
import type { MemberGroupSection } from '../adapter/api/members.js';
import { readInitScript } from '../members/init-scripts.js';

type GroupKeys = Partial<MemberGroupSection>;

const LIST_FILE = 'schema.list';
/** The official images ignore the other files of a folder. One of migrations may also have those that undo them. */
const SCRIPT_NAME = /^[^.].*(?<!\.down)\.(sh|sql(\.(gz|xz|zst))?)$/;
const DUMP_HEADER = /^-- \w+ (database (cluster )?)?dump\b/m;
/** A template is expanded for each run. */
const MAX_PLAIN_LENGTH = 2 ** 20;
const RELATIVE_INCLUDE = /^[ \t]*\\(?:ir|include_relative)[ \t]+(?:'(.+)'|([^\s;]+))/gm;

/** Returns the keys that load `names`. `dumpDatabase` is that of the group file. */
export function compileGroupSchema(
  source: SystemFileSource,
  path: FieldPath,
  names: readonly string[],
  { files = {}, install = '' }: GroupKeys,
  dumpDatabase = '(?!)',
): GroupKeys {
  function reject(message: string, expected: string): GroupKeys {
    source.report({ path, message, expected });
    return {};
  }
  const takesList = install.includes(LIST_FILE);
  if (!takesList && files.schema === undefined)
    return reject('this group does not load a schema', `"use: postgres", or an "install" that reads ${LIST_FILE}`);
  const entries = names.map((name) => resolve(dirname(source.file), name.replace(/^\{folder\}/, '.')));
  const missing = names.find((_, i) => kindOfPath(entries[i]!) === undefined);
  if (missing !== undefined)
    return reject(`there is no file ${missing}`, 'a file or a folder, relative to the system file');
  if (!takesList)
    return entries.length === 1 && kindOfPath(entries[0]!) === 'file'
      ? { files: { schema: escapeMemberTemplate(readSourceFile(entries[0]!, 'schema')) } }
      : reject('this group loads only a single file', `one file, or an "install" that reads ${LIST_FILE}`);
  try {
    const empty = names.find((_, i) => listScripts(entries[i]!).length === 0);
    if (empty !== undefined)
      return reject(
        `the folder ${empty} has no .sql, .sql.gz or .sh file`,
        'a folder with such files directly in it. Run a migration tool under members.migrate',
      );
    const keys = copyScripts(entries, new RegExp(dumpDatabase, 'gm'));
    const isSingle =
      files.schema !== undefined && keys.database === undefined && Object.keys(keys.copies!).length === 1;
    const text = isSingle ? readPlainScript(entries[0]!) : undefined;
    return text === undefined ? keys : { files: { schema: escapeMemberTemplate(text) } };
  } catch (error) {
    return reject((error as Error).message, 'files that you can read');
  }
}

function readPlainScript(entry: string): string | undefined {
  const text = entry.endsWith('.sql') && kindOfPath(entry) === 'file' ? readInitScript(entry) : undefined;
  return text !== undefined && text.length <= MAX_PLAIN_LENGTH && !DUMP_HEADER.test(text) ? text : undefined;
}

function listScripts(entry: string): string[] {
  // The latter is a dump in pg_dump's directory format.
  if (kindOfPath(entry) === 'file' || existsSync(join(entry, 'toc.dat'))) return [entry];
  const names = readdirSync(entry).filter((name) => SCRIPT_NAME.test(name) && kindOfPath(join(entry, name)) === 'file');
  return names.sort().map((name) => join(entry, name));
}

function copyScripts(entries: readonly string[], dumpDatabase: RegExp): GroupKeys {
  const scripts = entries.flatMap(listScripts);
  const needed = new Set(scripts.filter((script) => kindOfPath(script) === 'file'));
  const databases = new Set<string>();
  for (const file of needed) {
    const text = readInitScript(file) ?? '';
    for (const [, name] of text.matchAll(dumpDatabase)) databases.add(name!);
    for (const [, quoted, plain] of text.matchAll(RELATIVE_INCLUDE)) {
      const included = resolve(dirname(file), quoted ?? plain!);
      if (kindOfPath(included) === 'file') needed.add(included);
    }
  }
  // A script may read any other file of its folder.
  for (const cwd of entries.filter((entry) => kindOfPath(entry) === 'folder'))
    for (const file of globSync('**', { cwd, ignore: ['**/node_modules'] }).sort()) needed.add(join(cwd, file));
  let root = dirname(entries[0]!);
  for (const file of needed) while (relative(root, file).startsWith('../')) root = dirname(root);
  const nameCopy = (file: string) => join('schema.d', relative(root, file));
  return {
    files: { [LIST_FILE]: escapeMemberTemplate(scripts.map((script) => `${nameCopy(script)}\n`).join('')) },
    copies: Object.fromEntries([...needed].map((file) => [nameCopy(file), file])),
    ...(databases.size === 1 && { database: [...databases][0]! }),
  };
}
