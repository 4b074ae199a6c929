/** How an application's libraries are installed in the repository, and where their programs then are. */
import { dirname, join, relative } from 'node:path';
import { quoteForSh } from '../../../support/processes/quote-for-sh.js';
import type { BuildStep, Container } from './container.js';
import { matchRepositoryPaths, type Repository, readRepositoryJson } from './repository.js';

export interface LibraryInstallation {
  step: BuildStep;
  /** The folders that have the libraries' programs afterwards. */
  bins: string[];
  /** The text that names the libraries. */
  manifest: string;
  /** For Python: the folders whose modules can be imported from anywhere afterwards. */
  sources?: string[];
}

const NODE_LOCKS = {
  'pnpm-lock.yaml': 'pnpm',
  'yarn.lock': 'yarn',
  'bun.lock': 'bun',
  'bun.lockb': 'bun',
  'package-lock.json': 'npm',
};
/** Each command creates `.venv` beside its file. */
const PYTHON_LOCKS = {
  'uv.lock': 'uv sync',
  'poetry.lock': 'POETRY_VIRTUALENVS_IN_PROJECT=true poetry install --no-root',
  'pdm.lock': 'pdm install',
  Pipfile: 'PIPENV_VENV_IN_PROJECT=1 pipenv install',
};

/** `workFolder` is where the application's command runs. */
export function planInstallations(
  repository: Repository,
  container: Container,
  workFolder?: string,
): LibraryInstallation[] {
  const folders = [workFolder, container.context].flatMap((folder) =>
    folder ? listFoldersUpTo(folder, container.context) : [],
  );
  // A repository often has the manifests of other languages too, for its front end or its tools.
  const language = /python|\buv\b|node|\bbun\b|ruby|golang|jdk|jre|temurin/.exec(container.image)?.[0];
  const uses = (...images: string[]) => language === undefined || images.includes(language);
  return [
    uses('node', 'bun') ? planNode(repository, folders) : undefined,
    uses('python', 'uv') ? planPython(repository, folders, container.pipArguments) : undefined,
    uses('ruby') ? planRuby(repository, folders) : undefined,
  ].filter((installation) => installation !== undefined);
}

/** Returns a folder and those around it, as far as they are within `top`. */
function listFoldersUpTo(folder: string, top: string | undefined): string[] {
  return top !== undefined && folder.startsWith(`${top}/`)
    ? [folder, ...listFoldersUpTo(dirname(folder), top)]
    : [folder];
}

function findFolderWith(repository: Repository, folders: string[], ...files: string[]): string | undefined {
  return folders.find((folder) => files.some((file) => repository.kindOf(join(folder, file))));
}

function readAll(repository: Repository, folders: string[], ...files: string[]): string {
  return folders.flatMap((folder) => files.map((file) => repository.read(join(folder, file)) ?? '')).join('\n');
}

function planNode(repository: Repository, folders: string[]): LibraryInstallation | undefined {
  const own = findFolderWith(repository, folders, 'package.json');
  if (own === undefined) return undefined;
  const isWorkspace = (folder: string) =>
    repository.kindOf(join(folder, 'pnpm-workspace.yaml')) ||
    readRepositoryJson(repository, join(folder, 'package.json')).workspaces;
  const hasOwnLock = findFolderWith(repository, [own], ...Object.keys(NODE_LOCKS));
  const root = hasOwnLock ?? listFoldersUpTo(own, repository.folder).find(isWorkspace) ?? own;
  const [, manager = 'npm'] = Object.entries(NODE_LOCKS).find(([file]) => repository.kindOf(join(root, file))) ?? [];
  const packages = [...new Set([own, root])];
  const dependencies = packages.flatMap((folder) => {
    const manifest = readRepositoryJson(repository, join(folder, 'package.json'));
    return Object.keys({ ...Object(manifest.dependencies), ...Object(manifest.devDependencies) });
  });
  const locateBin = (folder: string) => join(folder, 'node_modules/.bin');
  const existing = packages.map(locateBin).filter((bin) => repository.kindOf(bin));
  // Only pnpm keeps the programs of a workspace's package in that package.
  const expected = locateBin(manager === 'pnpm' ? own : root);
  return {
    step: { folder: root, command: `${manager} install` },
    bins: existing.length > 0 ? existing : [expected],
    manifest: dependencies.join('\n'),
  };
}

