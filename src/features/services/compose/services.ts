/** Decides what each service of a Compose file becomes. */
import { join } from 'node:path';
import { inheritFromService } from './compose-file.js';
import { type Container, describeContainer } from './container.js';
import { findHealthRequest, type HealthRequest } from './health-check.js';
import {
  findStoreImage,
  MIGRATION_TOOLS,
  nameImage,
  type StoreImage,
  THIRD_PARTY_IMAGE,
  whyLeftOut,
} from './images.js';
import { type LibraryInstallation, planInstallations } from './packages.js';
import { listEnvReferences, type Repository, revealEnvReferences } from './repository.js';
import type { ComposeService } from './service-fields.js';
import { convertStartCommand, type StartCommand } from './start-command.js';

export interface PlannedService extends ComposeService {
  role: 'store' | 'application' | 'job' | 'unknown' | 'left out';
  /** Why it is left out. */
  reason: string | undefined;
  store: StoreImage | undefined;
  container: Container;
  start: StartCommand;
  installations: LibraryInstallation[];
  health: HealthRequest | undefined;
  /** Whether it has only an image, which is assumed to be built from the repository. */
  isPrebuilt: boolean;
  /** Those of its `env_file`, as references. */
  fileVariables: Record<string, string>;
  /** All that its container would have. */
  variables: Record<string, string>;
  /** The port that its command names, or else the likeliest one. */
  port: number | undefined;
}

/** A port that a command listens on. The first group is what precedes the number. */
export const LISTENING_PORT =
  /(0\.0\.0\.0:|\[::\]:|[ =]0?:|--port[ =]|runserver |(?<=\b(?:rails|puma|next|daphne|flask)\b.*) -p )(\d{2,5})\b/;
export const OWN_PORT_VARIABLE = /^((APP|API|HTTP|SERVER|WEB|LISTEN|SERVICE|GATEWAY)_)*(PORT|ADDR|ADDRESS)$/;
const DEBUGGER_PORTS = [9229, 5678, 2345, 5005];

/** `folder` is that of the Compose file, and `enabled` has the services that the profiles select. */
export function planServices(
  repository: Repository,
  folder: string,
  all: ComposeService[],
  enabled: ReadonlySet<ComposeService>,
): PlannedService[] {
  const plan = (service: ComposeService, context?: string) =>
    planService(repository, all, service, enabled.has(service), context);

  /** Each step of `pre_start` becomes a job, which the next step or the service waits for. */
  function addPreStartJobs(service: PlannedService, index: number): PlannedService[] {
    if (service.role !== 'application' && service.role !== 'job') return [service];
    let { dependsOn } = service;
    const jobs = service.preStart.map((step, i): PlannedService => {
      const name = `${service.name}.pre_start${i > 0 ? `.${i + 1}` : ''}`;
      const job = { ...inheritFromService(all[index]!, step, name), dependsOn };
      dependsOn = { ...dependsOn, [name]: { condition: undefined, isRequired: true } };
      const context = service.isPrebuilt && !step.image ? folder : undefined;
      return { ...planService(repository, all, job, true, context), role: 'job', reason: undefined };
    });
    return [...jobs, { ...service, dependsOn }];
  }

  const services = all.map((service) => plan(service));
  if (services.some(({ role }) => role === 'application')) return services.flatMap(addPreStartJobs);
  // Nothing is built, so the likeliest image is the application. Its workers and jobs have the same one.
  const candidates = services.filter(
    ({ role, image = '' }) => role === 'unknown' && !THIRD_PARTY_IMAGE.test(nameImage(image)),
  );
  const own = chooseEntryService(candidates)?.image;
  return all
    .map((service, i) => (own !== undefined && service.image === own ? plan(service, folder) : services[i]!))
    .flatMap(addPreStartJobs);
}

