import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { check, type Model, type ModelInput, type Operation } from '../../../src/api/exports.js';
import { minimalHeader } from '../../../src/history/io/hand-written.js';
import { generateObjectLog } from '../../generators/linearizability/object-logs.js';
import { plainWallet } from '../../generators/linearizability/plain-objects.js';
import { runCli } from '../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'model-'));
afterAll(() => rmSync(folder, { recursive: true }));

function writeFile(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const stack: Model<unknown[]> = {
  init: () => [],
  step: (values, { f, value }, output) =>
    f === 'push'
      ? [true, [...values, value]]
      : [output === undefined || output === (values.at(-1) ?? null), values.slice(0, -1)],
};

const call = (process: number, f: string, value: unknown, type = 'ok', key?: string) =>
  [
    { process, type: 'invoke', f, key, value: f === 'push' ? value : null },
    { process, type, f, key, value },
  ] as Operation[];
const pushes = [...call(0, 'push', 1), ...call(0, 'push', 2)];

function verdictOf(operations: Operation[], model: unknown): string {
  const [{ verdict, violations, why }] = check(operations, { model: model as Model }).checks;
  return `${verdict}: ${violations[0]?.summary ?? why ?? ''}`;
}

test.each([
  ['a valid log passes', call(1, 'pop', 2), 'pass: '],
  ['a violation names the state', call(1, 'pop', 1), 'fail: p1 calls pop() and gets 1, but the state was [1, 2].'],
  ['a timed-out operation may take effect', [...call(2, 'pop', null, 'info'), ...call(1, 'pop', 1)], 'pass: '],
  ['a timed-out operation need not take effect', [...call(2, 'pop', null, 'info'), ...call(1, 'pop', 2)], 'pass: '],
  ['a failed operation has no effect', [...call(2, 'pop', null, 'fail'), ...call(1, 'pop', 1)], 'fail: p1 calls'],
])('%s', (_, rest, expected) => expect(verdictOf([...pushes, ...rest], stack)).toContain(expected));

test('checks each partition from its own initial state', () => {
  const log = [...call(0, 'push', 1, 'ok', 'a'), ...call(0, 'pop', 1, 'ok', 'b')];
  expect(verdictOf(log, stack)).toBe('pass: ');
  expect(verdictOf(log, { ...stack, partition: ({ key }: { key: string }) => key })).toBe(
    'fail: p0 calls pop("b") and gets 1, but the state of "b" was [].',
  );
});

test('distinguishes states that have the same JSON', () => {
  const set: Model<Set<unknown>> = {
    init: () => new Set(),
    step: (held, { f, value }, output) => (f === 'push' ? [true, new Set([...held, value])] : [held.has(output), held]),
  };
  expect(verdictOf([...pushes, ...call(1, 'pick', 2)], set)).toBe('pass: ');
});

test.each<[object, string]>([
  [{ step: () => JSON.parse('{') }, 'step([], {"f": "push", "value": 1, "process": "p0"}, 1) threw SyntaxError'],
  [{ step: (values: number[]) => [values.push(1) > 0, values] }, 'modified its state'],
  [{ init: () => new Map(), step: (held: Map<number, number>) => [true, held.set(1, 1)] }, 'modified its state'],
  [{ step: (_: unknown, input: object) => [true, Object.assign(input, { f: 'x' })] }, 'modified its input'],
  [{ step: (_: unknown, input: object) => [true, Object.assign(input, { process: 'x' })] }, 'modified its input'],
  [{ step: (_: unknown, input: object) => [true, Object.assign(input, { seen: 1 }).seen] }, 'modified its input'],
  [{ init: () => [{ n: 0 }], step: (held: { n: number }[]) => [held[0].n++ < 0] }, 'modified its state'],
  [{ step: () => true }, 'must return [true, nextState] or [false]'],
  [{ step: async () => [true, 1] }, 'must not be async'],
  [{ step: async (_: unknown, { process }: { process: string }) => JSON.parse(process) }, 'must not be async'],
  [{ isRead: async () => false }, 'must not be async'],
  [{ step: () => [true, new Date(0)] }, 'cannot be compared: it contains an instance of Date'],
  [{ init: () => {} }, 'init() returned undefined'],
  [{ partition: () => {} }, 'returned undefined. Return the key'],
  [{ isRead: () => true }, 'changed the state, although isRead() is true'],
])('a broken model gives no verdict (%#)', (override, message) => {
  const verdict = verdictOf(pushes, { ...stack, ...override });
  expect(verdict).toMatch(/^unknown: the model: /);
  expect(verdict).toContain(message);
});

describe('a refutation that may be the fault of the model', () => {
  const lostPop = [...call(2, 'pop', null, 'info'), ...call(1, 'pop', 1)];
  const strictStack: Model<unknown[]> = {
    ...stack,
    step: (values, input, output) =>
      input.f === 'pop' && output === undefined ? [false] : stack.step(values, input, output),
  };

  test('is unknown if a timed-out update is declared a read', () => {
    const log = [...call(0, 'push', 1, 'info'), ...call(1, 'pop', 1)];
    expect(verdictOf(log, { ...stack, isRead: ({ f }: ModelInput) => f === 'push' })).toMatch(
      /^unknown: .*"push".*undefined\) changed the state, although isRead/,
    );
  });

  test('is unknown if an update that is declared a read changed nothing where the search placed it', () => {
    const register: Model = {
      init: () => 0,
      step: (held, { f, value }, output) => (f === 'push' ? [true, value] : [output === held, held]),
      isRead: ({ value }) => value === 0,
    };
    const [invoke, complete] = call(0, 'push', 0);
    const log = [invoke, ...call(1, 'push', 1), complete, ...call(1, 'peek', 0)];
    expect(verdictOf(log, register)).toMatch(/^unknown: .*although isRead/);
  });

  test('is unknown if step rejects a timed-out update but accepts a completed one', () => {
    const log = [...pushes, ...call(0, 'push', 3), ...call(0, 'pop', 3), ...lostPop];
    expect(verdictOf(log, strictStack)).toMatch(/^unknown: step\(.*"pop".*undefined\) returned false/);
  });

  test('stands if the rejected timeout comes after the violation', () => {
    expect(verdictOf([...pushes, ...lostPop.slice(2), ...lostPop.slice(0, 2)], strictStack)).toMatch(/^fail/);
  });

  test('stands if a timed-out update is rejected for its precondition', () => {
    const counter: Model<number> = {
      init: () => 0,
      step: (count, { f }, output) =>
        f === 'decrement' ? [count > 0, count - 1] : [output === undefined || output === count, count],
    };
    expect(verdictOf([...call(0, 'decrement', null, 'info'), ...call(1, 'get', -1)], counter)).toMatch(/^fail/);
  });

  test('stands if step does not expect a timed-out read', () => {
    const text: Model<string> = {
      init: () => '',
      step: (held, _, output) => [(output as string).trim() === held, held],
      isRead: () => true,
    };
    expect(verdictOf([...call(0, 'get', null, 'info'), ...call(1, 'get', 'a')], text)).toMatch(/^fail/);
  });
});

