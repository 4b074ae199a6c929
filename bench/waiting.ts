import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { quantile } from './compare-checkouts.js';
import { treeCpuSeconds } from './tree-cpu.js';

/**
 * A command that users wait for. Each measurement runs in an empty folder. In its shell, `touchstone` and `$CHECKOUT` are the measured
 * checkout, `$INPUTS` is this one, so that both get the same files, and `$ROUND` counts from 1.
 */
interface Row {
  /** Runs before each measurement, and is not counted. */
  prepare?: string;
  command: string;
  /** Default: 0. */
  exitCode?: number;
  rounds: number;
}

const TINY_RUN = 'touchstone run mutex-ledger/reference-original-example --sim --seed 1';
const JAVASCRIPT_NODE = `--node "node '$INPUTS/examples/mutex-ledger/javascript/node.mjs'"`;

/** Searches three small Python members for a bug, from the first seeds 1, 1002, 2003 and so on, which begin with different kinds of run. */
function searchFor(workload: string, bug: string): Record<string, Row> {
  const flags = `--sim --no-shrink --jobs 1 --config bug=${bug} --first-seed $((1001 * ROUND - 1000))`;
  const command = `touchstone explore "$INPUTS/bench/easy-bugs/${workload}.yaml" ${flags}`;
  return { [`explore/${bug}`]: { command, exitCode: 1, rounds: 3 } };
}

const ROWS: Readonly<Record<string, Row>> = {
  check: { prepare: TINY_RUN, command: 'touchstone check runs/*/history.jsonl', rounds: 9 },
  run: { command: TINY_RUN, rounds: 9 },
  conform: { command: `touchstone conform mutex-ledger --sim --jobs 1 --first 27 ${JAVASCRIPT_NODE}`, rounds: 3 },
  ...searchFor('set', 'no-retry'),
  ...searchFor('set', 'no-resend'),
  ...searchFor('set', 'no-sync'),
  ...searchFor('set', 'overflow'),
  ...searchFor('counter', 'applied-twice'),
  ...searchFor('ids', 'no-recovery'),
  test: { prepare: 'git clone --quiet "$CHECKOUT" .', command: 'npm ci && npm test', rounds: 1 },
};

export interface WaitingOptions {
  only?: string[];
  beside?: string;
  rounds?: number;
}

/** Prints the median CPU time of each command, with all its processes. Two checkouts alternate, so that other load affects both. */
export async function benchWaiting({ only = [''], beside, rounds }: WaitingOptions): Promise<void> {
  const names = Object.keys(ROWS);
  const unknown = only.find((start) => !names.some((name) => name.startsWith(start)));
  if (unknown !== undefined) throw new Error(`no row begins with "${unknown}". Choose from: ${names.join(', ')}`);
  const checkouts = beside === undefined ? [PACKAGE_ROOT] : [PACKAGE_ROOT, resolve(beside)];
  for (const [name, row] of Object.entries(ROWS)) {
    if (!only.some((start) => name.startsWith(start))) continue;
    const samples = Array.from({ length: rounds ?? row.rounds }, (_, index) =>
      checkouts.map((checkout) => measure(row, checkout, index + 1)),
    );
    const [own, other] = checkouts.map((_, index) => summarize(samples.map((round) => round[index]!)));
    const comparison = other && `; beside: ${other.text}; ${(other.cpu / own!.cpu).toFixed(2)} times less CPU`;
    console.log(`  ${name}: ${own!.text}${comparison ?? ''}`);
  }
}

interface Seconds {
  cpu: number;
  elapsed: number;
}

function summarize(samples: Seconds[]): { cpu: number; text: string } {
  const times = samples.map(({ cpu }) => cpu);
  const cpu = quantile(times);
  const range = `${Math.min(...times).toFixed(2)} to ${Math.max(...times).toFixed(2)}`;
  const elapsed = quantile(samples.map((sample) => sample.elapsed));
  return { cpu, text: `${cpu.toFixed(2)} CPU s (${range}), ${elapsed.toFixed(1)} s elapsed` };
}

function measure({ prepare, command, exitCode = 0 }: Row, checkout: string, round: number): Seconds {
  const cwd = mkdtempSync(join(tmpdir(), 'waiting-'));
  const env = { ...process.env, CHECKOUT: checkout, INPUTS: PACKAGE_ROOT, ROUND: String(round) };
  const run = (line: string, expected: number): void => {
    const script = `exec 2>&1; touchstone() { node "$CHECKOUT/dist/src/cli/main.js" "$@"; }; ${line}`;
    const { status, stdout } = spawnSync('bash', ['-c', script], { cwd, env, encoding: 'utf8', maxBuffer: 2 ** 28 });
    if (status !== expected)
      throw new Error(`"${line}" of ${checkout} exited with ${status}, not ${expected}:\n${stdout.slice(-10_000)}`);
  };
  try {
    if (prepare !== undefined) run(prepare, 0);
    const before = { cpu: descendantCpuSeconds(), at: performance.now() };
    run(command, exitCode);
    return { elapsed: (performance.now() - before.at) / 1000, cpu: descendantCpuSeconds() - before.cpu };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** Leaves out this process, because reading /proc takes a noticeable share of a tiny command's time. */
function descendantCpuSeconds(): number {
  const tree = treeCpuSeconds();
  const { user, system } = process.cpuUsage();
  return tree - (user + system) / 1e6;
}
