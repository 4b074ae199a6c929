import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import { deriveEdgeScenarios } from '../edges/derive-edges.js';
import { loadSystemFile } from './load.js';

const folder = mkdtempSync(join(tmpdir(), 'system-model-'));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;

const MODEL = 'module.exports = {init: () => ({}), operations: {hold() {}, pay() {}, sheet() {}}};';
const OPERATIONS = { hold: {}, pay: {}, sheet: { readOnly: true } };

function load(keys: object, model = MODEL) {
  const name = `system-${++files}`;
  writeFileSync(join(folder, `${name}.cjs`), model);
  const document = { name: 'own', model: `./${name}.cjs`, operations: OPERATIONS, ...keys };
  writeFileSync(join(folder, `${name}.yaml`), JSON.stringify(document));
  return loadSystemFile(join(folder, `${name}.yaml`), { checkers: CHECKERS });
}

function listChecks(keys: { config?: Record<string, unknown>; [key: string]: unknown }): string[] {
  const { spec, isDefaultCheck } = load(keys);
  const running = spec.checks.filter((name) => isDefaultCheck!(name, keys.config ?? {})).slice(0, -2);
  return running.map((name) => (spec.modelChecks!.includes(name) ? `${name} by model` : name));
}

const LEDGER = {
  accounts: { ann: 5, bob: 5 },
  operations: { hold: {}, pay: { means: 'transfer' }, sheet: { means: 'balances', readOnly: true } },
};

test.each<[string, Record<string, unknown>, string[]]>([
  ['no checks', {}, ['linearizability by model']],
  [
    'a weaker level',
    { config: { consistency: 'serializable' } },
    ['serializability by model', 'snapshot-consistency by model'],
  ],
  ['an update without a meaning', { ...LEDGER, checks: ['serializability'] }, ['serializability by model']],
  [
    'a meaning for every update',
    {
      ...LEDGER,
      operations: { ...LEDGER.operations, hold: { means: 'withdraw' } },
      checks: ['linearizability', 'serializability'],
    },
    ['linearizability by model', 'serializability'],
  ],
])('a model with %s', (_, keys, checks) => expect(listChecks(keys)).toEqual(checks));

test.each([
  ['begin get put commit', ['linearizability']],
  ['begin get put commit delete', ['linearizability', 'read-your-writes', 'serializability', 'snapshot-consistency']],
  ['get put scan', ['linearizability', 'serializability']],
  ['get put scan delete', ['linearizability', 'serializability', 'snapshot-consistency']],
])('a store with %s needs its model for %j', (meanings, checks) => {
  const names = meanings.split(' ');
  const operations = Object.fromEntries(names.map((means) => [means, { means }]));
  const model = `module.exports = {init: () => ({}), operations: {${names.map((name) => `${name}() {}`)}}};`;
  const { spec } = load({ operations, checks: ['linearizability', 'snapshot-consistency'] }, model);
  expect(spec.modelChecks!.toSorted()).toEqual(checks);
});

test.each<[string, object, string?]>([
  ['./none.ts does not exist', { model: './none.ts' }],
  ['is not a model: it has neither operations nor step', {}, 'module.exports = {init: () => ({})};'],
  ['is not a model: operations.pay must be a function', {}, MODEL.replace('pay() {}', 'pay: 1')],
  ['has the operation "pai", but this file has none of that name', {}, MODEL.replace('pay', 'pai')],
  ['has no operation "pay"', {}, MODEL.replace('pay() {},', '')],
  ['.cjs:1:', {}, 'module.exports = {;'],
  ['no check uses', { config: { consistency: 'eventual' } }],
  ['consistency cannot be', { config: { consistency: 'snapshot-isolation' } }],
  ['cannot have a model', { extends: 'bank' }],
])('is refused: %s', (message, keys, model = MODEL) => expect(() => load(keys, model)).toThrow(message));

test('a JavaScript system file may contain its model', () => {
  const file = join(folder, 'inline.cjs');
  const model = MODEL.replace(/^module.exports = |;$/g, '');
  writeFileSync(file, `module.exports = {name: 'own', operations: ${JSON.stringify(OPERATIONS)}, model: ${model}};`);
  expect(loadSystemFile(file, { checkers: CHECKERS }).model).toMatchObject({ label: 'the model' });
});

test('the edge cases begin with one client, which also waits if the model has timers', () => {
  const names = (model: string) =>
    deriveEdgeScenarios({ ...load({}, model), file: 'system.yaml' })
      .slice(0, 2)
      .map(({ name }) => name);
  expect(names(MODEL)).toEqual(['reference-edge-one-client', 'reference-edge-long-run']);
  expect(names(MODEL.replace('init', 'anytime: () => [], init'))[1]).toBe('reference-edge-one-client-waits');
});
