import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { planRequirements } from '../../../src/conform/plan-requirements.js';
import { hasFailed } from '../../../src/conform/report/render-requirements.js';
import { openConformanceScenarios } from '../../../src/conform/select-scenarios.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import type { Body } from '../../../src/hosts/node-api/message.js';
import { scenarioNameOf } from '../../../src/report/report.js';
import { assessRequirements } from '../../../src/report/requirements.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withMutant, withNodeCommand } from '../../../src/scenario/overrides.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { applyMutantDiff } from '../../../src/system/mutant-diff.js';
import { interceptProgram } from '../../../src/system/peers.js';
import type { System } from '../../../src/system/system.js';

/**
 * A node that breaks a requirement: a mutant of the reference implementation, or a `diff` against the JavaScript example, with paths
 * below `examples/`. For a feature that the example lacks, `changeReply` alters the replies of the reference implementation. `scenario`
 * is the one of the requirement's scenarios that detects it. The default is the first. `faults` are added to it.
 */
export type RequirementBug = ({ mutant: string } | { diff: string } | { changeReply: ChangeReply }) & {
  scenario?: string;
  faults?: object[];
};

type ChangeReply = (reply: Body, request: Body) => Body;

/** The bugs of one bank, by the name of the requirement that each breaks. */
export type RequirementBugs = Readonly<Record<string, RequirementBug>>;

/** Defines a test for each bug: on its own seed, a scenario for the requirement fails, and the report names the requirement. */
// biome-ignore lint/suspicious/noExplicitAny: each system has its own configuration type, which only that system reads.
export function testRequirementBugs(system: System<any>, bugs: RequirementBugs): void {
  const scenarios = openConformanceScenarios(system).sort((a, b) => basename(a.file).localeCompare(basename(b.file)));
  const planned = planRequirements(system, scenarios);
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-bugs-'));
  afterAll(() => {
    discardPooledProcesses();
    rmSync(folder, { recursive: true });
  });

  test.each(Object.entries(bugs))('conform names the requirement %s for a node that breaks it', (name, bug) => {
    const { scenarios: own, level } = planned.find((one) => one.name === name)!;
    const wanted = bug.scenario ?? own[0];
    expect(own).toContain(wanted);
    const scenario = scenarios.find(({ file }) => scenarioNameOf(file) === wanted)!;
    const buggy = plantBug(bug.faults === undefined ? scenario : withFaults(scenario, bug.faults), bug, folder);
    const { asExpected, checks, unmet, verdict } = checkInSimulation(buggy);
    const results = assessRequirements(planned, [{ file: scenario.file, asExpected, checks, unmet }]);
    const named = results.filter(hasFailed).map((one) => one.name);
    if (!named.includes(name)) throw new Error(`${wanted} shows [${named}] instead of ${name}: ${verdict.because}`);
    // A `should` is for what does no harm, so breaking it violates no rule.
    if (level === 'should') expect([verdict.verdict, verdict.because]).toEqual(['pass', verdict.because]);
  });
}

function withFaults({ source, file, definition }: Scenario, faults: object[]): Scenario {
  return parseScenario(JSON.stringify({ ...Object(source), faults }), file, SCENARIO_CONTEXT, definition);
}

function plantBug(scenario: Scenario, bug: RequirementBug, folder: string): Scenario {
  if ('mutant' in bug) return withMutant(scenario, bug.mutant);
  if ('diff' in bug) return withBuggyExample(scenario, bug.diff, folder);
  const program = interceptProgram(scenario.definition.program!, (node) => ({
    reply: (request, body) => node.reply(request, bug.changeReply(body, request.body)),
  }));
  return { ...scenario, definition: { ...scenario.definition, program } };
}

function withBuggyExample(scenario: Scenario, diff: string, parent: string): Scenario {
  const command = [process.execPath, selectBuggyExample(scenario.system, diff, parent)];
  return withNodeCommand(scenario, command, undefined, scenario.definition.spec.open ? 'stdio' : 'nats');
}

/**
 * Returns a node that runs a bank's JavaScript example with the diff, until the next call. The file is the same for every diff,
 * because the simulator reuses the processes of a command, and starting one costs more than most runs.
 */
export function selectBuggyExample(system: string, diff: string, parent: string): string {
  const [entry, selection] = [join(parent, 'selected.mjs'), join(parent, 'selected.txt')];
  writeFileSync(selection, writeBuggyExample(system, diff, parent));
  writeFileSync(
    entry,
    `import { readFileSync } from 'node:fs';\nawait import(readFileSync(${JSON.stringify(selection)}, 'utf8'));`,
  );
  return entry;
}

/** Copies a bank's JavaScript example into a new folder of `parent`, applies the diff, and returns the node's file. */
function writeBuggyExample(system: string, diff: string, parent: string): string {
  const examples = join(PACKAGE_ROOT, 'examples');
  const copy = mkdtempSync(join(parent, 'examples-'));
  const isNeeded = (path: string) => path === examples || path.endsWith('.mjs') || path.includes(system);
  cpSync(examples, copy, { recursive: true, filter: isNeeded });
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(copy, 'node_modules'));
  const changed = applyMutantDiff(diff, (file) => readFileSync(join(examples, file), 'utf8'));
  for (const [file, text] of changed) writeFileSync(join(copy, file), text);
  return join(copy, system, 'javascript', 'node.mjs');
}
