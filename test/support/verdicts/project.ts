import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Obligation } from '../../../checkers/base/obligation.js';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { inTempDir } from '../../campaigns/temp-dir.js';
import { runCli } from '../cli/run-cli.js';

export type ProjectDocument = { checks?: unknown[]; faults?: object[]; [key: string]: unknown };

/** What a user writes. */
export interface Project {
  /** Absent if the scenario names a built-in system. */
  system?: ProjectDocument;
  scenario: ProjectDocument;
  /** The sources of rule files, by name. They may use `assert`. */
  rules?: Record<string, string>;
  /** The rule files that `run` gets as `--checker`. */
  checkers?: string[];
  flags?: string[];
  env?: Record<string, string>;
}

export function withScenario(project: Project, keys: ProjectDocument): Project {
  return { ...project, scenario: { ...project.scenario, ...keys } };
}

export function withSystem(project: Project, keys: ProjectDocument): Project {
  return { ...project, system: { ...project.system, ...keys } };
}

export function withBug(project: Project, bug: string): Project {
  return withScenario(project, { config: { bug } });
}

export interface CommandResult {
  code: number;
  output: string;
  /** Those of the search, or of the first run. A `FILE:LINE` is replaced by what it points to, such as `scenario.faults[0]`. */
  obligations: Obligation[];
  violated: string[];
  history: string;
  junit: string;
}

export type ProjectCommands = ReturnType<typeof writeProject>;

/** Writes the project to a temporary folder, and sets its variables while `work` runs. */
export async function inProject<T>(project: Project, work: (commands: ProjectCommands) => Promise<T>): Promise<T> {
  const previous = Object.keys(project.env ?? {}).map((name) => [name, process.env[name]] as const);
  Object.assign(process.env, project.env);
  try {
    return await inTempDir((folder) => work(writeProject(folder, project)));
  } finally {
    for (const [name, value] of previous) {
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
    }
  }
}

export function runProject(project: Project): Promise<CommandResult> {
  return inProject(project, ({ run }) => run());
}

function writeProject(folder: string, project: Project) {
  const { rules = {}, checkers = [], flags = [], env = {} } = project;
  const system = join(folder, 'system.yaml');
  const scenario = join(folder, 'scenarios', 'scenario.yaml');
  mkdirSync(join(folder, 'scenarios'));
  const places = new Map([
    ...(project.system ? writeDocument(system, project.system) : []),
    ...writeDocument(scenario, { system: '../system.yaml', ...project.scenario }),
  ]);
  for (const [name, source] of Object.entries(rules))
    writeFileSync(join(folder, name), `import assert from 'node:assert';\n${source}\n`);

  async function execute(command: string, ...args: string[]): Promise<CommandResult> {
    const junit = join(folder, `${command}.xml`);
    const { code, out, err } = await runCli([command, ...args, ...flags, '--json', '--junit', junit], { env });
    if (code === 2 || out === '') throw new Error(`${command} exited with ${code}: ${err}`);
    const report = JSON.parse(out);
    const { obligations = [], checks = [], history } = report.runs?.[0] ?? report;
    const locate = (one: Obligation) => ({ ...one, source: places.get(basename(one.source)) ?? one.source });
    return {
      code,
      output: err,
      obligations: obligations.map(locate),
      violated: violatedRules(checks),
      history,
      junit: readFileSync(junit, 'utf8'),
    };
  }

  const out = join(folder, 'runs');
  const simulated = ['--sim', '--out', out, '--jobs', '1'];
  const checkerFlags = checkers.flatMap((name) => ['--checker', join(folder, name)]);
  return {
    paths: { folder, out, system, scenario },
    run: (...args: string[]) => execute('run', scenario, ...simulated, ...checkerFlags, ...args),
    check: (history: string) => execute('check', history, ...(project.system ? ['--system', system] : [])),
    explore: (first: number, seeds: number, subject = scenario, ...args: string[]) =>
      execute('explore', subject, ...simulated, '--first-seed', `${first}`, '--seeds', `${seeds}`, ...args),
    // `--first` leaves out the generated search.
    conform: (seeds: number) =>
      execute('conform', system, ...simulated, '--first', '1', '--seeds', `${seeds}`, '--no-shrink'),
  };
}

/** Gives each key and each item of a list its own line, and returns their names by `FILE:LINE`. */
function writeDocument(path: string, document: object): [string, string][] {
  const lines = Object.entries(document).flatMap(([key, value]) => {
    if (value === undefined) return [];
    if (!Array.isArray(value)) return [[key, `${key}: ${JSON.stringify(value)}`]];
    return [[key, `${key}:`], ...value.map((item, i) => [`${key}[${i}]`, `  - ${JSON.stringify(item)}`])];
  });
  writeFileSync(path, lines.map(([, text]) => `${text}\n`).join(''));
  return lines.map(([name], i) => [`${basename(path)}:${i + 1}`, `${basename(path, '.yaml')}.${name}`]);
}

export function hasJunitProblem({ junit }: CommandResult): boolean {
  return /<(failure|error) /.test(junit);
}
