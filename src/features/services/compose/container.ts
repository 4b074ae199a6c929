/**
 * What a service's container would be, read from its Dockerfile. A member runs in the repository instead, so a container's
 * files are modelled by where they come from: each COPY and each mount adds a layer that leads back to the repository or to
 * an earlier stage. A file that a build creates, such as dist/main.js, is where the same build would put it in the repository.
 */
import { basename, dirname, join, relative, resolve } from 'node:path';
import {
  quoteCommandWord,
  splitShellCommands,
  splitShellWords,
  unquoteShellWord,
} from '../../../support/processes/shell-words.js';
import { interpolateVariables } from '../../clusters/definition/env-file.js';
import { type Repository, revealEnvReferences } from './repository.js';
import type { ComposeService } from './service-fields.js';

/** A command that the user must run in a folder of the repository. */
export interface BuildStep {
  folder: string;
  command: string;
}

export interface Container {
  /** The image that the last stage begins with. */
  image: string;
  context: string | undefined;
  workdir: string;
  env: Record<string, string>;
  exposed: number[];
  entrypoint: string[];
  command: string[];
  /** Later layers cover earlier ones. `from` is a path in `stage`, or else in the repository. */
  layers: { to: string; from: string; stage?: Container | undefined; isBuilt?: boolean }[];
  /** The folders that RUN has created. */
  folders: string[];
  builds: BuildStep[];
  /** The arguments of each `pip install` in any stage, with the paths of the repository. */
  pipArguments: string[];
  /** A shell command, or the empty string. */
  healthcheck: string;
}

export const BUILD_COMMAND =
  /^(?:(?:npm|yarn|pnpm|npx|bun) (?:\S+ )*)?(?:build\b|nest build|tsc\b|prisma generate)|^(?:\.\/)?(?:mvnw?|gradlew?|cargo|dotnet) .*\b(?:package|install|build|bootJar|publish)\b|^make\b/;

/** The names of folders that a program only reads. An image may have them in another place than the repository does. */
export const DATA_FOLDER = /^(migrations?|configs?|templates)$/;

const PIP_INSTALL = /^(?:\S*python[\d.]* -m |uv )?\S*pip3? (?:install|wheel) /;

function createContainer(image: string, context: string | undefined): Container {
  const workdir = /\bgolang\b/.test(image) ? '/go' : '/';
  return {
    image,
    context,
    workdir,
    env: {},
    exposed: [],
    entrypoint: [],
    command: [],
    layers: [],
    folders: [],
    builds: [],
    pipArguments: [],
    healthcheck: '',
  };
}

/** `context` is the folder that an image without a Dockerfile is assumed to be built from. */
export function describeContainer(repository: Repository, service: ComposeService, context?: string): Container {
  const image = service.build
    ? readDockerfile(repository, service.build)
    : createContainer(service.image ?? '', context);
  const mounts = Object.entries(service.mounts).flatMap(([to, from]) => (from === '' ? [] : { to, from }));
  return {
    ...image,
    workdir: resolve(image.workdir, service.workdir ?? ''),
    entrypoint: service.entrypoint ?? image.entrypoint,
    command: service.command ?? (service.entrypoint ? [] : image.command),
    layers: [...image.layers, ...mounts],
    healthcheck: service.healthcheck ?? image.healthcheck,
  };
}

