import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { SuiteFinding } from '../src/features/services/report/comparison.js';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { pluralize } from '../src/support/text/pluralize.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { APPLICATIONS, type Application } from './comparing/applications.js';
import { measureFirstVerdict, measureStages, measureSuite, type Project, runDry } from './comparing/commands.js';
import { type KindsOptions, measureKinds } from './comparing/kinds.js';
import { BETTER_AUTH, SPRING_SHOP } from './comparing/releases.js';
import { folderOf, installRelease } from './real-bugs/releases.js';
import { runTouchstone } from './searching/program.js';

/**
 * Measures what the comparison of a service costs on the command line, in CPU seconds of all processes. Each row prints its figures
 * before it checks the verdicts, so that a wrong verdict does not discard a measurement that took minutes.
 */

export interface ComparingOptions extends KindsOptions {
  only?: readonly string[];
  beside?: string;
}

const ROWS: Readonly<Record<string, (options: ComparingOptions) => Promise<void>>> = {
  'better-auth': measureBetterAuth,
  thirty: measureThirty,
  bikes: measureBikes,
  only: measureSelections,
  spring: measureSpring,
  ...Object.fromEntries(
    Object.entries(APPLICATIONS).map(([name, one]) => [
      name,
      (options: ComparingOptions) => measureApplication(one, options),
    ]),
  ),
  kinds: measureKinds,
};

export const COMPARING_ROWS = Object.keys(ROWS);

const TARGETS = {
  percentOfBeside: 125,
  percentForApplication: 50,
  thirtySeconds: 600,
  timesOwnFile: 1.5,
  springStarts: 3,
};
/** The pairs of updates in thirty/ that share a table. */
const THIRTY_PAIRS = 80;
const BIKES = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/compare/bikes/system.yaml');
const ONE_JOB = ['--jobs', '1'];
const CHECKOUT_PACKAGES = { NODE_PATH: join(PACKAGE_ROOT, 'node_modules') };

export async function benchComparing({ only = COMPARING_ROWS, beside, cases, logs }: ComparingOptions) {
  const unknown = only.find((word) => !COMPARING_ROWS.includes(word));
  if (unknown !== undefined) {
    console.error(`  no row is named ${unknown}. Choose from: ${COMPARING_ROWS.join(', ')}`);
    process.exitCode = 2;
    return;
  }
  for (const name of COMPARING_ROWS.filter((row) => only.includes(row))) {
    console.log(`  ${name}`);
    try {
      await ROWS[name]({ beside: beside && resolve(beside), cases, logs: logs && resolve(logs) });
    } catch (error) {
      console.error(`    error: ${(error as Error).message}`);
      process.exitCode = 1;
    }
  }
}

async function measureBetterAuth({ beside }: ComparingOptions) {
  const variables = installRelease(BETTER_AUTH);
  const measure = (checkout: string, label: string) =>
    inCopyOf('better-auth', variables, (project) => {
      const suite = measureSuite(['system.yaml', ...ONE_JOB], project, checkout);
      print(`${label}${formatSuite(suite)}`);
      ensureExitCode(suite, 1);
      ensureFinding(suite.findings, 'disable + use');
      return { seconds: suite.seconds, findings: new Set(suite.findings.map(formatFinding)) };
    });
  const own = await measure(PACKAGE_ROOT, '');
  if (beside === undefined) return print(`the target of at most ${TARGETS.percentOfBeside}% needs --beside`);
  const other = await measure(beside, 'beside: ');
  print(formatTarget((100 * own.seconds) / other.seconds, TARGETS.percentOfBeside, '% of the time beside'));
  const added = [...own.findings].filter((finding) => !other.findings.has(finding));
  const lost = [...other.findings].filter((finding) => !own.findings.has(finding));
  print(`the sets of findings ${added.length + lost.length === 0 ? 'are equal' : 'differ'}`);
  for (const finding of added) print(`only here: ${finding}`);
  if (lost.length > 0) throw new Error(`only the other checkout finds ${lost.join('; ')}`);
}

