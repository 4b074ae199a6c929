/** Converts Compose files into the text of a system file. It only reads, and only through `Repository`. */
import { basename, dirname, relative } from 'node:path';
import { UsageError } from '../../../app/usage-error.js';
import { SYSTEMS } from '../../../banks/registry.js';
import { addIfAbsent } from '../../../support/collections.js';
import { slugify } from '../../../support/text/slug.js';
import { type AddressTarget, createAddressWriter } from './addresses.js';
import { type Conversion, listServiceTodos, listSharedPath, writeApplication, writeJob } from './applications.js';
import { readComposeFiles } from './compose-file.js';
import { checkReferences } from './environment-checks.js';
import { formatKeyMark } from './key-table.js';
import { type Repository, revealEnvReferences } from './repository.js';
import {
  chooseEntryService,
  type PlannedService,
  planServices,
  selectByProfiles,
  sortByDependencies,
} from './services.js';
import { findStoreLogin, writeStoreGroup } from './store-group.js';
import { formatSystemSection, type SystemTextSection } from './system-text.js';

const MAX_GROUP_NAME = 29;

/**
 * `preparations` are the commands that install and build the applications. `profiles` is the shell's COMPOSE_PROFILES, which
 * overrides that of `.env`. Throws UsageError.
 */
export function convertCompose(
  repository: Repository,
  files: string[],
  profiles?: string,
): { text: string; preparations: string[] } {
  const project = readComposeFiles(repository, files);
  const enabled = selectByProfiles(project.services, profiles || project.profiles);
  const services = sortByDependencies(planServices(repository, dirname(files[0]!), project.services, enabled));
  const entry = chooseEntryService(services.filter(({ role }) => role === 'application'));
  const taken = new Set(['members', 'group', 'shard']);
  const targets = services
    .filter(({ role }) => role === 'store' || role === 'application')
    .map((service) => ({
      service,
      group: service === entry ? undefined : nameGroup(service.name, taken),
      login: service.store ? findStoreLogin(repository, service, services) : {},
    }));
  const hasDisabled = enabled.size < project.services.length;
  if (targets.length === 0)
    throw new UsageError(
      `${files[0]} has neither an application nor a store. Pass the Compose file that has them${hasDisabled ? ', or name their profiles in COMPOSE_PROFILES' : ''}.`,
    );
  const conversion: Conversion = {
    ...createAddressWriter(repository, targets),
    repository,
    services,
    preparations: new Set(),
    markedBuilds: new Set(),
    tools: new Map(),
    migrations: new Set(),
  };
  const members = writeMembers(conversion, targets, entry, project.todos);
  const preparations = [...conversion.tools.values(), ...conversion.preparations];

  const name = slugify(project.name ?? basename(dirname(files[0]!)), 24).replace(/-$/, '');
  const hasCeleryOnRedis =
    services.some(({ start }) => /\bcelery /.test(start.serve ?? '')) &&
    services.some(({ store }) => store?.use === 'redis');
  const override = files[0]!.replace(/\.ya?ml$/, '.override$&');
  const document: SystemTextSection = {
    comments: [
      `Written by "touchstone init --compose" from ${files.map((file) => relative(repository.folder, file)).join(' and ')}.`,
      ...services.flatMap(({ name, reason }) => (reason ? `Left out: ${name}, which is ${reason}.` : [])),
      ...(hasDisabled ? ['To choose other profiles, set COMPOSE_PROFILES and write this file again.'] : []),
      ...(hasCeleryOnRedis
        ? [
            'After a fault, Celery may hold a job for an hour. For the test, set its broker_transport_options = {"visibility_timeout": 10}.',
          ]
        : []),
      ...(repository.kindOf(override) && !files.includes(override)
        ? [`Left out: ${basename(override)}. To apply it, add a second --compose.`]
        : []),
      ...project.unset.map((variable) => `.env does not set ${variable}, so it is empty here.`),
      ...preparations.map((command) => `Before a run: ${command}`),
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
    members,
  };
  return { text: `${formatSystemSection(document).join('\n')}\n`, preparations };
}

function writeMembers(
  conversion: Conversion,
  targets: AddressTarget[],
  entry: PlannedService | undefined,
  fileTodos: string[],
): SystemTextSection {
  const { repository, services } = conversion;
  const main = targets.find(({ service }) => service === entry);
  const jobs = services.filter(({ role }) => role === 'job');
  const writeJobs = (followsEntry: boolean) =>
    jobs.flatMap((job) =>
      Object.hasOwn(job.dependsOn, entry?.name ?? '') === followsEntry ? writeJob(conversion, job, entry) : [],
    );
  const writeGroup = (target: AddressTarget) =>
    target.service.store ? writeStoreGroup(repository, target) : writeApplication(conversion, target);

  const earlyJobs = writeJobs(false);
  const own = main
    ? writeApplication(conversion, main)
    : { todos: ['Compose runs no application, so write its "command" and "ports" here'] };
  const groups = targets.filter((target) => target !== main).map((target) => [target.group, writeGroup(target)]);
  const migrate = [earlyJobs, own.migrate ?? [], writeJobs(true)].flat();
  const jobTodos = jobs.flatMap((job) => listServiceTodos(conversion, job));
  const members = {
    ...own,
    migrate: migrate.length === 1 ? migrate[0] : migrate,
    path: listSharedPath(conversion),
    requires: Object.fromEntries(conversion.tools),
    startOrder: listStartOrder(targets),
    groups: Object.fromEntries(groups),
  };
  const todos = [
    ...(own.todos ?? []),
    ...jobTodos,
    ...services.flatMap((service) => describeMissingServer(conversion, service) ?? []),
    ...services.flatMap(listKeyTodos),
    ...fileTodos,
    ...checkReferences(repository, JSON.stringify(members)),
  ];
  return { ...members, todos: [...new Set(todos)] };
}

/** Returns a marked line for each key of a service that matters and is not translated. */
function listKeyTodos({ name, role, marks, preStart }: PlannedService): string[] {
  if (role === 'left out') return [];
  const runsRepository = role === 'application' || role === 'job';
  const entries = Object.entries(marks).filter(([, { concernsStores }]) => runsRepository || concernsStores);
  if (!runsRepository && preStart.length > 0)
    entries.push([
      'pre_start',
      { advice: 'If it does more than prepare a volume, move its work to "schema" or "files"' },
    ]);
  return entries.map(([key, mark]) => formatKeyMark(name, key, mark));
}

/** Returns a marked line for a server that does not run, although the applications may need it. */
function describeMissingServer(
  { repository, services }: Conversion,
  { name, image, role, store }: PlannedService,
): string | undefined {
  if (role === 'unknown')
    return `${name} (${image ?? 'without an image'}) has no ready-made group. If the test needs it, add a group with its "command"`;
  if (role !== 'left out' || store === undefined) return undefined;
  const namesIt = ([variable, value]: [string, string]) =>
    /HOST|SERVER|ADDR|UR[IL]|DSN/.test(variable) &&
    revealEnvReferences(repository, value)
      .split(/\/\/|[@(]/)
      .at(-1)!
      .split(/[:/]/)[0] === name;
  const user = services.find((other) => other.role === 'application' && Object.entries(other.variables).some(namesIt));
  return (
    user &&
    `${user.name} has the address of ${name}, which is left out. If it needs that, add a group with "use: ${store.use}"`
  );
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

/** Stores start first anyway, and the applications that nothing depends on start last. */
function listStartOrder(targets: AddressTarget[]): string[] {
  const applications = targets.filter(({ service }) => service.store === undefined);
  return applications
    .filter(({ service: { name } }) => applications.some(({ service }) => Object.hasOwn(service.dependsOn, name)))
    .map(({ group }) => group ?? 'members');
}
