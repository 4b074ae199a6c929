/**
 * Turns what a container runs into commands that run in the repository. Shells, entry point scripts and package scripts are
 * first unfolded into a sequence of steps. Waiting is dropped, because Touchstone starts the stores first. Builds are left to
 * the user, because the repository is read-only in a run. The steps up to the last migration run once, and the rest is the
 * server. A script that is more than a sequence stays as it is.
 */
import { basename, join, relative, resolve } from 'node:path';
import { quoteCommandWord, splitShellCommands, unquoteShellWord } from '../../../support/shell-words.js';
import {
  BUILD_COMMAND,
  type BuildStep,
  type Container,
  isAddedProgram,
  locateContainerFolder,
  locateContainerPath,
  planGoBuild,
} from './container.js';
import { formatRepositoryPath, type Repository } from './repository.js';

/** Stands for `{folder}` until the braces that are text have been escaped. */
export const FOLDER_MARK = '\ue000';

export interface StartCommand {
  folder: string | undefined;
  migrate: string | undefined;
  serve: string | undefined;
  /** Both in one, for a job. */
  whole: string | undefined;
  builds: BuildStep[];
  /** Whether a file that the commands run is missing. */
  needsBuild: boolean;
  todos: string[];
}

interface Scope extends Pick<StartCommand, 'folder' | 'builds' | 'needsBuild' | 'todos'> {
  repository: Repository;
  container: Container;
}

const MAX_NESTING = 12;
const SYSTEM_FOLDERS = ['/usr/local/bin', '/usr/bin', '/bin', '/go/bin'];
const SHELL = /^(ba|a|da)?sh$/;
const WRAPPER =
  /^(?:exec|(?:\S*\/)?(?:tini|dumb-init)(?: -\S+)*|(?:gosu|su-exec) \S+|(?:poetry|uv|pipenv|pdm) run(?: --\S+)*|cross-env|npx(?: -y| --yes)?|dockerize(?: -(?:wait\S*|timeout) \S+)+)(?: |$)/;
const WAITER = /^wait([-_]?for[\w-]*|-on)?(\.sh)?$/;
const NEEDLESS =
  /^(?:(?:>&2 )?(?:echo|printf)\b(?:[^>|]|>&)*$|(?:set -[eux]|set -o|(?:sleep|chown|chmod|pg_isready|nc)\b)|(?:npm|pnpm|yarn|pip3?|poetry) (?:install|ci|i)\b|uv sync|go mod |.*manage\.py collectstatic)/;
const MIGRATION =
  /(?:^|[ /:_.])(?:migrat(?:e|ions?)|alembic|goose|dbmate|db (?:push|upgrade)|db:\w+|seed|loaddata|createsuperuser|prestart|init(?:ial)?[_-]?(?:db|data))(?:$|[ :.])/;
