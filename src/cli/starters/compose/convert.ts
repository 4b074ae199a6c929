/** Converts Compose files into the text of a system file. It only reads, and only through `Repository`. */
import { basename, dirname, join, relative } from 'node:path';
import { UsageError } from '../../../app/usage-error.js';
import { SYSTEMS } from '../../../engine/catalog/registry.js';
import { escapeMemberTemplate } from '../../../runtime/members/api/member-template.js';
import { isSettableVariable } from '../../../runtime/members/api/members.js';
import { addIfAbsent } from '../../../support/collections.js';
import { quoteForSh } from '../../../support/quote-for-sh.js';
import { slugify } from '../../../support/slug.js';
import { type AddressTarget, createAddressWriter, unquoteLogins } from './addresses.js';
import { readComposeFiles } from './compose-file.js';
import { type BuildStep, locateContainerPath } from './container.js';
import { MIGRATION_IMAGES, nameImage } from './images.js';
import { formatRepositoryPath, type Repository, revealEnvReferences } from './repository.js';
import { convertServerSettings } from './server-settings.js';
import {
  chooseEntryService,
  findStoreLogin,
  LISTENING_PORT,
  type PlannedService,
  planServices,
  sortByDependencies,
} from './services.js';
import { convertStartCommand } from './start-command.js';
import { formatSystemSection, type SystemSection } from './system-text.js';

interface Conversion extends ReturnType<typeof createAddressWriter> {
  repository: Repository;
  services: PlannedService[];
  /** What the user must run first. */
  preparations: Set<string>;
  /** Identifies the migrations so far, because a worker often has the entry point of its server. */
  migrations: Set<string>;
}

const MAX_GROUP_NAME = 29;
const INIT_FOLDER = '/docker-entrypoint-initdb.d';
/** These describe the image or its build, and would mislead a program on this machine. */
const IMAGE_VARIABLE =
  /^(HOME|VIRTUAL_ENV|DEBIAN_FRONTEND|CGO_ENABLED|GO(OS|ARCH|PATH|PROXY|111MODULE)|(PIP|POETRY|UV|PNPM)_\w+)$/;
const USUAL_MIGRATIONS = {
  'alembic.ini': 'alembic upgrade head',
  'manage.py': 'python manage.py migrate',
  'prisma/migrations': 'prisma migrate deploy',
};
const EXPORTED_VARIABLES = ['DATABASE_URL', 'REDIS_URL', 'NATS_URL'];

