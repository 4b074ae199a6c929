import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** One release of a project, from its language's package registry. One that needs an old Python names it as `python`. */
export type Release = { name: string; version: string } & (
  | { registry: 'pypi'; dependencies?: string[]; python?: string }
  /** `module` has the main package of the program `name`. */
  | { registry: 'go'; module: string }
  /** One jar without dependencies. */
  | { registry: 'maven'; group: string }
  /** The crate in the folder `server` builds `program`. It pins the release, and selects it with the feature `name`. */
  | { registry: 'crates.io'; server: string; program: string }
);

const RELEASES_FOLDER = join(PACKAGE_ROOT, 'bench', 'results', 'releases');
/** Holds a release's own Python, inside the release's folder. */
const PYTHON_FOLDER = '.python';

export function formatRelease({ name, version }: Release): string {
  return `${name} ${version}`;
}

/** Installs a release unless it is there already. Returns the variables with which a system file finds it. */
export function installRelease(release: Release): Record<string, string> {
  const folder = join(RELEASES_FOLDER, `${release.name}-${release.version}`);
  const marker = join(folder, 'installed');
  // A crate includes our server, which may have changed. Cargo knows whether it has.
  if (release.registry === 'crates.io') buildCrate(release, folder);
  else if (!existsSync(marker)) {
    console.error(`  installing ${formatRelease(release)}`);
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    if (release.registry === 'pypi') installPackage(release, folder);
    else if (release.registry === 'maven') copyJar(release, folder);
    else buildModule(release, folder);
    writeFileSync(marker, '');
  }
  const prependPath = (programs: string) => ({ PATH: `${programs}${delimiter}${process.env.PATH}` });
  if (release.registry === 'maven') return { CLASSPATH: join(folder, `${release.name}-${release.version}.jar`) };
  if (release.registry !== 'pypi') return prependPath(folder);
  return { PYTHONPATH: folder, ...(release.python && prependPath(join(folder, PYTHON_FOLDER, 'bin'))) };
}

type From<Registry> = Extract<Release, { registry: Registry }>;

function installPackage({ name, version, dependencies = [], python }: From<'pypi'>, folder: string): void {
  const prefix = join(folder, PYTHON_FOLDER);
  if (python) execute(folder, 'micromamba', 'create', '-qy', '-p', prefix, '-c', 'conda-forge', `python=${python}`);
  const interpreter = python ? join(prefix, 'bin', 'python3') : 'python3';
  const flags = ['--quiet', '--disable-pip-version-check', '--no-deps', '--target', folder];
  execute(folder, interpreter, '-m', 'pip', 'install', ...flags, `${name}==${version}`, ...dependencies);
}

function copyJar({ group, name, version }: From<'maven'>, folder: string): void {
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
function buildModule({ name, version, module }: From<'go'>, folder: string): void {
  execute(folder, 'go', 'mod', 'init', 'release');
  execute(folder, 'go', 'get', `${module}@v${version}`);
  execute(folder, 'go', 'build', '-buildvcs=false', '-o', name, module);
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
