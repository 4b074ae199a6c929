import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SYSTEMS } from '../../banks/registry.js';
import { openConformanceScenarios } from '../../conform/select-scenarios.js';
import { openSystemFile } from '../../run/open-system.js';
import { authorOf } from '../../run/scenario-author.js';
import type { System } from '../../system/system.js';
import { deriveEdgeScenarios, listEdgeOmissions } from './derive-edges.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-derive-edges-'));
afterAll(() => rmSync(folder, { recursive: true }));

let count = 0;
function openSystem(keys: object, marks?: string) {
  const file = join(folder, `system-${++count}.yaml`);
  if (marks !== undefined) writeFileSync(`${file}.md`, marks);
  writeFileSync(file, JSON.stringify({ name: 'own', ...keys, ...(marks && { specification: `${file}.md` }) }));
  return openSystemFile(file);
}

const namesOf = (system: System) => deriveEdgeScenarios(system).map(({ name }) => name.replace('reference-edge-', ''));

function listRawRequests(
  system: System,
  name: string,
): { raw: { owner?: number; ttl?: unknown; money: { cents?: unknown } } }[] {
  const { steps } = deriveEdgeScenarios(system).find((one) => one.name === name)!.document;
  return [steps]
    .flat()
    .flatMap((step) => Object(step).together ?? [])
    .filter(({ at }) => at === 'n1');
}

const ledger = (pay: object) => ({
  accounts: { ann: 5, bob: 5 },
  operations: { pay: { means: 'transfer', ...pay }, sheet: { means: 'balances' } },
});
const LEASES = { operations: { lease: { args: { ttl: { int: [1, 5] }, owner: 'unique' } } }, checks: ['invariants'] };

test('retries are tested whenever a request carries a transaction ID', () => {
  expect(namesOf(openSystem(ledger({})))).toContain('late-retries');
  expect(namesOf(openSystem(ledger({ rename: { tx: 'ref' } })))).toContain('late-retries');
  expect(namesOf(openSystem(ledger({ args: { tx: null } })))).not.toContain('late-retries');
});

test('the faults of a suite are those that the system tolerates, on both hosts', () => {
  const faultsOf = (keys: object, isSimulated: boolean) =>
    deriveEdgeScenarios(openSystem({ ...LEASES, ...keys }), { isSimulated })
      .filter(({ document }) => document.faults !== undefined && document.requirements === undefined)
      .flatMap(({ document }) => document.faults as object[])
      .flatMap((fault) =>
        ['partition', 'pause', 'delay', 'loss', 'duplicate', 'reorder', 'crash'].filter((kind) => kind in fault),
      );
  for (const isSimulated of [true, false]) {
    const kindsOf = (keys: object) => [...new Set(faultsOf(keys, isSimulated))];
    expect(kindsOf({})).toEqual(['partition', 'pause', 'delay']);
    expect(kindsOf({ nodeCounts: [1], tolerates: { crashes: true, loss: true } })).toEqual(['pause', 'crash']);
    expect(kindsOf({ tolerates: { loss: true, reordering: true } })).toEqual([
      'partition',
      'pause',
      'delay',
      'loss',
      'reorder',
    ]);
  }
});

test.each([
  [{ int: [5000, 90_000] }, 5000, 90_000],
  [{ oneOf: [250] }, 250, 250],
])('payments have the amounts of the generator %j, which the balances cover', (amount, low, high) => {
  const scenarios = deriveEdgeScenarios(openSystem(ledger({ args: { amount } })));
  for (const { name, document } of scenarios.filter(({ name }) => !/large|zero/.test(name))) {
    const amounts = [document.steps ?? []].flat().flatMap((step) => Object(step).do?.pay?.amount ?? []);
    expect({ name, others: amounts.filter((one) => one < low || one > high) }).toEqual({ name, others: [] });
    expect(Object(document.config).balances.ann).toBeGreaterThanOrEqual(high);
  }
});

