import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { DEFAULT_SIMULATED_SEEDS } from '../../../src/conform/plan-suite.js';
import { testsDetails } from '../../../src/conform/select-scenarios.js';
import { courseOf } from '../../../src/features/courses/banks/courses.js';
import {
  assignmentInputToScenario,
  assignmentOutputLines,
} from '../../../src/features/courses/inputs/input-scenario.js';
import { openScenario, RECORDED_SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import type { RunResult } from '../../../src/run/result.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import type { System } from '../../../src/system/system.js';
import { expectGolden } from '../golden.js';
import { findLeadingRules } from '../report/leading-rules.js';
import { expectCheckAgrees } from '../run/check-agreement.js';
import { runTwice } from '../run-twice.js';

/**
 * Maps the name of a reference scenario to the mutants that it detects. List each mutant under its cheapest scenario.
 */
type MutantsByScenario = Readonly<Record<string, readonly string[]>>;

/** A scenario must detect each of its mutants within the seeds that `conform` gives it. One seed is enough for nearly all. */
const MAX_SEEDS = DEFAULT_SIMULATED_SEEDS.bank;

/** Every scenario runs. One in this many also tests what is the same for all: determinism, `check` and the formats of reports. */
const SAMPLE_INTERVAL = 12;

/** Defines the tests for a system's scenarios, mutants and assignment output. `npm run campaign` repeats them on more seeds. */
// biome-ignore lint/suspicious/noExplicitAny: each system has its own configuration type, which only that system reads.
export function testSystem(system: System<any>, mutantsByScenario: MutantsByScenario = {}): void {
  const scenarios = join(PACKAGE_ROOT, 'scenarios', system.name);
  const golden = join(PACKAGE_ROOT, 'specs', system.name, 'golden');
  const files = readdirSync(scenarios).sort();
  const mutants = Object.entries(system.mutants);
  const open = (file: string) => openScenario(join(scenarios, file));
  const mutantFile = (name: string) => `mutant-${name}.yaml`;

  describe('scenarios', () => {
    const summaries = new Map<string, string>();
    const sample = files.filter((_, i) => i % SAMPLE_INTERVAL === 0);

    test.each(files)('%s meets its expectation', (file) => {
      const scenario = open(file);
      const result = sample.includes(file) ? runThoroughly(scenario) : checkInSimulation(scenario);
      const { checks, unmet, verdict, asExpected } = result;
      const rules = 'fail' in scenario.expect ? [...scenario.expect.fail].sort() : [];
      expect({ rules: violatedRules(checks), unmet, because: verdict.because, asExpected }).toEqual({
        rules,
        unmet: [],
        because: verdict.because,
        asExpected: true,
      });
      summaries.set(file, verdict.because);
    });

    test('every reference scenario runs all default checks', () => {
      const missing = files
        .filter((file) => file.startsWith('reference-'))
        .flatMap((file) => {
          const { checks, features, config, steps = [] } = open(file);
          // No checker can explain a transaction that raw steps coordinate.
          if (
            steps.some(
              (step) => 'raw' in step && step.raw !== undefined && step.raw.type === system.spec.atomicCommit?.commit,
            )
          )
            return [];
          const names = checks.map(({ name }) => name);
          const expected = system.spec.checks.filter(
            (name) =>
              (name !== 'resharding' || features?.includes('migration')) &&
              system.isDefaultCheck?.(name, config) !== false,
          );
          return expected.filter((name) => !names.includes(name)).map((name) => `${file}: ${name}`);
        });
      expect(missing).toEqual([]);
    });

    // Detecting a bug is not enough: the message must describe that bug. After an intended change, run with UPDATE_GOLDEN=1.
    test("each mutant's violation message matches the golden file", () => {
      const entries = mutants.map(([name, { bug }]) => {
        const summary = summaries.get(mutantFile(name)) ?? checkInSimulation(open(mutantFile(name))).verdict.because;
        return `${name}: ${bug}\n  ${summary}\n`;
      });
      const file = join(PACKAGE_ROOT, 'test', 'contracts', system.name, 'mutants.golden.txt');
      expectGolden(file, entries.join('\n'));
    });

    test('each mutant has exactly one scenario, which expects the rules in its `kills`', () => {
      const expected = Object.fromEntries(mutants.map(([name, { kills }]) => [mutantFile(name), [...kills].sort()]));
      const found = files
        .filter((file) => file.startsWith('mutant-'))
        .map((file) => [file, open(file).expect])
        .map(([file, expectation]) => [file, [...(expectation as { fail: string[] }).fail].sort()]);
      expect(Object.fromEntries(found)).toEqual(expected);
    });

    test('each scenario starts with an explanatory comment', () => {
      const comments = files.map((file) => readFileSync(join(scenarios, file), 'utf8').split('\n').slice(0, 2));
      expect(
        comments.filter(
          ([schema, comment]) => !schema!.startsWith('# yaml-language-server') || !comment!.startsWith('# '),
        ),
      ).toEqual([]);
    });
  });

  test('the spec does not require clocks in messages or events', () => {
    const { messages, events } = system.spec;
    const fromNodes = Object.entries(messages).filter(([, { from }]) => from !== 'client');
    const schemas = [
      ...fromNodes.map(([name, { body }]) => [name, body]),
      ...Object.entries(events).map(([name, { fields }]) => [name, fields]),
    ];
    const requiresClock = (schema: { required?: string[] }) =>
      ['clock', 'vclock'].some((field) => schema.required?.includes(field));
    expect(schemas.filter(([, schema]) => requiresClock(schema as object)).map(([name]) => name)).toEqual([]);
  });

  (mutants.length > 0 ? describe : skipSuite)('mutants', () => {
    const detects = (scenario: Scenario, name: string): boolean => {
      const nodes = scenario.nodes.map((node) => ({ ...node, run: { mutant: name } }));
      const { kills } = system.mutants[name]!;
      return Array.from({ length: testsDetails(scenario) ? 1 : MAX_SEEDS }, (_, i) => i + 1).some((seed) =>
        violatedRules(checkInSimulation({ ...scenario, nodes, seed }).checks).some((rule) => kills.includes(rule)),
      );
    };
    const reference = (name: string) => `reference-${name}.yaml`;
    const scenarioOfMutant = new Map(
      Object.entries(mutantsByScenario).flatMap(([scenarioName, names]) => names.map((name) => [name, scenarioName])),
    );

    test.each(mutants)('%s is detected by a reference scenario that was not written for it', (name) => {
      const scenarioName = scenarioOfMutant.get(name);
      if (scenarioName !== undefined && detects(open(reference(scenarioName)), name)) return;
      // Try all scenarios only to suggest one in the error message.
      const detecting = files.filter((file) => file.startsWith('reference-') && detects(open(file), name));
      const suggestion = detecting.length === 0 ? 'none, so write one' : detecting.join(', ');
      throw new Error(
        `test/contracts/${system.name}/system.slow.test.ts must list ${name} under a scenario that detects it within ${MAX_SEEDS} seeds. Scenarios that do: ${suggestion}`,
      );
    });

    test("exactly the system's mutants are listed", () => {
      expect([...scenarioOfMutant.keys()].sort()).toEqual(Object.keys(system.mutants).sort());
    });
  });

  (courseOf(system) ? describe : skipSuite)('assignment output', () => {
    const inputs = readdirSync(golden).filter((file) => !file.endsWith('.out'));
    test.each(inputs)('%s produces its golden output', (file) => {
      const lines = courseOf(system)!
        .readInput(readFileSync(join(golden, file), 'utf8'), file)
        .flatMap((input) => {
          const document = JSON.stringify(assignmentInputToScenario(system.name, input, file));
          const scenario = parseScenario(document, file, RECORDED_SCENARIO_CONTEXT);
          const { log, stepRows, verdict } = checkInSimulation(scenario);
          const printer = courseOf(system)!.createPrinter(
            system.configure(input.config, input.nodes),
            input.nodes,
            'sim',
          );
          expect(verdict.verdict).toBe('pass');
          return [...assignmentOutputLines(input, printer, log!, stepRows)];
        });
      expectGolden(join(golden, file.replace(/\.\w+$/, '.out')), `${lines.join('\n')}\n`);
    });
  });
}

/** Also expects that the run is deterministic, that `check` agrees with it, and that all reports lead with the same expected rule. */
function runThoroughly(scenario: Scenario): RunResult {
  const { result, divergence } = runTwice(scenario);
  expect(divergence).toBeUndefined();
  expectCheckAgrees(result);
  if ('fail' in scenario.expect) {
    const rules = findLeadingRules(result);
    expect(rules).toEqual(Object.fromEntries(Object.keys(rules).map((format) => [format, rules.terminal])));
    expect(scenario.expect.fail).toContain(rules.terminal);
  }
  return result;
}

/** Replaces `describe` for a feature that the system does not have. */
function skipSuite(): void {}
