import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { UPDATE_GOLDEN } from '../../test/support/golden.js';
import { TEST_REGISTRIES } from '../../test/support/scenario/registries.js';
import { SCENARIO_CONTEXT } from '../run/open-scenario.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { parseScenario } from './parse.js';
import type { ScenarioRegistries } from './registries.js';
import { ScenarioError } from './scenario-error.js';

const FULL = `# yaml-language-server: $schema=../../specs/scenario.schema.json
scenario: everything at once
system: tiny-bank
seed: 7
host: nats
nodes:
  count: 2
  run: {mutant: forgetful}
  n2: {run: {command: [python3, my_node.py]}}
config: {balance: 20}
workload:
  clients: 3
  operations: 60
  mix: {transfer: 3, balance: 0.5}
  amount: [1, 6]
  think: {uniform: [1ms, 2.5ms]}
  route: any
finally: {balances: {n1: {oneOf: [1, 2]}}}
network: {delay: {exponential: 5ms}, order: any, loss: 0.1, duplicate: 1, inbox: 1ms}
faults:
  - {at: 100ms, for: 50ms, partition: [[n1], [n2]], drop: true, only: {message: ASK, from: n1}}
  - {when: {message: GRANT, from: n2, to: n1, nth: 3}, delay: 80ms, overtake: true}
checks: [order, {conservation: {slack: 2}}]
expect: {fail: [order/fifo]}
limits: {quiet: 1s, settle: 2m, timeout: 1500us, start: 1ns}
`;

const STEPS = `scenario: steps
system: tiny-bank
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}, as: t1, expect: ok}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 9}}, expect: {anyOf: [ok, refused, {balance: 3}]}}
      - {client: c2, at: n2, do: balance}
      - {client: c1, after: 5ms, at: n1, do: balance}
  - {until: settled}
  - {wait: 2s}
  - {client: c1, at: n3, do: balance, expect: {balance: {between: [10, 19]}, mode: quick}}
finally:
  anyOf:
    - {balances: {n1: 11, n2: 9}}
    - {balances: {n3: {between: [0, 3]}}}
`;

test('parses a scenario that sets every key', () => {
  const { source, ...scenario } = parseScenario(FULL, 'full.yaml', TEST_REGISTRIES);
  expect(scenario).toEqual({
    name: 'everything at once',
    file: 'full.yaml',
    system: 'tiny-bank',
    definition: TEST_REGISTRIES.systems['tiny-bank'],
    seed: 7,
    host: 'nats',
    nodes: [
      { id: 'n1', run: { mutant: 'forgetful' } },
      { id: 'n2', run: { command: ['python3', 'my_node.py'], where: '9:23' } },
    ],
    config: { balance: 20, mode: 'careful' },
    workload: {
      clients: 3,
      operations: 60,
      mix: { transfer: 3, balance: 0.5 },
      amount: [1, 6],
      think: { uniform: [1e6, 2.5e6] },
      route: 'any',
    },
    finally: [{ balances: { n1: { oneOf: [{ equals: 1 }, { equals: 2 }] } }, where: '18:10' }],
    network: { delay: { exponential: 5e6 }, order: 'any', loss: 0.1, duplicate: 1, inbox: 1e6 },
    faults: [
      {
        number: 1,
        fault: 'partition',
        options: { form: { groups: [['n1'], ['n2']], oneWay: false }, drop: true },
        trigger: { at: 100e6 },
        lasts: 50e6,
        only: { message: 'ASK', from: 'n1' },
      },
      {
        number: 2,
        fault: 'delay',
        options: { span: { constant: 80e6 }, overtake: true },
        trigger: { when: { message: 'GRANT', from: 'n2', to: 'n1', nth: 3 } },
      },
    ],
    checks: [
      { name: 'order', options: {}, named: true },
      { name: 'conservation', options: { slack: 2 }, named: true },
    ],
    expect: { fail: ['order/fifo'] },
    limits: { quiet: 1e9, settle: 120e9, timeout: 1.5e6, start: 1 },
  });
  expect(Object.keys(source as object)).toEqual([
    ...['scenario', 'system', 'seed', 'host', 'nodes', 'config', 'workload', 'finally', 'network', 'faults'],
    ...['checks', 'expect', 'limits'],
  ]);
});

