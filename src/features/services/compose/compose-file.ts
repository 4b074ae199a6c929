/**
 * Reads Compose files into one form. Each file is interpolated, its short forms are expanded and its paths made absolute.
 * Only then are services merged, for `extends` and for further files.
 */
import { dirname, join, relative, resolve } from 'node:path';
import { FAILSAFE_SCHEMA, load, mergeTag, nullCoreTag, YAMLException } from 'js-yaml';
import { UsageError } from '../../../app/usage-error.js';
import { isPlainMap } from '../../../scenario/system-file/source.js';
import { addIfAbsent } from '../../../support/collections.js';
import { interpolateVariables } from '../../clusters/definition/env-file.js';
import { formatKeyMark, markKeys, TOP_LEVEL_KEYS } from './key-table.js';
import { COMPOSE_MERGE_TAGS, dropReplacedKeys, stripMergeTags } from './merge-tags.js';
import {
  findEnvFile,
  formatEnvReference,
  listEnvReferences,
  type Repository,
  revealEnvReferences,
} from './repository.js';
import { type ComposeService, expandService, type FileScope, listOf, longFormOf, mapOf } from './service-fields.js';

type Fields = Record<string, unknown>;

/** Scalars stay text, so that `1.10` and `007` reach a program as they were written. */
const SCHEMA = FAILSAFE_SCHEMA.withTags(nullCoreTag, mergeTag, ...COMPOSE_MERGE_TAGS);

/** Aliases of aliases multiply, so a short file can stand for more values than fit in memory. */
const MAX_VALUES = 200_000;
const MAX_TEXT_MIB = 16;
const MAX_INDENTED_LINES = 100;
const DEEP_INDENTATION = ' '.repeat(40);

export interface ComposeProject {
  /** The key `name` of the first file. */
  name: string | undefined;
  services: ComposeService[];
  /** The variables that were taken to be empty. */
  unset: string[];
  /** The value of COMPOSE_PROFILES in `.env`. */
  profiles: string | undefined;
  /** The marked lines about keys at the top level. */
  todos: string[];
}

/** What the files have defined so far. */
interface ProjectParts {
  files: Set<string>;
  todos: string[];
  definitions: Map<string, Definition[]>;
  /** The secrets and configs, by the names that `grants` has. They belong to the project, whichever file defines them. */
  sources: Map<string, { file: string | undefined; content: string | undefined }>;
}

/** Later files override earlier ones. Throws UsageError. */
export function readComposeFiles(repository: Repository, files: string[]): ComposeProject {
  const folder = dirname(files[0]!);
  const scope = createScope(repository, folder, [join(folder, '.env')]);
  const parts: ProjectParts = { files: new Set(), todos: [], definitions: new Map(), sources: new Map() };
  for (const file of files) addFile(parts, file, scope);
  const services = [...parts.definitions].flatMap(([name, all]) => mergeDefinitions(name, all) ?? []);
  if (services.length === 0)
    throw new UsageError(`${files[0]} has no "services". Expected a Compose file, such as compose.yaml.`);
  addLinkAliases(services);
  for (const { grants, mounts, contents } of services.flatMap((service) => [service, ...service.preStart]))
    for (const [target, name] of Object.entries(grants)) {
      const { file, content } = parts.sources.get(name) ?? {};
      mounts[target] = file ?? '';
      if (content !== undefined) contents[target] = content;
    }
  const name = scope.plain(parseDocument(repository, files[0]!).name);
  const profiles = scope.plain(scope.variables.get('COMPOSE_PROFILES'));
  return { name, services, unset: [...scope.unset], profiles, todos: parts.todos };
}

/** In Compose, only the linking service knows such a name. Here all do, so it must not stand for two services. */
function addLinkAliases(services: ComposeService[]): void {
  for (const { links, marks } of services)
    for (const [alias, name] of Object.entries(links)) {
      const owner = services.find((other) => other.name === alias || other.aliases.includes(alias));
      if (owner === undefined) services.find((other) => other.name === name)?.aliases.push(alias);
      else if (owner.name !== name)
        marks.links = { advice: `Here ${alias} stands for ${owner.name}, so correct the addresses that mean ${name}` };
    }
}

/** Returns a step of `pre_start` as a service. It inherits what it does not set, except for what only a server has. */
export function inheritFromService(service: ComposeService, step: ComposeService, name: string): ComposeService {
  const base = { ...service, ...(step.image && { build: undefined }), marks: {} };
  return { ...mergeFields(base, step), name, aliases: [], published: [], exposed: [], preStart: [] };
}

/** An included project has files of variables of its own, but the variables of the `including` one take precedence. */
function createScope(repository: Repository, base: string, envFiles: string[], including?: FileScope): FileScope {
  const found = envFiles.map((file) => findEnvFile(repository, file) ?? file);
  const variables = new Map([
    ...found.flatMap((file) => [...listEnvReferences(repository, file)]),
    ...(including?.variables ?? []),
  ]);
  const unset = including?.unset ?? new Set<string>();
  function lookUp(name: string, operator: string): string | undefined {
    if (variables.has(name)) return variables.get(name);
    if (name === 'PWD') return base;
    // The user must supply the value, and a marked line says so.
    if (operator === '?' || (operator === '' && variables.size === 0))
      return formatEnvReference(repository, found[0]!, name);
    if (operator === '') unset.add(name);
    return undefined;
  }
  const text = (value: unknown) => (typeof value === 'string' ? interpolateVariables(value, lookUp) : undefined);
  const plain = (value: unknown) => revealEnvReferences(repository, text(value) ?? '') || undefined;
  return { repository, base, variables, unset, text, plain };
}

