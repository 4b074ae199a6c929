import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sum } from '../../src/support/numbers.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { inTempDir } from '../../test/campaigns/temp-dir.js';
import { measureInOwnTree } from '../tree-cpu.js';
import {
  formatKindFindings,
  isRightResult,
  KIND_CASES,
  type KindCase,
  type KindRun,
  listKindRuns,
  locateKindFile,
  parseKindResult,
} from './kinds/catalog.js';

/** Counts the kinds of bug that a whole `conform --sim` finds, and the correct services that it passes. */

export interface KindsOptions {
  /** Names of cases, runs or groups. */
  cases?: readonly string[];
  /** The folder that keeps the output and the histories of each run. */
  logs?: string;
}

interface Count {
  label: string;
  includes: (run: KindRun) => boolean;
  isTarget?: true;
}

const isOriginalIn = (group: KindCase['group']) => (run: KindRun) => run.of.group === group && run.version !== 'fixed';

const COUNTS: readonly Count[] = [
  { label: 'kinds of bug found', includes: isOriginalIn('bugs'), isTarget: true },
  { label: 'habits passed', includes: isOriginalIn('habits'), isTarget: true },
  { label: 'corrected versions passed', includes: ({ version }) => version === 'fixed', isTarget: true },
  { label: 'further bugs found', includes: isOriginalIn('further-bugs') },
  { label: 'further habits passed', includes: isOriginalIn('further-habits') },
];

const CONCURRENT_COMMANDS = 2;
/** Ends a command that hangs, with the exit code 124. With `--foreground`, Ctrl-C still reaches it. */
const TIME_LIMIT = ['timeout', '--foreground', '--kill-after=30s', '20m'];
const ALL_RUNS = KIND_CASES.flatMap(listKindRuns);
const NAME_WIDTH = Math.max(...ALL_RUNS.map(({ name }) => name.length));

export async function measureKinds({ cases, logs }: KindsOptions): Promise<void> {
  const runs = cases === undefined ? ALL_RUNS : selectRuns(cases);
  const wrong: KindRun[] = [];
  const waiting = runs.values();
  async function drain(): Promise<void> {
    for (const run of waiting) {
      const isRight = await (logs === undefined
        ? inTempDir((folder) => measureRun(run, folder))
        : measureRun(run, logs));
      if (!isRight) wrong.push(run);
    }
  }
  await Promise.all(Array.from({ length: CONCURRENT_COMMANDS }, drain));

  const isWhole = runs.length === ALL_RUNS.length;
  const missed: string[] = [];
  for (const { label, includes, isTarget } of COUNTS) {
    const total = countKinds(runs.filter(includes));
    if (total === 0) continue;
    const right = total - countKinds(wrong.filter(includes));
    if (!isWhole || !isTarget) {
      print(`${right} of ${total} ${label}`);
      continue;
    }
    const isMet = right === total;
    print(`${right} of ${total} ${label} (target: all, ${isMet ? 'met' : 'missed'})`);
    if (!isMet) missed.push(label);
  }
  if (wrong.length > 0) print(`wrong results: ${wrong.map(({ name }) => name).join(' ')}`);
  if (missed.length > 0) throw new Error(`missed targets: ${missed.join(', ')}`);
  if (!isWhole && wrong.length > 0) throw new Error('a selected run has a wrong result');
}

function selectRuns(words: readonly string[]): KindRun[] {
  const selects = (word: string, { name, of }: KindRun) => [name, of.name, of.group].includes(word);
  const unknown = words.find((word) => !ALL_RUNS.some((run) => selects(word, run)));
  if (unknown !== undefined) {
    const choices = new Set([...KIND_CASES.map(({ group }) => group), ...KIND_CASES.map(({ name }) => name)]);
    throw new Error(`no case is named ${unknown}. Choose from: ${[...choices].join(', ')}`);
  }
  return ALL_RUNS.filter((run) => words.some((word) => selects(word, run)));
}

/** Prints the line of one run, and returns whether its result is right. */
async function measureRun(run: KindRun, folder: string): Promise<boolean> {
  mkdirSync(folder, { recursive: true });
  const out = join(folder, run.name);
  // With --json, the console output goes to stderr.
  const files = { stdout: `${out}.json`, stderr: `${out}.log` };
  const conform = [join(PACKAGE_ROOT, 'dist/src/cli/main.js'), 'conform', locateKindFile(run.of), ...run.flags];
  const flags = ['--sim', '--jobs', '1', '--json', '--out', out];
  const { status, seconds } = await measureInOwnTree([...TIME_LIMIT, process.execPath, ...conform, ...flags], files);
  const result = parseKindResult(status, readFileSync(files.stdout, 'utf8'));
  const isRight = isRightResult(run, result);
  const columns = [
    run.name.padEnd(NAME_WIDTH),
    isRight ? 'right' : 'WRONG',
    `exit ${status}`,
    `${seconds.toFixed(1).padStart(5)} CPU s`,
    formatKindFindings(result) || 'no finding',
  ];
  print(columns.join('  '));
  return isRight;
}

function countKinds(runs: readonly KindRun[]): number {
  return sum(runs.map(({ of }) => of.kinds.length));
}

function print(line: string): void {
  console.log(`    ${line}`);
}
