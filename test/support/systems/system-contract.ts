import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { violatedRules } from '../../../checkers/core/expected-verdict.js';
import { assignmentInputToScenario, assignmentOutputLines } from '../../../src/cli/assignment/input-scenario.js';
import { runTwice } from '../../../src/explore/determinism.js';
import { openScenario, RECORDED_SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import type { RunResult } from '../../../src/run/result.js';
import { checkInSimulation } from '../../../src/run/simulate.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import type { System } from '../../../src/systems/system.js';

/** By the name of a scenario of the reference: the mutants that are found in it. A mutant stands where it costs least. */
type MutantsByScenario = Readonly<Record<string, readonly string[]>>;

/** With so many seeds a scenario has to find a mutant that is said to be found in it; one is enough for nearly all. */
const MAX_SEEDS = 4;

/** What holds of every system's scenarios, mutants and prints, as tests. `npm run campaign` asks the same of more seeds. */
// biome-ignore lint/suspicious/noExplicitAny: each system has its own type of configuration, which only it reads.
export function testSystem(system: System<any>, mutantsByScenario: MutantsByScenario = {}): void {
  const scenarios = join(PACKAGE_ROOT, 'scenarios', system.name);
  const golden = join(PACKAGE_ROOT, 'specs', system.name, 'golden');
  const files = readdirSync(scenarios).sort();
  const mutants = Object.entries(system.mutants);
  const open = (file: string) => openScenario(join(scenarios, file));
  const mutantFile = (name: string) => `mutant-${name}.yaml`;

  describe('scenarios', () => {
    const summaries = new Map<string, string>();
    /** A mutant is its reference but for a few lines: whether it comes twice to the same, too, a campaign tries. */
    const runOnceOrTwice = (scenario: Scenario): RunResult => {
      if (scenario.nodes.some(({ run }) => 'mutant' in run)) return checkInSimulation(scenario);
      const { result, divergence } = runTwice(scenario);
      expect(divergence).toBeUndefined();
      return result;
    };

    test.each(files)('%s comes to what it expects, and a reference twice to the same', (file) => {
      const scenario = open(file);
      const { checks, unmet, verdict, asExpected } = runOnceOrTwice(scenario);
      const rules = 'fail' in scenario.expect ? [...scenario.expect.fail].sort() : [];
      expect({ rules: violatedRules(checks), unmet, because: verdict.because, asExpected }).toEqual({
        rules,
        unmet: [],
        because: verdict.because,
        asExpected: true,
      });
      summaries.set(file, verdict.because);
    });

    // A bug that is found under a sentence about something else helps nobody. After a change that is meant: UPDATE_GOLDEN=1.
    test('what is said of each planted bug is what was said before', () => {
      const entries = mutants.map(([name, { bug }]) => {
        const summary = summaries.get(mutantFile(name)) ?? checkInSimulation(open(mutantFile(name))).verdict.because;
        return `${name}: ${bug}\n  ${summary}\n`;
      });
      const file = join(PACKAGE_ROOT, 'test', 'contracts', system.name, 'mutants.golden.txt');
      if (process.env.UPDATE_GOLDEN !== undefined) writeFileSync(file, entries.join('\n'));
      expect(entries.join('\n')).toBe(readFileSync(file, 'utf8'));
    });

    test('there is one for each mutant, which expects exactly what the table says, and none besides', () => {
      const expected = Object.fromEntries(mutants.map(([name, { kills }]) => [mutantFile(name), [...kills].sort()]));
      const found = files
        .filter((file) => file.startsWith('mutant-'))
        .map((file) => [file, open(file).expect])
        .map(([file, expectation]) => [file, [...(expectation as { fail: string[] }).fail].sort()]);
      expect(Object.fromEntries(found)).toEqual(expected);
    });

    test('each opens with a comment that says what it shows and why', () => {
      const comments = files.map((file) => readFileSync(join(scenarios, file), 'utf8').split('\n').slice(0, 2));
      expect(
        comments.filter(
          ([schema, comment]) => !schema!.startsWith('# yaml-language-server') || !/^# .{40}/.test(comment!),
        ),
      ).toEqual([]);
    });
  });

  test('nodes may leave their clocks out', () => {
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
      return Array.from({ length: MAX_SEEDS }, (_, i) => i + 1).some((seed) =>
        violatedRules(checkInSimulation({ ...scenario, nodes, seed }).checks).some((rule) => kills.includes(rule)),
      );
    };
    const reference = (name: string) => `reference-${name}.yaml`;
    const scenarioOfMutant = new Map(
      Object.entries(mutantsByScenario).flatMap(([scenarioName, names]) => names.map((name) => [name, scenarioName])),
    );

    test.each(mutants)('%s is found by a scenario of the reference, which aims at nothing', (name) => {
      const scenarioName = scenarioOfMutant.get(name);
      if (scenarioName !== undefined && detects(open(reference(scenarioName)), name)) return;
      // All are tried only to tell what to write.
      const detecting = files.filter((file) => file.startsWith('reference-') && detects(open(file), name));
      const suggestion = detecting.length === 0 ? 'none; write one that does' : detecting.join(', ');
      throw new Error(
        `${system.name}.spec.ts has to name a scenario that finds ${name} within ${MAX_SEEDS} seeds: ${suggestion}`,
      );
    });

    test('none is said to be found that is gone', () => {
      expect([...scenarioOfMutant.keys()].filter((name) => system.mutants[name] === undefined)).toEqual([]);
    });
  });

  (system.readInput ? describe : skipSuite)('prints', () => {
    const inputs = readdirSync(golden).filter((file) => !file.endsWith('.out'));
    test.each(inputs)('%s prints what the original prints', (file) => {
      const lines = system.readInput!(readFileSync(join(golden, file), 'utf8'), file).flatMap((input) => {
        const document = JSON.stringify(assignmentInputToScenario(system.name, input, file));
        const scenario = parseScenario(document, file, RECORDED_SCENARIO_CONTEXT);
        const { log, stepRows, verdict } = checkInSimulation(scenario);
        const printer = system.createPrinter!(system.configure(input.config, input.nodes), input.nodes, 'sim');
        expect(verdict.verdict).toBe('pass');
        return [...assignmentOutputLines(input, printer, log!, stepRows)];
      });
      const printed = join(golden, file.replace(/\.\w+$/, '.out'));
      if (process.env.UPDATE_GOLDEN !== undefined) writeFileSync(printed, `${lines.join('\n')}\n`);
      expect(`${lines.join('\n')}\n`).toBe(readFileSync(printed, 'utf8'));
    });
  });
}

/** What a system does not have has no tests. */
function skipSuite(): void {}