const SHELL_STATE = /^(?:(?:cd|export|source|set|\.) |\w+=(?:"[^"]*"|\S)*$)/;
const CONTROL_FLOW = /^(?:if|for|while|until|case|function|trap|shift|[({])$|^\(|\(\)|^<<|&$|\$\{?[0-9*#]/;

/** Most remove a watcher, which would hide a crash of the server, and poll the disk throughout a run. */
const REWRITES: [RegExp, string][] = [
  [/ --reload-(?:dir|include|exclude|delay|engine|extra-file)[ =]\S+| --reload(?= |$)/g, ''],
  [/(manage\.py runserver\S*)(?!.*--noreload)/, '$1 --noreload'],
  [/^fastapi dev\b/, 'fastapi run'],
  [/^watchmedo .*? -- /, ''],
  [/^watchfiles .*celery\.__main__\.main --args '(.*)'/, 'celery $1'],
  [/^watchfiles .*['"](celery .*)['"].*/, '$1'],
  [/^nodemon .*(?:--exec|-x) (?:"(.*?)"|'(.*?)'|(\S+))/, '$1$2$3'],
  [/^(?:nodemon|ts-node-dev|tsnd) (?:.* )?(\S+\.ts)$/, 'ts-node -T $1'],
  [/^nodemon (?:.* )?([^-\s]\S*)$/, 'node $1'],
  [/^tsx watch\b/, 'tsx'],
  [/(?<=^(?:node|tsx|bun)\b.*) --(?:watch|hot|inspect)\S*/g, ''],
  // These would write to the repository.
  [/^prisma migrate dev\b.*/, 'prisma migrate deploy'],
  [/^(celery .* (?:beat|-B|--beat))(?= |$)(?!.* (?:-s|--schedule)\b)/, '$1 -s /tmp/celerybeat-$$$$'],
];

export function convertStartCommand(repository: Repository, container: Container): StartCommand {
  const folder = locateContainerFolder(repository, container, container.workdir);
  const scope: Scope = { repository, container, folder, builds: [...container.builds], needsBuild: false, todos: [] };
  const argv = [...container.entrypoint, ...container.command].map(quoteCommandWord);
  const steps = unfoldCommand(argv, scope, 0);
  const split =
    steps.findLastIndex((step) => MIGRATION.test(step) && !SHELL_STATE.test(step) && !/^\w*sh -c /.test(step)) + 1;
  const cd = folder === undefined ? [] : [`cd ${formatPath(repository, folder)}`];
  const format = (some: string[]) =>
    some.every((step) => SHELL_STATE.test(step)) ? undefined : [...cd, ...some].join(' && ');
  return {
    folder,
    migrate: format(steps.slice(0, split)),
    serve: format(steps.filter((step, i) => i >= split || SHELL_STATE.test(step))),
    whole: format(steps),
    builds: scope.builds,
    needsBuild: scope.needsBuild,
    todos: scope.todos,
  };
}

function unfoldCommand(given: string[], scope: Scope, depth: number): string[] {
  const { repository, folder } = scope;
  const line = given.join(' ');
  if (line === '' || NEEDLESS.test(line)) return [];
  if (depth > MAX_NESTING) return [line];
  const unfold = (words: string[]) => unfoldCommand(words, scope, depth + 1);
  const simpler = REWRITES.reduce((text, [pattern, by]) => text.replace(pattern, by), line.replace(WRAPPER, ''));
  if (simpler !== line) return splitShellCommands(simpler).flatMap(unfold);
  if (/^\w+=/.test(line) && given.length > 1)
    return unfold(given.slice(1)).map((step) => `${mapPaths(given[0]!, scope)} ${step}`);

  const words = given.map(unquoteShellWord);
  const program = basename(words[0]!);
  if (WAITER.test(program)) return words.includes('--') ? unfold(given.slice(words.indexOf('--') + 1)) : [];
  if (SHELL.test(program) && words.length > 1) {
    const at = words.findIndex((word) => /^-\w*c\w*$/.test(word)) + 1;
    if (!words[1]!.startsWith('-')) return unfoldFile(given.slice(1), scope, depth, program) ?? unfold(given.slice(1));
    const script = at > 0 ? words[at] : undefined;
    if (script !== undefined)
      return (
        listSequence(script, given.slice(at + 2))?.flatMap(unfold) ?? [
          `${program} -c ${quoteCommandWord(mapPaths(script, scope))}`,
        ]
      );
  }
  if (folder !== undefined) {
    if (BUILD_COMMAND.test(line) || /manage\.py makemigrations/.test(line)) {
      scope.builds.push({ folder, command: line.replace(/^(?=nest|tsc|prisma)/, 'npx ') });
      return [];
    }
    const compiled = replaceCompiler(given, folder, scope);
    if (compiled !== undefined) return [compiled];
    const steps = findPackageScript(repository, folder, given);
    if (steps !== undefined) return steps.flatMap(unfold);
  }
  const step = () => given.map((word, i) => mapWord(word, given[i - 1], scope)).join(' ');
  // Without the braces, "||" would also hide the failure of the steps before.
  return unfoldFile(given, scope, depth) ?? [given.includes('||') ? `{ ${step()}; }` : step()];
}

/** Returns the commands of a script, unless it has control flow other than waiting for a server. */
function listSequence(script: string, args: string[]): string[][] | undefined {
  const lines = splitShellCommands(script)
    .map((words) => words.join(' ').replace(/^(?:then|do)(?: |$)/, ''))
    .filter((line) => line !== '' && !NEEDLESS.test(line));
  const rest = lines
    .join('\n')
    .replace(/^(?:while|until) .*\b(?:nc|pg_isready|psql|mysql\w*|redis-cli|curl|dev\/tcp)\b.*\ndone$\n?/gm, '')
    .replace(/^until (.*)\ndone$/gm, '$1')
    .replace(/^if .*\nfi$/gm, '');
  const commands = splitShellCommands(rest);
  if (commands.flat().some((word) => CONTROL_FLOW.test(word))) return undefined;
  return commands.map((words) => words.flatMap((word) => (/^"?\$\{?@\}?"?$/.test(word) ? args : word)));
}

/** Returns undefined unless the first word is a shell script in the repository. */
function unfoldFile(
  [first, ...args]: string[],
  scope: Scope,
  depth: number,
  givenShell?: string,
): string[] | undefined {
  const { repository } = scope;
  const name = unquoteShellWord(first!);
  const file = WAITER.test(basename(name))
    ? undefined
    : locateProgram(givenShell ? resolve(scope.container.workdir, name) : name, scope);
  const text = file && repository.read(file);
  if (!file || !text) return undefined;
  const shell = givenShell ?? /^#!.*\b(bash|sh)\b/.exec(text)?.[1] ?? (file.endsWith('.sh') ? 'sh' : undefined);
  if (shell === undefined) return undefined;
  const unfold = (words: string[]) => unfoldCommand(words, scope, depth + 1);
  const sequence = listSequence(text, args);
  if (sequence !== undefined) return sequence.flatMap(unfold);
  if (mapPaths(text, scope) !== text)
    scope.todos.push(
      `${formatRepositoryPath(repository, file)} uses paths of the container, so write out what it runs`,
    );
  const run = `${shell} ${formatPath(repository, file)}`;
  const inner = /exec "?\$\{?@/.test(text) && args.length > 0 ? unfold(args) : [args.join(' ')];
  return inner.map((step) => (SHELL_STATE.test(step) ? step : `${run} ${step}`.trim()));
}

function findPackageScript(repository: Repository, folder: string, words: string[]): string[][] | undefined {
  if (!/^(npm|yarn|pnpm)$/.test(words[0]!)) return undefined;
  const [name = '', ...args] = words.slice(words[1] === 'run' ? 2 : 1).filter((word) => word !== '--');
  const scripts = Object(readJson(repository, join(folder, 'package.json')).scripts);
  if (typeof scripts[name] !== 'string') return undefined;
  const steps = listSequence(`${scripts[`pre${name}`] ?? ''}\n${scripts[name]} ${args.join(' ')}`, []);
  // Only its name may show that a script migrates.
  return MIGRATION.test(name) && !MIGRATION.test(scripts[name]) ? undefined : steps;
}

function readJson(repository: Repository, file: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(repository.read(file) ?? '{}'));
  } catch {
    return {};
  }
}

/** Splits a command that compiles and runs a program. Returns what runs it. */
function replaceCompiler([program, verb, ...args]: string[], folder: string, scope: Scope): string | undefined {
  const { repository } = scope;
  if ((program === 'go' && verb === 'run') || program === 'air') {
    const watched = () =>
      /^\s*cmd = "go build (.*)"/m.exec(repository.read(join(folder, '.air.toml')) ?? '')?.[1]?.split(' ');
    const build = planGoBuild(repository, folder, program === 'go' ? args : (watched() ?? []));
    scope.builds.push(build.step);
    scope.needsBuild ||= repository.kindOf(build.program) === undefined;
    return [formatPath(repository, build.program), ...build.rest].join(' ');
  }
  if (program !== 'nest' || verb !== 'start') return undefined;
  const { projects = {}, root = '' } = readJson(repository, join(folder, 'nest-cli.json'));
  const project = args.find((word) => Object.hasOwn(Object(projects), word));
  const output = join('dist', String(project === undefined ? root : Object(projects)[project]?.root));
  const built = ['main.js', 'src/main.js'].find((file) => repository.kindOf(join(folder, output, file)));
  if (project !== undefined || !scope.builds.some(({ command }) => command.endsWith(' build')))
    scope.builds.push({ folder, command: `npx nest build ${project ?? ''}`.trim() });
  scope.needsBuild ||= built === undefined;
  return `node ${join(output, built ?? 'main.js')}`;
}

function locateProgram(name: string, { repository, container }: Scope): string | undefined {
  const locate = (folder: string) => locateContainerPath(repository, container, resolve(folder, name));
  if (name.includes('/')) return locate(container.workdir);
  const folders = [...SYSTEM_FOLDERS, ...(container.env.PATH ?? '').split(':').filter(Boolean)];
  return folders.filter((folder) => isAddedProgram(container, join(folder, name))).map(locate)[0];
}

/** Rewrites a word that names a file of the container. `before` is absent for the program. */
function mapWord(word: string, before: string | undefined, scope: Scope): string {
  const { repository, container, folder } = scope;
  if (!/^[\w./][\w./-]*$/.test(word)) return mapPaths(word, scope);
  const isProgram = before === undefined;
  const path = isProgram
    ? locateProgram(word, scope)
    : locateContainerPath(repository, container, resolve(container.workdir, word));
  if (isProgram && (path === undefined || /venv\/bin\//.test(word))) {
    const name = word.replace(/^\/(.*\/)?bin\//, '');
    if (name.includes('/')) scope.todos.push(`${word} is not in the repository, so correct the command that runs it`);
    // Many systems have no "python" outside a virtual environment, and "source" needs bash.
    return name.replace(/^python$/, 'python3').replace(/^source$/, '.');
  }
  if (path === undefined) return word;
  const exists = ['', '.js'].some((ending) => repository.kindOf(path + ending));
  const isRun = isProgram || /^(node|-jar|dotnet)$/.test(before) || /^(\.\/)?dist\//.test(word);
  scope.needsBuild ||= isRun && !exists;
  if (word.startsWith('/')) return formatPath(repository, path);
  const isMoved = folder === undefined || path !== resolve(folder, word);
  return isMoved && (isRun || (exists && /[./]/.test(word))) ? formatPath(repository, path) : word;
}

function mapPaths(text: string, { repository, container }: Scope): string {
  return mapContainerPaths(repository, container, text);
}

/** Rewrites the absolute paths in a text that lead to the repository. */
export function mapContainerPaths(repository: Repository, container: Container, text: string): string {
  return text.replace(/(?<=^|[\s='":]|file:\/\/)\/[\w.-][\w./-]*/g, (path) => {
    const locate = resolve(path) === container.workdir ? locateContainerFolder : locateContainerPath;
    const found = locate(repository, container, resolve(path));
    return found === undefined || found === path || !repository.kindOf(found)
      ? path
      : formatRepositoryPath(repository, found, FOLDER_MARK);
  });
}

function formatPath({ folder }: Repository, path: string): string {
  // A star comes from a COPY of a pattern, which the shell must expand.
  return path === folder ? FOLDER_MARK : `${FOLDER_MARK}/${relative(folder, path).replace(/[^\w./*@-]/g, '\\$&')}`;
}