function addFile(parts: ProjectParts, file: string, scope: FileScope): void {
  const { repository, base, variables, text, plain } = scope;
  const resolvePaths = (value: unknown) => listOf(value).map((path) => resolve(base, plain(path) ?? ''));
  const document = parseDocument(repository, file);
  parts.files.add(file);
  for (const [key, mark] of Object.entries(markKeys(TOP_LEVEL_KEYS, mapOf(stripMergeTags(document)))))
    parts.todos.push(formatKeyMark(relative(repository.folder, file), key, mark));
  for (const entry of listOf(document.include)) {
    const include = longFormOf(entry, 'path');
    const paths = resolvePaths(include.path);
    const [folder = dirname(paths[0] ?? file)] = resolvePaths(include.project_directory);
    const envFiles = resolvePaths(include.env_file);
    const inner = createScope(repository, folder, envFiles.length > 0 ? envFiles : [join(folder, '.env')], scope);
    for (const path of paths) if (!parts.files.has(path)) addFile(parts, path, inner);
  }
  for (const key of ['secrets', 'configs'])
    for (const [name, written] of Object.entries(mapOf(stripMergeTags(document[key])))) {
      const source = mapOf(written);
      const content = text(source.content) ?? variables.get(plain(source.environment) ?? '');
      parts.sources.set(`${key}.${name}`, { file: resolvePaths(source.file)[0], content });
    }
  for (const name of Object.keys(mapOf(document.services)))
    parts.definitions.set(name, [...(parts.definitions.get(name) ?? []), ...readService(file, scope, name, [])]);
}

/** Returns the definitions that a service extends, and then its own. */
function readService(file: string, scope: FileScope, name: string, chain: string[]): Definition[] {
  const written = mapOf(parseDocument(scope.repository, file).services)[name];
  const place = `the service "${name}" in ${file}`;
  if (!isPlainMap(written)) throw new UsageError(`${place} is not defined. Expected a map with "image" or "build".`);
  if (chain.includes(place)) throw new UsageError(`${place} extends itself. Remove one "extends".`);
  const extended = mapOf(stripMergeTags(written)).extends;
  if (!extended) return [{ written, scope }];
  const parent = longFormOf(extended, 'service');
  const other = resolve(scope.base, scope.plain(parent.file) ?? file);
  const otherScope = other === file ? scope : { ...scope, base: dirname(other) };
  return [...readService(other, otherScope, scope.plain(parent.service) ?? '', [...chain, place]), { written, scope }];
}

function parseDocument(repository: Repository, file: string): Fields {
  const text = repository.read(file);
  if (text === undefined) throw new UsageError(`cannot read ${file}. Expected a Compose file, such as compose.yaml.`);
  try {
    const document = mapOf(loadLeniently(text));
    rejectHugeDocument(file, document);
    return document;
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    // The error's message quotes the file, which may contain passwords.
    throw new UsageError(`${file}:${(error.mark?.line ?? 0) + 1}: ${error.reason}. Expected valid YAML.`);
  }
}

/**
 * Unlike the YAML specification, Compose lets the later lines of a quoted text or of a list in brackets begin at any column.
 * Their indentation has no meaning, so each line that the parser rejects for it is indented further.
 */
function loadLeniently(text: string): unknown {
  const lines = text.split('\n');
  const indented = new Set<number>();
  while (true) {
    try {
      return load(lines.join('\n'), { schema: SCHEMA });
    } catch (error) {
      const line =
        error instanceof YAMLException && error.reason === 'deficient indentation' ? error.mark?.line : undefined;
      if (line === undefined || indented.size === MAX_INDENTED_LINES || !addIfAbsent(indented, line)) throw error;
      lines[line] = DEEP_INDENTATION + (lines[line] ?? '');
    }
  }
}

function rejectHugeDocument(file: string, document: Fields): void {
  const values: unknown[] = [document];
  let bytes = 0;
  for (const value of values) {
    if (typeof value === 'string') bytes += Buffer.byteLength(value);
    else if (typeof value === 'object' && value !== null)
      for (const [key, inner] of Object.entries(value)) {
        bytes += Buffer.byteLength(key);
        values.push(inner);
      }
    if (bytes > MAX_TEXT_MIB * 2 ** 20)
      throw new UsageError(
        `${file} has over ${MAX_TEXT_MIB} MiB of text once its aliases are expanded. Use fewer aliases.`,
      );
    if (values.length > MAX_VALUES)
      throw new UsageError(`${file} has over ${MAX_VALUES} values once its aliases are expanded. Use fewer aliases.`);
  }
}

/** What one file says about a service. */
interface Definition {
  written: unknown;
  scope: FileScope;
}

function mergeDefinitions(name: string, all: Definition[]): ComposeService | undefined {
  let merged: ComposeService | undefined;
  for (const [i, { written, scope }] of all.entries()) {
    const kept = all
      .slice(i + 1)
      .reduce((rest, later) => dropReplacedKeys(rest, later.written), stripMergeTags(written));
    if (isPlainMap(kept)) merged = mergeFields(merged, expandService(name, kept, scope));
  }
  return merged;
}

function mergeFields<Value>(base: Value | undefined, own: Value, key = ''): Value {
  if (Array.isArray(base) && Array.isArray(own) && key !== 'command' && key !== 'entrypoint')
    return [...new Set([...base, ...own])] as Value;
  if (!isPlainMap(base) || !isPlainMap(own)) return (own ?? base) as Value;
  const keys = Object.keys({ ...base, ...own });
  return Object.fromEntries(keys.map((name) => [name, mergeFields(base[name], own[name], name)])) as Value;
}
