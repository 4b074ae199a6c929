import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import type { ComparisonSummary } from '../../src/features/services/report/comparison.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { measureNode, type Program } from '../searching/program.js';
import { treeCpuSeconds } from '../tree-cpu.js';
import { describeStages } from './stages.js';

export type Project = Pick<Program, 'folder' | 'env'>;

interface ConformOutput {
  runs: { scenario: string; verdict: string }[];
  conformance: { comparison?: ComparisonSummary };
}

const CLI = 'dist/src/cli/main.js';

/** Measures `conform --sim` with these arguments. Unlike `runTouchstone`, it leaves `--jobs` to the caller. */
export function measureSuite(args: string[], project: Project, checkout = PACKAGE_ROOT, nodeFlags: string[] = []) {
  const command = [...nodeFlags, join(checkout, CLI), 'conform', ...args, '--sim', '--json'];
  const { seconds, status, output } = measureNode<ConformOutput>(command, project);
  // A pair has one scenario for each starting state, and only the titles name the pair.
  const subjects = output.runs.flatMap(({ scenario }) => /^compare (\S+ \+ [^\s,]+)/.exec(scenario)?.[1] ?? []);
  const pairs = new Set(subjects.filter((subject) => !subject.endsWith(' + fault')));
  const findings = output.conformance.comparison?.findings ?? [];
  const undecided = output.runs.flatMap(({ scenario, verdict }) => (verdict === 'unknown' ? scenario : []));
  return { seconds, status, scenarios: output.runs.length, pairs: pairs.size, findings, undecided };
}

export function runDry(args: string[], project: Project, checkout: string): void {
  measureNode([join(checkout, CLI), 'conform', ...args, '--sim', '--dry-run', '--json'], project);
}

/** Measures a suite of this checkout with one job, so that all of its stages run in one process. Its samples go to `file`. */
export function measureStages(args: string[], { folder, env }: Project, file: string) {
  const probe = ['--import', join(PACKAGE_ROOT, 'dist/bench/comparing/stage-probe.js')];
  const suite = measureSuite(
    [...args, '--jobs', '1'],
    { folder, env: { ...env, BENCH_STAGES: file } },
    PACKAGE_ROOT,
    probe,
  );
  return { ...suite, stages: describeStages(file) };
}

/** Interrupts `conform --sim` at its first verdict. Returns the CPU seconds until then, and the exit code. */
export async function measureFirstVerdict(system: string, { folder, env }: Project) {
  const before = treeCpuSeconds();
  const command = [join(PACKAGE_ROOT, CLI), 'conform', system, '--sim', '--verbose'];
  const child = spawn(process.execPath, command, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const closed = once(child, 'close');
  const stderr = text(child.stderr);
  let first: { seconds: number; verdict: string; title: string } | undefined;
  let stdout = '';
  for await (const line of createInterface({ input: child.stdout })) {
    stdout += `${line}\n`;
    const match = /^ *\d+ {2}(\w+) +(compare .*)/.exec(line);
    if (first !== undefined || match === null) continue;
    first = { seconds: treeCpuSeconds() - before, verdict: match[1], title: match[2] };
    child.kill('SIGINT');
  }
  const [status] = (await closed) as [number | null];
  if (first === undefined)
    throw new Error(`conform exited with ${status} before any verdict\n${stdout}${await stderr}`);
  return { ...first, status };
}
