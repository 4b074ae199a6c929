/**
 * Turns what a container runs into commands that run in the repository. Shells, entry point scripts and package scripts are
 * first unfolded into a sequence of steps. Waiting is dropped, because Touchstone starts the stores first. Builds are left to
 * the user, because the repository is read-only in a run. The steps up to the last migration run once, and the rest is the
 * server. A script that is more than a sequence stays as it is.
 */
import { basename, join, resolve } from 'node:path';
import { quoteCommandWord, splitShellCommands, unquoteShellWord } from '../../../support/processes/shell-words.js';
import { interpolateVariables } from '../../clusters/definition/env-file.js';
import {
  type CommandScope,
  FOLDER_MARK,
  formatCommandPath,
  locateProgram,
  mapCommandWord,
  mapContainerPaths,
} from './command-paths.js';
import { replaceCompiler } from './compilers.js';
import {
  BUILD_COMMAND,
  type BuildStep,
  type Container,
  locateContainerFolder,
  locateContainerPath,
} from './container.js';
import { formatRepositoryPath, type Repository, readRepositoryJson } from './repository.js';
import { hasSeveralWorkers, keepOneWorker } from './workers.js';

export interface StartCommand {
  folder: string | undefined;
  migrate: string | undefined;
  serve: string | undefined;
  /** Both in one, for a job. */
  whole: string | undefined;
  builds: BuildStep[];
  /** Whether the container's command asks for more worker processes than the one that is left. */
  hadWorkers: boolean;
  todos: string[];
}

interface Scope extends CommandScope, Pick<StartCommand, 'todos'> {}

const MAX_NESTING = 12;
const SHELL = /^(ba|a|da)?sh$/;
const WRAPPER =
  /^(?:exec|(?:\S*\/)?(?:tini|dumb-init)(?: -\S+)*|(?:gosu|su-exec) \S+|(?:poetry|uv|pipenv|pdm) run(?: --(?:package|project|group|extra|python) \S+| --\S*)*|cross-env|(?:npm|pnpm|yarn) exec(?: --)?|bunx|npx(?: -y| --yes)?|dockerize(?: -(?:wait\S*|timeout) \S+)+)(?: |$)/;
