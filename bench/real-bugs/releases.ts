import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** One release of a project, from its language's package registry. One that needs an old Python names it as `python`. */
export type Release = { name: string; version: string } & (
  | { registry: 'pypi'; dependencies?: string[]; python?: string }
  /** `module` has the main package of the program `name`. The version `next`, for an upgrade, is the program `NAME-next`. */
  | { registry: 'go'; module: string; next?: string }
  /** The Go module in the folder `server` builds `program`, and pins the release, unless that is a version of the module `library`. */
  | { registry: 'go'; server: string; program: string; library?: string }
  | { registry: 'npm'; dependencies?: string[] }
  /** One jar without dependencies. */
  | { registry: 'maven'; group: string }
  /** The script build.sh runs in a copy of the folder `project`, and installs pinned packages from any registry. */
  | { registry: 'any'; project: string }
  /** The crate in the folder `server` builds `program`. It pins the release, and selects it with the feature `name`. */
  | { registry: 'crates.io'; server: string; program: string }
);

/** Outside the source folders, where the build and the lint would pick up a package's files. */
const RELEASES_FOLDER = join(PACKAGE_ROOT, 'runs', 'releases');
/** Holds a release's own Python, inside the release's folder. */
const PYTHON_FOLDER = '.python';

export function formatRelease(release: Release): string {
  return `${release.name} ${release.version}${'next' in release ? ` to ${release.next}` : ''}`;
}

export function folderOf({ name, version }: Release): string {
  return join(RELEASES_FOLDER, `${name}-${version}`);
}

/** Installs a release unless it is there already. Returns the variables with which a system file finds it. */
export function installRelease(release: Release): Record<string, string> {
  const folder = folderOf(release);
  const marker = join(folder, 'installed');
  const fingerprint = 'project' in release ? hashProject(release, folder) : '';
  // These include our server, which may have changed. Cargo and Go know whether it has.
  if (release.registry === 'crates.io') buildCrate(release, folder);
  else if ('server' in release) buildGoServer(release, folder);
  else if (!existsSync(marker) || readFileSync(marker, 'utf8') !== fingerprint) {
    console.error(`  installing ${formatRelease(release)}`);
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    if (release.registry === 'pypi') installPackage(release, folder);
    else if ('project' in release) buildProject(release, folder);
    else if (release.registry === 'maven') copyJar(release, folder);
    else if (release.registry === 'npm')
      execute(
        folder,
        'npm',
        'install',
        '--prefix',
        '.',
        '--ignore-scripts',
        '--no-audit',
        `${release.name}@${release.version}`,
        ...(release.dependencies ?? []),
      );
    else buildModule(release, folder);
    writeFileSync(marker, fingerprint);
  }
  const prependPath = (programs: string) => ({ PATH: `${programs}${delimiter}${process.env.PATH}` });
  if ('project' in release) return {};
  if (release.registry === 'maven') return { CLASSPATH: join(folder, `${release.name}-${release.version}.jar`) };
  if (release.registry === 'npm') return { NODE_PATH: join(folder, 'node_modules') };
  if ('next' in release) return prependPath(`${folder}${delimiter}${installNext(release)}`);
  if (release.registry !== 'pypi') return prependPath(folder);
  return { PYTHONPATH: folder, ...(release.python && prependPath(join(folder, PYTHON_FOLDER, 'bin'))) };
}

type From<Registry> = Extract<Release, { registry: Registry }>;
type ScriptedProject = Extract<Release, { project: string }>;
type GoProgram = Extract<Release, { module: string }>;

/** Returns a folder that has only the program `NAME-next`. */
function installNext({ next, ...current }: GoProgram): string {
  const release = { ...current, version: next! };
  installRelease(release);
  const link = join(folderOf(release), 'next', `${release.name}-next`);
  mkdirSync(dirname(link), { recursive: true });
  if (!existsSync(link)) symlinkSync(join('..', release.name), link);
  return dirname(link);
}

function installPackage({ name, version, dependencies = [], python }: From<'pypi'>, folder: string): void {
  const prefix = join(folder, PYTHON_FOLDER);
  if (python) execute(folder, 'micromamba', 'create', '-qy', '-p', prefix, '-c', 'conda-forge', `python=${python}`);
  const interpreter = python ? join(prefix, 'bin', 'python3') : 'python3';
  const flags = ['--quiet', '--disable-pip-version-check', '--no-deps', '--target', folder];
  execute(folder, interpreter, '-m', 'pip', 'install', ...flags, `${name}==${version}`, ...dependencies);
}

/** The hash includes the folder of the build, because a class data archive has the absolute paths of its jars. */
function hashProject({ project }: ScriptedProject, folder: string): string {
  const source = join(PACKAGE_ROOT, project);
  const hash = createHash('sha256').update(folder);
  for (const name of readdirSync(source, { recursive: true, encoding: 'utf8' }).sort())
    if (statSync(join(source, name)).isFile()) hash.update(name).update(readFileSync(join(source, name)));
  return hash.digest('hex');
}

function buildProject({ project }: ScriptedProject, folder: string): void {
  cpSync(join(PACKAGE_ROOT, project), folder, { recursive: true });
  execute(folder, 'sh', 'build.sh');
}

function copyJar({ group, name, version }: Extract<Release, { group: string }>, folder: string): void {
  execute(
    folder,
    'mvn',
    '--quiet',
    'dependency:copy',
    `-Dartifact=${group}:${name}:${version}`,
    `-DoutputDirectory=${folder}`,
  );
}

/** `go install` refuses a module with `replace` directives, such as etcd's, so this builds it as a dependency. */
function buildModule({ name, version, module }: GoProgram, folder: string): void {
  execute(folder, 'go', 'mod', 'init', 'release');
  execute(folder, 'go', 'get', `${module}@v${version}`);
  execute(folder, 'go', 'build', '-buildvcs=false', '-o', name, module);
}

/** The major version is a build tag, such as `v6`, with which a server can follow changes of the library's API. */
function buildGoServer(
  { server, program, library, version }: Extract<From<'go'>, { server: string }>,
  folder: string,
): void {
  const source = join(PACKAGE_ROOT, server);
  const modfile = `-modfile=${join(folder, 'go.mod')}`;
  mkdirSync(folder, { recursive: true });
  for (const file of ['go.mod', 'go.sum']) copyFileSync(join(source, file), join(folder, file));
  if (library) execute(source, 'go', 'get', modfile, `${library}@v${version}`);
  execute(
    source,
    'go',
    'build',
    modfile,
    `-tags=v${version.split('.')[0]}`,
    '-buildvcs=false',
    '-o',
    join(folder, program),
  );
}

function buildCrate({ name, server, program }: From<'crates.io'>, folder: string): void {
  // The releases share a target folder, because most of their dependencies are the same.
  const target = join(RELEASES_FOLDER, 'cargo');
  const flags = ['--quiet', '--locked', '--features', name, '--target-dir', target];
  execute(join(PACKAGE_ROOT, server), 'cargo', 'build', ...flags);
  mkdirSync(folder, { recursive: true });
  copyFileSync(join(target, 'debug', program), join(folder, program));
}

function execute(cwd: string, program: string, ...args: string[]): void {
  execFileSync(program, args, { cwd, stdio: ['ignore', 'ignore', 'pipe'] });
}