test('--model loads a file', async () => {
  const log = writeFile(
    'log.edn',
    '{:process 0, :type :invoke, :f :next}\n{:process 0, :type :ok, :f :next, :value 1}',
  );
  const codeWith = async (name: string, text: string) => runCli(['check', log, '--model', writeFile(name, text)]);
  const step = 'step: (count, input, output) => [output === count + 1, output]';
  expect((await codeWith('zero.mjs', `export default {init: () => 0, ${step}}`)).code).toBe(0);
  expect((await codeWith('one.cjs', `module.exports = {init: () => 1, ${step}}`)).code).toBe(1);
  const invalid = await codeWith('none.mjs', 'export const init = () => 0;');
  expect(invalid).toMatchObject({
    code: 2,
    err: expect.stringContaining('is not a model: it has neither operations nor step'),
  });
});

test('never loads a model that a history names', async () => {
  const model = writeFile('named.mjs', 'throw new Error("loaded");');
  const header = { ...minimalHeader(), checks: [{ name: 'linearizability', options: { model }, named: true }] };
  const { code, err } = await runCli(['check', writeFile('history.jsonl', `${JSON.stringify(header)}\n`)]);
  expect({ code, err }).toEqual({
    code: 2,
    err: expect.stringContaining('"model" of checker linearizability must be'),
  });
});

