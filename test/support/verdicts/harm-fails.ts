/**
 * The law: a history that `check` fails never gives exit code 0, unless its scenario expects that failure. Each case takes a shipped
 * scenario, with its own mutant or another, and adds any of three things that must excuse nothing: a `should`, a baseline with every
 * line but that of one finding, and a fault that the system does not tolerate.
 */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as fc from 'fast-check';
import type { Verdict } from '../../../checkers/base/verdict.js';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { BANK_SYSTEMS } from '../../../src/banks/registry.js';
import { formatBaseline } from '../../../src/conform/baseline/baseline-file.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { requirementsOf } from '../../../src/system/requirements.js';
import { inTempDir } from '../../campaigns/temp-dir.js';
import { runCli } from '../cli/run-cli.js';

/** The other systems have neither a built-in node nor mutants. */
const FILES = readdirSync(join(PACKAGE_ROOT, 'scenarios'), { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.yaml') && file.split('/')[0] in BANK_SYSTEMS)
  .sort();

/** By the key of `tolerates` that each one needs. No system has one for `bit-flip`. */
const FAULTS: Record<string, object> = {
  loss: { at: '0ms', loss: 0.1 },
  duplication: { at: '0ms', duplicate: 0.2 },
  crashes: { at: '20ms', for: '50ms', crash: 'n1' },
  corruption: { at: '20ms', 'bit-flip': 'n1' },
};

interface Case {
  file: string;
  /** These choose among whatever the system offers. */
  mutant: number | undefined;
  fault: number | undefined;
  unlisted: number | undefined;
  isShould: boolean;
  isOldBaseline: boolean;
}

const choice = fc.option(fc.nat(1000), { nil: undefined, freq: 3 });
const CASES: fc.Arbitrary<Case> = fc.record({
  file: fc.constantFrom(...FILES),
  mutant: choice,
  fault: choice,
  unlisted: choice,
  isShould: fc.boolean(),
  isOldBaseline: fc.boolean(),
});

const pick = <Item>(items: readonly Item[], index: number | undefined): Item | undefined =>
  index === undefined ? undefined : items[index % items.length];

/** Returns the scenario of a case as a document, and the rules that it expects to be violated. */
function buildScenario({ file, mutant, fault, isShould }: Case) {
  const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios', file));
  const system = BANK_SYSTEMS[scenario.system];
  const { expect: _, requirements, ...document } = structuredClone(Object(scenario.source));
  const otherMutant = basename(file).startsWith('mutant-')
    ? undefined
    : pick(Object.keys(system.mutants ?? {}), mutant);
  if (otherMutant !== undefined && !Array.isArray(document.nodes))
    document.nodes = { count: scenario.nodes.length, ...Object(document.nodes), run: { mutant: otherMutant } };
  const untolerated = Object.keys(FAULTS).filter((key) => !Object(system.spec.tolerates)[key]);
  const added = pick(untolerated, fault);
  if (added !== undefined) document.faults = [...(document.faults ?? []), { ...FAULTS[added], optional: true }];
  const should = requirementsOf(system).find(({ level }) => level === 'should');
  if (isShould && should) {
    const toShould = (key: string, value: unknown) => (key === 'requirement' ? should.name : value);
    Object.assign(document, JSON.parse(JSON.stringify(document), toShould), { requirements: [should.name] });
  }
  const expected: readonly string[] = 'fail' in scenario.expect ? scenario.expect.fail : [];
  return { system: scenario.system, document, expected };
}

async function checkHistory(history: string): Promise<string[]> {
  const { code, out } = await runCli(['check', history, '--json']);
  return code === 1 ? violatedRules(JSON.parse(out).runs[0].checks as Verdict[]) : [];
}

/** Lists all other rules of the run, its outcomes, and the same rule in another scenario. */
function formatOtherFindings(name: string, violated: string[], unlisted: string, isOld: boolean): string {
  const others = [...violated.filter((rule) => rule !== unlisted), 'unknown', 'missed'];
  const lines = [...others.map((problem) => `${name}: ${problem}`), `reference-other: ${unlisted}`];
  return isOld ? lines.join('\n') : formatBaseline(lines);
}

/** Returns whether `check` failed the history, so that the law applied. */
async function testLaw(one: Case, folder: string): Promise<boolean> {
  const { system, document, expected } = buildScenario(one);
  const name = one.isShould ? 'should-law' : 'reference-edge-law';
  const file = join(folder, 'scenarios', `${name}.yaml`);
  mkdirSync(join(folder, 'scenarios'));
  writeFileSync(join(folder, 'system.yaml'), `name: copy\nextends: ${system}\n`);
  const write = (keys: object) =>
    writeFileSync(file, JSON.stringify({ ...document, system: '../system.yaml', ...keys }));
  const flags = ['--sim', '--json', '--out', folder];

  write(expected.length > 0 ? { expect: { fail: expected } } : {});
  const run = await runCli(['run', file, ...flags]);
  // Not every mutant and fault fits every scenario.
  const violated = run.code === 2 ? [] : await checkHistory(JSON.parse(run.out).runs[0].history);
  if (run.code === 0 && violated.some((rule) => !expected.includes(rule)))
    throw new Error(`run exits with 0 although check finds ${violated.join(', ')}`);

  if (violated.length > 0) {
    // `conform` leaves out a scenario that expects a failure.
    write({});
    const unlisted = pick(violated, one.unlisted);
    const baseline = join(folder, 'known.txt');
    if (unlisted !== undefined) {
      writeFileSync(baseline, formatOtherFindings(name, violated, unlisted, one.isOldBaseline));
      flags.push('--baseline', baseline);
    }
    const scope = ['--only', name, '--seeds', '1', '--jobs', '1', '--no-shrink'];
    const { code, err } = await runCli(['conform', join(folder, 'system.yaml'), ...scope, ...flags]);
    if (code !== 1) throw new Error(`conform exits with ${code} although check finds ${violated.join(', ')}:\n${err}`);
  }
  return violated.length > 0;
}

/** Throws if a random case breaks the law. Returns the number of cases to which it applied. */
export async function assertHarmFails(numRuns: number, seed: number): Promise<number> {
  let applied = 0;
  const property = fc.property(CASES, async (one) => {
    if (await inTempDir((folder) => testLaw(one, folder))) applied++;
  });
  await fc.assert(property, { seed, numRuns, endOnFailure: true, plugins: [fc.unbiased()] });
  return applied;
}
