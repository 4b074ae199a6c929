import type { EventLine } from '../../../src/history/event.js';
import type { Header } from '../../../src/history/header.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import { FAULTS } from '../../../src/system/faults/registry.js';
import { isBlocking, isNote } from '../../base/obligation.js';
import { concludeRun } from '../../verdict/obligations/conclude.js';
import { measureExercise } from './exercise.js';

const invoke = (node: string, args: object): EventLine => ({
  v: 'client',
  k: 'invoke',
  node,
  body: JSON.stringify(args),
});
const complete = (node: string, k = 'ok', result = {}): EventLine => ({
  v: 'client',
  k,
  node,
  body: JSON.stringify(result),
});
const perform = (args: object, k = 'ok', result = {}, node = 'c1') => [invoke(node, args), complete(node, k, result)];
const repeat = (times: number, lines: EventLine[]) => Array.from({ length: times }, () => lines).flat();

const BEGIN: EventLine = { v: 'fault', k: 'begin', fault: 1 };
const END: EventLine = { v: 'fault', k: 'end', fault: 1 };
const HEALED: EventLine = { v: 'run', k: 'healed' };
const CRASH = { scenario: { faults: [{ crash: 'n1' }] } };
const WRITE = (key: number) => ({ do: 'write', key, value: 1 });
const READ = (key: number) => ({ do: 'read', key });

function assess(lines: EventLine[], header: Partial<Header> = {}) {
  const history = historyFromEvents(
    { host: 'sim', nodes: ['n1'], clients: ['c1', 'c2', 'c3'], scenario: {}, ...header },
    lines,
  );
  const exercise = measureExercise(history);
  const gaps = concludeRun([], [], history).obligations.filter(
    (one) => !['safety', 'serving'].includes(one.kind) && (isNote(one) || isBlocking(one)),
  );
  return { ...exercise, gaps: gaps.map((one) => `${one.kind} ${isBlocking(one) ? 'undecided' : 'warning'}`) };
}

test('counts the operations that overlap another', () => {
  const nested = [invoke('c1', READ(0)), ...repeat(2, perform(READ(0), 'ok', {}, 'c2')), complete('c1')];
  expect(assess([...perform(READ(0)), ...nested, ...perform(READ(0))]).overlapping).toBe(3);
});

test('warns about missing concurrency only if the scenario has a workload of several clients', () => {
  const lines = repeat(10, perform(READ(0)));
  const scenario = { workload: {} };
  expect([
    assess(lines, { scenario }).gaps,
    assess(lines, { scenario, clients: ['c1'] }).gaps,
    assess(lines).gaps,
  ]).toEqual([['workload warning'], [], []]);
});

test.each([[{ ok: false }], [{ result: 'refused' }]])('the result %j is an answer, but no effect', (result) => {
  const gapsAfter = (times: number) => assess([...perform(READ(0)), ...repeat(times, perform(WRITE(0), 'ok', result))]);
  expect(gapsAfter(9)).toMatchObject({
    operations: { tookEffect: 1, declined: 9 },
    starved: false,
    gaps: ['effect warning'],
  });
  expect(gapsAfter(10).gaps).toEqual(['effect undecided']);
  expect(assess(perform(WRITE(0), 'ok', result)).gaps).toEqual(['effect undecided']);
});

test('a log is undecided only if no write took effect', () => {
  const failed = repeat(10, [...perform(READ(0)), ...perform({ f: 'cas' }, 'fail')]);
  const header = { host: 'import', scenario: null } as const;
  expect(assess(failed, header).gaps).toEqual(['effect undecided']);
  expect(assess([...failed, ...perform(WRITE(0))], header).gaps).toEqual(['effect warning']);
  expect(assess([...repeat(150, failed), ...perform({ f: 'cas' })], header).gaps).toEqual([]);
});

test('a run is undecided if only a handful of many operations were answered', () => {
  const skipped: EventLine = { v: 'run', k: 'skipped', why: 'the rate was not reached', body: '{"operations":500}' };
  expect(assess([...repeat(9, perform(READ(0))), skipped])).toMatchObject({
    operations: { due: 509, neverStarted: 500 },
    starved: true,
    gaps: ['load undecided', 'load warning'],
  });
  expect(assess([...repeat(10, perform(READ(0))), skipped]).gaps).toEqual(['load warning']);
});

test('a run that its faults starved is undecided unless something succeeded afterward', () => {
  const starved = [...repeat(2, perform(READ(0))), BEGIN, ...repeat(10, perform(READ(0), 'fail')), END];
  expect(assess([...starved, HEALED], CRASH)).toMatchObject({
    starved: true,
    afterFaults: { operations: 0, finalReads: 0 },
    gaps: ['load warning', 'recovery undecided'],
  });
  expect(assess([...starved, ...perform(READ(0)), HEALED], CRASH).gaps).toEqual(['load warning']);
  expect(assess([BEGIN, ...repeat(10, perform(READ(0))), END, HEALED], CRASH).gaps).toEqual(['recovery warning']);
});