test.each([[[2]], [[3]], [[5]]])('no script on %j nodes writes a unique value twice', (nodeCounts) => {
  const operations = {
    save: { means: 'write', args: { key: { text: ['k', { int: [0, 2] }] } } },
    load: { means: 'read' },
  };
  const system = openSystem({ operations, nodeCounts, tolerates: { crashes: true }, checks: ['causal-order'] });
  for (const { name, document } of deriveEdgeScenarios(system)) {
    const values = [document.steps ?? []].flat().flatMap((step) => Object(step).do?.save?.value ?? []);
    expect({ name, values }).toEqual({ name, values: [...new Set(values)] });
  }
});

test('a script waits for service, and ends by reading each key that it wrote at each node', () => {
  const operations = {
    save: { means: 'write', args: { key: { int: [100, 999] } } },
    load: { means: 'read', args: { key: { int: [0, 2] } } },
  };
  const system = openSystem({ operations, checks: [{ linearizability: { model: 'register' } }] });
  const { document } = deriveEdgeScenarios(system).find(({ name }) => name === 'reference-edge-second-init')!;
  const steps = [document.steps].flat().map((step) => Object(step));
  expect(steps[0]).toEqual({ until: 'serving' });
  const lastWrite = steps.findLastIndex((step) => step.do?.save);
  const reads = steps.slice(lastWrite + 1).map((step) => `${step.at} ${step.do?.load?.key}`);
  for (const { key } of steps.flatMap((step) => step.do?.save ?? []))
    expect(reads).toEqual(expect.arrayContaining(['n1', 'n2', 'n3'].map((node) => `${node} ${key}`)));
});

test('clusters below three nodes are tried only if the file lists them', () => {
  const sizesOf = (keys: object) =>
    namesOf(openSystem({ ...LEASES, ...keys })).filter((name) => name.startsWith('size'));
  expect(sizesOf({})).toEqual(['size-4', 'size-11']);
  expect(sizesOf({ nodeCounts: [7, 1, 3] })).toEqual(['size-1', 'size-7']);
  expect(sizesOf({ nodeCounts: [2] })).toEqual([]);
});

test('a flaw is in the words of the user, also at a path', () => {
  const system = openSystem(ledger({ rename: { amount: 'money.cents' } }));
  const amounts = listRawRequests(system, 'reference-edge-invalid-moves').map(({ raw }) => raw.money.cents);
  expect(amounts).toEqual([1, 1, undefined, 1.5, -1]);
});

test('a value outside the range of a generator is invalid only if a mark says so', () => {
  const ttls = (system: System, name: string) =>
    listRawRequests(system, name).flatMap(({ raw }) => (raw.owner ? [raw.ttl] : []));
  expect(ttls(openSystem(LEASES), 'should-edge-invalid')).toEqual([undefined, '1', 1.5]);
  const marked = openSystem(
    LEASES,
    '<span id="ttl" class="must" data-edges="invalid:ttl=zero" data-codes="22">No 0.</span>',
  );
  expect(listRawRequests(marked, 'reference-edge-invalid')).toMatchObject([
    { raw: { ttl: 0 }, expect: { code: { oneOf: [22, 11] } }, requirement: 'ttl' },
  ]);
});

test.each([
  ['invalid:tll', /no argument "tll"|unknown argument "tll"/],
  ['invalid:ttl=huge', /no flaw "huge"/],
  ['sizes:3', /too many parts/],
])('refuses the mark %s', (word, message) => {
  expect(() => openSystem(LEASES, `<span id="a" class="must" data-edges="${word}">Text.</span>`)).toThrow(message);
});

