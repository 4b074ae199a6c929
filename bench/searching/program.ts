import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { load } from 'js-yaml';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { installRelease, type Release } from '../real-bugs/releases.js';
import { treeCpuSeconds } from '../tree-cpu.js';

/** A system file, relative to this checkout, and the release that it needs. */
export interface ProgramChoice {
  system: string;
  release?: Release;
}

/** A program that is ready to be measured. */
export interface Program {
  /** A temporary folder. */
  folder: string;
  /** A copy of the system file that also has the checker count-runs.cjs. */
  system: string;
  /** The file to which that checker appends. */
  runsFile: string;
  env: NodeJS.ProcessEnv;
}

export function prepareProgram({ system, release }: ProgramChoice, folder: string): Program {
  const copy = join(folder, 'system.yaml');
  const runsFile = join(folder, 'runs.jsonl');
  const home = dirname(join(PACKAGE_ROOT, system));
  const relocate = (_key: string, value: unknown) =>
    typeof value !== 'string' ? value : /^\.\.?\//.test(value) ? join(home, value) : value.replaceAll('{folder}', home);
  const document = JSON.parse(JSON.stringify(load(readFileSync(join(PACKAGE_ROOT, system), 'utf8')), relocate));
  const checks = [...(document.checks ?? ['default']), join(PACKAGE_ROOT, 'bench/searching/count-runs.cjs')];
  writeFileSync(copy, JSON.stringify({ ...removeOperator(document, folder), checks }));
  const env = { ...process.env, ...(release && installRelease(release)), BENCH_RUNS: runsFile };
  return { folder, system: copy, runsFile, env };
}

/** Older releases know no operator, and both checkouts must search for the same things. */
function removeOperator(
  document: { adapter: string; members?: { command: string; upgrade?: object } },
  folder: string,
) {
  if (document.members === undefined) return document;
  const { upgrade, command, ...members } = document.members;
  if (upgrade === undefined) return document;
  const adapter = join(folder, 'adapter.mjs');
  const original = JSON.stringify(pathToFileURL(document.adapter));
  writeFileSync(
    adapter,
    `import all from ${original};\nconst { actions, leave, join, ...rest } = all;\nexport default rest;\n`,
  );
  return { ...document, adapter, members: { ...members, command: command.replace(/\{if joining:[^{}]*\}/g, '') } };
}

/** Measures a command of a built checkout, with `--json`. */
export function runTouchstone<Output>(checkout: string, args: string[], program: Pick<Program, 'folder' | 'env'>) {
  const command = [join(checkout, 'dist/src/cli/main.js'), ...args, '--sim', '--jobs', '1', '--json'];
  return measureNode<Output>(command, program);
}

/** Runs Node.js with these arguments. Returns its JSON, its exit code, and the CPU seconds of all its processes. */
export function measureNode<Output>(command: string[], { folder, env }: Pick<Program, 'folder' | 'env'>) {
  const before = treeCpuSeconds();
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    cwd: folder,
    env,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  const seconds = treeCpuSeconds() - before;
  if (stdout === '' || status === 2) throw new Error(`${command.join(' ')} did not run\n${stdout}${stderr}`);
  return { output: JSON.parse(stdout) as Output, seconds, status };
}
