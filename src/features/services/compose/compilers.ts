/** A run can neither download nor write to the repository, so a command that compiles a program is split into a build and a start. */
import { join, resolve } from 'node:path';
import { type CommandScope, formatCommandPath, mapCommandWord } from './command-paths.js';
import { type Container, locateContainerPath, planGoBuild } from './container.js';
import { matchRepositoryPaths, type Repository, readRepositoryJson } from './repository.js';

const JAVA_BUILD_FILES = ['pom.xml', 'build.gradle', 'build.gradle.kts'];
const JAVA_BUILD_TOOL = /^(?:\.\/)?(?:mvn|gradle)w?\b/;
export const CLASS_PATH_OPTION = /^(-cp|-classpath|--class-path)$/;

/** Adds the build to `scope`, and returns what runs its result. Returns undefined for any other command. */
export function replaceCompiler(words: string[], folder: string, scope: CommandScope): string | undefined {
  const [program = '', verb, ...args] = words;
  if (program === 'go' && verb === 'run') return replaceGoRun(args, folder, scope);
  if (program === 'air') {
    const settings = scope.repository.read(join(folder, '.air.toml')) ?? '';
    return replaceGoRun(/^\s*cmd = "go build (.*)"/m.exec(settings)?.[1]?.split(' ') ?? [], folder, scope);
  }
  if (program === 'nest' && verb === 'start') return replaceNestStart(args, folder, scope);
  if (/(^|\/)java$/.test(program)) return replaceJava(words.slice(1), folder, scope);
  if (JAVA_BUILD_TOOL.test(program)) return replaceBootRun(words.slice(1), folder, scope);
  return undefined;
}

function replaceGoRun(args: string[], folder: string, { repository, builds }: CommandScope): string {
  const build = planGoBuild(repository, folder, args);
  builds.push(build.step);
  return [formatCommandPath(repository, build.program), ...build.rest].join(' ');
}

function replaceNestStart(args: string[], folder: string, { repository, builds }: CommandScope): string {
  const { projects = {}, root = '' } = readRepositoryJson(repository, join(folder, 'nest-cli.json'));
  const project = args.find((word) => Object.hasOwn(Object(projects), word));
  const output = join('dist', String(project === undefined ? root : Object(projects)[project]?.root));
  const built = ['main.js', 'src/main.js'].find((file) => repository.kindOf(join(folder, output, file)));
  if (project !== undefined || !builds.some(({ command }) => command.endsWith(' build')))
    builds.push({ folder, command: `npx nest build ${project ?? ''}`.trim() });
  return `node ${join(output, built ?? 'main.js')}`;
}

/** An image often has the jar of Spring Boot renamed or unpacked into layers. The jar that the build leaves runs the same program. */
function replaceJava(args: string[], folder: string, scope: CommandScope): string | undefined {
  const mainAt = args.findIndex((word, i) => !/^['"]?[-$]/.test(word) && !CLASS_PATH_OPTION.test(args[i - 1] ?? ''));
  const jar = mainAt < 0 ? undefined : planSpringBootJar(folder, scope, args[mainAt]!);
  if (jar === undefined) return undefined;
  const options = args
    .slice(0, mainAt)
    .filter(
      (word, i) => word !== '-jar' && !CLASS_PATH_OPTION.test(word) && !CLASS_PATH_OPTION.test(args[i - 1] ?? ''),
    );
  const map = (words: string[]) => words.map((word) => mapCommandWord(word, 'java', scope));
  return ['java', ...map(options), '-jar', jar, ...map(args.slice(mainAt + 1))].join(' ');
}

function replaceBootRun(args: string[], folder: string, scope: CommandScope): string | undefined {
  const goal = /^(spring-boot:run|bootRun)$/;
  const profiles = /^-Dspring-boot\.run\.profiles=/;
  const isUnderstood = (word: string) =>
    goal.test(word) || profiles.test(word) || /^(clean|-[Bq]|-DskipTests|--no-daemon)$/.test(word);
  if (!args.some((word) => goal.test(word)) || !args.every(isUnderstood)) return undefined;
  const jar = planSpringBootJar(folder, scope);
  const options = args
    .filter((word) => profiles.test(word))
    .map((word) => word.replace(profiles, '--spring.profiles.active='));
  return jar && ['java -jar', jar, ...options].join(' ');
}

/** Returns the jar's path for a command, or undefined unless the project uses Spring Boot. `main` is what the container runs. */
function planSpringBootJar(workFolder: string, scope: CommandScope, main = ''): string | undefined {
  const { repository, container, builds } = scope;
  const origins = [
    locateContainerPath(repository, container, resolve(container.workdir, main)) ?? '',
    ...listCopiedPaths(repository, container),
  ];
  const modules = origins.flatMap((path) => /^(.*)\/(?:target|build)(?:\/|$)/.exec(path)?.[1] ?? []);
  const buildFiles = [...modules, workFolder, container.context ?? workFolder].flatMap((folder) =>
    JAVA_BUILD_FILES.map((file) => ({ folder, file, text: repository.read(join(folder, file)) ?? '' })),
  );
  const project = buildFiles.find(({ text }) => /spring.?(framework\.)?boot/i.test(text));
  if (project === undefined) return undefined;

  const { folder, file, text } = project;
  const tool = file === 'pom.xml' ? 'mvn' : 'gradle';
  if (!builds.some(({ command }) => JAVA_BUILD_TOOL.test(command)))
    builds.push({ folder, command: tool === 'mvn' ? 'mvn package -DskipTests' : 'gradle bootJar' });
  scope.builds = builds.map((step) => ({ ...step, command: adaptJavaBuild(repository, step.folder, step.command) }));
  const extension = text.includes('<packaging>war<') || main.endsWith('.war') ? 'war' : 'jar';
  const pattern = join(folder, tool === 'mvn' ? 'target' : 'build/libs', `*.${extension}`);
  const jars = matchRepositoryPaths(repository, pattern);
  const runnable =
    jars.length > 1 ? jars.findLast((path) => !/-(plain|sources|javadoc|tests)\.\w+$/.test(path)) : undefined;
  return formatCommandPath(repository, runnable ?? pattern);
}

/** Prefers the project's wrapper to the image's tool. Gradle's task "build" would leave a second jar that cannot be run. */
function adaptJavaBuild(repository: Repository, folder: string, command: string): string {
  return command
    .replace(/^(mvn|gradle)\b/, (tool) => (repository.kindOf(join(folder, `${tool}w`)) ? `./${tool}w` : tool))
    .replace(/^(\S*gradlew? (?:.*[ :])?)build\b/, '$1bootJar');
}

function listCopiedPaths(repository: Repository, { layers }: Container): string[] {
  return layers.flatMap(({ from, stage }) =>
    stage ? [locateContainerPath(repository, stage, from) ?? '', ...listCopiedPaths(repository, stage)] : from,
  );
}