test('fills in the defaults', () => {
  expect(parseScenario('scenario: little\nsystem: tiny-bank\nworkload: {}\n', 'little.yaml', TEST_REGISTRIES)).toEqual({
    name: 'little',
    file: 'little.yaml',
    system: 'tiny-bank',
    definition: TEST_REGISTRIES.systems['tiny-bank'],
    seed: 1,
    host: 'any',
    nodes: ['n1', 'n2', 'n3'].map((id) => ({ id, run: { reference: true } })),
    config: { balance: 10, mode: 'careful' },
    workload: {
      clients: 3,
      operations: 100,
      mix: { transfer: 1, balance: 1 },
      amount: [1, 10],
      think: { constant: 0 },
      route: 'own',
    },
    network: { delay: { constant: 0 }, order: 'fifo', loss: 0, duplicate: 0, inbox: 2e6 },
    faults: [],
    checks: [
      { name: 'order', options: {}, named: false },
      { name: 'conservation', options: {}, named: false },
    ],
    expect: { verdict: 'pass' },
    limits: { quiet: 500e6, settle: 30e9, timeout: 5e9, start: 10e9 },
    source: { scenario: 'little', system: 'tiny-bank', workload: {} },
  });
});

test('the default quiet period covers the longest idle time of the nodes', () => {
  const slowSystem = { ...TEST_REGISTRIES.systems['tiny-bank']!, maxIdleMs: () => 800 };
  const registries = { ...TEST_REGISTRIES, systems: { 'tiny-bank': slowSystem } };
  const quietOf = (limits: string) =>
    parseScenario(`scenario: x\nsystem: tiny-bank\nworkload: {}\n${limits}`, 'x.yaml', registries).limits.quiet;
  expect([quietOf(''), quietOf('limits: {quiet: 1ms}')]).toEqual([800e6, 1e6]);
});

test('parses steps and final states', () => {
  const { steps, finally: states, workload } = parseScenario(STEPS, 'steps.yaml', TEST_REGISTRIES);
  expect({ steps, states, workload }).toEqual({
    steps: [
      {
        client: 'c1',
        at: 'n1',
        operation: 'transfer',
        arguments: { to: 'n2', amount: 4 },
        as: 't1',
        expect: [{ outcome: 'ok' }],
        where: '4:5',
      },
      {
        together: [
          {
            client: 'c1',
            at: 'n1',
            operation: 'transfer',
            arguments: { to: 'n3', amount: 9 },
            expect: [{ outcome: 'ok' }, { outcome: 'refused' }, { values: { balance: { equals: 3 } } }],
            where: '6:9',
          },
          { client: 'c2', at: 'n2', operation: 'balance', arguments: {}, where: '7:9' },
          { client: 'c1', at: 'n1', operation: 'balance', arguments: {}, after: 5e6, where: '8:9' },
        ],
      },
      { until: 'settled' },
      { wait: 2e9 },
      {
        client: 'c1',
        at: 'n3',
        operation: 'balance',
        arguments: {},
        expect: [{ values: { balance: { between: [10, 19] }, mode: { equals: 'quick' } } }],
        where: '11:5',
      },
    ],
    states: [
      { balances: { n1: { equals: 11 }, n2: { equals: 9 } }, where: '14:7' },
      { balances: { n3: { between: [0, 3] } }, where: '15:7' },
    ],
    workload: undefined,
  });
});

test('numbers the faults of steps after those in the faults list', () => {
  const text = `scenario: a node leaves
system: tiny-bank
faults: [{at: 1ms, delay: 1ms}]
steps:
  - {fault: {partition: {isolate: n2}, drop: true, for: 9ms}, as: away}
  - {client: c1, at: n1, do: balance}
  - {heal: away}
`;
  const { steps, faults } = parseScenario(text, 'faults.yaml', TEST_REGISTRIES);
  expect(steps).toMatchObject([{ disturb: 'begin', fault: 2 }, { client: 'c1' }, { disturb: 'end', fault: 2 }]);
  expect(faults).toMatchObject([
    { number: 1, fault: 'delay' },
    {
      number: 2,
      fault: 'partition',
      trigger: { step: true },
      lasts: 9e6,
      entry: { partition: { isolate: 'n2' }, drop: true },
    },
  ]);
});

