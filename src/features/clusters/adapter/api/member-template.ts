import { stringifyExactJson } from '../../../../support/exact-numbers.js';
import { UserError } from '../../../../support/user-error.js';
import { findClosingBrace } from '../../definition/env-file.js';
import { type Cluster, type GroupLogin, type Member, TLS_FILES } from './members.js';

/** A template has an invalid placeholder. */
export class TemplateError extends UserError {
  constructor(
    message: string,
    /** The unknown name and the valid ones, for a "did you mean" suggestion. */
    readonly unknown?: { name: string; known: readonly string[] },
  ) {
    super(message);
    this.name = 'TemplateError';
  }
}

export interface TemplateScope {
  member: Member;
  cluster: Cluster;
  /** The folder of the system file. */
  folder: string;
  /** Whether `replace` has given the member a new folder, with which it joins a running cluster. */
  isJoining?: boolean | undefined;
  /** Whether clients reach the member through proxies, so that it must not advertise its address. */
  isProxied?: boolean;
  /** Whether the reader can resolve the names of groups. If not, `{hostname}` is an address. */
  hasHostNames?: boolean;
  /** Quotes a path or a part of a login, if the template is a shell command. */
  quote?(path: string): string;
}

/**
 * Matches an escaped brace, a value such as `{port.client}`, or the start of a block such as `{each sentinel by line:`.
 * Other braces are text, so that JSON, configuration files and the shell's `${NAME}` need no escapes.
 */
const PLACEHOLDER =
  /\\\{|(?<!\$)\{(?:([a-z]+(?:\.[\w-]+)?)\}|(each|others|first|(?:if|unless) (?:first|joining|proxied|user|password|database))(?: (?!by )([a-z][a-z0-9_-]*))?(?: by (\w+))?:)/g;

type Condition = 'first' | 'joining' | 'proxied' | keyof GroupLogin;

/** How `{password.url}` and the like escape a part of a login. They add no quotes. */
const ESCAPES: Readonly<Record<string, (text: string) => string>> = {
  url: (text) => encodeURIComponent(text).replace(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`),
  json: (text) => JSON.stringify(text).slice(1, -1),
  sql: (text) => text.replaceAll("'", "''"),
};

const SEPARATORS: Readonly<Record<string, string>> = { comma: ',', space: ' ', line: '\n', semicolon: ';' };

/** Replaces the placeholders of a member's command or file. Throws TemplateError. */
export function expandMemberTemplate(template: string, scope: TemplateScope): string {
  const pattern = new RegExp(PLACEHOLDER);
  let expanded = '';
  let position = 0;
  for (let match = pattern.exec(template); match !== null; match = pattern.exec(template)) {
    const [opening, value, block, group, separator] = match;
    expanded += template.slice(position, match.index);
    if (block !== undefined) {
      const end = findClosingBrace(template, pattern.lastIndex);
      if (end < 0) throw new TemplateError(`"${opening}" has no closing brace`);
      expanded += expandBlock(template.slice(pattern.lastIndex, end), block, scope, group, separator);
      pattern.lastIndex = end + 1;
    } else expanded += value === undefined ? '{' : lookUp(valuesOf(scope), value, `placeholder {${value}}`);
    position = pattern.lastIndex;
  }
  return expanded + template.slice(position);
}

function expandBlock(body: string, block: string, scope: TemplateScope, group?: string, separator = 'comma'): string {
  const { member, cluster } = scope;
  const [keyword, condition] = block.split(' ');
  if (condition !== undefined) {
    // The body is expanded in either case, so that a mistake in it is always found.
    const text = expandMemberTemplate(body, scope);
    const holds = Boolean(
      {
        password: cluster.password,
        ...member,
        first: member.index === 0,
        joining: scope.isJoining,
        proxied: scope.isProxied,
      }[condition as Condition],
    );
    return holds === (keyword === 'if') ? text : '';
  }
  const [, own] = findGroup(scope) ?? [];
  const groups = {
    ...(own && { group: own }),
    ...(cluster.shards && { shard: findShard(scope)[1] }),
    ...cluster.groups,
  };
  const all = group === undefined ? cluster.members : lookUp<Member[]>(groups, group, `group "${group}"`);
  const chosen = all.filter((other) =>
    block === 'first' ? other === all[0] : block === 'each' || other.name !== member.name,
  );
  return chosen
    .map((other) => expandMemberTemplate(body, { ...scope, member: other }))
    .join(lookUp(SEPARATORS, separator, `separator "${separator}"`));
}

function findGroup({ member, cluster }: Pick<TemplateScope, 'member' | 'cluster'>): [string, Member[]] | undefined {
  return Object.entries(cluster.groups).find(([, all]) => all.some(({ name }) => name === member.name));
}

/** Returns the name and the members of a member's shard. Both are empty if it is in none. */
function findShard({ member, cluster }: Pick<TemplateScope, 'member' | 'cluster'>): [string, Member[]] {
  return (
    Object.entries(cluster.shards ?? {}).find(([, all]) => all.some(({ name }) => name === member.name)) ?? ['', []]
  );
}

/** Returns a template that expands to the text. */
export function escapeMemberTemplate(text: string): string {
  return text.replace(PLACEHOLDER, '\\$&');
}

function valuesOf({
  member,
  cluster,
  folder,
  hasHostNames,
  quote = (path) => path,
}: TemplateScope): Record<string, string> {
  const { name, index, host, ports, dir, url } = member;
  const { user = '', password = cluster.password, database = user } = member;
  const group = findGroup({ member, cluster });
  const login = Object.entries(group ? { user, password, database } : {}).flatMap(([key, text]) => [
    [key, quote(text)],
    ...Object.entries(ESCAPES).map(([format, write]) => [`${key}.${format}`, write(text)]),
  ]);
  const byPort = Object.entries(ports).flatMap(([port, number]) => [
    [`port.${port}`, String(number)],
    [`listen.${port}`, `${host}:${number}`],
    [`address.${port}`, `${host}:${number}`],
  ]);
  const settings = Object.entries(cluster.config).map(([key, value]) => [
    `config.${key}`,
    typeof value === 'string' ? value : stringifyExactJson(value),
  ]);
  return {
    name,
    index: String(index),
    number: String(index + 1),
    count: String(cluster.members.length),
    ...(cluster.shards && { shard: findShard({ member, cluster })[0] }),
    host,
    ...(url !== undefined && { url }),
    ...(group && { hostname: hasHostNames ? group[0] : (cluster.primaryHosts?.[group[0]] ?? group[1][0]!.host) }),
    ...(member.hosts && TLS_FILES),
    dir: quote(dir),
    folder: quote(folder),
    password,
    ...Object.fromEntries([...login, ...byPort, ...settings]),
  };
}

function lookUp<Value>(values: Readonly<Record<string, Value>>, name: string, what: string): Value {
  if (Object.hasOwn(values, name)) return values[name]!;
  throw new TemplateError(`unknown ${what}`, { name, known: Object.keys(values) });
}
