import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import {
  CLIENT_GUARANTEES,
  checkClientGuarantees,
  historyOfStoreCalls,
  type StoreCall,
} from '../../../test/support/checkers/store-histories.js';
import type { ClientGuarantee } from './anomalies.js';

/** Compares the checks with their definitions, evaluated on a transitive closure for every choice of the reads' writes. */

type Shape = 'unique' | 'repeated' | 'set' | 'list';

interface Operation {
  client: string;
  session: string;
  at: string;
  key: string;
  isRead: boolean;
  isUnknown: boolean;
  value: number | null;
  elements: number[];
}

function drawOperations(seed: number, shape: Shape): Operation[] {
  const random = randomSequence(keyedRandom(seed, 'store', shape));
  const pick = <Item>(items: readonly Item[]) => items[integerIn(random(), 0, items.length - 1)];
  const lives = new Map<string, number>();
  const operations: Operation[] = [];
  const staleness = pick([0.05, 0.2, 0.5]);
  for (let i = 0, count = integerIn(random(), 4, shape === 'repeated' ? 14 : 18); i < count; i++) {
    const client = pick(['c1', 'c2', 'c3']);
    const key = pick(['x', 'y']);
    const isRead = random() < 0.55;
    const isUnknown = !isRead && random() < 0.15;
    const written = operations.filter((one) => !one.isRead && one.key === key).map(({ value }) => value!);
    const returned = random() < staleness ? pick([null, ...written]) : (written.at(-1) ?? null);
    const elements = written.filter(() => random() > staleness / 2);
    if (shape === 'list' && random() < staleness) elements.push(...elements.splice(-2).reverse());
    const value = isRead ? returned : shape === 'repeated' ? pick([1, 2, 3, null]) : i;
    const session = `${client}.${lives.get(client) ?? 0}`;
    operations.push({ client, session, at: pick(['n1', 'n1', 'n1', 'n2']), key, isRead, isUnknown, value, elements });
    if (isUnknown) lives.set(client, i + 1);
  }
  return operations;
}

function toCall({ client, at, key, isRead, isUnknown, value, elements }: Operation, shape: Shape): StoreCall {
  const isCollection = shape === 'set' || shape === 'list';
  if (isRead) return { client, at, request: { do: 'get', key }, result: { value: isCollection ? elements : value } };
  const update =
    shape === 'set'
      ? { do: 'add', element: value }
      : { do: shape === 'list' ? 'append' : value === null ? 'delete' : 'put', value };
  return { client, at, request: { ...update, key }, outcome: isUnknown ? 'info' : 'ok' };
}

/** Lists every way to assign to each operation the writes that it read. */
function listAssignments(operations: readonly Operation[], shape: Shape): number[][][] {
  let all: number[][][] = [[]];
  for (const [r, { isRead, key, value, elements }] of operations.entries()) {
    const writers = [...operations.keys()].filter(
      (w) => w < r && !operations[w].isRead && operations[w].key === key && operations[w].value === value,
    );
    const ofRegister = [...writers.map((w) => [w]), ...(value === null ? [[]] : [])];
    const options = !isRead ? [[]] : shape === 'set' || shape === 'list' ? [elements] : ofRegister;
    all = all.flatMap((before) => options.map((option) => [...before, option]));
  }
  return all;
}

function listViolated(operations: readonly Operation[], shape: Shape, sources: number[][]): Set<ClientGuarantee> {
  const ids = [...operations.keys()];
  const inSession = (a: number, b: number) => a < b && operations[a].session === operations[b].session;
  const past: Set<number>[] = [];
  for (const b of ids)
    past[b] = new Set(ids.filter((a) => inSession(a, b) || sources[b].includes(a)).flatMap((a) => [a, ...past[a]]));
  const readBefore = (b: number) => ids.filter((a) => inSession(a, b)).flatMap((a) => sources[a]);
  const violated = new Set<ClientGuarantee>();
  for (const r of ids.filter((one) => operations[one].isRead)) {
    const sameKey = ids.filter(
      (a) => inSession(a, r) && operations[a].isRead && operations[a].key === operations[r].key,
    );
    const hasLeft = (a: number) => sameKey.some((b) => b > a && operations[b].value !== operations[r].value);
    const isOnlyWrite = (w: number) => sources[r][0] === w && shape !== 'set' && shape !== 'list';
    const writers = ids.filter(
      (w) =>
        w < r &&
        !operations[w].isRead &&
        operations[w].key === operations[r].key &&
        operations[w].value === operations[r].value,
    );
    const isWrittenOnce = writers.length === 1 && isOnlyWrite(writers[0]) && operations[r].value !== null;
    if (isWrittenOnce && sameKey.some((a) => sources[a][0] === writers[0] && hasLeft(a)))
      violated.add('monotonic-reads');
    const seenHere = ids
      .filter((a) => (a === r || inSession(a, r)) && operations[a].at === operations[r].at)
      .flatMap((a) => sources[a]);
    for (const w of ids.filter((one) => !operations[one].isRead && operations[one].key === operations[r].key)) {
      const isRegister = shape === 'unique' || shape === 'repeated';
      const old = isRegister ? sources[r].at(0) : undefined;
      if (isRegister ? old === undefined || past[w].has(old) : !sources[r].includes(w)) {
        const wroteOld = old !== undefined && inSession(old, w);
        const readOld = readBefore(w).includes(old!);
        if (past[r].has(w)) violated.add('causal-order');
        if (inSession(w, r) && (old === undefined || wroteOld || readOld)) violated.add('read-your-writes');
        if (readBefore(r).includes(w)) violated.add('monotonic-reads');
        if (seenHere.some((u) => inSession(w, u) || (u === w && wroteOld))) violated.add('monotonic-writes');
        if (seenHere.some((u) => readBefore(u).includes(w) || (u === w && readOld)))
          violated.add('writes-follow-reads');
      }
      for (const behind of shape === 'list' && sources[r].includes(w)
        ? sources[r].slice(sources[r].indexOf(w) + 1)
        : []) {
        if (past[w].has(behind)) violated.add('causal-order');
        if (inSession(behind, w)) violated.add('monotonic-writes');
        if (readBefore(w).includes(behind)) violated.add('writes-follow-reads');
      }
    }
  }
  return violated;
}

