/** Holds a specification, its scenarios and its planted bugs together. Each bank's `requirements.slow.test.ts` runs the bugs. */

import { CHECKERS } from '../../../checkers/registry.js';
import { BANK_SYSTEMS } from '../../../src/banks/registry.js';
import { planRequirements } from '../../../src/conform/plan-requirements.js';
import { openConformanceScenarios } from '../../../src/conform/select-scenarios.js';
import { scenarioNameOf } from '../../../src/report/report.js';
import { findOwnerOfRule } from '../../../src/report/requirements.js';
import { listStepOperations } from '../../../src/run/expectations.js';
import { isPeer, type Scenario } from '../../../src/scenario/scenario.js';
import { requirementsOf } from '../../../src/system/requirements.js';
import { readSystemReadme } from '../../support/systems/readme-contract.js';
import type { RequirementBugs } from '../../support/systems/requirement-bugs.js';
import { BANK_REQUIREMENT_BUGS } from '../bank/requirement-bugs.js';
import { BRANCH_REQUIREMENT_BUGS } from '../branch-bank/requirement-bugs.js';
import { LEDGER_REQUIREMENT_BUGS } from '../mutex-ledger/requirement-bugs.js';
import { PAXOS_REQUIREMENT_BUGS } from '../paxos-bank/requirement-bugs.js';
import { SHARD_REQUIREMENT_BUGS } from '../shard-bank/requirement-bugs.js';
import { SNAPSHOT_REQUIREMENT_BUGS } from '../snapshot-bank/requirement-bugs.js';

const BUGS: Record<string, RequirementBugs> = {
  bank: BANK_REQUIREMENT_BUGS,
  'branch-bank': BRANCH_REQUIREMENT_BUGS,
  'mutex-ledger': LEDGER_REQUIREMENT_BUGS,
  'paxos-bank': PAXOS_REQUIREMENT_BUGS,
  'shard-bank': SHARD_REQUIREMENT_BUGS,
  'snapshot-bank': SNAPSHOT_REQUIREMENT_BUGS,
};

/** These keys only change how Touchstone prints an assignment's output. */
const KEYS_FOR_OUTPUT = ['decimals', 'original', 'labels', 'accountLetters'];
/** With these, the author of a `bank` describes it. No scenario may choose them for every bank. */
const KEYS_OF_THE_AUTHOR = ['consistency', 'node'];

/** A sentence that several banks share needs a bug in only one of them. */
const LINKS_WITH_BUGS = Object.entries(BANK_SYSTEMS).flatMap(([name, bank]) =>
  requirementsOf(bank).flatMap((one) => (one.name in BUGS[name] ? one.link : [])),
);

function listExpectedCodes({ steps = [] }: Scenario): number[] {
  const allowed = steps.flatMap(listStepOperations).flatMap(({ expect = [] }) => expect);
  const rules = allowed.flatMap((one) => ('values' in one ? (one.values.code ?? []) : []));
  return rules
    .flatMap((rule) => ('oneOf' in rule ? rule.oneOf : [rule]))
    .flatMap((rule) => ('equals' in rule ? Number(rule.equals) : []));
}

describe.each(Object.entries(BANK_SYSTEMS))('%s', (name, bank) => {
  const scenarios = openConformanceScenarios(bank);
  const planned = planRequirements(bank, scenarios);
  const namesOf = (some: readonly { name: string }[]) => some.map((one) => one.name);
  const filesOf = (some: readonly Scenario[]) => some.map(({ file }) => scenarioNameOf(file));

  test('each requirement has a name of its own, and says "should" if and only if that is its level', () => {
    expect(namesOf(planned.filter((one, i) => namesOf(planned).indexOf(one.name) !== i))).toEqual([]);
    expect(
      namesOf(planned.filter(({ level, sentence }) => /\bshould\b/.test(sentence) !== (level === 'should'))),
    ).toEqual([]);
  });

  test('each requirement has a scenario, or else says why it has none', () => {
    const isWrong = planned.filter((one) => (one.scenarios.length === 0) !== (one.whyUntested !== undefined));
    expect(namesOf(isWrong)).toEqual([]);
  });

  test('each requirement that is tested has a planted bug', () => {
    const tested = requirementsOf(bank).filter(({ whyUntested }) => whyUntested === undefined);
    expect(namesOf(tested.filter(({ link }) => !LINKS_WITH_BUGS.includes(link)))).toEqual([]);
  });

  test('each scenario tests requirements of the level that its name says', () => {
    const misnamed = scenarios.filter(({ file, requirements = [] }) => {
      const level = scenarioNameOf(file).startsWith('should-') ? 'should' : 'must';
      return requirements.length === 0 || planned.some((one) => requirements.includes(one.name) && one.level !== level);
    });
    // Its steps name a `should`, but money that moves fails it.
    expect(filesOf(misnamed).filter((name) => name !== 'reference-edge-invalid-moves')).toEqual([]);
  });

  test('a scenario has a peer if and only if its name says so, and never as its first node', () => {
    const withPeers = scenarios.filter(({ nodes }) => nodes.some(({ run }) => isPeer(run)));
    expect(filesOf(withPeers)).toEqual(filesOf(scenarios).filter((file) => file.includes('-peer-')));
    expect(filesOf(withPeers.filter(({ nodes }) => isPeer(nodes[0].run)))).toEqual([]);
  });

  test('each rule of the default checks belongs to one requirement, which is a must', () => {
    const rulesOf = (checker: string) => Object.keys(CHECKERS[checker].rules).map((rule) => `${checker}/${rule}`);
    const rules = bank.spec.checks.flatMap(rulesOf);
    expect(rules.filter((rule) => findOwnerOfRule(planned, rule)?.level !== 'must')).toEqual([]);
    const listed = planned.flatMap((one) => one.rules);
    const known = Object.keys(CHECKERS).flatMap((checker) => [checker, ...rulesOf(checker)]);
    expect(listed.filter((rule, i) => !known.includes(rule) || listed.indexOf(rule) !== i)).toEqual([]);
  });

  test('a step expects each error code that the specification names', () => {
    const named = [...readSystemReadme(name).matchAll(/\b[Ee]rror (\d+)(?:(?:,| or) (\d+))?/g)];
    const codes = new Set(named.flatMap(([, first, second = first]) => [Number(first), Number(second)]));
    const expected = scenarios.flatMap(listExpectedCodes);
    expect([...codes].filter((code) => !expected.includes(code))).toEqual([]);
  });

  test('a scenario sets each key of the configuration', () => {
    const set = scenarios.flatMap(({ source }) => Object.keys(Object(source).config ?? {}));
    const keys = Object.keys(Object(bank.configSchema).properties);
    expect(
      keys.filter((key) => !set.includes(key) && ![...KEYS_FOR_OUTPUT, ...KEYS_OF_THE_AUTHOR].includes(key)),
    ).toEqual([]);
  });
});
