import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { resolveSystemArgument } from '../src/app/system-argument.js';
import { SYSTEMS } from '../src/banks/registry.js';
import { explore } from '../src/features/search/explore/explore.js';
import { measureNodes } from '../src/features/search/explore/measure-nodes.js';
import { listViolatedRules } from '../src/features/search/explore/tally.js';
import { generateWithIngredients } from '../src/features/search/generate/plans.js';
import { createPilotScenario, searchSetupsOf } from '../src/features/search/generate/setups.js';
import { discardPooledProcesses } from '../src/features/simulators/lockstep/pool.js';
import { withNodeCommand } from '../src/scenario/overrides.js';
import type { Scenario } from '../src/scenario/scenario.js';
import type { System } from '../src/system/system.js';
import { FINDING_FOLDER, PROTOCOLS, protocolCommand } from './finding/protocols.js';
import { formatRates, type MeasuredRun, measureRuns, summarize } from './finding-rates.js';
import { goRunCommand, isGoInstalled } from './simulating-go.js';
import { treeCpuSeconds } from './tree-cpu.js';

interface PlantedBug {
  /** The bugs of one group are counted together. */
  group: string;
  name: string;
  system: System;
  plant(reference: Scenario): Scenario;
}

export interface FindingOptions {
  only?: readonly string[];
  seed?: number;
  seeds?: number;
  rates?: boolean;
  ingredient?: readonly string[];
}

/**
 * Searches for each planted bug and built-in mutant with generated scenarios alone, as `explore SYSTEM --jobs 1` does.
 * Prints the seeds and CPU seconds to the first failure, pilot runs included.
 */
export async function benchFinding({
  only = [],
  seed = 1,
  seeds = 200,
  rates,
  ingredient,
}: FindingOptions): Promise<void> {
  if (process.platform !== 'linux') return console.log('  skipped: it reads the CPU time of processes from /proc');
  const bugs = [
    ...listRaftBugs('raft'),
    ...listRaftBugs('raft+facts', '--facts'),
    ...listProtocolBugs(),
    ...listGoBugs(),
    ...listMutants(),
  ].filter(({ name }) => only.length === 0 || only.some((word) => name.startsWith(word)));
  if (rates || ingredient) return printRates(bugs, seed, seeds, ingredient);
  const totals = new Map<string, { bugs: number; found: number; cpu: number }>();
  for (const bug of bugs) {
    const before = treeCpuSeconds();
    const { runs, finding } = await search(bug, seed, seeds);
    const cpu = treeCpuSeconds() - before;
    discardPooledProcesses();
    const cost = `${String(runs).padStart(5)} seeds ${cpu.toFixed(1).padStart(6)} CPU s`;
    console.log(`${bug.name.padEnd(46)} ${cost}  ${finding ?? 'not found'}`);
    const { bugs = 0, found = 0, cpu: spent = 0 } = totals.get(bug.group) ?? {};
    totals.set(bug.group, { bugs: bugs + 1, found: found + Number(finding !== undefined), cpu: spent + cpu });
  }
  for (const [group, { bugs, found, cpu }] of totals)
    console.log(
      `${group}: found ${found} of ${bugs} within ${seeds} seeds each, in ${(cpu / 60).toFixed(1)} CPU minutes`,
    );
}

/** Runs all seeds, or those with one of the `wanted` ingredients. Prints the failures per CPU second, without the pilot runs. */
async function printRates(bugs: PlantedBug[], first: number, count: number, wanted?: readonly string[]): Promise<void> {
  const all: MeasuredRun[] = [];
  for (const bug of bugs) {
    const { pilot, generator } = await prepare(bug);
    const seeds = Array.from({ length: count }, (_, i) => first + i).filter(
      (seed) =>
        !wanted ||
        generateWithIngredients({ pilot, ...generator }, seed).ingredients.some((name) => wanted.includes(name)),
    );
    const runs = await measureRuns(pilot, generator, seeds);
    discardPooledProcesses();
    console.log(`${bug.name.padEnd(46)} ${summarize(runs).text}`);
    all.push(...runs);
  }
  console.log([`${'all, and by ingredient'.padEnd(46)} ${summarize(all).text}`, ...formatRates(all)].join('\n'));
}

async function prepare({ system, plant }: PlantedBug) {
  const setups = searchSetupsOf(system);
  const pilot = plant(createPilotScenario(system, setups[0]!));
  return { pilot, generator: { setups, profile: (await measureNodes(pilot)).profile } };
}

async function search(bug: PlantedBug, firstSeed: number, seeds: number) {
  const { pilot, generator } = await prepare(bug);
  const { tally } = await explore({ ...pilot, generator }, { firstSeed, seeds, jobs: 1, failFast: true });
  return { runs: tally.runs, finding: listViolatedRules(tally)[0] };
}

function listRaftBugs(group: string, ...flags: string[]): PlantedBug[] {
  return Object.keys(JSON.parse(readFileSync(join(FINDING_FOLDER, 'bugs.json'), 'utf8'))).map((bug) => {
    const command = protocolCommand('raft-bank', '--bug', bug, ...flags);
    const plant = (reference: Scenario) => withNodeCommand(reference, command, undefined, 'stdio');
    return { group, name: `${group}/${bug}`, system: SYSTEMS.bank!, plant };
  });
}

function listProtocolBugs(): PlantedBug[] {
  return PROTOCOLS.flatMap(({ name, system, bugs }) =>
    bugs.map((bug) => ({
      group: name,
      name: `${name}/${bug}`,
      system: resolveSystemArgument(system),
      plant: (reference) => withNodeCommand(reference, protocolCommand(name, '--bug', bug), undefined, 'stdio'),
    })),
  );
}

/** The bugs in examples/go-raft. */
const GO_BUGS = [
  { system: 'bank', node: 'hashicorp-bank', bug: 'local-read' },
  { system: 'bank', node: 'hashicorp-bank', bug: 'unsynced-vote' },
  { system: 'lin-kv', node: 'etcd-kv', bug: 'read-before-apply' },
  { system: 'lin-kv', node: 'etcd-kv', bug: 'send-before-sync' },
];

function listGoBugs(): PlantedBug[] {
  if (!isGoInstalled()) {
    console.log('  go/ is skipped: go is not on PATH');
    return [];
  }
  return GO_BUGS.map(({ system, node, bug }) => {
    const command = goRunCommand('go-raft', `./${node}`, '--bug', bug);
    const plant = (reference: Scenario) => withNodeCommand(reference, command, undefined, 'stdio');
    return { group: 'go', name: `go/${node}/${bug}`, system: SYSTEMS[system]!, plant };
  });
}

function listMutants(): PlantedBug[] {
  return Object.values(SYSTEMS).flatMap((system) =>
    Object.keys(system.mutants).map((mutant) => ({
      group: 'mutants',
      name: `${system.name}/${mutant}`,
      system,
      plant: (reference) => ({ ...reference, nodes: reference.nodes.map(({ id }) => ({ id, run: { mutant } })) }),
    })),
  );
}