function measureThirty({ beside }: ComparingOptions) {
  return inCopyOf('thirty', CHECKOUT_PACKAGES, (project) => {
    const suite = measureCorrectService('system.yaml', project, beside);
    print(formatTarget(suite.seconds, TARGETS.thirtySeconds, ' CPU s'));
    ensurePairs(suite, THIRTY_PAIRS);
  });
}

function measureBikes({ beside }: ComparingOptions) {
  return inTempDir((folder) => void measureCorrectService(BIKES, { folder, env: process.env }, beside));
}

function measureCorrectService(system: string, project: Project, beside: string | undefined) {
  const suite = measureSuite([system], project);
  print(formatSuite(suite));
  if (beside !== undefined) {
    const other = measureSuite([system], project, beside);
    print(`beside: ${formatSuite(other)}`);
    ensureExitCode(other, 0);
    print(formatTarget((100 * suite.seconds) / other.seconds, TARGETS.percentOfBeside, '% of the time beside'));
  }
  ensureExitCode(suite, 0);
  return suite;
}

async function measureSelections() {
  await measureSelection('counters', ['a', 'a']);
  await measureSelection('thirty', ['edit-seat', 'remove-seat']);
}

/** Measures one pair in a service's system file, and in a copy of that file without the other operations. */
function measureSelection(service: string, pair: [string, string]) {
  return inCopyOf(service, CHECKOUT_PACKAGES, (project) => {
    const system = readFileSync(join(project.folder, 'system.yaml'), 'utf8');
    writeFileSync(join(project.folder, 'pair.yaml'), keepOperations(system, pair));
    const subject = pair.join(' + ');
    const measure = (file: string) => measureSuite([file, '--only', subject, ...ONE_JOB], project);
    // This fills the caches of compiled and analyzed programs.
    measure('pair.yaml');
    const [small, large] = ['pair.yaml', 'system.yaml'].map(measure);
    print(`${subject} in ${service}: ${formatSuite(large)}`);
    print(`${subject} in a file of its own: ${formatSuite(small)}`);
    print(formatTarget(large.seconds / small.seconds, TARGETS.timesOwnFile, ' times'));
    for (const suite of [small, large]) {
      ensureExitCode(suite, 0);
      ensurePairs(suite, 1);
    }
  });
}

/** Each operation of the system file must be on one line. */
function keepOperations(system: string, names: readonly string[]): string {
  return system.replace(/(?<=^operations:\n)( {2}.*\n)+/m, (operations) =>
    operations.replace(/^ {2}([^:]+):.*\n/gm, (line, name) => (names.includes(name) ? line : '')),
  );
}

function measureSpring() {
  return withSpringShop(async (build, project) => {
    const start = measureSpringStart(build, project);
    const first = await measureFirstVerdict(join(build, 'system.yaml'), project);
    print(`${first.seconds.toFixed(1)} CPU s until the first verdict (${first.verdict}, ${first.title})`);
    print(formatTarget(first.seconds / start, TARGETS.springStarts, ' starts'));
    if (first.verdict !== 'pass') throw new Error(`the first verdict is ${first.verdict}, but the service is correct`);
    // The suite may end before the signal arrives.
    if (first.status !== 0) ensureExitCode(first, 130);
  });
}

/**
 * Measures the whole suite of an application, in the folder where it was built. Another checkout runs after this one. Both then begin
 * with a dry run, as a user does, because the first would otherwise fill the caches of analyzed programs for the second.
 */
async function measureApplication({ release, flags = [], causes }: Application, { beside }: ComparingOptions) {
  installRelease(release);
  const args = ['system.yaml', ...flags];
  const project = { folder: folderOf(release), env: process.env };
  // A command would begin with the findings that an earlier one has kept.
  const removeRuns = () => rmSync(join(project.folder, 'runs'), { recursive: true, force: true });
  if (beside !== undefined) for (const checkout of [PACKAGE_ROOT, beside]) runDry(args, project, checkout);
  removeRuns();
  const suite = await inTempDir((folder) => measureStages(args, project, join(folder, 'stages.jsonl')));
  print(`${formatSuite(suite)} with ${pluralize(suite.findings.at(-1)?.cause ?? 0, 'cause')}`);
  for (const line of suite.stages) print(line);
  for (const title of suite.undecided) print(`undecided: ${title}`);
  ensureExitCode(suite, 1);
  ensureCauses(suite.findings, causes);
  if (beside === undefined) return;
  removeRuns();
  const other = measureSuite([...args, ...ONE_JOB], project, beside);
  print(`beside: ${formatSuite(other)}`);
  print(formatTarget((100 * suite.seconds) / other.seconds, TARGETS.percentForApplication, '% of the time beside'));
  ensureCauses(suite.findings, causes, other.findings);
}

