import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import { openSystemFile } from '../../../run/open-system.js';
import type { Recording } from '../../../run/simulate-in-memory.js';
import { createPilotScenario } from '../../search/generate/setups.js';
import type { WireStep } from '../model/wire-steps.js';
import { listOperationPairs, scriptPairOf } from './pair-scripts.js';
import { findPreparations } from './preparations.js';
import { classifyExchanges, type TracedRequest } from './request-effects.js';
import type { ScriptInputs } from './script-inputs.js';
import { traceSteps } from './trace-steps.js';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'preparations-')));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;

function inputsOf(operations: string, program = 'node: {command: [shop]}'): ScriptInputs {
  const file = join(folder, `system-${++files}.yaml`);
  writeFileSync(file, `{name: shop, ${program}, operations: {${operations}}}`);
  const setup = { nodes: 1 };
  return {
    pilot: createPilotScenario(openSystemFile(file), setup),
    setup,
    hasLeader: false,
    waits: { between: '2s', last: '2s' },
  };
}

/** `done` has the operations that were not refused. */
function prepare(
  inputs: ScriptInputs,
  serve: (name: string, done: Set<string>, args: { id?: number }) => Partial<TracedRequest>,
) {
  return findPreparations(inputs, async ({ entries, subjects, preparingCount }) => {
    const done = new Set<string>();
    const requests = entries.flatMap((step, i): TracedRequest | [] => {
      if (!('do' in step)) return [];
      const [name, args] = typeof step.do === 'string' ? [step.do, {}] : Object.entries(step.do!)[0];
      const request = {
        effect: 'done' as const,
        result: {},
        latencyMs: 0,
        isAnswered: true,
        status: undefined,
        reply: '404',
        ...serve(name, done, args),
      };
      if (request.effect !== 'refused') done.add(name);
      return i >= preparingCount! && subjects.includes(name) ? request : [];
    });
    return { requests, steps: [] };
  });
}

const scriptEachPair = (inputs: ScriptInputs) => listOperationPairs(inputs).map((pair) => scriptPairOf(inputs, pair));
const listTitles = (inputs: ScriptInputs) =>
  scriptEachPair(inputs).flatMap(({ variants }) => variants.map(({ title }) => title));

test('finds a chain of updates in any order, and names the update that nothing helps', async () => {
  const inputs = inputsOf('refund: {}, cancel: {}, pay: {}, book: {}, ship: {}');
  const needs: Record<string, string> = { refund: 'pay', pay: 'book', cancel: 'book', ship: 'pack' };
  const preparations = await prepare(inputs, (name, done) =>
    name === 'book' || (done.has(needs[name]) && !done.has('cancel')) ? {} : { effect: 'refused' },
  );
  expect(preparations.needed.get('refund')).toEqual({ after: ['book', 'pay'] });
  expect([...preparations.ineffective]).toEqual([['ship', 'it was refused (404)']]);
  const [{ name, entries }] = scriptEachPair({ ...inputs, preparations });
  expect([name, ...entries.slice(0, 5)]).toMatchObject([
    'refund-and-refund',
    { do: 'book' },
    {},
    { do: 'pay' },
    {},
    { together: [{}, {}] },
  ]);
  expect(listTitles({ ...inputs, preparations })).toContain('cancel and book at once, with no earlier book');
});

test('masks the refusal that it quotes', async () => {
  const { ineffective } = await prepare(inputsOf('pay: {}'), () => ({
    effect: 'refused',
    reply: '401 api_key=abcdef',
  }));
  expect(ineffective.get('pay')).toBe('it was refused (401 api_key=***)');
});

test('tries other arguments', async () => {
  const { needed } = await prepare(inputsOf('pay: {args: {id: {int: [1, 9]}}}'), (_, __, { id }) =>
    id === 1 ? {} : { effect: 'unwritten' },
  );
  expect(needed.get('pay')).toEqual({ after: [], choice: 0 });
});

test('an update that only answers differently after another gets both states', async () => {
  const inputs = inputsOf('cancel: {}, book: {}');
  const preparations = await prepare(inputs, (name, done) => ({
    result: name === 'cancel' ? { found: done.has('book') } : { id: done.size + 1 },
  }));
  expect(listTitles({ ...inputs, preparations })).toEqual([
    'cancel and cancel at once, after book',
    'cancel and book at once, after book',
  ]);
});