test('a written key must be read by the final reads, or else after the last fault', () => {
  const writes = [...perform(WRITE(1)), ...perform(WRITE(2))];
  const finalRead = (key: number, k: string) => perform({ ...READ(key), at: 'n1' }, k, {}, 'harness');
  expect(assess([...writes, HEALED, ...finalRead(1, 'ok'), ...finalRead(2, 'fail')])).toMatchObject({
    finalReads: { unit: 'key', by: 'harness', total: 2, read: 1, firstUnread: '2' },
    gaps: ['final-state undecided'],
  });
  expect(assess([...writes, ...perform(READ(1)), BEGIN, END, ...perform(READ(2)), HEALED], CRASH)).toMatchObject({
    finalReads: { by: 'clients', firstUnread: '1' },
    gaps: ['final-state warning'],
  });
  expect(assess([...writes, HEALED])).toMatchObject({ gaps: [] });
});

test('says of each fault how often it fired and how often it touched the system', () => {
  const text = `{scenario: faults, system: bank, nodes: {count: 3}, workload: {operations: 100}, faults: [
    {at: 0s, torn-write: n1}, {at: 0s, loss: 1, only: {message: unheard-of}}, {at: 1m, crash: n1},
    {at: 0s, duplicate: 1}, {random: {every: 300ms, for: 50ms, of: {pause: 1}}}, {nemesis: delay, interval: 1m}]}`;
  const { exercise, remarks } = checkInSimulation(parseScenario(text, 'faults', SCENARIO_CONTEXT)).verdict;
  expect(
    exercise!.faults.map(({ fault, kind, fired, touched }) => [fault, kind, Math.sign(fired), Math.sign(touched)]),
  ).toEqual([
    [1, 'torn-write', 1, 0],
    [2, 'loss', 1, 0],
    [3, 'crash', 0, 0],
    [4, 'duplicate', 1, 1],
    [5, 'pause', 1, 1],
    [6, 'delay', 1, 1],
  ]);
  expect(remarks).toEqual([
    'fault 1 (torn-write) of the scenario did not affect any write or sync',
    'fault 2 (loss) of the scenario did not affect any message',
  ]);
});

test.each(Object.entries(FAULTS))('recognizes a %s fault whose options come first', (kind, { siblings = {} }) => {
  const entry = { at: '1s', futureOption: 1, ...siblings, [kind]: 1 };
  expect(assess([], { scenario: { faults: [entry] } }).faults).toEqual([{ fault: 1, kind, fired: 0, touched: 0 }]);
});

test.each([[WRITE(0)], [{ do: 'enqueue', value: 1 }]])('warns if nothing reads %j after the recovery time', (write) => {
  const gapsWith = (recovery: string) =>
    assess([...perform(write), HEALED], { scenario: { limits: { recovery } } }).gaps;
  expect([gapsWith('10s'), gapsWith('0s')]).toEqual([['recovery warning'], []]);
});

const transact = (...ops: unknown[][]) => perform({ do: 'txn', ops }, 'ok', { ops });
const list = (offsets: object) => perform({ do: 'list_committed_offsets', keys: ['k'] }, 'ok', { offsets });
const COMMIT = perform({ do: 'commit_offsets', offsets: { k: 3 } });

test.each([
  ['a register', transact(['w', 0, 1], ['r', 0, 1]), transact(['r', 0, null]), transact(['r', 0, 1])],
  ['a list', transact(['append', 0, 1], ['r', 0, [1]]), transact(['r', 0, []]), transact(['r', 0, [1]])],
  ['an omitted offset', COMMIT, list({}), list({ k: 3 })],
  ['an offset of 0', COMMIT, list({ k: 0 }), list({ k: 2 })],
])('reads of %s must see some write', (_, write, miss, hit) => {
  expect(assess([...write, ...repeat(9, miss)]).gaps).toEqual(['effect warning']);
  expect(assess([...write, ...repeat(10, miss)]).gaps).toEqual(['effect undecided']);
  expect(assess([...write, ...repeat(10, miss), ...hit]).gaps).toEqual([]);
  expect(assess([...repeat(10, miss), ...write]).gaps).toEqual([]);
});

test('warns if updates overlap only with reads', () => {
  const gapsWith = (inner: object) =>
    assess(repeat(5, [invoke('c1', WRITE(0)), ...perform(inner, 'ok', {}, 'c2'), complete('c1')]), {
      scenario: { workload: {} },
    }).gaps;
  const others = [READ(0), { do: 'txn', ops: [['r', 0, null]] }, WRITE(0)];
  expect(others.map(gapsWith)).toEqual([['workload warning'], ['workload warning'], []]);
});

test.each([
  [
    { do: 'add', delta: 0 },
    { do: 'add', delta: -1 },
  ],
  [
    { do: 'cas', from: 1, to: 1 },
    { do: 'cas', from: 1, to: 2 },
  ],
])('%j changes nothing, so it is no effect', (empty, effective) => {
  const lines = [...perform(READ(0)), ...repeat(10, perform(empty))];
  expect(assess(lines).gaps).toEqual(['effect undecided']);
  expect(assess([...lines, ...perform(effective)]).gaps).toEqual([]);
});