/** Throws UsageError. `preparations` are the commands that install and build the applications. */
export function convertCompose(repository: Repository, files: string[]): { text: string; preparations: string[] } {
  const project = readComposeFiles(repository, files);
  const services = sortByDependencies(planServices(repository, project.services));
  const entry = chooseEntryService(services);
  const taken = new Set(['members', 'group', 'shard']);
  const targets = services
    .filter((service) => service === entry || service.role === 'store' || service.role === 'application')
    .map((service) => ({
      service,
      group: service === entry ? undefined : nameGroup(service.name, taken),
      login: service.store ? findStoreLogin(repository, service, services) : {},
    }));
  if (targets.length === 0)
    throw new UsageError(`${files[0]} has neither an application nor a store. Pass the Compose file that has them.`);
  const writer = createAddressWriter(repository, targets);
  const conversion: Conversion = { ...writer, repository, services, preparations: new Set(), migrations: new Set() };

  const main = targets.find(({ service }) => service === entry);
  const jobs = services.filter(({ role }) => role === 'job');
  const writeJobs = (followsEntry: boolean) =>
    jobs.flatMap((job) =>
      Object.hasOwn(job.dependsOn, entry?.name ?? '') === followsEntry ? writeJob(conversion, job, entry) : [],
    );
  const earlyJobs = writeJobs(false);
  const members = main
    ? writeApplication(conversion, main)
    : { todos: ['Compose runs no application, so write its "command" and "ports" here'] };
  const groups = targets.flatMap((target) =>
    target === main ? [] : [[target.group, (target.service.store ? writeStore : writeApplication)(conversion, target)]],
  );
  const migrate = [earlyJobs, members.migrate ?? [], writeJobs(true)].flat();
  const tools = [...MIGRATION_IMAGES].filter(([tool]) =>
    jobs.some(({ container }) => nameImage(container.image) === tool),
  );
  const unknown = services.filter((service) => service.role === 'unknown' && service !== entry);
  const name = slugify(basename(dirname(files[0]!)), 24).replace(/-$/, '');
  const hasCeleryOnRedis =
    services.some(({ start }) => /\bcelery /.test(start.serve ?? '')) &&
    services.some(({ store }) => store?.use === 'redis');
  const override = files[0]!.replace(/\.ya?ml$/, '.override$&');
  const document: SystemSection = {
    comments: [
      `Written by "touchstone init --compose" from ${files.map((file) => relative(repository.folder, file)).join(' and ')}.`,
      ...services.flatMap(({ name, reason }) => (reason ? `Left out: ${name}, which is ${reason}.` : [])),
      ...(hasCeleryOnRedis
        ? [
            'After a fault, Celery may hold a job for an hour. For the test, set its broker_transport_options = {"visibility_timeout": 10}.',
          ]
        : []),
      ...(repository.kindOf(override) && !files.includes(override)
        ? [`Left out: ${basename(override)}. To apply it, add a second --compose.`]
        : []),
      ...project.unset.map((variable) => `.env does not set ${variable}, so it is empty here.`),
    ],
    name: Object.hasOwn(SYSTEMS, name) || !/^[a-z]./.test(name) ? `my-${name}` : name,
    operations: {
      todos: ['describe the requests to test, as in these examples'],
      comments: [
        entry && entry.port === undefined
          ? 'order: {nats: orders.create, args: {item: {int: [1, 3]}}}'
          : 'order: {http: POST /orders, args: {item: {int: [1, 3]}}}',
        'cancel: {http: "DELETE /orders/{id}", args: {id: {from: order.body.id}}}',
      ],
    },
    compare: {
      strict: 'errors',
      ...(hasCeleryOnRedis && {
        comments: ['Celery rewrites these keys whenever a worker starts.'],
        ignore: ['_kombu.*'],
      }),
    },
    tolerates: { crashes: true, loss: true },
    members: {
      ...members,
      todos: [
        ...(members.todos ?? []),
        ...jobs.flatMap((job) => listTodos(conversion, job)),
        ...unknown.map(
          ({ name, image }) =>
            `${name} (${image}) has no ready-made group. If the test needs it, add a group with its "command"`,
        ),
      ],
      migrate: migrate.length === 1 ? migrate[0] : migrate,
      path: listSharedPath(conversion),
      requires: Object.fromEntries(tools),
      startOrder: listStartOrder(targets),
      groups: Object.fromEntries(groups),
    },
  };
  const preparations = [...tools.map(([, install]) => install), ...conversion.preparations];
  document.comments!.push(...preparations.map((command) => `Before a run: ${command}`));
  return { text: `${formatSystemSection(document).join('\n')}\n`, preparations };
}

function nameGroup(service: string, taken: Set<string>): string {
  const base = service
    .toLowerCase()
    .replace(/[^\w-]/g, '-')
    .slice(0, MAX_GROUP_NAME);
  let name = base;
  const isMember = (group: string) =>
    new RegExp(`^${group}\\d+$`).test(name) || new RegExp(`^${name}\\d+$`).test(group);
  for (let i = 1; !/^[a-z]./.test(name) || ['n', 'c', ...taken].some(isMember) || !addIfAbsent(taken, name); i++)
    name = `my${i > 1 ? i : ''}-${base}`.slice(0, MAX_GROUP_NAME);
  return name;
}

function writeStore({ repository }: Conversion, { service, group, login }: AddressTarget): SystemSection {
  const { store, container, variables, port } = service;
  const scripts = container.layers
    .map(({ to }) => to)
    .filter((to) => to === INIT_FOLDER || dirname(to) === INIT_FOLDER);
  const schema = [...new Set(scripts)].sort().flatMap((to) => {
    // A copy of *.sql stands for its folder.
    const path = locateContainerPath(repository, container, to)?.replace(/\/[^/]*\*[^/]*$/, '');
    return path && repository.kindOf(path) ? formatRepositoryPath(repository, path) : [];
  });
  const settings = convertServerSettings(repository, service);
  const aliases = [service.name, ...service.aliases].filter((name) => name !== group);
  const image = nameImage(container.image);
  const ownVariables = Object.entries(service.environment).filter(
    ([name]) =>
      isSettableVariable(name) && !/^(PG|(POSTGRES(QL)?|MYSQL|MARIADB)_(ROOT|USER|PASS|DB$|DATABASE$|HOST))/.test(name),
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
      ...settings.comments,
    ],
    todos: Object.keys(variables)
      .flatMap((name) => (/PASSWORD_FILE$/.test(name) ? `set "password" to the content of ${name}` : []))
      .concat(settings.todos),
    use: store!.use,
    ...login,
    usualPorts: port === store!.port[1] ? undefined : { [store!.port[0]]: port },
    schema: schema.length === 1 ? schema[0] : schema,
    files: settings.files,
    // Init scripts may read these.
    env:
      schema.length > 0
        ? Object.fromEntries(ownVariables.map(([name, value]) => [name, escapeMemberTemplate(value)]))
        : undefined,
  };
}

