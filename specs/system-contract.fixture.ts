import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { printsOf, scenarioOfInput } from '../src/cli/original-input.js';
import { runTwice } from '../src/explore/determinism.js';
import { PACKAGE_ROOT } from '../src/package-root.js';
import { brokenRules } from '../src/run/judge-run.js';
import { openScenario, RECORDED_WORLD } from '../src/run/open-scenario.js';
import type { RunResult } from '../src/run/result.js';
import { judgeInSimulation } from '../src/run/simulate.js';
import { parseScenario } from '../src/scenario/parse.js';
import type { Scenario } from '../src/scenario/scenario.js';
import type { System } from '../src/systems/system.js';

/** By the name of a scenario of the reference: the mutants that are found in it. A mutant stands where it costs least. */
type FoundIn = Readonly<Record<string, readonly string[]>>;

/** With so many seeds a scenario has to find a mutant that is said to be found in it; one is enough for nearly all. */
const SEEDS = 4;

/** What holds of every system's scenarios, mutants and prints, as tests. `npm run campaign` asks the same of more seeds. */
// biome-ignore lint/suspicious/noExplicitAny: each system has its own type of configuration, which only it reads.
export function testSystem(system: System<any>, foundIn: FoundIn = {}): void {
  const scenarios = join(PACKAGE_ROOT, 'scenarios', system.name);
  const golden = join(PACKAGE_ROOT, 'specs', system.name, 'golden');
  const files = readdirSync(scenarios).sort();
  const mutants = Object.entries(system.mutants);
  const open = (file: string) => openScenario(join(scenarios, file));
  const mutantFile = (name: string) => `mutant-${name}.yaml`;

  describe('scenarios', () => {
    const sentences = new Map<string, string>();
    /** A mutant is its reference but for a few lines: whether it comes twice to the same, too, a campaign tries. */
    const runOnceOrTwice = (scenario: Scenario): RunResult => {
      if (scenario.nodes.some(({ run }) => 'mutant' in run)) return judgeInSimulation(scenario);
      const { result, divergence } = runTwice(scenario);
      expect(divergence).toBeUndefined();
      return result;
    };

    test.each(files)('%s comes to what it expects, and a reference twice to the same', (file) => {
      const scenario = open(file);
      const { checks, unmet, verdict, asExpected } = runOnceOrTwice(scenario);
      const rules = 'fail' in scenario.expect ? [...scenario.expect.fail].sort() : [];
      expect({ rules: brokenRules(checks), unmet, because: verdict.because, asExpected }).toEqual({
        rules,
        unmet: [],
        because: verdict.because,
        asExpected: true,
      });
      sentences.set(file, verdict.because);
    });

    // A bug that is found under a sentence about something else helps nobody. After a change that is meant: UPDATE_GOLDEN=1.
    test('what is said of each planted bug is what was said before', () => {
      const said = mutants.map(([name, { bug }]) => {
        const sentence = sentences.get(mutantFile(name)) ?? judgeInSimulation(open(mutantFile(name))).verdict.because;
        return `${name}: ${bug}\n  ${sentence}\n`;
      });
      const file = join(PACKAGE_ROOT, 'specs', system.name, 'mutants.said.txt');
      if (process.env.UPDATE_GOLDEN !== undefined) writeFileSync(file, said.join('\n'));
      expect(said.join('\n')).toBe(readFileSync(file, 'utf8'));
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
        comments.filter(([schema, words]) => !schema!.startsWith('# yaml-language-server') || !/^# .{40}/.test(words!)),
      ).toEqual([]);
    });
  });

  test('nodes may leave their clocks out', () => {
    const { messages, events } = system.spec;
    const told = Object.entries(messages).filter(([, { from }]) => from !== 'client');
    const schemas = [
      ...told.map(([name, { body }]) => [name, body]),
      ...Object.entries(events).map(([name, { fields }]) => [name, fields]),
    ];
    const asksForClock = (schema: { required?: string[] }) =>
      ['clock', 'vclock'].some((field) => schema.required?.includes(field));
    expect(schemas.filter(([, schema]) => asksForClock(schema as object)).map(([name]) => name)).toEqual([]);
  });

  (mutants.length > 0 ? describe : describeNothing)('mutants', () => {
    const isFoundIn = (scenario: Scenario, name: string): boolean => {
      const nodes = scenario.nodes.map((node) => ({ ...node, run: { mutant: name } }));
      const { kills } = system.mutants[name]!;
      return Array.from({ length: SEEDS }, (_, i) => i + 1).some((seed) =>
        brokenRules(judgeInSimulation({ ...scenario, nodes, seed }).checks).some((rule) => kills.includes(rule)),
      );
    };
    const reference = (name: string) => `reference-${name}.yaml`;
    const named = new Map(Object.entries(foundIn).flatMap(([where, names]) => names.map((name) => [name, where])));

    test.each(mutants)('%s is found by a scenario of the reference, which aims at nothing', (name) => {
      const where = named.get(name);
      if (where !== undefined && isFoundIn(open(reference(where)), name)) return;
      // All are tried only to tell what to write.
      const finds = files.filter((file) => file.startsWith('reference-') && isFoundIn(open(file), name));
      const best = finds.length === 0 ? 'none; write one that does' : finds.join(', ');
      throw new Error(
        `${system.name}.spec.ts has to name a scenario that finds ${name} within ${SEEDS} seeds: ${best}`,
      );
    });

    test('none is said to be found that is gone', () => {
      expect([...named.keys()].filter((name) => system.mutants[name] === undefined)).toEqual([]);
    });
  });

  (system.readInput ? describe : describeNothing)('prints', () => {
    const inputs = readdirSync(golden).filter((file) => !file.endsWith('.out'));
    test.each(inputs)('%s prints what the original prints', (file) => {
      const lines = system.readInput!(readFileSync(join(golden, file), 'utf8'), file).flatMap((input) => {
        const document = JSON.stringify(scenarioOfInput(system.name, input, file));
        const scenario = parseScenario(document, file, RECORDED_WORLD);
        const { log, stepRows, verdict } = judgeInSimulation(scenario);
        const prints = system.prints!(system.configure(input.config, input.nodes), input.nodes, 'sim');
        expect(verdict.verdict).toBe('pass');
        return [...printsOf(input, prints, log!, stepRows)];
      });
      const printed = join(golden, file.replace(/\.\w+$/, '.out'));
      if (process.env.UPDATE_GOLDEN !== undefined) writeFileSync(printed, `${lines.join('\n')}\n`);
      expect(`${lines.join('\n')}\n`).toBe(readFileSync(printed, 'utf8'));
    });
  });
}

/** What a system does not have has no tests. */
function describeNothing(): void {}
