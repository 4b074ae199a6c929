import '../../../src/features/index.js';
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Command } from 'commander';
import type { RunResult } from '../../../src/run/result.js';
import { runScenario } from '../../../src/run/run.js';
import { parseIntegerOption } from '../integer-option.js';
import { EVIDENCE_LEVELS, type EvidenceLevel } from './levels.js';

/**
 * `npm run evidence` runs correct Python nodes that provide varying amounts of evidence, on a broker and with several runs
 * in parallel to create load. No checker may report a violation, and none may pass without the evidence that it needs.
 * Exits with 1 otherwise, and keeps the folder of each offending run. Requires python3 with nats-py.
 */
const program = new Command('evidence')
  .option('--runs <n>', 'runs per evidence level', parseIntegerOption, 100)
  .option('--first-seed <n>', 'first seed (default: random)', parseIntegerOption)
  .option('--level <text>', 'run only the levels whose name contains this text', '')
  .option('--jobs <n>', 'number of parallel runs', parseIntegerOption, 4)
  .option('--nats <broker>', 'embedded, server or a URL', 'embedded')
  .action(run);
await program.parseAsync();

interface Options {
  runs: number;
  firstSeed?: number;
  level: string;
  jobs: number;
  nats: string;
}

async function run(options: Options): Promise<void> {
  if (spawnSync('python3', ['-c', 'import nats']).status !== 0)
    program.error('python3 with nats-py is required: pip install -r examples/mutex-ledger/python/requirements.txt');
  const first = options.firstSeed ?? randomInt(2 ** 31);
  const out = mkdtempSync(join(tmpdir(), 'touchstone-evidence-'));
  let unexpectedRuns = 0;
  console.log(
    `${options.runs} runs per level, starting at seed ${first}, ${options.jobs} in parallel, broker ${options.nats}`,
  );
  for (const [name, level] of Object.entries(EVIDENCE_LEVELS).filter(([name]) => name.includes(options.level))) {
    const seeds = Array.from({ length: options.runs }, (_, i) => first + i);
    const counts: Record<string, number> = {};
    const work = async (): Promise<void> => {
      for (let seed = seeds.shift(); seed !== undefined; seed = seeds.shift()) {
        const result = await runScenario(level.scenario(seed), {
          host: { kind: 'nats', broker: options.nats },
          out,
          checkOverrides: { blackBox: level.blackBox },
        });
        count(counts, result);
        const problems = problemsOf(result, level);
        unexpectedRuns += problems.length === 0 ? 0 : 1;
        for (const problem of problems) console.log(`PROBLEM: ${name}, seed ${seed}: ${problem}`);
        if (problems.length === 0) rmSync(dirname(result.history!), { recursive: true });
        else console.log(`  ${result.history ?? 'no history'}`);
      }
    };
    await Promise.all(Array.from({ length: options.jobs }, work));
    console.log(
      `${name}\n${Object.entries(counts)
        .map(([label, n]) => `  ${n} ${label}`)
        .join('\n')}`,
    );
  }
  if (unexpectedRuns === 0) rmSync(out, { recursive: true });
  process.exitCode = unexpectedRuns === 0 ? 0 : 1;
}

/** Counts the run's overall verdict, and the verdict of each checker that did not pass. */
function count(counts: Record<string, number>, { verdict, checks }: RunResult): void {
  const found = checks
    .filter((check) => check.verdict !== 'pass')
    .map((check) => {
      const rules = check.coverage.unjudged.map(({ rule, reason }) => `${rule} (${reason})`).sort();
      return `${check.checker} ${check.verdict}: ${check.verdict === 'fail' ? check.violations[0]!.rule : rules.join(', ')}`;
    });
  for (const label of [`runs: ${verdict.verdict}`, ...found]) counts[label] = (counts[label] ?? 0) + 1;
}

function problemsOf(
  { broken, checks, verdict }: RunResult,
  { alwaysUnknown = [], sometimesUnknown = [] }: EvidenceLevel,
): string[] {
  if (broken !== undefined) return [broken];
  const problems = checks.flatMap((check) => {
    const { checker } = check;
    if (check.verdict === 'fail') return [`false positive from ${checker}: ${check.violations[0]!.summary}`];
    if (check.verdict === 'pass') return alwaysUnknown.includes(checker) ? [`${checker} passed without evidence`] : [];
    if (alwaysUnknown.includes(checker) || sometimesUnknown.includes(checker)) return [];
    return [`${checker} is ${check.verdict} (${check.reason})`];
  });
  return problems.length === 0 && verdict.verdict !== 'pass' ? [verdict.because] : problems;
}