function readDockerfile(repository: Repository, build: NonNullable<ComposeService['build']>): Container {
  const context = build.context ?? build.base;
  const text = build.inline ?? repository.read(resolve(context, build.dockerfile ?? 'Dockerfile')) ?? '';
  const stages = new Map<string, Container>();
  const args = new Map<string, string | undefined>();
  let stage = createContainer('', context);
  let count = 0;
  let hasOwnCommand = false;
  const expand = (word: string) =>
    unquoteShellWord(
      /^(\w+=)?'/.test(word) ? word : interpolateVariables(word, (name) => stage.env[name] ?? args.get(name)),
    );
  const plain = (word: string) => revealEnvReferences(repository, expand(word));

  for (const { keyword, flags, rest } of listInstructions(text)) {
    const list = parseExecForm(rest);
    const words = list ?? splitShellWords(rest);
    if (keyword === 'FROM') {
      if (build.target !== undefined && stages.has(build.target.toLowerCase())) break;
      const image = plain(words[0] ?? '');
      stage = structuredClone(stages.get(image.toLowerCase())) ?? createContainer(image, context);
      stages.set(String(count++), stage).set((words[2] ?? '').toLowerCase(), stage);
      hasOwnCommand = false;
    } else if (keyword === 'ARG') {
      for (const [name = '', value] of words.map((word) => expand(word).split(/=(.*)/s)))
        args.set(name, build.args[name] ?? value ?? args.get(name));
    } else if (keyword === 'ENV') {
      const pairs = words[0]?.includes('=') ? words : [`${words[0]}=${words.slice(1).join(' ')}`];
      for (const [name, value = ''] of pairs.map((pair) => expand(pair).split(/=(.*)/s))) stage.env[name!] = value;
    } else if (keyword === 'WORKDIR') stage.workdir = resolve(stage.workdir, plain(rest));
    else if (keyword === 'EXPOSE')
      stage.exposed.push(...words.map((word) => Number(plain(word).replace('/tcp', ''))).filter(Boolean));
    else if (keyword === 'CMD') {
      stage.command = list ?? ['sh', '-c', rest];
      hasOwnCommand = true;
    } else if (keyword === 'ENTRYPOINT') {
      stage.entrypoint = list ?? ['sh', '-c', rest];
      if (!hasOwnCommand) stage.command = [];
    } else if (keyword === 'HEALTHCHECK') {
      const command = rest.replace(/^\w+\s*/, '');
      stage.healthcheck = parseExecForm(command)?.join(' ') ?? command;
    } else if (keyword === 'COPY' || keyword === 'ADD') {
      const from = /--from=(\S+)/.exec(flags)?.[1];
      const source = from === undefined ? undefined : stages.get(plain(from).toLowerCase());
      if (from === undefined || (source !== undefined && source !== stage))
        addCopy(repository, stage, words.map(plain), source);
    } else if (keyword === 'RUN')
      addBuilds(
        repository,
        stage,
        (list ? [list] : splitShellCommands(rest)).map((command) => command.map(expand)),
      );
  }
  return stage;
}

