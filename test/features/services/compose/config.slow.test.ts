/** Compares how `init --compose` reads each test project with what `docker-compose config` prints, which needs no engine. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { readComposeFiles } from '../../../../src/features/services/compose/compose-file.js';
import {
  listEnvReferences,
  type Repository,
  revealEnvReferences,
} from '../../../../src/features/services/compose/repository.js';
import type { ComposeService } from '../../../../src/features/services/compose/service-fields.js';
import { selectByProfiles } from '../../../../src/features/services/compose/services.js';
import { whyNotRunnable } from '../../../../src/support/processes/executable-check.js';
import { createMemoryRepository, listComposeProjects, writeComposeProject } from '../../../support/compose-projects.js';

const testWithCompose = whyNotRunnable('docker-compose') !== undefined && !process.env.CI ? test.skip : test;
const parent = mkdtempSync(join(tmpdir(), 'compose-config-'));
afterAll(() => rmSync(parent, { recursive: true }));

/** Compose runs nothing of the first. The variables of the second are marked, and not read. */
const DIFFERENT_ON_PURPOSE = ['only-profiles', 'raw-env'];

interface PrintedGrant {
  source: string;
  target?: string;
}

interface PrintedService {
  image?: string;
  build?: { context: string; dockerfile: string; target?: string; args?: Record<string, string> };
  entrypoint: string[] | null;
  command: string[] | null;
  working_dir?: string;
  environment?: Record<string, string | null>;
  ports?: { target: number; protocol: string }[];
  volumes?: { type: string; source: string; target: string }[];
  secrets?: PrintedGrant[];
  configs?: PrintedGrant[];
  healthcheck?: { test?: string[]; disable?: boolean };
  depends_on?: Record<string, { condition: string; required: boolean }>;
  restart?: string;
  deploy?: { replicas?: number };
}

type PrintedSources = Record<string, { file?: string; content?: string }>;
type PrintedProject = { services: Record<string, PrintedService>; secrets: PrintedSources; configs: PrintedSources };

function runComposeConfig(folder: string): PrintedProject {
  const options = { cwd: folder, env: { PATH: process.env.PATH, HOME: parent }, stdio: 'pipe' } as const;
  const output = execFileSync('docker-compose', ['--file', 'compose.yaml', 'config', '--format', 'json'], options);
  // The output is a Compose file again, so each dollar sign is doubled.
  return JSON.parse(output.toString().replaceAll('$$', '$'));
}

function describePrinted(project: PrintedProject, service: PrintedService) {
  const { build, healthcheck, environment = {}, ports = [], volumes = [], secrets = [], configs = [] } = service;
  const locate = (folder: string, { source, target = source }: PrintedGrant) => resolve(folder, target);
  const files = [
    ...volumes.map(({ type, source, target }) => [target, type === 'bind' && source]),
    ...secrets.map((grant) => [locate('/run/secrets', grant), project.secrets[grant.source]!.file]),
    ...configs.map((grant) => [locate('/', grant), project.configs[grant.source]!.file]),
  ];
  const contents = configs.map((grant) => [locate('/', grant), project.configs[grant.source]!.content]);
  return {
    image: service.image,
    build: build && [build.context, build.dockerfile, build.target, build.args ?? {}],
    entrypoint: service.entrypoint ?? undefined,
    command: service.command ?? undefined,
    workdir: service.working_dir,
    environment: Object.fromEntries(Object.entries(environment).filter(([, value]) => value !== null)),
    ports: ports.filter(({ protocol }) => protocol === 'tcp').map(({ target }) => target),
    files: Object.fromEntries(files.filter(([, source]) => source)),
    contents: Object.fromEntries(contents),
    healthcheck: healthcheck?.disable ? '' : healthcheck?.test?.slice(1).join(' '),
    dependsOn: Object.entries(service.depends_on ?? {})
      .map(([name, { condition, required }]) => [name, condition, required])
      .sort(),
    restart: service.restart,
    replicas: service.deploy?.replicas?.toString(),
  };
}

function describeParsed(repository: Repository, service: ComposeService) {
  const { build, grants } = service;
  const reveal = (text: string) => revealEnvReferences(repository, text);
  const revealAll = (entries: [string, string][]) =>
    Object.fromEntries(entries.map(([key, text]) => [key, reveal(text)]));
  const fileVariables = service.envFiles
    .flatMap(({ path }) => [...listEnvReferences(repository, path)])
    .filter(([name]) => !service.valueless.includes(name));
  return {
    image: service.image,
    build: build && [
      build.context ?? build.base,
      build.dockerfile ?? 'Dockerfile',
      build.target,
      revealAll(Object.entries(build.args)),
    ],
    entrypoint: service.entrypoint?.map(reveal),
    command: service.command?.map(reveal),
    workdir: service.workdir,
    environment: revealAll([...fileVariables, ...Object.entries(service.environment)]),
    ports: service.published,
    files: Object.fromEntries(Object.entries(service.mounts).filter(([, source]) => source)),
    contents: revealAll(Object.entries(service.contents).filter(([target]) => grants[target]!.startsWith('configs.'))),
    healthcheck: service.healthcheck && reveal(service.healthcheck),
    dependsOn: Object.entries(service.dependsOn)
      .map(([name, { condition = 'service_started', isRequired }]) => [name, condition, isRequired])
      .sort(),
    restart: service.restart,
    replicas: service.replicas,
  };
}

const projects = listComposeProjects().filter(({ name }) => !DIFFERENT_ON_PURPOSE.includes(name));

testWithCompose.each(projects)('reads $name as Compose does', ({ files: given }) => {
  // Compose does not fall back on the example, so its user copies that.
  const files = '.env.example' in given ? { ...given, '.env': given['.env.example']! } : given;
  const folder = writeComposeProject(parent, files);
  const repository = createMemoryRepository(folder, files);
  const { services, profiles } = readComposeFiles(repository, [join(folder, 'compose.yaml')]);
  const parsed = [...selectByProfiles(services, profiles)].map((service) => [
    service.name,
    describeParsed(repository, service),
  ]);

  const project = runComposeConfig(folder);
  const printed = Object.entries(project.services).map(([name, service]) => [name, describePrinted(project, service)]);
  expect(Object.fromEntries(parsed)).toEqual(Object.fromEntries(printed));
});