const WAITER = /^wait([-_]?for[\w-]*|-on)?(\.sh)?$/;
const NEEDLESS =
  /^(?:(?:>&2 )?(?:echo|printf)\b(?:[^>|]|>&)*$|(?:set -[eux]|set -o|(?:sleep|chown|chmod|mkdir|pg_isready|nc)\b)|rm -\w+ \S+\.pid['"]?$|yarn(?: --[\w-]+)*$|bundle (?:install|check)\b|(?:npm|pnpm|yarn|pip3?|poetry) (?:install|ci|i)\b|uv sync|go mod |.*manage\.py collectstatic)/;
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
  [/^uv run((?: --\S+)*?) --directory[ =](\S+)/, 'cd $2 && uv run$1'],
  [/^(uv run(?: --\S+)*) (\S+\.py)\b/, '$1 python $2'],
  [/^nodemon$/, 'node .'],
  [/^(flask .*)--debug\b(?!.*--no-reload)(.*)/, '$1--debug$2 --no-reload'],
  [
    /^pm2(?:-runtime|-docker|-dev)? (?:start )?((?!\S*(?:ecosystem|config))\S+\.[cm]?js)(?: (?:-i|--instances) \S+| --no-daemon)*$/,
    'node $1',
  ],
  [/^(python3?) -m debugpy(?: --listen \S+| --wait-for-client)+/, '$1'],
  [/(?<=^java\b.*) '?-agentlib:jdwp\S*/, ''],
  // Thruster is a proxy in front of Rails.
  [/^\S*thrust (\S*rails server)$/, '$1 -p 3000'],
  [/^tsx watch\b/, 'tsx'],
  [/(?<=^(?:node|tsx|bun)\b.*) --(?:watch|hot|inspect)\S*/g, ''],
  // These would write to the repository.
  [/^prisma migrate dev\b.*/, 'prisma migrate deploy'],
  [/^((?:bundle exec )?\S*rails s(?:erver)?)(?= |$)(?!.* (?:-P|--pid)\b)/, '$1 --pid /tmp/rails-$$$$.pid'],
  [/^(celery .* (?:beat|-B|--beat))(?= |$)(?!.* (?:-s|--schedule)\b)/, '$1 -s /tmp/celerybeat-$$$$'],
];

export function convertStartCommand(repository: Repository, container: Container): StartCommand {
  const folder = locateContainerFolder(repository, container, container.workdir);
  const scope: Scope = { repository, container, folder, builds: [...container.builds], todos: [] };
  const argv = [...container.entrypoint, ...container.command].map(quoteCommandWord);
  const unfolded = unfoldCommand(argv, scope, 0);
  const steps = unfolded.map(keepOneWorker);
  const isFilledByBuild =
    container.layers.some(({ to, stage }) => stage && to === container.workdir) &&
    locateContainerPath(repository, container, container.workdir) === undefined;
  if (isFilledByBuild && steps.length > 0 && !steps.at(-1)!.includes(FOLDER_MARK))
    scope.todos.push(`${container.workdir} exists only in the image, so check the folder in which the command runs`);
  const split =
    steps.findLastIndex((step) => MIGRATION.test(step) && !SHELL_STATE.test(step) && !/^\w*sh -c /.test(step)) + 1;
  const cd = folder === undefined ? [] : [`cd ${formatCommandPath(repository, folder)}`];
  const format = (some: string[]) =>
    some.every((step) => SHELL_STATE.test(step)) ? undefined : [...cd, ...some].join(' && ');
  return {
    folder,
    migrate: format(steps.slice(0, split)),
    serve: format(steps.filter((step, i) => i >= split || SHELL_STATE.test(step))),
    whole: format(steps),
    builds: scope.builds,
    hadWorkers: unfolded.some(hasSeveralWorkers),
    todos: scope.todos,
  };
}

function unfoldCommand(given: string[], scope: Scope, depth: number): string[] {
  const { repository, folder } = scope;
  const line = given.join(' ');
  if (line === '' || NEEDLESS.test(line)) return [];
  if (depth > MAX_NESTING) return [line];
  const unfold = (words: string[]) => unfoldCommand(words, scope, depth + 1);
  const simpler = REWRITES.reduce((text, [pattern, by]) => text.replace(pattern, by), line).replace(WRAPPER, '');
  if (simpler !== line) return splitShellCommands(simpler).flatMap(unfold);
  if (/^\w+=/.test(line) && given.length > 1)
    return unfold(given.slice(1)).map((step) => `${mapPaths(given[0]!, scope)} ${step}`);

  const words = given.map(unquoteShellWord);
  const program = basename(words[0]!);
  if (program === 'cd' && words.length === 2) return [changeFolder(words[1]!, scope) ?? line];
  if (isImageEntryPoint(words[0]!, scope)) return unfold(given.slice(1));
  // Gunicorn reads this file by default, and it may set the number of workers.
  if (
    program === 'gunicorn' &&
    folder &&
    repository.kindOf(join(folder, 'gunicorn.conf.py')) &&
    !/ (-c|--config)\b/.test(line)
  )
    return unfold([...given, '-c', 'gunicorn.conf.py']);
  if (WAITER.test(program)) return words.includes('--') ? unfold(given.slice(words.indexOf('--') + 1)) : [];
  if (SHELL.test(program) && words.length > 1) {
    const at = words.findIndex((word) => /^-\w*c\w*$/.test(word)) + 1;
    if (!words[1]!.startsWith('-')) return unfoldFile(given.slice(1), scope, depth, program) ?? unfold(given.slice(1));
    const script = at > 0 ? words[at] : undefined;
    if (script !== undefined) return unfoldScript(program, script, given.slice(at + 2), scope, depth);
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
  const step = () => given.map((word, i) => mapCommandWord(word, given[i - 1], scope)).join(' ');
  // Without the braces, "||" would also hide the failure of the steps before.
  return unfoldFile(given, scope, depth) ?? [given.includes('||') ? `{ ${step()}; }` : step()];
}

/** The official images of several languages have this script, which only runs its arguments. */
function isImageEntryPoint(program: string, scope: Scope): boolean {
  if (!/^(\/usr\/local\/bin\/)?docker-(php-entrypoint|entrypoint\.sh)$/.test(program)) return false;
  return locateProgram(program, scope) === undefined;
}

/** Makes the later steps resolve their paths in another folder, and returns the step that goes there. */
function changeFolder(target: string, scope: Scope): string | undefined {
  const { repository, container } = scope;
  const path = interpolateVariables(target, (name) => container.env[name] ?? `$${name}`);
  if (path.includes('$')) return undefined;
  const workdir = resolve(container.workdir, path);
  scope.container = { ...container, workdir };
  scope.folder = locateContainerFolder(repository, container, workdir);
  return scope.folder && `cd ${formatCommandPath(repository, scope.folder)}`;
}

function unfoldScript(shell: string, script: string, args: string[], scope: Scope, depth: number): string[] {
  const sequence = listSequence(script, args);
  if (sequence !== undefined) return sequence.flatMap((words) => unfoldCommand(words, scope, depth + 1));
  scope.todos.push(`the script after "${shell} -c" was kept as it is, so check that it works outside the container`);
  return [`${shell} -c ${quoteCommandWord(mapPaths(script, scope))}`];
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
  const shown = formatRepositoryPath(repository, file);
  if (mapPaths(text, scope) !== text)
    scope.todos.push(`${shown} uses paths of the container, so write out what it runs`);
  else if (text.replaceAll('\\\n', ' ').split('\n').some(hasSeveralWorkers))
    scope.todos.push(`${shown} may start several worker processes, so write out what it runs, with one worker`);
  else scope.todos.push(`${shown} runs as it is, so check that it works outside the container`);
  const run = `${shell} ${formatCommandPath(repository, file)}`;
  const inner = /exec "?\$\{?@/.test(text) && args.length > 0 ? unfold(args) : [args.join(' ')];
  return inner.map((step) => (SHELL_STATE.test(step) ? step : `${run} ${step}`.trim()));
}

function findPackageScript(repository: Repository, folder: string, words: string[]): string[][] | undefined {
  if (!/^(npm|yarn|pnpm|bun)$/.test(words[0]!)) return undefined;
  const [name = '', ...args] = words.slice(words[1] === 'run' ? 2 : 1).filter((word) => word !== '--');
  const manifest = readRepositoryJson(repository, join(folder, 'package.json'));
  const scripts = Object(manifest.scripts);
  if (typeof scripts[name] !== 'string') {
    // Yarn and pnpm also run the programs of the dependencies.
    const dependencies = { ...Object(manifest.dependencies), ...Object(manifest.devDependencies) };
    return Object.hasOwn(dependencies, name) ? [[name, ...args]] : undefined;
  }
  const steps = listSequence(`${scripts[`pre${name}`] ?? ''}\n${scripts[name]} ${args.join(' ')}`, []);
  // Only its name may show that a script migrates.
  return MIGRATION.test(name) && !MIGRATION.test(scripts[name]) ? undefined : steps;
}

function mapPaths(text: string, { repository, container }: Scope): string {
  return mapContainerPaths(repository, container, text);
}
