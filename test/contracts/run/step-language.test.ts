import { checkRun } from '../../../src/run/check-run.js';
import { parseRecordedScenario, SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';

const parse = (text: string) => parseScenario(text, 'x.yaml', SCENARIO_CONTEXT);

/** Also requires the same verdict from the history alone. */
function listUnmet(text: string): string[] {
  const { unmet, log, verdict } = checkInSimulation(parse(text));
  const stored = checkRun(parseRecordedScenario(log!, 'history'), log!);
  expect([stored.verdict.verdict, stored.unmet.length]).toEqual([verdict.verdict, unmet.length]);
  return unmet.map(({ summary }) => summary);
}

describe('retry', () => {
  const poll = (retry: string) =>
    `
system: branch-bank
network: {delay: 300ms}
steps:
  - {client: a, at: n1, deposit: 5, background: true}
  - {client: b, at: n2, query: {}, expect: 1005, retry: ${retry}}
  - {client: b, at: n2, deposit: 1, expect: 1006}`;

  test('repeats an operation until it meets its expectation, and later steps keep theirs', () =>
    expect(listUnmet(poll('2s'))).toEqual([]));

  test('reports the last attempt', () =>
    expect(listUnmet(poll('50ms'))[0]).toMatch(/ 1000.* after \d attempts \(retry: 50ms\); expected balance: 1005/));

  test('needs an expectation, and a unit', () => {
    expect(() => parse('system: bank\nsteps: [{read: {}, retry: 1s}]')).toThrow('this step has no "expect"');
    expect(() => parse(poll('20'))).toThrow('unit');
  });
});

describe('a list among the steps', () => {
  const shared = (expected: string) => `
system: branch-bank
x-round: &round
  - {delay: 5ms, as: slow}
  - {deposit: 5, as: paid, expect: ${expected}}
  - {heal: slow}
steps: [*round, [[*round]]]`;

  test('stands for its steps, and may define its names again', () => {
    expect(listUnmet(shared('ok'))).toEqual([]);
    expect(listUnmet(shared('1005'))).toEqual([expect.stringMatching(/^paid \(step 5\) returned ok with .*1010/)]);
  });

  test('has its errors at the anchor', () => expect(() => parse(shared('okay'))).toThrow(/^x.yaml:5:36: /));

  test('cannot grow without bound', () => {
    const levels = [...Array(9).keys()].map((i) => `x-${i + 1}: &a${i + 1} [${Array(9).fill(`*a${i}`)}]`);
    expect(() => parse(`system: bank\nx-0: &a0 [read]\n${levels.join('\n')}\nsteps: [*a9]`)).toThrow('aliases');
  });
});

describe('nested values', () => {
  const read = (rule: string) => `system: bank\naccounts: 2\nsteps: [{read: {}, expect: {balances: ${rule}}}]`;

  test.each(['{a1: 20}', '{a1: {between: [19.5, 21]}, a2: {noneOf: [null]}}', '{oneOf: [null, {a2: 20}]}'])(
    '%s matches',
    (rule) => expect(listUnmet(read(rule))).toEqual([]),
  );

  test.each(['{a1: 19}', '{a3: null}', '{}', '[20, 20]', 'null'])('%s does not', (rule) =>
    expect(listUnmet(read(rule))).toEqual([expect.stringContaining('balances {"a1":20,"a2":20}')]),
  );

  test.each([
    [read('{a1: {between: [1]}}'), 'between has 1 entry'],
    [read('{a1: {oneof: [1]}}'), 'did you mean oneOf?'],
    ['system: bank\nsteps: [{balance: a1, expect: {balance: {gte: 5}}}]', 'balance has the type integer'],
    ['system: bank\nsteps: [{balance: a1, expect: {anyOf: [okay]}}]', 'okay'],
  ])('%s is rejected', (text, message) => expect(() => parse(text)).toThrow(message));
});
