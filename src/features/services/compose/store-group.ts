/** Writes the ready-made group that takes the place of a database's or a broker's container. */
import { dirname } from 'node:path';
import { escapeMemberTemplate } from '../../clusters/adapter/api/member-template.js';
import { type GroupLogin, isSettableVariable } from '../../clusters/adapter/api/members.js';
import type { AddressTarget } from './addresses.js';
import { locateContainerPath } from './container.js';
import { MYSQL_ROOT_PASSWORDS, nameImage } from './images.js';
import { formatRepositoryPath, type Repository, revealEnvReferences } from './repository.js';
import { convertServerSettings } from './server-settings.js';
import type { PlannedService } from './services.js';
import type { SystemTextSection } from './system-text.js';

const INIT_FOLDER = '/docker-entrypoint-initdb.d';

export function writeStoreGroup(repository: Repository, { service, group, login }: AddressTarget): SystemTextSection {
  const { store, container, variables, port } = service;
  const { schema, inline, todos } = convertInitScripts(repository, service);
  const settings = convertServerSettings(repository, service);
  const aliases = [service.name, ...service.aliases].filter((name) => name !== group);
  const image = nameImage(container.image);
  const ownVariables = Object.entries(service.environment).filter(
    ([name]) =>
      isSettableVariable(name) &&
      !/^(PG|(POSTGRES(QL)?|MYSQL|MARIADB)_(ROOT|USER|PASS|DB(_FILE)?$|DATABASE(_FILE)?$|HOST))/.test(name),
  );
  const unread = Object.keys(variables).filter(
    (name) => /(PASSWORD|USER|DB|DATABASE)_FILE$/.test(name) && !referToSecret(repository, service, variables[name]),
  );
  return {
    comments: [
      ...(image.startsWith(store!.use)
        ? []
        : [`Compose has ${image}. The installed server runs instead, and needs any extensions that you use.`]),
      ...(image.startsWith('mysql')
        ? ['This runs MySQL or MariaDB, whichever is installed. To choose one, set "path" to its programs.']
        : []),
      ...(aliases.length > 0
        ? [`If your code has another of its names built in, add hosts: [${aliases.join(', ')}]`]
        : []),
      ...(store!.urlLogin !== undefined && login.password === ''
        ? [
            `It is open, because your service gets no password. Once it reads {first ${group}:{password}} from a variable, remove "password".`,
          ]
        : []),
      ...settings.comments,
    ],
    todos: [
      ...unread.map((name) => `Compose does not provide the file of ${name}, so complete the login here`),
      ...todos,
      ...settings.todos,
    ],
    use: store!.use,
    ...login,
    usualPorts: port === store!.port[1] ? undefined : { [store!.port[0]]: port },
    schema: schema.length === 1 ? schema[0] : schema,
    files: { ...settings.files, schema: inline },
    // Init scripts may read these.
    env:
      schema.length > 0
        ? Object.fromEntries(ownVariables.map(([name, value]) => [name, escapeMemberTemplate(value)]))
        : undefined,
  };
}

/** Returns the paths of the container's init scripts, in the order in which they run. */
export function listInitScripts({ container, mounts }: PlannedService): string[] {
  const paths = [...container.layers.map(({ to }) => to), ...Object.keys(mounts)];
  return [...new Set(paths)].filter((path) => path === INIT_FOLDER || dirname(path) === INIT_FOLDER).sort();
}