/** Its body may hold the commands of a RUN. For a COPY it is the content of a file. */
const HERE_DOCUMENT = /^(.*?)<<-?["']?(\w+)["']?[ \t]*(.*)\n([\s\S]*?)^\s*\2$/gm;

export function listInstructions(text: string) {
  const joined = text
    .replaceAll('\r', '')
    .replace(/^[ \t]*(#.*)?\n/gm, '')
    .replace(/\\[ \t]*\n/g, '')
    .replace(HERE_DOCUMENT, (_, start: string, _end, rest: string, body: string) =>
      /^\s*RUN\b/i.test(start) ? `${start}${rest && `${rest};`}${body.replaceAll('\n', ';')}` : start + rest,
    );
  return [...joined.matchAll(/^[ \t]*(\w+)[ \t]+((?:--\S+[ \t]+)*)(.*)/gm)].map(([, keyword, flags, rest]) => ({
    keyword: keyword!.toUpperCase(),
    flags: flags!,
    rest: rest!.trim(),
  }));
}

function parseExecForm(text: string): string[] | undefined {
  try {
    return text.startsWith('[') ? JSON.parse(text).map(String) : undefined;
  } catch {
    return undefined;
  }
}

function addCopy(repository: Repository, container: Container, words: string[], stage: Container | undefined): void {
  const target = words.at(-1) ?? '';
  const to = resolve(container.workdir, target);
  const isKnownFolder =
    [container.workdir, ...container.folders].includes(to) ||
    container.layers.some((layer) => layer.to.startsWith(`${to}/`));
  const isIntoFolder = isKnownFolder || /(^\.|\/\.?)$/.test(target) || /^(\/usr(\/local)?)?\/bin$/.test(to);
  for (const source of words.slice(0, -1)) {
    // Docker keeps a source such as ".." inside the build context.
    const from = resolve(join(stage ? '/' : container.context!, resolve('/', source)));
    const origin = stage ? locateContainerPath(repository, stage, from) : from;
    const kind = origin && repository.kindOf(origin);
    const isProgram = stage && listOrigins(stage, from).some(({ isBuilt, path }) => isBuilt && !path.endsWith('/'));
    // A program that is built before the image is missing in a fresh clone.
    const isPrebuilt =
      !stage && !kind && !/(^|\/)(dist|build|out|bin)$|\/$/.test(source) && container.folders.includes(to);
    const isFile = isProgram || isPrebuilt || (kind ? kind === 'file' : /.\.\w+$|\*|\/release\/[^/]+$/.test(source));
    container.layers.push({ to: isFile && isIntoFolder ? join(to, basename(from)) : to, from, stage });
  }
  container.builds = [...new Set([...container.builds, ...(stage?.builds ?? [])])];
  container.pipArguments = [...container.pipArguments, ...(stage?.pipArguments ?? [])];
}

function addBuilds(repository: Repository, container: Container, commands: string[][]): void {
  let { workdir } = container;
  function localize(word: string, folder: string): string {
    const path = word.startsWith('/') ? locateContainerPath(repository, container, word) : undefined;
    const local = path && repository.kindOf(path) ? relative(folder, path) || '.' : word;
    return /\s/.test(local) ? quoteCommandWord(local) : local;
  }
  for (const all of commands) {
    const words = all.slice(all.findIndex((word) => !/^\w+=/.test(word)));
    const command = words.join(' ');
    const folder = locateContainerFolder(repository, container, workdir)!;
    if (words[0] === 'cd') workdir = resolve(workdir, words[1] ?? '');
    else if (words[0] === 'mkdir') container.folders.push(...words.slice(1).map((word) => resolve(workdir, word)));
    else if (PIP_INSTALL.test(command))
      container.pipArguments.push(...listPipArguments(repository, { ...container, workdir }, words));
    else if (BUILD_COMMAND.test(command) || /^go install .*(migrate|goose)@/.test(command))
      container.builds.push({ folder, command: words.map((word) => localize(word, folder)).join(' ') });
    else if (/^go (build|install)\b(?!.*@)/.test(command)) {
      const local = words.map((word, i) =>
        word.startsWith('/') && words[i - 1] !== '-o' ? `./${relative(workdir, word)}` : word,
      );
      const { step, name, output, program } = planGoBuild(repository, folder, local.slice(2));
      container.builds.push(step);
      container.layers.push({
        to: words[1] === 'install' ? `/go/bin/${name}` : resolve(workdir, output),
        from: program,
        isBuilt: true,
      });
    }
  }
}

/** Returns the named packages, and the path of each file of requirements. */
function listPipArguments(repository: Repository, container: Container, words: string[]): string[] {
  const args = words.slice(words.findIndex((word) => word === 'install' || word === 'wheel') + 1);
  return args.flatMap((word, i) => {
    if (/^(-r|--requirement)$/.test(args[i - 1] ?? ''))
      return locateContainerPath(repository, container, resolve(container.workdir, word)) ?? [];
    const isOptionValue = /^(-[ceiftw]|--[\w-]*(?<!-cache-)(dir|url|host|timeout|prefix|target|binary|links))$/.test(
      args[i - 1] ?? '',
    );
    const isInstaller = /^(pip|setuptools|wheel|poetry|pipenv|uv|pdm)\b/.test(word);
    return /^[a-z][^/]*$/i.test(word) && !isOptionValue && !isInstaller ? word : [];
  });
}

/** Turns the arguments of `go build` or `go run` into a build for this machine. `rest` are the program's arguments. */
export function planGoBuild(repository: Repository, folder: string, args: string[]) {
  const rest = [...args];
  const flags = new Map<string, string | undefined>();
  while (rest[0]?.startsWith('-')) {
    const [flag = '', value] = rest.shift()!.split(/=(.*)/s);
    flags.set(flag, value ?? (/^-+(o|p|tags|mod|\w+flags|installsuffix|buildmode)$/.test(flag) ? rest.shift() : ''));
  }
  const sources = [rest.shift() ?? '.'];
  while (rest[0]?.endsWith('.go')) sources.push(rest.shift()!);
  const module = /^module (\S+)/m.exec(repository.read(resolve(folder, sources[0]!, 'go.mod')) ?? '')?.[1];
  const isPattern = sources[0]!.endsWith('...');
  const name = isPattern ? '' : basename(module ?? resolve(folder, sources[0]!), '.go');
  const output = (flags.get('-o') ?? name).replace(/\/$/, `/${name}`);
  // The services of one module often all call their program "main", so it is named after its package.
  const packageName = basename(sources[0]!.replace(/[^/]*\.go$/, ''));
  const program = isPattern ? 'bin/' : join('bin', /^\w/.test(packageName) ? packageName : basename(output));
  const tags = flags.has('-tags') ? `-tags ${flags.get('-tags')?.replaceAll(' ', ',')} ` : '';
  const step = { folder, command: `go build ${tags}-o ${program} ${sources.join(' ')}` };
  return { step, name, output, program: join(folder, program), rest };
}

/** Returns where a path of the container is in the repository, or will be after a build. */
export function locateContainerPath(repository: Repository, container: Container, path: string): string | undefined {
  const origins = listOrigins(container, path).reverse();
  // A layer at the root covers every path, including those of the operating system.
  const found =
    origins.find((origin) => origin.isBuilt) ??
    origins.find((origin) => repository.kindOf(origin.path)) ??
    origins.find((origin) => origin.to !== '/');
  return found?.path;
}

/** Whether the Dockerfile builds this very file, or copies it by its name. */
export function isAddedProgram(container: Container, path: string): boolean {
  return listOrigins(container, path).some(({ to, isBuilt }) => isBuilt || to === path);
}

function listOrigins({ layers }: Container, path: string): { path: string; to: string; isBuilt: boolean }[] {
  return layers.flatMap(({ to, from, stage, isBuilt = false }) => {
    const within = relative(to, path);
    if (within.startsWith('..')) return [];
    if (stage === undefined) return { path: join(from, within), to, isBuilt };
    return listOrigins(stage, join(from, within)).map((origin) => ({ ...origin, to }));
  });
}

/** A folder that is filled piece by piece corresponds to the folder that the pieces come from. */
export function locateContainerFolder(
  repository: Repository,
  container: Container,
  folder: string,
): string | undefined {
  const pieces = container.layers.flatMap(({ to }) => {
    const isPiece = dirname(to) === folder && !listOrigins(container, to).some(({ isBuilt }) => isBuilt);
    const origin = isPiece ? locateContainerPath(repository, container, to) : undefined;
    return origin !== undefined && basename(origin) === basename(to) ? origin : [];
  });
  const isCode = (path: string) =>
    repository.kindOf(path) === 'folder'
      ? !DATA_FOLDER.test(basename(path))
      : /^(package.*json|go\.mod|.*\.py)$/.test(basename(path));
  const piece =
    pieces.find(isCode) ??
    pieces.find((path) => dirname(path) === container.context) ??
    pieces.find((path) => repository.kindOf(path) === 'folder');
  return locateContainerPath(repository, container, folder) ?? (piece && dirname(piece)) ?? container.context;
}