const SEEDS = 300;

test.each(['unique', 'repeated', 'set', 'list'] as const)('agrees with the definitions on %s values', (shape) => {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const operations = drawOperations(seed, shape);
    const violated = listAssignments(operations, shape).map((sources) => listViolated(operations, shape, sources));
    const expected = CLIENT_GUARANTEES.map(
      (name) => `${name} ${violated.every((all) => all.has(name)) ? 'fail' : 'pass'}`,
    );
    const verdicts = checkClientGuarantees(historyOfStoreCalls(operations.map((one) => toCall(one, shape))));
    const actual = verdicts.map(
      ({ checker, verdict, reason }) => `${checker} ${reason === 'vacuous' ? 'pass' : verdict}`,
    );
    expect({ seed, verdicts: actual }).toEqual({ seed, verdicts: expected });
    for (const outcome of expected) outcomes.add(outcome);
  }
  // A repeated value nearly always has a write that satisfies writes-follow-reads.
  expect(outcomes.size).toBeGreaterThanOrEqual(2 * CLIENT_GUARANTEES.length - Number(shape === 'repeated'));
});

interface Transaction {
  client: string;
  reads: number[];
  hasFailed: boolean;
}

/** Transactions overlap in pairs. Transaction i writes i to a key of its own, and may read what any other one writes. */
function drawTransactions(seed: number): Transaction[] {
  const random = randomSequence(keyedRandom(seed, 'transactions', 'reads'));
  const count = 2 * integerIn(random(), 1, 4);
  return Array.from({ length: count }, (_, i) => ({
    client: `c${(i % 2) + 2 * integerIn(random(), 0, 1)}`,
    reads: [...Array(count).keys()].filter((w) => w !== i && random() < (w === (i ^ 1) ? 0.5 : w < i ? 0.3 : 0.02)),
    hasFailed: random() < 0.08,
  }));
}

function listBrokenRules(transactions: readonly Transaction[]): string[] {
  const committed = [...transactions.keys()].filter((i) => !transactions[i].hasFailed);
  const isWritten = (w: number, reader: number) => committed.includes(w) && w <= (reader | 1);
  const predecessors = (b: number) =>
    committed.filter(
      (a) =>
        (a < b && transactions[a].client === transactions[b].client) ||
        (transactions[b].reads.includes(a) && isWritten(a, b)),
    );
  const isOnCycle = (path: number[]): boolean =>
    predecessors(path.at(-1)!).some((a) => a === path[0] || (!path.includes(a) && isOnCycle([...path, a])));
  return [
    ...(committed.some((i) => isOnCycle([i])) ? ['cycle'] : []),
    ...(committed.some((i) => transactions[i].reads.some((w) => !isWritten(w, i))) ? ['unwritten-value'] : []),
  ];
}

test('agrees with the definitions of cycles and unwritten values', () => {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const transactions = drawTransactions(seed);
    const calls = transactions.map(({ client, reads, hasFailed }, i): StoreCall => {
      const ops = [...reads.map((w) => ['r', `k${w}`, w]), ['w', `k${i}`, i]];
      const outcome = hasFailed ? 'fail' : 'ok';
      return { client, request: { do: 'txn', ops }, result: { ops }, outcome, overlapsNext: i % 2 === 0 };
    });
    const { violations } = checkClientGuarantees(historyOfStoreCalls(calls)).at(-1)!;
    const rules = [...new Set(violations.map(({ rule }) => rule))].sort();
    expect({ seed, rules }).toEqual({ seed, rules: listBrokenRules(transactions) });
    outcomes.add(rules.join());
  }
  expect(outcomes.size).toBe(4);
});
