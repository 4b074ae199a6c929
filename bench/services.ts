import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Verdict } from '../checkers/base/verdict.js';
import { sum } from '../src/support/numbers.js';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { installRelease, type Release } from './real-bugs/releases.js';
import { runTouchstone } from './searching/program.js';

/**
 * Measures the real command line on a service, so that the cost of its workers counts too. A command also has fixed costs, such as
 * `install`. The cost of a further run is therefore the difference between a longer and a shorter command.
 */

interface Service {
  template: string;
  /** With it, services/django.yaml replaces the template's system file. */
  djangoCommand?: string;
}

const SERVICES: Record<string, Service> = {
  'http-service': { template: 'http-service' },
  'nats-service': { template: 'nats-service' },
  django: { template: 'http-service', djangoCommand: 'python3 {folder}/src/shop.py' },
  gunicorn: {
    template: 'http-service',
    djangoCommand: 'python3 -m gunicorn --pythonpath {folder}/src --bind {host}:{port.http} shop:application',
  },
};

const DJANGO: Release = {
  registry: 'pypi',
  name: 'django',
  version: '5.2.20',
  dependencies: [
    'amqp==5.4.2',
    'asgiref==3.14.0',
    'billiard==4.3.2',
    'boto3==1.45.11',
    'botocore==1.45.11',
    'celery==5.7.0',
    'click==8.5.1',
    'click-didyoumean==0.3.1',
    'click-plugins==1.1.1.2',
    'click-repl==0.4.1',
    'djangorestframework==3.18.3',
    'gunicorn==27.0.1',
    'jmespath==1.1.0',
    'kombu==5.7.0',
    'prompt_toolkit==3.0.53',
    'psycopg2-binary==2.9.13',
    'python-dateutil==2.9.0.post0',
    's3transfer==0.19.5',
    'six==1.17.0',
    'sqlparse==0.6.1',
    'typing_extensions==4.16.0',
    'tzlocal==5.4.5',
    'urllib3==2.8.1',
    'vine==5.1.0',
    'wcwidth==0.9.7',
  ],
};

const SCENARIO_COUNTS = [4, 10];
const SEED_COUNTS = [3, 9];

interface Project {
  folder: string;
  env: NodeJS.ProcessEnv;
}

/** Each part returns CPU seconds, and a description of what was measured. */
type Part = (checkout: string, project: Project) => { seconds: number; text: string };

export async function benchServices({ only = [], beside }: { only?: readonly string[]; beside?: string }) {
  const rows: [name: string, service: Service, part: Part][] = [
    ...Object.entries(SERVICES).map(([name, service]): [string, Service, Part] => [name, service, measureScenarios]),
    ['explore', SERVICES['http-service'], measureSeeds],
    ['shrink', SERVICES['http-service'], measureShrinking],
    ['compare', SERVICES['http-service'], measureComparison],
  ];
  const unknown = only.find((word) => !rows.some(([name]) => name === word));
  if (unknown !== undefined) {
    console.error(`  no row is named ${unknown}. Choose from: ${rows.map(([name]) => name).join(', ')}`);
    process.exitCode = 2;
    return;
  }
  for (const [name, service, part] of rows.filter(([name]) => only.length === 0 || only.includes(name))) {
    const measure = (checkout: string) => inTempDir((folder) => part(checkout, createProject(service, folder)));
    const own = await measure(PACKAGE_ROOT);
    console.log(`  ${name.padEnd(14)}${own.seconds.toFixed(2)} CPU s ${own.text}`);
    // The comparison has a baseline of its own.
    if (beside === undefined || name === 'compare') continue;
    const other = await measure(resolve(beside));
    const ratio = (other.seconds / own.seconds).toFixed(1);
    console.log(`${'beside: '.padStart(16)}${other.seconds.toFixed(2)} CPU s ${other.text}, ${ratio} times as much`);
  }
}

function createProject({ template, djangoCommand }: Service, folder: string): Project {
  cpSync(join(PACKAGE_ROOT, 'examples/templates', template), folder, { recursive: true });
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
  cpSync(join(folder, 'with-rules.yaml'), join(folder, 'system.yaml'));
  if (djangoCommand === undefined) return { folder, env: process.env };
  const system = readFileSync(join(PACKAGE_ROOT, 'bench/services/django.yaml'), 'utf8');
  writeFileSync(join(folder, 'system.yaml'), system.replace('COMMAND', djangoCommand));
  cpSync(join(PACKAGE_ROOT, 'bench/services/shop.py'), join(folder, 'src/shop.py'));
  return { folder, env: { ...process.env, ...installRelease(DJANGO) } };
}

