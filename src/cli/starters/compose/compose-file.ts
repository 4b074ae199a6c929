/**
 * Reads Compose files into one form. Each file is interpolated, its short forms are expanded and its paths made absolute.
 * Only then are services merged, for `extends` and for further files.
 */
import { dirname, join, resolve } from 'node:path';
import { FAILSAFE_SCHEMA, load, mergeTag, nullCoreTag, YAMLException } from 'js-yaml';
import { UsageError } from '../../../app/usage-error.js';
import { isPlainMap } from '../../../engine/scenario/system-file/source.js';
import { interpolateVariables } from '../../../support/env-file.js';
import { splitShellWords, unquoteShellWord } from '../../../support/shell-words.js';
import { COMPOSE_MERGE_TAGS, dropReplacedKeys, stripMergeTags } from './merge-tags.js';
import {
  findEnvFile,
  formatEnvReference,
  listEnvReferences,
  type Repository,
  revealEnvReferences,
} from './repository.js';

type Fields = Record<string, unknown>;

export interface ComposeService {
  name: string;
  /** Its other host names. */
  aliases: string[];
  image: string | undefined;
  build:
    | {
        base: string;
        context?: string;
        dockerfile?: string;
        inline?: string;
        target?: string;
        args: Record<string, string>;
      }
    | undefined;
  entrypoint: string[] | undefined;
  command: string[] | undefined;
  workdir: string | undefined;
  environment: Record<string, string>;
  envFiles: string[];
  /** TCP ports within the container. */
  published: number[];
  exposed: number[];
  /** Paths in the repository, by their path in the container. A volume has the empty string. */
  mounts: Record<string, string>;
  /** The condition for each service. */
  dependsOn: Record<string, string>;
  profiles: string[];
  restart: string | undefined;
  replicas: string | undefined;
  stopSignal: string | undefined;
}

/** Scalars stay text, so that `1.10` and `007` reach a program as they were written. */
const SCHEMA = FAILSAFE_SCHEMA.withTags(nullCoreTag, mergeTag, ...COMPOSE_MERGE_TAGS);

const mapOf = (value: unknown): Fields => (isPlainMap(value) ? value : {});
const listOf = (value: unknown): unknown[] => [value ?? []].flat();
/** Expands a short form, which is the value of one key of the long form. */
const longFormOf = (value: unknown, key: string): Fields => (isPlainMap(value) ? value : { [key]: value });

/** Later files override earlier ones. `unset` has the variables that were taken to be empty. Throws UsageError. */
export function readComposeFiles(
  repository: Repository,
  files: string[],
): { services: ComposeService[]; unset: string[] } {
  const project = dirname(files[0]!);
  const dotEnv = findEnvFile(repository, join(project, '.env')) ?? join(project, '.env');
  const variables = listEnvReferences(repository, dotEnv);
  const unset = new Set<string>();

  function lookUp(name: string, operator: string): string | undefined {
    if (variables.has(name)) return variables.get(name);
    if (name === 'PWD') return project;
    // Loading the system file then asks for the value.
    if (operator === '?' || (operator === '' && variables.size === 0))
      return formatEnvReference(repository, dotEnv, name);
    if (operator === '') unset.add(name);
    return undefined;
  }
  const text = (value: unknown) => (typeof value === 'string' ? interpolateVariables(value, lookUp) : undefined);
  const plain = (value: unknown) => revealEnvReferences(repository, text(value) ?? '') || undefined;

  function readService(file: string, base: string, name: string, chain: string[]): Definition[] {
    const document = parseDocument(repository, file);
    const written = mapOf(document.services)[name];
    const place = `the service "${name}" in ${file}`;
    if (!isPlainMap(written)) throw new UsageError(`${place} is not defined. Expected a map with "image" or "build".`);
    if (chain.includes(place)) throw new UsageError(`${place} extends itself. Remove one "extends".`);
    const own = { written, scope: { repository, document, base, variables, unset, text, plain } };
    const extended = mapOf(stripMergeTags(written)).extends;
    if (!extended) return [own];
    const parent = longFormOf(extended, 'service');
    const other = resolve(base, plain(parent.file) ?? file);
    return [
      ...readService(other, other === file ? base : dirname(other), plain(parent.service) ?? '', [...chain, place]),
      own,
    ];
  }

  const definitions = new Map<string, Definition[]>();
  const seen = new Set<string>();
  function addFile(file: string, base: string): void {
    seen.add(file);
    const document = parseDocument(repository, file);
    for (const entry of listOf(document.include)) {
      const paths = listOf(longFormOf(entry, 'path').path).map((path) => resolve(base, plain(path) ?? ''));
      for (const path of paths) if (!seen.has(path)) addFile(path, dirname(paths[0]!));
    }
    for (const name of Object.keys(mapOf(document.services)))
      definitions.set(name, [...(definitions.get(name) ?? []), ...readService(file, base, name, [])]);
  }
  for (const file of files) addFile(file, project);
  const services = [...definitions].flatMap(([name, all]) => mergeDefinitions(name, all) ?? []);
  if (services.length === 0)
    throw new UsageError(`${files[0]} has no "services". Expected a Compose file, such as compose.yaml.`);
  return { services, unset: [...unset] };
}

