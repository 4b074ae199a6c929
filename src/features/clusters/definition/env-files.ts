/** Resolves `envFile`, `{env:FILE:NAME}` and `{file:./PATH}` when a system file is loaded, so no other code knows about them. */
import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { readSourceFile } from '../../../scenario/source-file.js';
import { isPlainMap, type SystemFileSource } from '../../../scenario/system-file/source.js';
import type { FieldPath } from '../../../scenario/validate/field-error.js';
import { quoteForSh, spliceShWord } from '../../../support/processes/quote-for-sh.js';
import { addSecrets, addSecretVariables } from '../../../support/secrets/redact.js';
import { escapeMemberTemplate } from '../adapter/api/member-template.js';
import {
  isSettableVariable,
  LOGIN_KEYS,
  listExportedVariables,
  listMemberGroups,
  type MemberGroupSection,
  type MembersSection,
  mapMemberGroups,
} from '../adapter/api/members.js';
import { ENV_REFERENCE, FILE_REFERENCE, parseEnvFile } from './env-file.js';

const COMMAND_KEYS = ['command', 'install', 'migrate', 'failover'];
const REFERENCE = new RegExp(`${ENV_REFERENCE.source}|${FILE_REFERENCE.source}`, 'g');

/** Replaces each `{env:FILE:NAME}` and `{file:./PATH}` in a value that stands at `path`. */
export function expandEnvReferences<Value>(source: SystemFileSource, value: Value, path: FieldPath): Value {
  const expand = (inner: unknown, key: string | number) => expandEnvReferences(source, inner, [...path, key]);
  if (Array.isArray(value)) return value.map(expand) as Value;
  if (isPlainMap(value))
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, expand(inner, key)])) as Value;
  if (typeof value !== 'string') return value;
  const groupKey = String(path[path[1] === 'groups' ? 3 : 1]);
  return value.replace(REFERENCE, (_, file: string, name: string, wholeFile: string | undefined, at: number) => {
    const text = wholeFile ? readSecretFile(source, wholeFile, path) : readVariable(source, file, name, path);
    if (LOGIN_KEYS.some((key) => key === groupKey)) return text;
    const needsQuotes = COMMAND_KEYS.includes(groupKey) && quoteForSh(text) !== text;
    return escapeMemberTemplate(needsQuotes ? spliceShWord(value.slice(0, at), quoteForSh(text)) : text);
  }) as Value;
}

function readVariable(source: SystemFileSource, file: string, name: string, path: FieldPath): string {
  const variables = readEnvFile(source, file);
  const found = variables?.get(name);
  if (found === undefined)
    source.report({
      path,
      message: variables === undefined ? `there is no file ${file}` : `${file} does not set ${name}`,
      expected: `a line for ${name} in that file, or the value here`,
    });
  addSecretVariables({ [name]: found });
  return found ?? '';
}

function readSecretFile(source: SystemFileSource, file: string, path: FieldPath): string {
  const text = readNamedFile(source, file)?.trimEnd();
  if (text === undefined)
    source.report({ path, message: `there is no file ${file}`, expected: 'a path relative to the system file' });
  addSecrets([{ value: text?.trim() ?? '', name: 'FILE_SECRET', file }]);
  // The text may be a URL, with a password of its own.
  addSecretVariables({ FILE_SECRET: text });
  return text ?? '';
}

/** Adds the variables of `envFile` to `env`. Exported ones win, because a file's DATABASE_URL may lead to a real database. */
export function expandEnvFiles(source: SystemFileSource, members: MembersSection): MembersSection {
  const paths = new Map(listMemberGroups(members).map(({ group, path }) => [group, [...path, 'envFile']]));
  return mapMemberGroups(members, (group: MemberGroupSection & { envFile?: string | string[] }) => {
    if (group.envFile === undefined) return {};
    const exported = listExportedVariables(members, group);
    const env: Record<string, string> = {};
    for (const file of [group.envFile].flat()) {
      const variables = readEnvFile(source, file);
      if (variables === undefined)
        source.report({
          path: paths.get(group)!,
          message: `there is no file ${file}`,
          expected: 'a path relative to the system file',
        });
      for (const [name, value] of variables ?? [])
        if (isSettableVariable(name) && !Object.hasOwn(exported, name)) env[name] = escapeMemberTemplate(value);
    }
    return { env: { ...env, ...group.env } };
  });
}

/** As in Compose, a value may refer to the variables of the project's `.env`. */
function readEnvFile(source: SystemFileSource, name: string): Map<string, string> | undefined {
  const text = readNamedFile(source, name);
  return text === undefined ? undefined : parseEnvFile(text, name === '.env' ? undefined : readEnvFile(source, '.env'));
}

function readNamedFile(source: SystemFileSource, name: string): string | undefined {
  const file = resolve(dirname(source.file), name.replace(/^\{folder\}/, '.'));
  return existsSync(file) && statSync(file).isFile() ? readSourceFile(file, 'text') : undefined;
}