function convertInitScripts(repository: Repository, service: PlannedService) {
  const { container, contents } = service;
  const scripts = listInitScripts(service);
  const schema: string[] = [];
  const todos: string[] = [];
  // A group has one file for inline SQL, which cannot be ordered among other scripts.
  if (scripts.length > 0 && scripts.every((script) => script in contents && script.endsWith('.sql')))
    return { schema, todos, inline: escapeMemberTemplate(scripts.map((script) => contents[script]).join('\n')) };
  for (const script of scripts) {
    // A copy of *.sql stands for its folder.
    const path = locateContainerPath(repository, container, script)?.replace(/\/[^/]*\*[^/]*$/, '');
    if (script in contents) todos.push(`save the content of ${script} in a file, and add that to "schema"`);
    else if (path && repository.kindOf(path)) schema.push(formatRepositoryPath(repository, path));
    else {
      const shown = path ? formatRepositoryPath(repository, path) : script;
      todos.push(`${shown} is not in the repository. If it sets up the database, create it and add it to "schema"`);
    }
  }
  return { schema, todos, inline: undefined };
}

/** Returns what stands for the text of a secret in the system file. `target` is its path in the container. */
function referToSecret(repository: Repository, { mounts, contents }: PlannedService, target = ''): string | undefined {
  const path = revealEnvReferences(repository, target);
  return mounts[path] ? `{file:${formatRepositoryPath(repository, mounts[path])}}` : contents[path];
}

/** Whether an application gets the store's address in a form that cannot carry a password. */
function cannotLogIn(
  repository: Repository,
  { role, variables, start }: PlannedService,
  store: PlannedService,
): boolean {
  if (role === 'store') return false;
  const values = Object.entries(variables).map(
    ([name, value]) => [name, revealEnvReferences(repository, value)] as const,
  );
  const words = [...values.map(([, value]) => value), start.serve ?? ''].flatMap((text) => text.split(/[\s,='"]/));
  // The NATS client of Node.js ignores the login in a URL.
  const ignoresUrlLogin =
    store.store!.use === 'nats' && /\b(?:node|npm|npx|yarn|pnpm|tsx|bun)\b/.test(start.serve ?? '');
  return [store.name, ...store.aliases].some(
    (host) =>
      values.some(([name, value]) => value === host && /HOST|SERVER|ADDR/i.test(name)) ||
      words.some((word) => word === `${host}:${store.port}` || (ignoresUrlLogin && word.includes(`//${host}`))),
  );
}

export function findStoreLogin(repository: Repository, service: PlannedService, all: PlannedService[]): GroupLogin {
  const { store, container, variables } = service;
  const flags = [...container.entrypoint, ...container.command, variables.REDIS_ARGS].join(' ');
  function read(name: string): string | undefined {
    // The official image of Redis ignores such variables.
    if (!name.startsWith('--') && store!.use === 'redis' && !/bitnami/.test(container.image)) return undefined;
    if (!name.startsWith('--')) return variables[name] ?? referToSecret(repository, service, variables[`${name}_FILE`]);
    const secret = new RegExp(String.raw`${name}[ =]["']?\$\(cat ([^\s)]+)\)`).exec(flags)?.[1];
    if (secret !== undefined) return referToSecret(repository, service, secret);
    const value = new RegExp(`${name}[ =]["']?([^\\s"']+)`).exec(flags)?.[1];
    return value?.replace(/^\$\{?(\w+)\}?$/, (_, variable) => variables[variable] ?? '');
  }
  const first = (names: string[] = []) => names.map(read).find(Boolean);
  let [user, password, database] = [store!.login.user, store!.login.password, store!.login.database].map(first);
  if (variables.POSTGRES_HOST_AUTH_METHOD === 'trust') password = '';
  if (store!.urlLogin !== undefined && all.some((other) => cannotLogIn(repository, other, service))) password ??= '';
  if (store!.use === 'mysql') {
    // A group has one login, so it is the one that the applications use.
    const values = all.flatMap((other) => (other.role === 'application' ? Object.entries(other.variables) : []));
    const usesRoot = values.some(([name, value]) =>
      /USER\w*=root$|[=/]root[:@]/.test(`${name}=${revealEnvReferences(repository, value)}`),
    );
    if (user === undefined || usesRoot) [user, password] = ['root', first(MYSQL_ROOT_PASSWORDS) ?? ''];
  }
  return { ...(user && { user }), ...(password !== undefined && { password }), ...(database && { database }) };
}
