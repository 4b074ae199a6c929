/** Expands what one Compose file says about a service: its variables are interpolated, and its short forms and paths resolved. */
import { resolve } from 'node:path';
import { isPlainMap } from '../../../scenario/system-file/source.js';
import { splitShellWords, unquoteShellWord } from '../../../support/processes/shell-words.js';
import { type KeyMark, markKeys, SERVICE_KEYS } from './key-table.js';
import { findEnvFile, type Repository } from './repository.js';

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
  /** The names that `environment` lists without a value. They hide those of `env_file`. */
  valueless: string[];
  envFiles: { path: string; isRaw: boolean }[];
  /** TCP ports within the container. */
  published: number[];
  exposed: number[];
  /** Paths in the repository, by their path in the container. A volume has the empty string. */
  mounts: Record<string, string>;
  /** Its secrets and configs, by their path in the container. The values are names such as `secrets.key`. */
  grants: Record<string, string>;
  /** The text of those that come from no file, by their path in the container. */
  contents: Record<string, string>;
  /** A shell command, or the empty string if the image's health check is disabled. */
  healthcheck: string | undefined;
  dependsOn: Record<string, { condition: string | undefined; isRequired: boolean }>;
  profiles: string[];
  restart: string | undefined;
  replicas: string | undefined;
  stopSignal: string | undefined;
  /** The services that it reaches under another name, by that name. */
  links: Record<string, string>;
  /** The steps of `pre_start`, each with only the fields that it sets. */
  preStart: ComposeService[];
  /** The keys that are not translated. */
  marks: Record<string, KeyMark>;
}

export const mapOf = (value: unknown): Record<string, unknown> => (isPlainMap(value) ? value : {});
export const listOf = (value: unknown): unknown[] => [value ?? []].flat();
/** Expands a short form, which is the value of one key of the long form. */
export const longFormOf = (value: unknown, key: string): Record<string, unknown> =>
  isPlainMap(value) ? value : { [key]: value };

export interface FileScope {
  repository: Repository;
  /** The folder that relative paths begin in. */
  base: string;
  variables: Map<string, string>;
  unset: Set<string>;
  /** Interpolates a scalar, with references for the values of `.env`. */
  text(value: unknown): string | undefined;
  /** The same with the values themselves, for names, paths and numbers. */
  plain(value: unknown): string | undefined;
}

export function expandService(name: string, written: Record<string, unknown>, scope: FileScope): ComposeService {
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
    valueless: listVariableEntries(written.environment, scope).flatMap(([name, value]) =>
      name && value === undefined ? name : [],
    ),
    envFiles: listOf(written.env_file).flatMap((entry) => {
      const { path, required, format } = longFormOf(entry, 'path');
      const file = resolve(scope.base, plain(path) ?? '.env');
      const found = findEnvFile(scope.repository, file);
      if (found === undefined && plain(required) === 'false') return [];
      return { path: found ?? file, isRaw: plain(format) === 'raw' };
    }),
    published: expandPorts(written.ports, scope),
    exposed: expandPorts(written.expose, scope),
    mounts: expandVolumes(written.volumes, scope),
    grants: expandGrants(written, scope),
    contents: {},
    healthcheck: expandHealthcheck(mapOf(written.healthcheck), scope),
    dependsOn: expandDependencies(written, scope),
    profiles: names(written.profiles),
    restart: deploy.restart_policy ? (plain(mapOf(deploy.restart_policy).condition) ?? 'any') : plain(written.restart),
    replicas: plain(deploy.replicas ?? written.scale),
    stopSignal: plain(written.stop_signal),
    links: Object.fromEntries(
      names(written.links).flatMap((link) => (link.includes(':') ? [link.split(':').reverse()] : [])),
    ),
    preStart: listOf(written.pre_start).map((step) => expandService(name, mapOf(step), scope)),
    marks: markKeys(SERVICE_KEYS, written),
  };
}

function expandBuild(build: Record<string, unknown>, scope: FileScope): ComposeService['build'] {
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

function listVariableEntries(written: unknown, { text }: FileScope): (string | undefined)[][] {
  return isPlainMap(written)
    ? Object.entries(written).map(([name, value]) => [name, text(value)])
    : listOf(written).map((line) => (text(line) ?? '').split(/=(.*)/s));
}

function expandVariables(written: unknown, scope: FileScope): Record<string, string> {
  const { variables, unset } = scope;
  const entries = listVariableEntries(written, scope);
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

function expandVolumes(written: unknown, { base, plain }: FileScope): Record<string, string> {
  const mounts: Record<string, string> = {};
  for (const entry of listOf(written)) {
    const [source = '', target] = isPlainMap(entry)
      ? [entry.source, entry.target].map(plain)
      : (plain(entry) ?? '').split(':');
    const isBound = /^[./]/.test(source) || mapOf(entry).type === 'bind';
    if (target !== undefined) mounts[resolve('/', target)] = isBound ? resolve(base, source) : '';
  }
  return mounts;
}

function expandGrants(written: Record<string, unknown>, { plain }: FileScope): Record<string, string> {
  const grants: Record<string, string> = {};
  for (const [key, folder] of Object.entries({ secrets: '/run/secrets', configs: '/' }))
    for (const entry of listOf(written[key])) {
      const { source, target = source } = longFormOf(entry, 'source');
      grants[resolve(folder, plain(target) ?? '')] = `${key}.${plain(source)}`;
    }
  return grants;
}

function expandHealthcheck({ test, disable }: Record<string, unknown>, { text, plain }: FileScope): string | undefined {
  if (plain(disable) === 'true') return '';
  if (!Array.isArray(test)) return text(test);
  // The first word is CMD, CMD-SHELL or NONE.
  return test.slice(1).map(text).join(' ');
}

function expandDependencies(written: Record<string, unknown>, { plain }: FileScope): ComposeService['dependsOn'] {
  const names = [...listOf(written.links), ...listOf(written.depends_on)].flatMap(
    (link) => plain(link)?.split(':')[0] ?? [],
  );
  const longForms = { ...Object.fromEntries(names.map((name) => [name, {}])), ...mapOf(written.depends_on) };
  return Object.fromEntries(
    Object.entries(longForms).map(([name, how]) => [
      name,
      { condition: plain(mapOf(how).condition), isRequired: plain(mapOf(how).required) !== 'false' },
    ]),
  );
}
