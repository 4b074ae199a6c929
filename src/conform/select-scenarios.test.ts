import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { openScenario } from '../run/open-scenario.js';
import type { Scenario } from '../scenario/scenario.js';
import { selectScenarios } from './select-scenarios.js';

const folder = mkdtempSync(join(tmpdir(), 'select-'));
afterAll(() => rmSync(folder, { recursive: true }));

function writeScenario(name: string, operations: number, more = {}): Scenario {
  const file = join(folder, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ scenario: name, system: 'mutex-ledger', workload: { operations }, ...more }));
  return openScenario(file);
}

test('orders the reference scenarios by effort and says why each of the others is skipped', () => {
  const files = [
    writeScenario('reference-hard.yaml', 9),
    writeScenario('reference-easy.yaml', 2),
    writeScenario('reference-simulated.yaml', 1, { host: 'sim' }),
  ];
  expect(selectScenarios('mutex-ledger', files, { first: 1 }, {}).scenarios).toEqual([
    { name: 'reference-simulated', skipped: 'simulation-only' },
    { name: 'reference-easy', number: 1 },
    { name: 'reference-hard', skipped: 'first' },
  ]);
});

test('with --sim, selects the scenarios that need the simulator and skips those that need a broker', () => {
  const files = [
    writeScenario('reference-simulated.yaml', 1, { host: 'sim' }),
    writeScenario('reference-live.yaml', 2, { host: 'nats' }),
  ];
  expect(selectScenarios('mutex-ledger', files, { sim: true }, {}).scenarios).toEqual([
    { name: 'reference-simulated', number: 1 },
    { name: 'reference-live', skipped: 'broker-only' },
  ]);
});

test('throws if the only scenario needs the simulator', () => {
  expect(() =>
    selectScenarios('mutex-ledger', [writeScenario('reference-only.yaml', 1, { host: 'sim' })], {}, {}),
  ).toThrow('found no reference scenario of mutex-ledger');
});

describe('only', () => {
  const select = (only: string[], first?: number) => {
    const written = [
      writeScenario('a.yaml', 1, { scenario: 'Leader crashes' }),
      writeScenario('b.yaml', 2, { scenario: 'slow network' }),
      writeScenario('c.yaml', 3, { scenario: 'torn write', host: 'sim' }),
    ];
    const derived = [writeScenario('derived-d.yaml', 1, { scenario: 'book: the leader loses a reply' })];
    return selectScenarios('mutex-ledger', written, { only, first }, {}, derived);
  };

  test('selects written and derived scenarios by any of the texts, and --first counts among them', () => {
    expect(select(['LEADER']).unselected).toEqual(['slow network', 'torn write']);
    expect(select(['network', 'book:']).selected).toHaveLength(2);
    expect(select(['network', 'book:'], 1).scenarios).toEqual([
      { name: 'a', skipped: 'only' },
      { name: 'b', number: 1 },
      { name: 'c', skipped: 'simulation-only' },
      { name: 'derived-d', skipped: 'first' },
    ]);
  });

  test.each([
    ['netwrok', "is in no scenario's title. The nearest titles are:\n  slow network\n"],
    ['torn', 'matches only scenarios that can run only in simulation'],
  ])('refuses "%s", even beside a text that matches', (text, problem) => {
    expect(() => select(['leader', text])).toThrow(`--only "${text}" ${problem}`);
  });
});

test.each(['pay + tip', 'tip + pay'])('--only says that %s shares no data', (text) => {
  const files = [writeScenario('reference-easy.yaml', 2)];
  expect(() => selectScenarios('shop', files, { only: [text] }, {}, [], ['compare pay + tip'])).toThrow(
    /no table or key in common/,
  );
});