test('an update without a visible write counts if a read shows it', async () => {
  let time = 0;
  const { ineffective } = await prepare(inputsOf('save: {}, check: {}, read: {}'), (name, done) =>
    name === 'read' ? { result: { saved: done.has('save'), time: time++ } } : { effect: 'unwritten' },
  );
  expect([...ineffective]).toEqual([['check', 'it wrote nothing']]);
});

test('a pair also races with one argument changed', () => {
  const [{ variants }] = scriptEachPair(inputsOf('tag: {args: {id: {int: [1, 3]}, tag: {oneOf: [a, b]}}}'));
  expect([variants[1].title, variants[1].entries[0]]).toMatchObject([
    'tag and tag at once, with another tag',
    { together: ['a', 'b'].map((tag) => ({ do: { tag: { id: 2, tag } } })) },
  ]);
  expect(listTitles(inputsOf('put: {args: {key: {int: [1, 3]}, value: unique}}'))).toEqual([]);
});

const POST = { from: ADAPTER_NAME, protocol: 'http', role: 'write' };
test.each<[string, object[]]>([
  ['done', []],
  ['done', [POST]],
  ['done', [POST, { role: 'read' }, { protocol: 'tcp' }]],
  ['done', [POST, { role: 'read' }, { protocol: 'redis', role: 'transaction' }]],
  ['unwritten', [POST, { role: 'read' }]],
  ['unwritten', [POST, { role: 'write', changedRows: 0 }, { role: 'transaction' }]],
  ['refused', [POST, { ...POST, outcome: 'error' }, { role: 'write' }]],
])('a request is %s with the steps %j', (effect, exchanges) => {
  expect(classifyExchanges(exchanges as TrafficExchange[]).effect).toBe(effect);
});

test('a trace beyond the capture limit has its own reason', async () => {
  const record = async () => ({ traffic: { omitted: 1 } }) as Recording;
  expect(await traceSteps(inputsOf('book: {}'), record, () => undefined)).toBe('too-much-traffic');
});

test('a read must succeed in some state', async () => {
  const inputs = inputsOf(
    'add: {http: POST /}, show: {http: GET /}, typo: {http: GET /a}',
    'members: {command: shop, ports: [http]}',
  );
  const { failingReads } = await prepare(inputs, (name, done) =>
    name === 'add' || (name === 'show' && done.has('add')) ? {} : { effect: 'refused' },
  );
  expect([...failingReads]).toEqual([['typo', 'it was refused (404)']]);
});

test('on shared members, a write that only time brings about is no further state', async () => {
  const inputs = { ...inputsOf('book: {}, pay: {}'), sharesMembers: true };
  const cleanup = { id: 'cleanup', effect: 'lasting', exchange: { from: 'n1' } } as WireStep;
  async function listFurther(writes: (before: object[]) => boolean) {
    const { further } = await findPreparations(inputs, async ({ entries, preparingCount }) => ({
      requests: [{ effect: 'done', result: {}, latencyMs: 0, isAnswered: true, status: undefined, reply: '' }],
      steps: writes(entries.slice(0, preparingCount)) ? [cleanup] : [],
    }));
    return [...further.keys()];
  }
  expect(await listFurther((before) => before.some((step) => 'wait' in step))).toEqual([]);
  expect(await listFurther((before) => before.some((step) => 'do' in step))).toEqual(['book', 'pay']);
});

test('on shared members, a value that changes with each "given" is no further state', async () => {
  let traces = 0;
  const { further } = await findPreparations(
    { ...inputsOf('book: {}, pay: {}'), sharesMembers: true },
    async ({ entries, preparingCount }) => ({
      requests: [
        {
          effect: 'done',
          result: {
            owner: 'a'.repeat(++traces),
            key: entries.slice(0, preparingCount).some((step) => 'do' in step) ? 'xYzW' : `x${traces}zW`,
          },
          latencyMs: 0,
          isAnswered: true,
          status: undefined,
          reply: '',
        },
      ],
      steps: [],
    }),
  );
  expect([...further.keys()]).toEqual([]);
});
