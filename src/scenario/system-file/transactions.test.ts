import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import { openScenario } from '../../run/open-scenario.js';
import { loadSystemFile } from './load.js';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'transactions-')));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;

function write(text: string): string {
  const file = join(folder, `${++files}.yaml`);
  writeFileSync(file, text);
  return file;
}

const writeStore = (operations: string, rest = 'checks: [serializability]') =>
  write(`name: mine\nnode: {command: [node, x.js], transport: stdio}\noperations: {${operations}}\n${rest}`);
const load = (...parts: Parameters<typeof writeStore>) => loadSystemFile(writeStore(...parts), { checkers: CHECKERS });

const STORE = 'begin: {}, get: {}, put: {}, commit: {}';

test.each([
  [
    'open: {means: begin}, get: {}, put: {}',
    undefined,
    /open begins a transaction, but nothing commits it.*means: commit/s,
  ],
  ['txn: {}, undo: {means: abort}', undefined, /undo means abort, but nothing begins a transaction/],
  ['begin: {means: begin}, commit: {}, fetch: {}', undefined, /no read or write carries its "txn"/],
  [`${STORE}, delete: {}`, undefined, /delete means delete, but serializability needs.*weight: 0/s],
  [`${STORE}, abort: {args: {txn: unique}}`, undefined, /"txn" is the ID that begin returns/],
  [`${STORE}, scan: {rename: {value: rows}}`, undefined, /did you mean values/],
  [STORE, 'checks: [serializability, {linearizability: {model: register}}]', /the model multi-register/],
  [STORE, 'checks: [serializability]\ngiven: [begin, put]', /it needs no begin/],
  ['all: {means: scan}', 'accounts: {a: 1}', /which is for keys, but the system has accounts/],
  ['put: {}, get: {}', 'checks: [snapshot-consistency]', /operations that mean put and scan/],
])('%s is refused', (operations, rest, message) => {
  expect(() => load(operations, rest)).toThrow(message);
});

test('the snapshots of a store are described without money, messages or local events', () => {
  const system = JSON.stringify(load('put: {}, scan: {}', 'checks: [snapshot-consistency]'));
  expect(system).toContain('every snapshot shows a state in which the whole system could have been');
  expect(system).toContain('a scan, or a transaction with several reads, returns a written value');
});

test('reads and writes carry txn unless the file leaves it out, and a scan only if the file names it', () => {
  const { operations } = load(
    `${STORE}, peek: {means: get, args: {txn: null}}, scan: {}, all: {means: scan, rename: {txn: id}}`,
  );
  const joining = Object.keys(operations).filter((name) => operations[name].joinsTransaction);
  expect(joining).toEqual(['get', 'put', 'commit', 'all']);
});

test('the names alone mean nothing without a check that reads them, or if a program sends them', () => {
  expect(load(`${STORE}, scan: {}`, '').spec.meanings).toBeUndefined();
  expect(load('txn: {}, begin: {weight: 0}, commit: {weight: 0}').spec.meanings).toBeUndefined();
});

const openSteps = (steps: string) => openScenario(write(`system: ${writeStore(STORE)}\nsteps: [${steps}]`)).steps;

test("a step joins its client's transaction, or else gets one of its own", () => {
  const steps = openSteps(`
    {client: c1, at: n2, do: begin}, {client: c2, do: begin, as: second},
    {client: c1, do: {get: {key: 0}}}, {client: c2, do: commit}, {client: c2, do: {get: {key: 0}}}`);
  expect(steps).toMatchObject([
    { operation: 'begin', as: 'txn-1' },
    { operation: 'begin', as: 'second' },
    { operation: 'get', at: 'n2', references: ['txn-1.txn'] },
    { operation: 'commit', references: ['second.txn'] },
    { operation: 'begin', client: 'c2', as: 'txn-2' },
    { operation: 'get', references: ['txn-2.txn'] },
    { operation: 'commit', references: ['txn-2.txn'] },
  ]);
  expect(() => openSteps('{client: c1, do: begin}, {client: c2, do: commit}')).toThrow(/c2 has begun no transaction/);
});