function writeApplication(conversion: Conversion, { service, group }: AddressTarget): SystemSection {
  const { repository, services, writeCommand, writeVariables } = conversion;
  const { start, fileVariables, restart = 'no', replicas = '1', stopSignal = '' } = service;
  // A worker often has the EXPOSE of a server. Touchstone would wait for it to listen.
  const templates = services.flatMap((other) => [
    ...Object.values(writeVariables(other)),
    writeCommand(other.start.whole ?? ''),
  ]);
  const listens =
    group === undefined ||
    LISTENING_PORT.test(start.serve ?? '') ||
    templates.some((text) => text.includes(`{first ${group}:`));
  const port = listens ? service.port : undefined;
  const env = listVariables(conversion, service, port).filter(
    ([name, value]) =>
      value !== fileVariables[name] || (EXPORTED_VARIABLES.includes(name) && namesService(conversion, value)),
  );
  const migrate = start.serve && (start.migrate ?? findUsualMigration(conversion, service));
  const envFiles = service.envFiles.map((file) => formatRepositoryPath(repository, file));
  const command = writeCommand(start.serve ?? start.whole ?? '', port);
  // Python's servers ignore such variables, and APP_PORT in a file may be only for Compose.
  const isRead = (name: string) =>
    command.includes(name) ||
    (!/corn|fastapi|flask|manage\.py/.test(command) && (name === 'PORT' || name in service.environment));
  // A caller that is given only the host has the port built in, and only groups have usual ports.
  const keepsPort = group === undefined && templates.includes('n1');
  const takesPort =
    !keepsPort &&
    (command.includes('{port.http}') || env.some(([name, value]) => value.endsWith('{port.http}') && isRead(name)));
  return {
    comments: group === service.name ? [] : [`The service ${service.name}${group ? '' : ', which gets the requests'}.`],
    todos: listTodos(conversion, service),
    count: Number(replicas) > 1 ? Number(replicas) : undefined,
    ports: port && (takesPort ? ['http'] : { http: port }),
    usualPorts: port && takesPort && group ? { http: port } : undefined,
    command: command ? preferOwnPrograms(conversion, service, command) + command : undefined,
    migrate:
      migrate && isNewMigration(conversion, service, migrate)
        ? preferOwnPrograms(conversion, service, migrate) + writeCommand(migrate)
        : undefined,
    supervised: /^(no|none|false)$/.test(restart) ? undefined : true,
    stopSignal: /^SIG(TERM|INT|QUIT)$/.test(stopSignal) ? stopSignal : undefined,
    envFile: envFiles.length === 1 ? envFiles[0] : envFiles,
    env: Object.fromEntries(env),
  };
}

/** Many projects migrate by hand, with "docker compose exec", but a test begins with an empty database. */
function findUsualMigration(
  { repository, services }: Conversion,
  { start: { folder }, container }: PlannedService,
): string | undefined {
  const isHandled = services.some(
    (other) =>
      other.role === 'job' ||
      (other.role === 'application' && other.start.migrate) ||
      other.container.layers.some(({ to }) => to.startsWith(INIT_FOLDER)),
  );
  if (isHandled || folder === undefined || !services.some(({ store }) => store?.port[0] === 'sql')) return undefined;
  const [, command] = Object.entries(USUAL_MIGRATIONS).find(([file]) => repository.kindOf(join(folder, file))) ?? [];
  return (
    command && convertStartCommand(repository, { ...container, entrypoint: [], command: command.split(' ') }).whole
  );
}

