/** Writes what runs from the repository: the applications, their workers, and the jobs that set up the stores. */

import { basename, join, relative } from 'node:path';
import { addIfAbsent } from '../../../support/collections.js';
import { quoteForSh } from '../../../support/processes/quote-for-sh.js';
import { isSettableVariable } from '../../clusters/adapter/api/members.js';
import { chooseJvmFlags } from '../../clusters/simulated/jvm-advice.js';
import { type AddressTarget, type createAddressWriter, unquoteLogins } from './addresses.js';
import { checkCommand, listCommandSteps, listContainerPaths } from './command-checks.js';
import type { BuildStep } from './container.js';
import { checkPlacedFiles, checkVariables } from './environment-checks.js';
import { MIGRATION_TOOLS, nameImage } from './images.js';
import { formatRepositoryPath, matchRepositoryPaths, type Repository, revealEnvReferences } from './repository.js';
import { LISTENING_PORT, type PlannedService } from './services.js';
import { convertStartCommand } from './start-command.js';
import { listInitScripts } from './store-group.js';
import type { SystemTextSection } from './system-text.js';
import { chooseMemberCount, WORKER_VARIABLE } from './workers.js';

export interface Conversion extends ReturnType<typeof createAddressWriter> {
  repository: Repository;
  services: PlannedService[];
  /** What the user must run first. */
  preparations: Set<string>;
  /** The builds that have a marked line already. */
  markedBuilds: Set<string>;
  /** The migration tools that the commands run, each with the command that installs it. */
  tools: Map<string, string>;
  /** Identifies the migrations so far, because a worker often has the entry point of its server. */
  migrations: Set<string>;
}

/** These describe the image or its build, and would mislead a program on this machine. */
const IMAGE_VARIABLE =
  /^(((JAVA|MAVEN|GRADLE|GEM|CARGO)_)?HOME|VIRTUAL_ENV|(VENV|PYSETUP)_PATH|IPYTHONDIR|PYTHONPYCACHEPREFIX|DEBIAN_FRONTEND|CGO_ENABLED|GO(OS|ARCH|PATH|PROXY|111MODULE|(MOD)?CACHE)|LD_(PRELOAD|LIBRARY_PATH)|BUNDLE_(PATH|DEPLOYMENT|WITHOUT|BIN)|(PIP|POETRY|UV|PNPM|NVM|COREPACK|NPM_CONFIG)_\w+)$/;
const USUAL_MIGRATIONS = {
  'alembic.ini': 'alembic upgrade head',
  'manage.py': 'python manage.py migrate',
  'prisma/migrations': 'prisma migrate deploy',
  'knexfile.*': 'knex migrate:latest',
  'drizzle/meta': 'drizzle-kit migrate',
  '.sequelizerc': 'sequelize db:migrate',
  'db/schema.rb': 'bundle exec rails db:schema:load',
};
const EXPORTED_VARIABLES = ['DATABASE_URL', 'REDIS_URL', 'NATS_URL'];

