/**
 * Compares a converted command with the checkout. The conversion guesses where a container's files come from, so each file,
 * module and program of its result is looked up here. Whatever cannot be found becomes a marked line.
 */
import { join, relative, resolve } from 'node:path';
import { splitShellCommands, unquoteShellWord } from '../../../support/processes/shell-words.js';
import { FOLDER_MARK } from './command-paths.js';
import { CLASS_PATH_OPTION } from './compilers.js';
import { locateContainerPath } from './container.js';
import { MIGRATION_TOOLS } from './images.js';
import { formatRepositoryPath, matchRepositoryPaths, type Repository, readRepositoryJson } from './repository.js';
import type { PlannedService } from './services.js';

/** One step of a command, without quotes and without the variables in front of it. */
interface Step {
  folder: string | undefined;
  words: string[];
}

/** The programs of a shell, of a language or of a store. Touchstone reports a missing one before it starts anything. */
const USUAL_PROGRAM =
  /^(cd|export|set|unset|[.:{[]|test|true|exit|env|cat|echo|(ba)?sh|curl|node|bun|deno|python[\d.]*|java|ruby|bundle|php|dotnet|npm|yarn|pnpm|psql|pg_restore|createdb|mysql|mariadb|redis-cli)$/;
/** The libraries whose programs have other names. */
const PROVIDERS: Readonly<Record<string, RegExp>> = {
  uvicorn: /fastapi\[(standard|all)/,
  'django-admin': /django/i,
  nest: /@nestjs\/cli/,
};
const WRITING_STEP =
  /^(cp|mv|rm|ln|touch|envsubst|sed -i|nodemon|reflex|CompileDaemon|watchexec|pm2\S*|(next|nuxt) dev|(cargo|dotnet) (run|watch)|(\.\/)?(mvn|gradle)w?)( |$)/;
const FILE_NAME =
  /^[^-$][^\s$:=]*\.(py|[cm]?[jt]s|[jw]ar|dll|rb|ru|php|sh|sql|ya?ml|json|toml|ini|conf|properties)$|^\.\.?\/[^\s$]+$/;
const BUILD_PRODUCT = /(^|\/)(dist|build|target|bin|out|lib)(\/|$)|\.([cm]?js|[jw]ar|dll)$/;
const ABSOLUTE_PATH = /(?<=^|[\s='",:]|(?:file|sqlite\w*):\/\/\/?)(?<!classpath\*?:)\/([\w.-]+)[\w./*-]*/g;
const SYSTEM_TOP_FOLDERS = ['app', 'data', 'etc', 'home', 'mnt', 'opt', 'root', 'run', 'srv', 'usr', 'var'];

/** Returns the steps of a command that has not yet become a template. */
export function listCommandSteps(repository: Repository, command: string): Step[] {
  let folder: string | undefined;
  return splitShellCommands(command).flatMap((quoted) => {
    const all = quoted.map(unquoteShellWord);
    const start = all.findIndex((word) => !/^\w+=/.test(word));
    const words = start < 0 ? [] : all.slice(start);
    if (words[0] === 'cd') folder = locateWord(repository, folder, words[1] ?? '');
    return words.length > 0 ? { folder, words } : [];
  });
}

function locateWord(repository: Repository, folder: string | undefined, word: string): string | undefined {
  if (word.startsWith(FOLDER_MARK)) return join(repository.folder, word.slice(1));
  return folder === undefined || /^\/|\$/.test(word) ? undefined : resolve(folder, word);
}

/** `unbuilt` has the missing files that a build may create. */
export function checkCommand(repository: Repository, service: PlannedService, command: string) {
  const steps = listCommandSteps(repository, command);
  const missing = [...new Set(steps.flatMap((step) => listMissingFiles(repository, step)))];
  const programs = steps.map(({ folder, words }) => locateWord(repository, folder, words[0]!));
  // The results of Go's builds are known, and are all in bin.
  const mayBuildAnything = service.start.builds.some(({ command }) => !command.startsWith('go '));
  const unbuilt = missing.filter(
    (path) =>
      service.start.builds.length > 0 &&
      ((mayBuildAnything && programs.includes(path)) || BUILD_PRODUCT.test(relative(repository.folder, path))),
  );
  const todos = [
    ...missing
      .filter((path) => !unbuilt.includes(path))
      .map(
        (path) =>
          `${formatRepositoryPath(repository, path)} is missing, so build it or correct the command of ${service.name}`,
      ),
    ...listContainerPaths(service, command).map(
      (path) => `${path} exists only in the container, so correct the command of ${service.name}`,
    ),
    ...steps.flatMap((step) => checkStep(repository, service, step) ?? []),
  ];
  return { todos, unbuilt };
}

function listMissingFiles(repository: Repository, { folder, words }: Step): string[] {
  const paths = words.flatMap((word, i) => {
    if (i === 1 && words[0] === 'cd') return folder ?? [];
    const value = word.replace(/^--?[\w.-]+=/, '');
    const isRun = i === 0 || words[i - 1] === 'node';
    const isNamedFile = i > 0 && FILE_NAME.test(value) && words[i - 1] !== '-m';
    const isFile = value.startsWith(FOLDER_MARK) || isNamedFile || (isRun && value.includes('/'));
    return (isFile && !value.includes(':') && locateWord(repository, folder, value)) || [];
  });
  return paths.filter(
    (path) => matchRepositoryPaths(repository, path).length === 0 && !repository.kindOf(`${path}.js`),
  );
}

function checkStep(repository: Repository, service: PlannedService, step: Step): string | undefined {
  const { folder, words } = step;
  const [program = ''] = words;
  const line = words.join(' ');
  if (WRITING_STEP.test(line))
    return `${program} writes, compiles or watches files, but the repository is read-only in a run. Run only the finished program`;
  if (/\brails s(erver)?\b/.test(line))
    return 'start Rails once by hand, because it creates files in tmp, and the repository is read-only in a run';
  if (folder === undefined && words.some((word) => FILE_NAME.test(word) && !['/', FOLDER_MARK].includes(word[0]!)))
    return `${service.name} runs files of its image, so begin its command with a "cd" to your copy of them`;
  if (program === 'java' && !words.includes('-jar') && !hasClassPath(repository, step))
    return `the class path of ${service.name} exists only in the image, so run the jar that your build creates`;
  return (
    checkPackageScript(repository, step) ??
    checkPythonModule(repository, service, step) ??
    checkProgram(repository, service, program)
  );
}

function hasClassPath(repository: Repository, { folder, words }: Step): boolean {
  const classPath = words.find((_, i) => CLASS_PATH_OPTION.test(words[i - 1] ?? ''));
  const entries = classPath?.split(':').map((entry) => locateWord(repository, folder, entry));
  return entries?.every((path) => path !== undefined && matchRepositoryPaths(repository, path).length > 0) ?? false;
}

/** The conversion writes out the scripts that it finds. What is left may be in another package, and may start a watcher. */
function checkPackageScript(repository: Repository, { folder = repository.folder, words }: Step): string | undefined {
  if (!/^(npm|yarn|pnpm)$/.test(words[0]!)) return undefined;
  const { scripts } = readRepositoryJson(repository, join(folder, 'package.json'));
  if (Object.hasOwn(Object(scripts), words[words[1] === 'run' ? 2 : 1] ?? '')) return undefined;
  return `package.json has no script for "${words.slice(0, 4).join(' ')}", so write out what that runs`;
}

function checkPythonModule(
  repository: Repository,
  { variables, container, installations }: PlannedService,
  step: Step,
): string | undefined {
  const { folder, words } = step;
  const module = findPythonModule(step);
  if (!folder || !module) return undefined;
  const isLibrary = words[2] === module && installations.some(({ manifest }) => manifest.includes(module));
  if (isLibrary) return undefined;
  const installed = installations.flatMap(({ sources = [] }) => sources);
  const searched = (variables.PYTHONPATH ?? '')
    .split(':')
    .map((path) => locateContainerPath(repository, container, resolve(container.workdir, path)));
  // Options such as --app-dir name further folders.
  const named = [...words, '.'].map((word) => locateWord(repository, folder, word.replace(/^--[\w-]+=/, '')));
  const path = module.replaceAll('.', '/');
  const isFound = [...searched, ...named, ...installed].some(
    (root) => root && [`${path}.py`, path].some((file) => repository.kindOf(join(root, file))),
  );
  return isFound
    ? undefined
    : `there is no module ${module} in ${formatRepositoryPath(repository, folder, '{folder}')}, so correct the command`;
}

/** Returns the module of the application that a server loads, or else the one that "python -m" runs. */
function findPythonModule({ words }: Step): string | undefined {
  if (/\b(\w+corn|granian|daphne)\b/.test(words.join(' ')))
    return words.map((word) => /^([a-z_][\w.]*):[a-z_]\w*(\(\))?$/i.exec(word)?.[1]).find(Boolean);
  return words[0] === 'python3' && words[1] === '-m' ? words[2] : undefined;
}

function checkProgram(
  repository: Repository,
  { name, installations }: PlannedService,
  program: string,
): string | undefined {
  if (!/^[\w.-]+$/.test(program) || USUAL_PROGRAM.test(program) || MIGRATION_TOOLS.has(program)) return undefined;
  const isInstalled = installations.some(
    ({ bins, manifest }) =>
      bins.some((bin) => repository.kindOf(join(bin, program))) ||
      manifest.toLowerCase().includes(program.toLowerCase()) ||
      (Object.hasOwn(PROVIDERS, program) && PROVIDERS[program]!.test(manifest)),
  );
  return isInstalled
    ? undefined
    : `install ${program}, which is in the image of ${name} but not among its dependencies`;
}

/** Returns the absolute paths in a text that name files of the container, unlike /dev/null or the path of a URL. */
export function listContainerPaths({ container, mounts }: PlannedService, text: string): string[] {
  const known = [container.workdir, ...container.layers.map(({ to }) => to), ...Object.keys(mounts)];
  const topFolders = [...SYSTEM_TOP_FOLDERS, ...known.map((path) => path.split('/')[1])];
  const isFile = ([path, top]: string[]) =>
    !/^(tmp|dev)$/.test(top!) && (topFolders.includes(top) || FILE_NAME.test(path!) || text.includes(`&& ${path}`));
  return [...new Set([...text.matchAll(ABSOLUTE_PATH)].filter(isFile).map(([path]) => path))];
}