function namesService({ repository, services }: Conversion, url: string): boolean {
  const host = /(?:.*@|\/\/)(?:tcp\()?([\w.-]+)/.exec(revealEnvReferences(repository, url))?.[1];
  return services.some(({ name }) => name === host);
}

function listVariables({ writeVariables }: Conversion, service: PlannedService, port?: number): [string, string][] {
  return Object.entries(writeVariables(service, port)).filter(
    ([name]) => isSettableVariable(name) && !IMAGE_VARIABLE.test(name),
  );
}

/** A job runs with the variables of the members, so it sets those that differ. */
function writeJob(conversion: Conversion, job: PlannedService, entry: PlannedService | undefined): string[] {
  const { whole } = job.start;
  if (whole === undefined || !isNewMigration(conversion, job, whole)) return [];
  const inherited = new Map(entry && listVariables(conversion, entry));
  const own = listVariables(conversion, job).filter(
    ([name, value]) =>
      inherited.get(name) !== value &&
      !(EXPORTED_VARIABLES.includes(name) && value === job.fileVariables[name] && !namesService(conversion, value)),
  );
  const assignments = own.map(([name, value]) => `${name}=${quoteForSh(value)}`).join(' ');
  return [
    (assignments && `export ${unquoteLogins(assignments)} && `) +
      preferOwnPrograms(conversion, job, whole) +
      conversion.writeCommand(whole),
  ];
}

function isNewMigration(
  { migrations, repository }: Conversion,
  { variables }: PlannedService,
  command: string,
): boolean {
  const database = Object.entries(variables).flatMap(([name, value]) =>
    /DB|DATABASE|SQL|POSTGRES|PG|DSN/.test(name) ? revealEnvReferences(repository, value) : [],
  );
  return addIfAbsent(migrations, JSON.stringify([command, database.sort()]));
}

/** Also adds the service's installation and builds to the preparations. */
function listTodos(conversion: Conversion, service: PlannedService): string[] {
  const { repository, preparations } = conversion;
  const { name, start, role, container } = service;
  if (start.whole === undefined) {
    const hasOnlyDroppedSteps = role === 'job' && container.command.length > 0;
    return hasOnlyDroppedSteps ? [] : [`write what runs ${name}, as "${role === 'job' ? 'migrate' : 'command'}"`];
  }
  const format = ({ folder, command }: BuildStep) =>
    folder === repository.folder ? command : `(cd ${quoteForSh(relative(repository.folder, folder))} && ${command})`;
  for (const step of findPackages(repository, service)) preparations.add(format(step));
  const builds = start.builds.map(format).filter((command) => addIfAbsent(preparations, command));
  if (start.needsBuild && builds.length > 0) return [...start.todos, `build ${name} with: ${builds.join(' && ')}`];
  if (start.needsBuild && start.builds.length === 0)
    return [...start.todos, `build ${name}, because its command runs a file that is missing`];
  return role === 'unknown'
    ? [`${name} has only an image, so check that its "command" runs your copy of the program`]
    : start.todos;
}

/** Returns how to install a service's libraries, and the folders that then have their programs. */
function findPackages(repository: Repository, { start, container }: PlannedService): (BuildStep & { bin: string })[] {
  const folders = [start.folder, container.context].filter((folder) => folder !== undefined);
  const find = (file: string) => folders.find((folder) => repository.kindOf(join(folder, file)));
  const [node, requirements] = [find('package.json'), find('requirements.txt')];
  const python = requirements ?? find('pyproject.toml') ?? find('manage.py');
  const manager = (find('pnpm-lock.yaml') && 'pnpm') ?? (find('yarn.lock') && 'yarn') ?? 'npm';
  const venvs = [python ?? [], repository.folder]
    .flat()
    .flatMap((folder) => ['.venv', 'venv'].map((name) => join(folder, name)));
  const venv = venvs.find((folder) => repository.kindOf(join(folder, 'bin'))) ?? venvs[0]!;
  const local = quoteForSh(relative(python ?? '/', venv));
  const pip = `python3 -m venv ${local} && ${local}/bin/pip install ${requirements ? '-r requirements.txt' : '.'}`;
  return [
    ...(node && !/python|golang/.test(container.image)
      ? [{ folder: node, command: `${manager} install`, bin: join(node, 'node_modules/.bin') }]
      : []),
    ...(python ? [{ folder: python, command: find('uv.lock') ? 'uv sync' : pip, bin: join(venv, 'bin') }] : []),
  ];
}

function listProgramFolders({ repository }: Conversion, service: PlannedService): string[] {
  return findPackages(repository, service).map(({ bin }) => formatRepositoryPath(repository, bin));
}

function listSharedPath(conversion: Conversion): string[] {
  const running = conversion.services.filter(({ role }) => role === 'application' || role === 'job');
  return [...new Set(running.flatMap((service) => listProgramFolders(conversion, service)))];
}

/** All groups share one `path`. Returns what must precede a command if another service's programs come first in it. */
function preferOwnPrograms(conversion: Conversion, service: PlannedService, command: string): string {
  const shared = listSharedPath(conversion);
  const hidden = listProgramFolders(conversion, service).filter(
    (own) => shared.find((folder) => basename(folder) === basename(own)) !== own,
  );
  // Node.js finds its libraries without the path.
  if (hidden.length === 0 || /^cd \S+ && node [^&]*$/.test(command)) return '';
  return `export PATH=${hidden.map((folder) => `{folder}${quoteForSh(folder.slice(1))}:`).join('')}"$PATH" && `;
}

/** Stores start first anyway, and the applications that nothing depends on start last. */
function listStartOrder(targets: AddressTarget[]): string[] {
  const applications = targets.filter(({ service }) => service.store === undefined);
  return applications
    .filter(({ service: { name } }) => applications.some(({ service }) => Object.hasOwn(service.dependsOn, name)))
    .map(({ group }) => group ?? 'members');
}