/** Returns the CPU seconds of a command that must have one of these exit codes. One scenario alone may be undecided. */
function measureRun(checkout: string, args: string[], project: Project, codes = [0, 3]): number {
  const { seconds, status } = runTouchstone(checkout, args, project);
  if (!codes.includes(status!)) throw new Error(`${args.join(' ')} exited with ${status} in ${checkout}`);
  return seconds;
}

function measureFurtherRuns(counts: readonly number[], noun: string, measure: (count: number) => number) {
  const [few, many] = counts.map(measure);
  const text = `for each further ${noun} (${few.toFixed(1)} s for ${counts[0]}, ${many.toFixed(1)} s for ${counts[1]})`;
  return { seconds: (many - few) / (counts[1] - counts[0]), text };
}

/** Runs the derived scenarios that break a step: alternately a crash and a lost reply. */
function measureScenarios(checkout: string, project: Project) {
  // This also fills the checkout's caches of compiled and analyzed programs.
  runTouchstone(checkout, ['conform', 'system.yaml', '--first', '1', '--out', 'derived'], project);
  const suite = join('derived', readdirSync(join(project.folder, 'derived')).find((name) => name.endsWith('-suite'))!);
  const names = readdirSync(join(project.folder, suite)).sort();
  const [crashes, losses] = ['crash', 'lose-reply'].map((fault) =>
    names.filter((name) => new RegExp(`^derived-${fault}-(order|transfer)-`).test(name)),
  );
  const files = losses.flatMap((loss, i) => [crashes[i], loss]).map((name) => join(suite, name));
  if (files.length < SCENARIO_COUNTS[1]) throw new Error(`${checkout} derives only ${files.length} such scenarios`);
  return measureFurtherRuns(SCENARIO_COUNTS, 'scenario', (count) =>
    measureRun(checkout, ['run', ...files.slice(0, count)], project),
  );
}

function measureSeeds(checkout: string, project: Project) {
  return measureFurtherRuns(SEED_COUNTS, 'seed', (count) =>
    measureRun(checkout, ['explore', 'system.yaml', '--first-seed', '1', '--seeds', `${count}`], project),
  );
}

/** Shrinks a run in which two orders take the same unit. */
function measureShrinking(checkout: string, project: Project) {
  const bugs = join(project.folder, 'src/bugs.ts');
  writeFileSync(bugs, readFileSync(bugs, 'utf8').replace('SKIP_ROW_LOCK = false', 'SKIP_ROW_LOCK = true'));
  mkdirSync(join(project.folder, 'scenarios'));
  const scenario = {
    system: '../system.yaml',
    workload: { clients: 4, operations: 20 },
    faults: [{ at: '20ms', for: '100ms', pause: 'worker1' }],
  };
  writeFileSync(join(project.folder, 'scenarios/orders.yaml'), JSON.stringify(scenario));
  const explore = ['explore', 'scenarios/orders.yaml', '--first-seed', '1', '--seeds', '1'];
  const [found, shrunk] = [['--no-shrink'], ['--shrink', '--shrink-timeout', '30m']].map((flags) =>
    measureRun(checkout, [...explore, ...flags], project, [1]),
  );
  return { seconds: shrunk - found, text: `for shrinking (${found.toFixed(1)} s for finding)` };
}

/** Runs the whole comparison of a shop with ten operations. The baseline of a trial is a run with one request. */
function measureComparison(checkout: string, project: Project) {
  cpSync(join(PACKAGE_ROOT, 'bench/services/ten-operations'), project.folder, { recursive: true });
  const step = { client: 'c1', at: 'n1', do: { 'top-up': { user: 'ann', amount: 1 } } };
  const files = Array.from({ length: SCENARIO_COUNTS[1] }, (_, i) => `single-${i}.yaml`);
  for (const file of files)
    writeFileSync(join(project.folder, file), JSON.stringify({ system: './system.yaml', steps: [step] }));
  measureRun(checkout, ['run', files[0]], project);
  const single = measureFurtherRuns(SCENARIO_COUNTS, 'run', (count) =>
    measureRun(checkout, ['run', ...files.slice(0, count)], project),
  );
  const { seconds, status, output } = runTouchstone<{ runs: { checks: Verdict[] }[] }>(
    checkout,
    ['conform', 'system.yaml'],
    project,
  );
  if (status !== 0) throw new Error(`the comparison exited with ${status}`);
  const trials = sum(
    output.runs.map(({ checks: [{ coverage }] }) => coverage.counts.trials + coverage.counts.serialRuns),
  );
  const each = seconds / trials;
  const text = `for ${trials} trials and serial runs in ${output.runs.length} scenarios: ${each.toFixed(2)} s each, and ${(single.seconds / each).toFixed(1)} times that for a run of its own`;
  return { seconds, text };
}