test('supports anchors, aliases and merge keys', () => {
  const text = `scenario: short
system: tiny-bank
steps:
  - &ask {client: c1, at: n1, do: balance}
  - {<<: *ask, at: n2}
  - *ask
`;
  expect(parseScenario(text, 'short.yaml', TEST_REGISTRIES).steps).toEqual([
    { client: 'c1', at: 'n1', operation: 'balance', arguments: {}, where: '4:10' },
    { client: 'c1', at: 'n2', operation: 'balance', arguments: {}, where: '5:5' },
    { client: 'c1', at: 'n1', operation: 'balance', arguments: {}, where: '4:10' },
  ]);
});

test('accepts a scenario written as JSON', () => {
  const { source, ...scenario } = parseScenario(FULL, 'full.yaml', TEST_REGISTRIES);
  const { source: again, ...same } = parseScenario(JSON.stringify(source), 'full.yaml', TEST_REGISTRIES);
  const [n1, n2] = scenario.nodes;
  const places = {
    nodes: [n1, { ...n2, run: { ...n2!.run, where: expect.any(String) } }],
    finally: [{ balances: { n1: { oneOf: [{ equals: 1 }, { equals: 2 }] } }, where: expect.any(String) }],
  };
  expect({ ...same, again }).toEqual({ ...scenario, ...places, again: source });
});

/** Reads invalid scenarios, each followed by its error output. UPDATE_GOLDEN=1 rewrites the output. */
function readGolden(file: string, registries: ScenarioRegistries) {
  const path = join(PACKAGE_ROOT, 'src/scenario/testdata', file);
  const cases = readFileSync(path, 'utf8')
    .split(/^=== /m)
    .slice(1)
    .map((block) => {
      const [, name, text, printed] = /^([^\n]*)\n([\s\S]*?)>>>\n([\s\S]*)$/.exec(block) as unknown as string[];
      return { name: name!, text: text!, printed: printed!.trimEnd(), registries };
    });
  if (!UPDATE_GOLDEN) return cases;
  for (const one of cases) one.printed = printedFor(one.text, registries);
  writeFileSync(path, cases.map(({ name, text, printed }) => `=== ${name}\n${text}>>>\n${printed}\n`).join('\n'));
  return cases;
}

/** The golden files write tab and escape characters as visible symbols. */
function printedFor(text: string, registries: ScenarioRegistries): string {
  return errorTextFor(text.replaceAll('⇥', '\t').replaceAll('␛', '\x1b'), registries) ?? 'nothing';
}

const golden = [
  ...readGolden('errors.golden.txt', TEST_REGISTRIES),
  // These were written without the schema: from the README alone, or in the words of another tool.
  ...readGolden('guesses.golden.txt', SCENARIO_CONTEXT),
];

test.each(golden)('reports errors for $name', ({ text, printed, registries }) => {
  expect(printedFor(text, registries)).toBe(printed);
  expect(printed).not.toBe('nothing');
});

function errorTextFor(text: string, registries: ScenarioRegistries = TEST_REGISTRIES): string | undefined {
  try {
    parseScenario(text, 'a.yaml', registries);
    return undefined;
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return error.message;
  }
}

test('randomly edited text either parses or fails with a source position', async () => {
  const bits = fc.constantFrom(
    ...['', ' ', '\n', '\t', ':', ': ', '- ', '[', ']', '{', '}', ',', '"', "'", '#', '&a ', '*a', '<<: ', '!', '? '],
    ...['|', '>', '%', '@', '---\n', '0', '1e3', '-', '.', 'null', '~', '__proto__', 'constructor', '\u0000', 'ä', '𝔸'],
    ...['n1', 'c1', '5ms', 'anyOf', 'expect', 'together', 'steps', 'workload', 'for', 'when', '\r', '\ufeff', '\u2028'],
  );
  const change = fc.record({ at: fc.nat(), cut: fc.integer({ min: 0, max: 12 }), put: bits });
  await fc.assert(
    fc.property(fc.constantFrom(FULL, STEPS), fc.array(change, { minLength: 1, maxLength: 4 }), (text, changes) => {
      const changed = changes.reduce<string>((now, { at, cut, put }) => {
        const place = at % (now.length + 1);
        return now.slice(0, place) + put + now.slice(place + cut);
      }, text);
      expect(errorTextFor(changed) ?? 'a.yaml:1:1: fine').toMatch(/^a\.yaml:\d+:\d+: /);
    }),
    { seed: 1, numRuns: 500 },
  );
});