/** Every finding must have a known cause, and every cause a finding. So must each real finding of the other checkout. */
function ensureCauses(
  findings: readonly SuiteFinding[],
  causes: Application['causes'],
  others: readonly SuiteFinding[] = [],
): void {
  const isReal = ({ subject }: SuiteFinding) => Object.values(causes).flat().includes(subject);
  const isFound = (subject: string) => findings.some((finding) => finding.subject === subject);
  const problems = [
    ...findings.filter((one) => !isReal(one)).map((one) => `${formatFinding(one)} has no known cause`),
    ...Object.keys(causes).flatMap((cause) => (causes[cause].some(isFound) ? [] : `nothing shows that ${cause}`)),
    ...others
      .filter((one) => isReal(one) && !isFound(one.subject))
      .map((one) => `only the other checkout finds ${formatFinding(one)}`),
  ];
  if (problems.length > 0) throw new Error(problems.join('; '));
}

/** Returns the CPU seconds of a run with one request, after a first run has filled the caches. */
function measureSpringStart(build: string, project: Project): number {
  const run = () =>
    runTouchstone<{ runs: { exercise: { operations: { tookEffect: number } } }[] }>(
      PACKAGE_ROOT,
      ['run', join(build, 'one-request.yaml')],
      project,
    );
  run();
  const start = run();
  print(`${start.seconds.toFixed(1)} CPU s for one start`);
  // A scenario without trials has no safety check, so it is undecided.
  ensureExitCode(start, 3);
  if (start.output.runs[0].exercise.operations.tookEffect === 0) throw new Error('the request had no effect');
  return start.seconds;
}

/** The service runs where it was built, because its class data archive is valid only there. */
function withSpringShop(work: (build: string, project: Project) => void | Promise<void>) {
  installRelease(SPRING_SHOP);
  return inTempDir((folder) => work(folderOf(SPRING_SHOP), { folder, env: process.env }));
}

function inCopyOf<T>(service: string, variables: Record<string, string>, work: (project: Project) => T) {
  return inTempDir((folder) => {
    cpSync(join(PACKAGE_ROOT, 'bench/comparing', service), folder, { recursive: true });
    return work({ folder, env: { ...process.env, ...variables } });
  });
}

function ensureExitCode({ status }: { status: number | null }, expected: number): void {
  if (status !== expected) throw new Error(`the command exited with ${status}, not ${expected}`);
}

function ensurePairs({ pairs }: { pairs: number }, expected: number): void {
  if (pairs !== expected) throw new Error(`the suite compared ${pluralize(pairs, 'pair')}, not ${expected}`);
}

function ensureFinding(findings: readonly SuiteFinding[], subject: string): void {
  if (!findings.some((finding) => finding.subject === subject)) throw new Error(`${subject} has no finding`);
}

function formatFinding({ name, subject }: SuiteFinding): string {
  return `${subject} (${name})`;
}

function formatSuite({ seconds, scenarios, pairs, findings }: ReturnType<typeof measureSuite>): string {
  const counts = [pluralize(scenarios, 'scenario'), pluralize(pairs, 'pair'), pluralize(findings.length, 'finding')];
  return `${seconds.toFixed(1)} CPU s, ${counts.join(', ')}`;
}

function formatTarget(value: number, max: number, unit: string): string {
  return `${value.toFixed(2)}${unit} (target: at most ${max}, ${value <= max ? 'met' : 'missed'})`;
}

function print(line: string): void {
  console.log(`    ${line}`);
}