test("a user's model passes only if something was observed", () => {
  const lock: Model<boolean> = { init: () => false, step: (isHeld, { f }) => [isHeld !== (f === 'acquire'), !isHeld] };
  const unobserved = expect.stringMatching(/^unknown: .*nothing observed the state/);
  expect(verdictOf(pushes, stack)).toEqual(unobserved);
  expect(verdictOf([...pushes, ...call(1, 'pop', null, 'info')], stack)).toEqual(unobserved);
  expect(verdictOf(call(1, 'pop', null), stack)).toBe('pass: ');
  expect(verdictOf(call(1, 'acquire', null), lock)).toBe('pass: ');
});

test('a model that modifies a value in place gives no verdict', () => {
  const step = (_: unknown, { value }: { value: number[] }) => [true, value.pop()];
  expect(verdictOf(call(0, 'push', [1, 2]), { ...stack, step })).toContain('modified its input or output');
});

test.each<[string, (input: { process: string }) => string]>([
  ['reads it', ({ process }) => process],
  ['copies its input', (input) => JSON.parse(JSON.stringify(input)).process],
  [
    'catches exceptions',
    (input) => {
      try {
        return input.process;
      } catch {
        return 'nobody';
      }
    },
  ],
])('equal calls of two clients stay distinct for a model that %s', (_, processOf) => {
  const lock: Model<string> = {
    init: () => '',
    step: (holder, input) =>
      input.f === 'acquire' ? [holder === '', processOf(input)] : [holder === processOf(input), ''],
  };
  const releasedBy = (process: number) => [...call(0, 'acquire', null), ...call(process, 'release', null)];
  expect(verdictOf(releasedBy(0), lock)).toBe('pass: ');
  expect(verdictOf([...releasedBy(0), ...releasedBy(1)], lock)).toContain('fail: p1 calls release()');
});

describe('a wallet', () => {
  let steps = 0;
  const wallet: Model<number> = {
    init: () => 0,
    step(balance, { f, value }, output) {
      if (++steps > 2e6) throw new Error('too many steps');
      if (f === 'balance') return [output === undefined || output === balance, balance];
      const next = balance + (f === 'deposit' ? 1 : -1) * (value as number);
      return next < 0 ? [output !== true, balance] : [output !== false, next];
    },
    isRead: ({ f }) => f === 'balance',
  };
  beforeEach(() => {
    steps = 0;
  });

  test.each([1, 2, 3])('passes with 8 clients and 5%% timeouts (seed %d)', (seed) => {
    const log = generateObjectLog({ object: plainWallet, clients: 8, operations: 1000, infoRate: 0.05 }, seed);
    expect(verdictOf([...log], wallet)).toBe('pass: ');
  });

  test('passes if an operation takes effect long after it timed out', () => {
    const reads = Array.from({ length: 100 }, () => call(1, 'balance', 0)).flat();
    const timedOut = [{ process: 0, type: 'invoke', f: 'deposit', value: 5 } as Operation];
    expect(verdictOf([...timedOut, ...reads, ...call(1, 'balance', 5)], wallet)).toBe('pass: ');
    expect(verdictOf([...timedOut, ...reads, ...call(1, 'balance', 6)], wallet)).toContain('the state was 0 or 5');
  });
});

test('a model with operations checks a log, whose values it gets as `value`', () => {
  const model: Model<unknown[]> = {
    init: () => [],
    operations: { push: (values, { value }) => void values.push(value), pop: (values) => ({ value: values.pop() }) },
  };
  expect(verdictOf([...pushes, ...call(1, 'pop', 2)], model)).toBe('pass: ');
  expect(verdictOf([...pushes, ...call(1, 'pop', 1)], model)).toContain(
    'the model returns {"value": 2} in the state [1, 2]',
  );
});
