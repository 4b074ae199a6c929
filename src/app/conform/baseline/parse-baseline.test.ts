import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { BANKS } from '../../../engine/catalog/registry.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { isNewGap } from './apply-baseline.js';
import { DERIVED_FORMAT_LINE, parseBaseline } from './parse-baseline.js';

const LEGACY = BANKS.flatMap(({ name: system, legacyTitles: titles = {} }) =>
  Object.entries(titles).map(([name, title]) => ({ system, name, title })),
);

test('translates every old title to the name of a scenario file that exists', () => {
  for (const { system, name, title } of LEGACY) {
    expect(parseBaseline(`${title}: protocol/died\r\n`, system, []).listed).toContain(`${name}: protocol/died`);
    expect([name, existsSync(join(PACKAGE_ROOT, 'scenarios', system, `${name}.yaml`))]).toEqual([name, true]);
  }
});

test('keeps lines that already use file names', () => {
  const baseline = parseBaseline('reference-contention: unknown\n', 'mutex-ledger', ['reference-new']);
  expect(baseline.listed).toContain('reference-contention: unknown');
  expect(baseline.inherited).toEqual(new Set());
});

test('applies the problems of an old baseline to the scenarios added since, and only to those', () => {
  const scenarios = ['reference-who-comes-first', 'reference-contention', 'reference-new'];
  expect(parseBaseline('two at once: exactly-once/lost\n', 'mutex-ledger', scenarios).inherited).toEqual(
    new Set(['reference-new: exactly-once/lost']),
  );
});

test("a baseline excuses its problems in a bank's added scenario, unless it has seen that", () => {
  const isNew = (header: string, problem: string) =>
    isNewGap(
      `reference-lock-waits: ${problem}`,
      parseBaseline(`${header}reference-payments: unknown`, 'paxos-bank', ['reference-lock-waits']),
    );
  expect(isNew('', 'unknown')).toBe(false);
  expect(isNew('', 'protocol/died')).toBe(true);
  expect(isNew('# reference-one-node: protocol/died\n', 'protocol/died')).toBe(true);
  expect(isNew('# includes reference-lock-waits\n', 'unknown')).toBe(true);
});

test('a baseline without derived scenarios excuses its problems in them', () => {
  const inherit = (text: string) => [...parseBaseline(text, 'shop', ['own', 'derived-order']).inherited];
  expect(inherit('own: rules/a\n')).toEqual(['derived-order: rules/a']);
  expect(inherit('own: rules/a\nderived-order: rules/b\n')).toEqual([]);
});

test('a baseline from before every step counted excuses its problems only in the steps that may be new', () => {
  const derived = [
    { name: 'derived-pay' },
    { name: 'derived-crash-first', step: 'first' },
    { name: 'derived-crash-fourth', step: 'fourth', since: 2 },
  ];
  const names = derived.map(({ name }) => name);
  const listExcused = (text: string, rule = 'rules/a') =>
    names.filter((name) => !isNewGap(`${name}: ${rule}`, parseBaseline(text, 'shop', names, derived)));
  expect(listExcused('derived-pay: rules/a\n')).toEqual(['derived-pay', 'derived-crash-fourth']);
  expect(listExcused('derived-pay: rules/a\n', 'rules/b')).toEqual([]);
  expect(listExcused('derived-crash-renamed: rules/a\n')).toEqual(['derived-crash-first', 'derived-crash-fourth']);
  expect(listExcused(`${DERIVED_FORMAT_LINE}\nderived-crash-renamed: rules/a\n`)).toEqual([]);
  expect(listExcused(`${DERIVED_FORMAT_LINE}\nown: rules/a\n`)).toEqual([]);
});

test('a baseline of version 2 excuses its problems in the pairs beyond its limit, and in further states of the same pair', () => {
  const derived = [
    { name: 'derived-compare-a-b', since: 2 },
    { name: 'derived-compare-a-b-state-2', since: 2 },
    { name: 'derived-compare-a-c-state-2', since: 2 },
    { name: 'derived-compare-y-z', since: 3 },
  ];
  const names = derived.map(({ name }) => name);
  const listExcused = (firstLine: string) => {
    const baseline = parseBaseline(`${firstLine}\nderived-compare-a-b: unknown\n`, 'shop', names, derived);
    return names.filter((name) => !isNewGap(`${name}: unknown`, baseline));
  };
  expect(listExcused('# derived suite 2')).toEqual([names[0], names[1], names[3]]);
  expect(listExcused(DERIVED_FORMAT_LINE)).toEqual([names[0]]);
});

describe('a finding in a baseline of version 4', () => {
  const derived = [
    { name: 'derived-compare-rate-fault', sharedCrash: ['quote + fault', 'rate + fault'] },
    { name: 'derived-compare-pay-fault' },
  ];
  const lineOf = (update: string, table: string) =>
    `derived-compare-${update}-fault: compare/not-atomic "${update} + fault" in ${table}`;
  const excuses = (line: string, gap: string, firstLine = '# derived suite 4') =>
    !isNewGap(gap, parseBaseline(`${firstLine}\n${line}\n`, 'shop', [derived[0].name, derived[1].name], derived));

  test('excuses the same data in the scenario that has the shared crash', () => {
    const moved = lineOf('rate', 'quotes');
    expect(excuses(lineOf('quote', 'quotes'), moved)).toBe(true);
    expect(excuses(lineOf('quote', 'rates'), moved)).toBe(false);
    expect(excuses(lineOf('pay', 'quotes'), moved)).toBe(false);
    expect(excuses(lineOf('quote', 'quotes'), moved, DERIVED_FORMAT_LINE)).toBe(false);
  });

  test('excuses that its scenario is now undecided, as when a queue still holds the job', () => {
    const undecided = 'derived-compare-pay-fault: unknown';
    expect(excuses(lineOf('pay', 'pgboss.job.state'), undecided)).toBe(true);
    expect(excuses(lineOf('rate', 'rates'), undecided)).toBe(false);
    expect(excuses(lineOf('pay', 'pgboss.job.state'), undecided, DERIVED_FORMAT_LINE)).toBe(false);
  });
});