test('an operation follows those whose results it needs, and each scenario is valid and counts as generated', () => {
  const operations = {
    cancel: { args: { id: { from: 'book.id' } } },
    book: { args: { key: { text: ['k', 'unique'] } } },
  };
  const tolerates = { loss: true, duplication: true, reordering: true, crashes: true };
  const scenarios = openConformanceScenarios(openSystem({ operations, tolerates, checks: ['invariants'] }));
  expect(scenarios.length).toBeGreaterThan(6);
  expect(scenarios.filter(({ source }) => authorOf({ scenario: source }) === 'user')).toEqual([]);
});

test('a request with references gets its flaws too, and keeps the other references', () => {
  const cancel = { args: { id: { from: 'book.id' }, version: { from: 'book.version' } } };
  const mark = '<span id="v" class="must" data-edges="invalid:version=zero">No version is 0.</span>';
  const system = openSystem({ operations: { book: null, cancel }, checks: ['invariants'] }, mark);
  expect(listRawRequests(system, 'reference-edge-invalid')).toMatchObject([
    { raw: { id: { from: 'book.id' }, version: 0 } },
  ]);
});

test('a payment without an argument that the checks do not read may move money', () => {
  const system = openSystem(ledger({ args: { memo: { text: ['m', 'unique'] } } }));
  const requests = listRawRequests(system, 'reference-edge-invalid-moves');
  expect(requests.length).toBeGreaterThan(0);
  expect(requests.filter(({ raw }) => !('memo' in raw))).toEqual([]);
});

test('only a request that the generators have drawn must not get error 12', () => {
  const scenarios = deriveEdgeScenarios(openSystem(ledger({ args: { amount: { int: [2, 5] } } })));
  const { steps } = scenarios.find(({ name }) => name === 'reference-edge-unknown-fields')!.document;
  const amounts = [steps].flat().flatMap((step) => (Object(step).expect && Object(step).do.pay?.amount) ?? []);
  expect(Math.min(...amounts)).toBeGreaterThanOrEqual(2);
  expect(amounts.length).toBeGreaterThan(0);
});

function openModule(keys: string) {
  const file = join(folder, `system-${++count}.cjs`);
  writeFileSync(file, `module.exports = { name: 'own', checks: ['invariants'], ${keys} };`);
  return openSystemFile(file);
}

test('a function may need the value of a reference, and what that leaves out is named', () => {
  const cancel = "{ args: { id: { from: 'book.id' } }, request: ({ id }) => ({ type: 'cancel', id: id.trim() }) }";
  const system = openModule(`operations: { book: {}, cancel: ${cancel} }`);
  expect(namesOf(system)).toContain('lost-replies');
  expect(listEdgeOmissions(system)).toEqual([expect.stringMatching(/lost replies of cancel: .* threw .*id\.trim/)]);
});

test('no operation of a built-in system is left out', () => {
  expect(Object.values(SYSTEMS).flatMap((system) => listEdgeOmissions(system))).toEqual([]);
});

test('a program misses a reply only if the system tolerates loss', () => {
  const operations =
    "operations: { lock: { *program(_, { at }) { yield { ask: [{ to: at, body: { type: 'lock' } }] }; } } }";
  expect(namesOf(openModule(operations))).not.toContain('lost-replies');
  expect(namesOf(openModule(`${operations}, tolerates: { loss: true }`))).toContain('lost-replies');
});

test('a system without a safety check has none', () => {
  expect(namesOf(openSystem({ operations: LEASES.operations }))).toEqual([]);
});

test('only the crashes that a system tolerates are crossed with its edge cases', () => {
  const crossedOf = (tolerates: object) =>
    namesOf(openSystem({ ...ledger({ rename: { tx: 'ref' } }), tolerates })).filter((name) =>
      /restarts|recovery/.test(name),
    );
  expect(crossedOf({})).toEqual([]);
  expect(crossedOf({ crashes: true, powerLoss: false })).toEqual(['large-amounts-restarts', 'odd-ids-restarts']);
  expect(crossedOf({ crashes: true })).toEqual(['large-amounts-restarts', 'odd-ids-restarts', 'recovery']);
});