export function writeApplication(conversion: Conversion, { service, group }: AddressTarget): SystemTextSection {
  const { repository, services, writeCommand, writeVariables } = conversion;
  const { start, fileVariables, health, restart = 'no', stopSignal = '' } = service;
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
  const envFiles = service.envFiles.map(({ path }) => formatRepositoryPath(repository, path));
  const command = addJvmFlags(repository, service, writeCommand(start.serve ?? start.whole ?? '', port));
  // Python's servers ignore such variables, and APP_PORT in a file may be only for Compose.
  const isRead = (name: string) =>
    command.includes(name) ||
    (!/corn|fastapi|flask|manage\.py/.test(command) && (name === 'PORT' || name in service.environment));
  // A caller that is given only the host has the port built in, and only groups have usual ports.
  const keepsPort = group === undefined && templates.includes('n1');
  const takesPort =
    !keepsPort &&
    (command.includes('{port.http}') || env.some(([name, value]) => value.endsWith('{port.http}') && isRead(name)));
  const { count, comment: countComment } = chooseCount(repository, service);
  const ready = port && health && (health.port ?? port) === port ? { http: health.path } : undefined;
  const todos = listServiceTodos(conversion, service, migrate === start.migrate ? undefined : migrate);
  if (group === undefined && port === undefined && !services.some(({ store }) => store?.use === 'nats'))
    todos.push(`write the port that ${service.name} listens on, as in "ports: {http: 8080}"`);
  return {
    comments: [
      ...(group === service.name ? [] : [`The service ${service.name}${group ? '' : ', which gets the requests'}.`]),
      ...(countComment ? [countComment] : []),
      ...(port && !ready && service.container.healthcheck
        ? ['Left out: its health check, which is not a GET that must succeed on this port.']
        : []),
    ],
    todos,
    count: count > 1 ? count : undefined,
    ports: port && (takesPort ? ['http'] : { http: port }),
    usualPorts: port && takesPort && group ? { http: port } : undefined,
    command: command ? preferOwnPrograms(conversion, service, command) + command : undefined,
    migrate:
      migrate && isNewMigration(conversion, service, migrate)
        ? preferOwnPrograms(conversion, service, migrate) + writeCommand(migrate)
        : undefined,
    ready,
    supervised: /^(no|none|false)$/.test(restart) ? undefined : true,
    stopSignal: /^SIG(TERM|INT|QUIT)$/.test(stopSignal) ? stopSignal : undefined,
    envFile: envFiles.length === 1 ? envFiles[0] : envFiles,
    env: Object.fromEntries(env),
  };
}

/** A suite starts the JVM many times, and it never runs for long. */
function addJvmFlags(repository: Repository, { variables }: PlannedService, command: string): string {
  const flags = chooseJvmFlags(revealEnvReferences(repository, [command, ...Object.values(variables)].join(' ')));
  return flags === undefined ? command : command.replace(/(?<=^|&& )java /, `java ${flags} `);
}

function chooseCount(repository: Repository, { replicas, start, variables, port }: PlannedService) {
  const isAboveOne = (value: string) => !/^[01]$/.test(revealEnvReferences(repository, value));
  // A worker often shares the variables of a web server, and ignores these.
  const hasWorkerVariable =
    port !== undefined &&
    !/\bcelery\b/.test(start.serve ?? '') &&
    Object.entries(variables).some(([name, value]) => WORKER_VARIABLE.test(name) && isAboveOne(value));
  return chooseMemberCount(Number(replicas) || 1, start.serve ?? '', start.hadWorkers || hasWorkerVariable);
}

/** Many projects migrate by hand, with "docker compose exec", but a test begins with an empty database. */
function findUsualMigration(
  { repository, services }: Conversion,
  { start: { folder }, container }: PlannedService,
): string | undefined {
  const hasDatabase = services.some(({ store }) => store?.port[0] === 'sql');
  if (folder === undefined || !hasDatabase || services.some(maySetUpDatabase)) return undefined;
  const [, command] =
    Object.entries(USUAL_MIGRATIONS).find(
      ([file]) => matchRepositoryPaths(repository, join(folder, file)).length > 0,
    ) ?? [];
  return (
    command && convertStartCommand(repository, { ...container, entrypoint: [], command: command.split(' ') }).whole
  );
}

