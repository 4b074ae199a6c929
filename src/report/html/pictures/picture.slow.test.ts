import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Checker } from '../../../../checkers/base/checker.js';
import { moneyConservation } from '../../../../checkers/money-conservation/checker.js';
import { linearizability } from '../../../../checkers/more/linearizability/checker.js';
import { serializability } from '../../../../checkers/serializability/checker.js';
import { runChecker } from '../../../../checkers/verdict/run-checker.js';
import { readLog } from '../../../history/logs/read-log.js';
import { RECORDED_SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { runInSimulation } from '../../../run/simulate-in-memory.js';
import { parseScenario } from '../../../scenario/parse.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { renderViolationPicture } from './picture.js';

function pictureOfMutant(system: string, mutant: string, name: string): string | undefined {
  const file = `scenarios/${system}/mutant-${mutant}.yaml`;
  const text = readFileSync(join(PACKAGE_ROOT, file), 'utf8');
  const { log, checks } = runInSimulation(parseScenario(text, file, RECORDED_SCENARIO_CONTEXT));
  const [checker, rule] = name.split('/');
  const violation = checks.find((check) => check.checker === checker)!.violations.find((one) => one.rule === rule)!;
  return renderViolationPicture(log!, violation, checker!);
}

function pictureOfFile(path: string, checker: Checker, options = {}): string {
  const history = readLog(path);
  return renderViolationPicture(history, runChecker(checker, history, options).violations[0]!, checker.name)!;
}

type LogLine = [process: number, type: string, f: string, value: string | number];

function pictureOfLog(lines: readonly LogLine[], checker = linearizability): string {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-picture-'));
  try {
    const edn = lines.map(
      ([process, type, f, value]) => `{:process ${process} :type :${type} :f :${f} :value ${value}}\n`,
    );
    writeFileSync(join(folder, 'log.edn'), edn.join(''));
    return pictureOfFile(join(folder, 'log.edn'), checker);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const call = (process: number, f: string, value: string | number): LogLine[] => [
  [process, 'invoke', f, f === 'read' || f === 'dequeue' ? 'nil' : value],
  [process, 'ok', f, value],
];

const textOf = (html = '') =>
  html
    .replace(/<[^>]*>/g, ' ')
    .replace(/ +/g, ' ')
    .replaceAll(' ,', ',');

describe('a dependency cycle', () => {
  test('has the operations of each transaction, and the kind, key and reason of each edge', () => {
    const text = textOf(pictureOfFile(join(PACKAGE_ROOT, 'examples/transactions/write-skew.edn'), serializability));
    expect(text).toContain('reads :savings as an empty list appends 1 to :checking');
    expect(text).toContain(
      'T1 → T2: read-write (anti-dependency) on key :savings T1 reads :savings as an empty list before T2',
    );
    expect(text).toContain('T2 → T1: read-write (anti-dependency) on key :checking');
  });

  test('is shortened if it is long, and still closes', () => {
    const lines = Array.from({ length: 30 }, (_, i) => call(i, 'txn', `[[:r ${i} []] [:append ${(i + 1) % 30} 1]]`));
    const text = textOf(pictureOfLog(lines.flat(), serializability));
    expect(text).toContain('22 more transactions');
    expect(text).toContain('T30 → T1');
  });
});

describe('a failed linearization', () => {
  test('orders concurrent operations as their results require, and marks the one that fits nowhere', () => {
    const picture = pictureOfLog([
      ...call(0, 'write', 1),
      [1, 'invoke', 'write', 2],
      ...call(2, 'read', 1),
      ...call(0, 'cas', '[2 3]'),
      [1, 'ok', 'write', 2],
      ...call(2, 'read', 2),
    ]);
    expect(textOf(picture)).toContain(
      'A p0 writes 1 1 B p2 reads 1 1 C p1 writes 2 2 D p0 replaces 2 with 3 3 ✗ p2 reads 2 fits nowhere',
    );
  });

  test('has the contents of a queue', () => {
    const picture = pictureOfLog([...call(0, 'enqueue', 1), ...call(0, 'enqueue', 2), ...call(1, 'dequeue', 2)]);
    expect(textOf(picture)).toContain('p0 enqueues 2 [1, 2] ✗ p1 dequeues 2');
  });

  test('has the balances of a bank', () => {
    const text = textOf(pictureOfMutant('bank', 'ack-before-replication', 'linearizability/no-order'));
    expect(text).toMatch(/c1 sends 5 \(a1 → a2\) a1=15, a2=25.* ✗ c2 reads a1=20, a2=20/);
  });

  test.each([
    [200, 'longest linearizable prefix (200 operations)'],
    [6000, 'Only operations of the proof are shown'],
  ])('stays small after %d writes', (count, caption) => {
    const writes = Array.from({ length: count }, (_, i) => call(i % 50, 'write', i));
    const picture = pictureOfLog([...writes.flat(), ...call(0, 'read', 3)]);
    expect(picture).toContain(caption);
    expect(picture.length).toBeLessThan(12_000);
  });
});

test('markup in a log stays text, and long values are shortened', () => {
  const value = `"<img src='x'>${'y'.repeat(5000)}"`;
  const register = pictureOfLog([...call(0, 'write', value), ...call(0, 'write', 2), ...call(1, 'read', value)]);
  const cycle = pictureOfLog(
    [...call(0, 'txn', `[[:r ${value} []] [:append 1 1]]`), ...call(1, 'txn', `[[:r 1 []] [:append ${value} 1]]`)],
    serializability,
  );
  for (const picture of [register, cycle]) {
    expect(picture).toContain('&lt;img');
    expect(picture).not.toMatch(/<img|y{400}/);
  }
});

test('a wrong total is drawn against the expected one', () => {
  const picture = pictureOfFile(join(PACKAGE_ROOT, 'examples/transactions/bank.json'), moneyConservation);
  expect(picture).toContain('aria-label="expected 100 at the end; p0 reads 75"');
});

test.each([
  ['branch-bank', 'duplicates-applied', 'money-conservation/balance', 'expected 130 at the end; n2 reports 160'],
  ['snapshot-bank', 'credited-twice', 'money-conservation/balance', 'n2 reports 120'],
  ['branch-bank', 'reads-not-held', 'monotonic-reads/went-back', 'n1 reports 130; n2 reports 100'],
  [
    'snapshot-bank',
    'token-late',
    'snapshot-consistency/cut',
    'n2 records 110; 10 from n1 to n2 crosses the cut backwards',
  ],
  ['snapshot-bank', 'token-late', 'snapshot-consistency/marker', 'crosses the cut backwards'],
  ['snapshot-bank', 'constant-state', 'snapshot-consistency/state', 'n1 records 100, but had 90'],
  [
    'snapshot-bank',
    'channels-not-recorded',
    'snapshot-consistency/channel',
    '"pic-bad"><td>n2 → n1</td><td>10</td><td>0<',
  ],
  ['mutex-ledger', 'one-reply-short', 'mutual-exclusion/physical-overlap', 'n2 entered while n1 was inside'],
  ['mutex-ledger', 'own-clock-queued', 'mutual-exclusion/overlap', 'apart only by chance'],
  [
    'mutex-ledger',
    'fork-relinked',
    'replica-agreement/fork',
    '<th>block 1</th><td class="pic-bad"><p><b>c1-1</b> <small><strong>',
  ],
])('%s/%s: the picture of %s shows the facts', (system, mutant, rule, fact) => {
  expect(pictureOfMutant(system, mutant, rule)).toContain(fact);
});

test('the logs show that another value took the slot of an acknowledged transfer', () => {
  const text = textOf(pictureOfMutant('paxos-bank', 'answered-before-agreed', 'consensus/unchosen'));
  expect(text).toContain('n1 n2 n3 slot 1 c1-1 proposed b1 later: c2-1 executed later: c2-1 voted b2, executed');
});

test('the logs name both values of a ballot that proposed two', () => {
  const text = textOf(pictureOfMutant('paxos-bank', 'decided-twice', 'consensus/value'));
  expect(text).toContain('abort c1-1 proposed b1, voted b1 commit c1-1 proposed b1');
});

test('the logs mark the slot that a node passed over', () => {
  expect(textOf(pictureOfMutant('shard-bank', 'gaps-passed-over', 'consensus/order'))).toContain('slot 1 gap c1-1');
});

test('the balance chart marks and names wrong balances that the violation does not cite', () => {
  const picture = pictureOfMutant('mutex-ledger', 'table-not-updated', 'replica-agreement/final-balances');
  expect(picture).toMatch(/<circle class="point bad"[^>]* r="3">/);
  expect(picture).toMatch(/<text class="faint middle"[^>]*>n2</);
});

test('the logs show a change that one replica applied twice', () => {
  const text = textOf(pictureOfMutant('paxos-bank', 'twice-on-backups', 'exactly-once/twice'));
  expect(text).toContain('applied c1-1 -1 on account 1 c1-1 -1 on account 1, -1 on account 1');
});

test('there is no balance chart if the reported balances agree with the acknowledged transfers', () => {
  expect(pictureOfMutant('mutex-ledger', 'exact-balance-refused', 'money-conservation/refusal')).toBeUndefined();
});