function planService(
  repository: Repository,
  all: ComposeService[],
  service: ComposeService,
  isEnabled: boolean,
  assumedContext: string | undefined,
): PlannedService {
  const { name, image } = service;
  // Services often share an image that only one of them builds.
  const build = service.build ?? all.find((other) => image && other.image === image && other.build)?.build;
  const container = describeContainer(repository, { ...service, build }, assumedContext);
  const isTool = MIGRATION_TOOLS.has(nameImage(container.image));
  if (isTool && container.entrypoint.length === 0) container.entrypoint = [nameImage(container.image)];
  const start = convertStartCommand(repository, container);
  const fileVariables = Object.fromEntries(
    service.envFiles.flatMap(({ path }) => [...listEnvReferences(repository, path)]),
  );
  const hidden = service.valueless.filter((variable) => Object.hasOwn(fileVariables, variable));
  const variables = {
    ...listPumaDefaults(repository, start),
    ...container.env,
    ...fileVariables,
    ...Object.fromEntries(hidden.map((variable) => [variable, ''])),
    ...service.environment,
  };
  const store = findStoreImage(container.image);
  const isJob =
    isTool ||
    store?.clients.test(start.whole ?? '') ||
    (!store && start.migrate !== undefined && start.serve === undefined && service.published.length === 0) ||
    (!store && /(^|[-_])(migrat(e|ions?|or)|seed(er)?|init|setup)$/.test(name) && service.published.length === 0) ||
    all.some(({ dependsOn }) => dependsOn[name]?.condition === 'service_completed_successfully');

  let reason = whyLeftOut(container.image, start.serve ?? '');
  // The image of the NATS tools may also create the streams.
  if (isJob && /\bnats .*\b(stream|kv|consumer) /.test(start.whole ?? '')) reason = undefined;
  if (/^front-?end$/.test(name) && /\b(next|nuxt)\b/.test(start.serve ?? '')) reason = 'a front end';
  if (service.replicas === '0') reason = 'scaled to 0';
  // A migration is often run by hand through a profile, but a test begins with an empty database.
  const migratesByHand = isJob && /^(db[-_])?migrat(e|ions?)([-_]up)?$/.test(name);
  if (!isEnabled && !migratesByHand) reason = `only in the profile ${service.profiles.join(', ')}`;
  const isPrebuilt = assumedContext !== undefined;
  const chooseRole = (): PlannedService['role'] => {
    if (reason !== undefined) return 'left out';
    if (isJob) return 'job';
    if (store !== undefined) return 'store';
    const runsRepository =
      start.serve && (start.folder || /^(node|python|golang|bun)$/.test(nameImage(container.image)));
    return build || isPrebuilt || runsRepository ? 'application' : 'unknown';
  };
  const planned = {
    ...service,
    build,
    role: chooseRole(),
    reason,
    store,
    container,
    start,
    installations: planInstallations(repository, container, start.folder),
    health: findHealthRequest(repository, container.healthcheck, variables),
    isPrebuilt,
    fileVariables,
    variables,
  };
  return { ...planned, port: findPort(repository, planned) };
}

/**
 * Returns the services that run with the profiles in `named`, which has the format of COMPOSE_PROFILES. If none is named and
 * every application has a profile, the first one's is taken. Without applications, the same holds for the stores.
 */
export function selectByProfiles(all: ComposeService[], named: string | undefined): Set<ComposeService> {
  const applications = all.filter(({ build }) => build !== undefined);
  const needed = applications.length > 0 ? applications : all.filter(({ image = '' }) => findStoreImage(image));
  const fallback = needed.some(({ profiles }) => profiles.length === 0) ? [] : (needed[0]?.profiles.slice(0, 1) ?? []);
  const active = named ? named.split(',').map((profile) => profile.trim()) : fallback;
  const isActive = (profile: string) => active.includes(profile) || active.includes('*');
  const enabled = new Set(all.filter(({ profiles }) => profiles.length === 0 || profiles.some(isActive)));
  for (const { dependsOn } of enabled)
    for (const other of all) if (dependsOn[other.name]?.isRequired) enabled.add(other);
  return enabled;
}

/** The settings that Rails generates may start a worker for each core, unless this variable is set. */
function listPumaDefaults(repository: Repository, { folder, serve = '' }: StartCommand): Record<string, string> {
  const settings =
    folder && /\b(puma|rails s(erver)?)\b/.test(serve) && repository.read(join(folder, 'config/puma.rb'));
  return /^[^#\n]*WEB_CONCURRENCY/m.test(settings || '') ? { WEB_CONCURRENCY: '1' } : {};
}

function findPort(repository: Repository, service: Omit<PlannedService, 'port'>): number | undefined {
  const { start, variables, published, exposed, container, store, health } = service;
  const command = revealEnvReferences(repository, start.serve ?? '');
  if (store !== undefined) return Number(/(?:--port[ =]|-p )(\d+)/.exec(command)?.[1] ?? store.port[1]);
  const inVariables = Object.entries(variables).flatMap(([name, value]) =>
    OWN_PORT_VARIABLE.test(name) ? Number(revealEnvReferences(repository, value).replace(/.*:/, '')) : [],
  );
  return [
    Number(LISTENING_PORT.exec(command)?.[2]),
    ...inVariables.filter((port) => published.includes(port)),
    published.find((port) => port === health?.port) ?? 0,
    ...published,
    ...exposed,
    ...inVariables,
    health?.port ?? 0,
    ...container.exposed,
    /\b(uvicorn|fastapi|runserver)\b/.test(command) ? 8000 : 0,
  ].find((port) => port > 0 && !DEBUGGER_PORTS.includes(port));
}

/** Returns the application that clients most likely talk to. */
export function chooseEntryService(applications: PlannedService[]): PlannedService | undefined {
  const score = ({ name, port, published }: PlannedService) =>
    8 * Number(port !== undefined) -
    8 * Number(/front|(^|[-_])ui$|worker|celery|consumer|mock|fake/.test(name)) +
    4 * Number(published.length > 0) +
    2 * Number(/gateway/.test(name)) +
    2 * Number(/gateway|api|web|app|backend|server/.test(name)) -
    Number(applications.some(({ dependsOn }) => Object.hasOwn(dependsOn, name)));
  return [...applications].sort((a, b) => score(b) - score(a))[0];
}

/** Returns the services with each one after those that it depends on. */
export function sortByDependencies(services: PlannedService[]): PlannedService[] {
  const seen = new Set<PlannedService>();
  function visit(service: PlannedService): PlannedService[] {
    if (seen.has(service)) return [];
    seen.add(service);
    return [...services.filter(({ name }) => Object.hasOwn(service.dependsOn, name)).flatMap(visit), service];
  }
  return services.flatMap(visit);
}