function planPython(
  repository: Repository,
  folders: string[],
  pipArguments: string[],
): LibraryInstallation | undefined {
  const files = ['requirements.txt', 'pyproject.toml', 'setup.py', ...Object.keys(PYTHON_LOCKS)];
  // The image may install from a file that its build has exported.
  const installed = [...new Set(pipArguments)].filter((word) => !word.startsWith('/') || repository.kindOf(word));
  const own = findFolderWith(repository, folders, ...files) ?? (installed.length > 0 ? folders[0] : undefined);
  if (own === undefined) return undefined;
  const requirements = installed.filter((word) => word.startsWith('/'));
  const manifest = [
    readAll(repository, [own], ...files),
    ...installed,
    ...requirements.map((file) => readRequirements(repository, file)),
  ].join('\n');

  const workspace = listFoldersUpTo(own, repository.folder).find((folder) =>
    /^\[tool\.uv\.workspace\]/m.test(readAll(repository, [folder], 'pyproject.toml')),
  );
  if (workspace !== undefined && requirements.length === 0) return planUvWorkspace(repository, workspace);
  const sources = [own, join(own, 'src')];
  const [, locked] = Object.entries(PYTHON_LOCKS).find(([file]) => repository.kindOf(join(own, file))) ?? [];
  if (locked !== undefined && requirements.length === 0)
    return { step: { folder: own, command: locked }, bins: [join(own, '.venv/bin')], manifest, sources };

  const venvs = [own, repository.folder].flatMap((folder) => ['.venv', 'venv'].map((name) => join(folder, name)));
  const venv = findFolderWith(repository, venvs, 'bin') ?? venvs[0]!;
  const local = (path: string) => quoteForSh(relative(own, path));
  const args = installed.map((word) => (word.startsWith('/') ? `-r ${local(word)}` : quoteForSh(word)));
  if (requirements.length === 0 && findFolderWith(repository, [own], ...files))
    args.unshift(findFolderWith(repository, [own], 'requirements.txt') ? '-r requirements.txt' : '.');
  const command = `python3 -m venv ${local(venv)} && ${local(venv)}/bin/pip install ${args.join(' ')}`;
  return { step: { folder: own, command }, bins: [join(venv, 'bin')], manifest, sources };
}

/** All members of a workspace share the environment at its root. */
function planUvWorkspace(repository: Repository, root: string): LibraryInstallation {
  const list = /^members *= *\[([^\]]*)/m.exec(readAll(repository, [root], 'pyproject.toml'))?.[1] ?? '';
  const patterns = Array.from(list.matchAll(/["']([^"']+)["']/g), ([, pattern]) => join(root, pattern!));
  const members = [root, ...patterns.flatMap((pattern) => matchRepositoryPaths(repository, pattern))];
  return {
    step: { folder: root, command: 'uv sync --all-packages' },
    bins: [join(root, '.venv/bin')],
    manifest: readAll(repository, members, 'pyproject.toml', 'uv.lock'),
    sources: members.flatMap((member) => [member, join(member, 'src')]),
  };
}

/** A file of requirements for production usually includes one that all environments share. */
function readRequirements(repository: Repository, file: string): string {
  const text = repository.read(file) ?? '';
  return text.replace(/^-r +(\S+)/gm, (_, included) => repository.read(join(dirname(file), included)) ?? '');
}

function planRuby(repository: Repository, folders: string[]): LibraryInstallation | undefined {
  const folder = findFolderWith(repository, folders, 'Gemfile');
  if (folder === undefined) return undefined;
  const manifest = readAll(repository, [folder], 'Gemfile', 'Gemfile.lock');
  return { step: { folder, command: 'bundle install' }, bins: [], manifest };
}
