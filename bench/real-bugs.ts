import { existsSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { saveScenarioDocument } from '../src/app/scenario-files.js';
import { scenarioOfSeed } from '../src/features/search/explore/scenario-source.js';
import {
  createSeedTally,
  FINDING_GROUPS,
  mergeTally,
  type SeedTally,
  tallyRun,
} from '../src/features/search/explore/tally.js';
import { discardPooledProcesses } from '../src/features/simulators/lockstep/pool.js';
import { isRestored, reviewSnapshots, simulateFromSnapshots } from '../src/features/simulators/native/snapshot-runs.js';
import { repeatRun } from '../src/run/determinism.js';
import { type CheckedRecording, checkInSimulation } from '../src/run/simulate-in-memory.js';
import type { Scenario } from '../src/scenario/scenario.js';
import { discardCommandCache } from '../src/support/files/command-cache.js';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { planGeneratedSource } from './generated-source.js';
import { REAL_BUGS, type RealBug } from './real-bugs/catalog.js';
import { formatRelease, installRelease, type Release } from './real-bugs/releases.js';
import { failureFileOf, replayRealBugs } from './real-bugs/replay.js';
import { treeCpuSeconds } from './tree-cpu.js';

export interface RealBugOptions {
  only?: readonly string[];
  seed?: number;
  minutes?: number;
  release?: 'affected' | 'fixed';
  replay?: boolean;
}

/**
 * Searches releases of real projects for published bugs, with the scenarios that `explore SYSTEM --sim` generates. The bugs
 * of one release share a search, which ends when all of them have shown or its CPU time is spent.
 */
export async function benchRealBugs({
  only = [],
  seed = 1,
  minutes = 10,
  release,
  replay,
}: RealBugOptions): Promise<void> {
  const choices = REAL_BUGS.filter((bug) => !replay || existsSync(failureFileOf(bug)));
  const unknown = only.find((word) => !choices.some(({ id }) => id.startsWith(word)));
  if (unknown !== undefined) {
    const what = replay ? 'bug with a stored scenario' : 'bug';
    console.error(`  no ${what} matches ${unknown}. Choose from: ${choices.map(({ id }) => id).join(', ')}`);
    process.exitCode = 2;
    return;
  }
  const selected = choices.filter(({ id }) => only.length === 0 || only.some((word) => id.startsWith(word)));
  const sides = release ? [release] : (['affected', 'fixed'] as const);
  if (replay) return replayRealBugs(selected, sides);
  for (const side of sides) {
    const released = selected.filter((bug) => bug[side] !== undefined);
    for (const bugs of Map.groupBy(released, (bug) => JSON.stringify([bug[side], bug.system, bug.flags])).values())
      await searchRelease(bugs[0]![side]!, bugs, seed, 60 * minutes);
  }
}

async function searchRelease(release: Release, bugs: readonly RealBug[], firstSeed: number, budget: number) {
  const environment = { ...process.env };
  const variables = installRelease(release);
  Object.assign(process.env, variables);
  const [{ system, flags }] = bugs as [RealBug];
  const start = treeCpuSeconds();
  const spent = () => treeCpuSeconds() - start;
  const source = await planGeneratedSource(join(PACKAGE_ROOT, system), flags);
  const folder = join(PACKAGE_ROOT, 'bench', 'results', 'real-bugs', `${release.name}-${release.version}`);
  const total = createSeedTally();
  const missing = new Set(bugs);
  const report = (bug: RealBug, outcome: string) => {
    const cost = `${String(total.runs).padStart(4)} seeds ${spent().toFixed(0).padStart(4)} CPU s`;
    console.log(`  ${bug.id.padEnd(28)} ${formatRelease(release).padEnd(20)} ${cost}  ${outcome}`);
  };
  for (let seed = firstSeed; missing.size > 0 && spent() < budget; seed++) {
    const scenario = scenarioOfSeed(source, seed);
    const result = simulateSeed(scenario, (run) => listShownBugs(run, missing).length > 0);
    const tally = tallyRun(result, { isGenerated: true });
    if (Object.keys(tally.rules).length > 0) {
      saveScenarioDocument(scenario, folder, `seed-${seed}`);
      writeFileSync(join(folder, `seed-${seed}.jsonl`), result.serialize());
    }
    mergeTally(total, tally);
    for (const { bug, finding } of listShownBugs(result, missing)) {
      report(bug, `seed ${seed}: ${finding}`);
      missing.delete(bug);
    }
  }
  for (const bug of missing) report(bug, 'not found');
  for (const line of describeRuns(total)) console.log(`    ${line}`);
  if (Object.keys(total.rules).length > 0)
    console.log(`    to see a failure: npx touchstone check ${relative('.', folder)}/seed-N.jsonl`);
  discardPooledProcesses();
  discardCommandCache();
  for (const name of Object.keys(variables)) delete process.env[name];
  Object.assign(process.env, environment);
}

/** As in a search, a run that shows a bug must repeat without snapshots. */
function simulateSeed(scenario: Scenario, showsBug: (run: CheckedRecording) => boolean): CheckedRecording {
  const { result, use } = simulateFromSnapshots(
    scenario,
    (snapshots) => checkInSimulation(scenario, Infinity, {}, { snapshots }),
    { isGenerated: true, isRepeatedAnyway: showsBug },
  );
  if (!showsBug(result)) return result;
  const repeats = repeatRun(scenario, result.serialize()) === undefined;
  reviewSnapshots(use, repeats);
  if (repeats) return result;
  const exact = isRestored(use) ? checkInSimulation(scenario) : undefined;
  if (exact !== undefined && repeatRun(scenario, exact.serialize()) === undefined) return exact;
  throw new Error(`seed ${scenario.seed} did not repeat`);
}

function listShownBugs(run: CheckedRecording, bugs: Iterable<RealBug>): { bug: RealBug; finding: string }[] {
  if (run.verdict.verdict === 'pass') return [];
  const findings = Object.entries(tallyRun(run, { isGenerated: true }).rules);
  return [...bugs].flatMap((bug) => {
    const [finding] =
      findings.find(([id, { summary }]) => bug.finding.test(id) && (bug.summary?.test(summary) ?? true)) ?? [];
    return finding === undefined || bug.history?.test(Buffer.from(run.serialize()).toString()) === false
      ? []
      : [{ bug, finding }];
  });
}

/** A release may have other bugs than those in the catalog. */
function describeRuns(tally: SeedTally): string[] {
  const findings = FINDING_GROUPS.filter((group) => group !== 'warnings').flatMap((group) =>
    Object.entries(tally[group]).map(
      ([id, { runs, seeds }]) =>
        `${group === 'rules' ? 'failed' : group} ${runs} (seeds ${seeds}): ${id.slice(0, 100)}`,
    ),
  );
  return [`passed ${tally.pass} of ${tally.runs}`, ...findings];
}