test('a scenario with one random value either parses or fails with a source position', async () => {
  const words = [
    'n1',
    'n9',
    'c1',
    'ok',
    '5ms',
    'ASK',
    'transfer',
    'order',
    'client',
    'anyOf',
    'between',
    'constructor',
  ];
  const value = fc.oneof(
    fc.constantFrom(null, true, -1, 0, 1.5, 2 ** 53, '', [], {}, ...words),
    fc.array(fc.constantFrom(1, null, ...words), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom(...words), fc.constantFrom(1, null, 'ok', [1, 2], {}), { maxKeys: 3 }),
  );
  const document = fc.constantFrom(
    ...[FULL, STEPS].map((text) => parseScenario(text, 'a.yaml', TEST_REGISTRIES).source),
  );
  await fc.assert(
    fc.property(document, fc.nat(), value, (good, place, put) => {
      expect(errorTextFor(JSON.stringify(replaced(good, place, put))) ?? 'a.yaml:1:1: fine').toMatch(
        /^a\.yaml:1:\d+: /,
      );
    }),
    { seed: 1, numRuns: 200 },
  );
});

/** Returns a copy of `document` in which the value at index `place`, in text order, is replaced. */
function replaced(document: unknown, place: number, put: unknown): unknown {
  let count = 0;
  JSON.stringify(document, (_key, value) => {
    count++;
    return value;
  });
  const chosen = place % count;
  let at = 0;
  return JSON.parse(JSON.stringify(document, (_key, value) => (at++ === chosen ? put : value)));
}

const WITHOUT_WORKLOAD = 'scenario: x\nsystem: tiny-bank\n';

test('corrects quoted numbers, percentages, decimal commas, ranges, letter case and curly quotes', () => {
  const text = `scenario: “x”
system: tiny-bank
seed: "11"
nodes: {count: "2"}
workload: {operations: "6", amount: 1-6}
network:
  loss: 10%
  duplicate: 0,25
expect: PASS
`;
  expect(parseScenario(text, 'a.yaml', TEST_REGISTRIES)).toMatchObject({
    name: 'x',
    seed: 11,
    nodes: [{ id: 'n1' }, { id: 'n2' }],
    workload: { operations: 6, amount: [1, 6] },
    network: { loss: 0.1, duplicate: 0.25 },
    expect: { verdict: 'pass' },
  });
});

test.each([
  [
    'network: {loss: 0,1, order: fifo}',
    /:4:17: the comma in 0,1 separates two entries.*expected a decimal point: 0\.1/s,
  ],
  ['workload: {operations: "1,000"}', /operations cannot be "1,000".*did you mean 1000\?/s],
  ['workload: {operations: "many"}', /operations cannot be "many"/s],
  ['faults: [{at: 1ms, drop: true}]', /:4:20: there is no fault "drop".*did you mean loss\?/s],
  ['faults: [{at: 1ms, lose: 0.1}]', /:4:20: there is no fault "lose".*did you mean loss\?/s],
])('rejects ambiguous input with a position and a fix: %s', (line, message) => {
  const text = `${WITHOUT_WORKLOAD}${line.startsWith('workload') ? '' : 'workload: {}'}\n${line}\n`;
  expect(() => parseScenario(text, 'a.yaml', TEST_REGISTRIES)).toThrow(message);
});

test('allows anchors under keys that start with x-', () => {
  const text = `x-few: &few {operations: 3}\n${WITHOUT_WORKLOAD}workload: *few\n`;
  expect(parseScenario(text, 'a.yaml', TEST_REGISTRIES)).toMatchObject({ workload: { operations: 3 } });
});