function parseDocument(repository: Repository, file: string): Fields {
  const text = repository.read(file);
  if (text === undefined) throw new UsageError(`cannot read ${file}. Expected a Compose file, such as compose.yaml.`);
  try {
    return mapOf(load(text, { schema: SCHEMA }));
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    // The error's message quotes the file, which may contain passwords.
    throw new UsageError(`${file}:${(error.mark?.line ?? 0) + 1}: ${error.reason}. Expected valid YAML.`);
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

interface FileScope {
  repository: Repository;
  document: Fields;
  /** The folder that relative paths begin in. */
  base: string;
  variables: Map<string, string>;
  unset: Set<string>;
  /** Interpolates a scalar, with references for the values of `.env`. */
  text(value: unknown): string | undefined;
  /** The same with the values themselves, for names, paths and numbers. */
  plain(value: unknown): string | undefined;
}

function expandService(name: string, written: Fields, scope: FileScope): ComposeService {
  const { text, plain } = scope;
  const names = (value: unknown) => listOf(value).flatMap((item) => plain(item) ?? []);
  const words = (value: unknown) => {
    if (Array.isArray(value)) return value.map((word) => text(word) ?? '');
    return typeof value === 'string' ? splitShellWords(text(value)!).map(unquoteShellWord) : undefined;
  };
  const deploy = mapOf(written.deploy);
  const networkAliases = Object.values(mapOf(written.networks)).flatMap((network) => listOf(mapOf(network).aliases));
  return {
    name,
    aliases: names([written.container_name, written.hostname, ...networkAliases]),
    image: plain(written.image),
    build: written.build ? expandBuild(longFormOf(written.build, 'context'), scope) : undefined,
    entrypoint: words(written.entrypoint),
    command: words(written.command),
    workdir: plain(written.working_dir),
    environment: expandVariables(written.environment, scope),
    envFiles: listOf(written.env_file).flatMap((entry) => {
      const { path, required } = longFormOf(entry, 'path');
      const file = resolve(scope.base, plain(path) ?? '.env');
      return findEnvFile(scope.repository, file) ?? (plain(required) === 'false' ? [] : file);
    }),
    published: expandPorts(written.ports, scope),
    exposed: expandPorts(written.expose, scope),
    mounts: expandMounts(written, scope),
    dependsOn: Object.fromEntries([
      ...[...names(written.links), ...names(written.depends_on)].map((link) => [link.split(':')[0], '']),
      ...Object.entries(mapOf(written.depends_on)).map(([other, how]) => [other, plain(mapOf(how).condition) ?? '']),
    ]),
    profiles: names(written.profiles),
    restart: deploy.restart_policy ? (plain(mapOf(deploy.restart_policy).condition) ?? 'any') : plain(written.restart),
    replicas: plain(deploy.replicas ?? written.scale),
    stopSignal: plain(written.stop_signal),
  };
}

function expandBuild(build: Fields, scope: FileScope): ComposeService['build'] {
  const [context, dockerfile, target] = [build.context, build.dockerfile, build.target].map(scope.plain);
  const inline = scope.text(build.dockerfile_inline);
  return {
    base: scope.base,
    ...(context && { context: resolve(scope.base, context) }),
    ...(dockerfile && { dockerfile }),
    ...(inline && { inline }),
    ...(target && { target }),
    args: expandVariables(build.args, scope),
  };
}

function expandVariables(written: unknown, { text, variables, unset }: FileScope): Record<string, string> {
  const entries = isPlainMap(written)
    ? Object.entries(written).map(([name, value]) => [name, text(value)])
    : listOf(written).map((line) => (text(line) ?? '').split(/=(.*)/s));
  for (const [name, value] of entries) if (name && value === undefined && !variables.has(name)) unset.add(name);
  return Object.fromEntries(
    entries.map(([name, value]) => [name, value ?? variables.get(name!)]).filter(([, value]) => value !== undefined),
  );
}

function expandPorts(written: unknown, { plain }: FileScope): number[] {
  return listOf(written).flatMap((entry) => {
    const { target, protocol } = longFormOf(entry, 'target');
    const port = /(?:^|:)(\d+)(?:-\d+)?(?:\/tcp)?$/.exec(plain(target) ?? '')?.[1];
    return port === undefined || protocol === 'udp' ? [] : Number(port);
  });
}

function expandMounts(written: Fields, { document, base, plain }: FileScope): Record<string, string> {
  const mounts: Record<string, string> = {};
  for (const entry of listOf(written.volumes)) {
    const [source = '', target] = isPlainMap(entry)
      ? [entry.source, entry.target].map(plain)
      : (plain(entry) ?? '').split(':');
    const isBound = /^[./]/.test(source) || mapOf(entry).type === 'bind';
    if (target !== undefined) mounts[resolve('/', target)] = isBound ? resolve(base, source) : '';
  }
  for (const [key, folder] of Object.entries({ secrets: '/run/secrets', configs: '/' }))
    for (const entry of listOf(written[key])) {
      const { source, target = source } = longFormOf(entry, 'source');
      const file = plain(mapOf(mapOf(document[key])[plain(source) ?? '']).file);
      mounts[resolve(folder, plain(target) ?? '')] = file === undefined ? '' : resolve(base, file);
    }
  return mounts;
}