/** The job of any other image sets up another server, such as the buckets of an object store. */
function maySetUpDatabase(service: PlannedService): boolean {
  const { role, start, store, container } = service;
  if (listInitScripts(service).length > 0) return true;
  if (role !== 'job') return role === 'application' && start.migrate !== undefined;
  const isDatabaseTool = store?.port[0] === 'sql' || MIGRATION_TOOLS.has(nameImage(container.image));
  return isDatabaseTool || start.folder !== undefined || start.migrate !== undefined;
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
export function writeJob(conversion: Conversion, job: PlannedService, entry: PlannedService | undefined): string[] {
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

/** Also adds the service's installation, builds and tools to the conversion. `addedCommand` is a migration that Compose lacks. */
export function listServiceTodos(conversion: Conversion, service: PlannedService, addedCommand?: string): string[] {
  const { repository, preparations, markedBuilds, tools } = conversion;
  const { name, start, role, container, installations } = service;
  if (start.whole === undefined) {
    const hasOnlyDroppedSteps = role === 'job' && container.command.length > 0;
    return hasOnlyDroppedSteps ? [] : [`write what runs ${name}, as "${role === 'job' ? 'migrate' : 'command'}"`];
  }
  const format = ({ folder, command }: BuildStep) =>
    folder === repository.folder ? command : `(cd ${quoteForSh(relative(repository.folder, folder))} && ${command})`;
  const builds = [...new Set(start.builds.map(format))];
  for (const command of [...installations.map(({ step }) => format(step)), ...builds]) preparations.add(command);
  for (const { words } of listCommandSteps(repository, start.whole)) {
    const install = MIGRATION_TOOLS.get(words[0]!);
    const isDependency = installations.some(({ manifest }) => manifest.split('\n').includes(words[0]!));
    if (install !== undefined && !isDependency) tools.set(words[0]!, install);
  }

  const { todos, unbuilt } = checkCommand(repository, service, [start.whole, addedCommand ?? []].flat().join(' && '));
  const unmarked = unbuilt.length > 0 ? builds.filter((command) => addIfAbsent(markedBuilds, command)) : [];
  const variables = listVariables(conversion, service);
  const written = [conversion.writeCommand(start.whole), ...variables.map(([, value]) => value)].join(' ');
  return [
    ...(service.isPrebuilt
      ? [`${name} has only an image, so check that its command runs your copy of the program`]
      : []),
    ...start.todos,
    ...(unmarked.length > 0 ? [`build ${name} with: ${unmarked.join(' && ')}`] : []),
    ...listContainerPaths(service, builds.join(' ')).map(
      (path) => `the build of ${name} uses ${path}, so give it a path in the repository`,
    ),
    ...new Set(todos),
    ...checkVariables(repository, service, variables),
    ...checkPlacedFiles(repository, service, written),
  ];
}

/** Node.js projects have a folder of programs only if some library brings one. */
function listProgramFolders(conversion: Conversion, service: PlannedService): string[] {
  const { repository } = conversion;
  const commands = [service.start.whole, findUsualMigration(conversion, service)].join('\n');
  const runsOnlyNode = listCommandSteps(repository, commands).every(({ words }) =>
    /^(cd|export|node|bun)$/.test(words[0]!),
  );
  return service.installations
    .flatMap(({ bins }) => bins)
    .filter((bin) => !runsOnlyNode || repository.kindOf(bin))
    .map((bin) => formatRepositoryPath(repository, bin));
}

export function listSharedPath(conversion: Conversion): string[] {
  const running = conversion.services.filter(({ role }) => role === 'application' || role === 'job');
  return [...new Set(running.flatMap((service) => listProgramFolders(conversion, service)))];
}

/** All groups share one `path`. Returns what must precede a command if another service's programs come first in it. */
function preferOwnPrograms(conversion: Conversion, service: PlannedService, command: string): string {
  const shared = listSharedPath(conversion);
  const own = listProgramFolders(conversion, service);
  const hidden = own.filter((bin) => !own.includes(shared.find((folder) => basename(folder) === basename(bin))!));
  // Node.js finds its libraries without the path.
  if (hidden.length === 0 || /^cd \S+ && node [^&]*$/.test(command)) return '';
  return `export PATH=${hidden.map((folder) => `{folder}${quoteForSh(folder.slice(1))}:`).join('')}"$PATH" && `;
}
