import * as fc from 'fast-check';
import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { BRANCH_BANK_SPEC } from '../../../test/support/checkers/branch-bank-spec.js';
import { replicaAgreement } from '../replica-agreement/checker.js';
import { exactlyOnce } from './checker.js';

const NODES = ['n1', 'n2'];

interface Request {
  tx: string;
  at: string;
  change: number;
  end: 'applied' | 'refused' | 'fail' | 'info';
  write: string;
  invokedAt: number;
  endedAt: number;
}

interface Report {
  node: string;
  name: string;
  tx: string;
  change: number;
  row: number;
}

const requestArbitrary = fc.record({
  at: fc.nat(1),
  change: fc.constantFrom(5, -5),
  end: fc.constantFrom('applied', 'applied', 'applied', 'refused', 'fail', 'info'),
});

/** Eight random numbers that select the bugs affecting one write. Most values select none. */
const bugChoices = fc.array(fc.nat(39), { minLength: 8, maxLength: 8 });

/** A naive reference implementation of each rule, evaluated directly on the lists. */
function expectedRules(requests: readonly Request[], reports: readonly Report[]): string[] {
  const reportsOf = (tx: string) => reports.filter((report) => report.tx === tx);
  const reporting = reports.length === 0 ? [] : NODES;
  const names = [
    ...reports.map(({ name, tx }) => ({ name, tx })),
    ...requests.filter(({ end }) => end === 'applied').map(({ write, tx }) => ({ name: write, tx })),
  ];
  const rules: Record<string, boolean> = {
    lost: requests.some(
      ({ tx, at, end, endedAt }) =>
        end === 'applied' &&
        reporting.includes(at) &&
        !reportsOf(tx).some((report) => report.node === at && report.row < endedAt),
    ),
    twice: reports.some((a) => reports.some((b) => a !== b && a.node === b.node && a.tx === b.tx)),
    ghost: requests.some(({ tx, end }) => (end === 'refused' || end === 'fail') && reportsOf(tx).length > 0),
    uninvited: reports.some(
      (report) =>
        !requests.some(
          ({ tx, change, invokedAt }) => tx === report.tx && change === report.change && invokedAt < report.row,
        ),
    ),
    identity: names.some((a) => names.some((b) => (a.name === b.name) !== (a.tx === b.tx))),
    everywhere: reporting.some((node) =>
      requests.some(
        ({ tx, end }) => end === 'applied' && reportsOf(tx).length > 0 && !reportsOf(tx).some((r) => r.node === node),
      ),
    ),
    'missing-writes': reporting.some((node) =>
      reports.some(({ name }) => !reports.some((r) => r.node === node && r.name === name)),
    ),
  };
  return Object.keys(rules)
    .filter((rule) => rules[rule])
    .sort();
}

test('agrees with a naive implementation of the rules on random runs with planted bugs', async () => {
  const times: Record<string, number> = {};
  const runs = 800;
  await fc.assert(
    fc.property(fc.array(fc.tuple(requestArbitrary, bugChoices), { minLength: 1, maxLength: 3 }), (script) => {
      const requests: Request[] = [];
      const reports: Report[] = [];
      const lines: EventLine[] = NODES.map((node) => ({ v: 'node', k: 'noted', node }));
      const apply = (node: string, name: string, tx: string, change: number) => {
        const [by, seq] = name.split(' ') as [string, string];
        reports.push({ node, name, tx, change, row: lines.length });
        const body = { by, seq: Number(seq), tx, account: 'bank', change, balance: 0 };
        lines.push({ v: 'node', k: 'apply', node, body: JSON.stringify(body) });
      };
      for (const [n, [{ at, change, end }, bugs]] of script.entries()) {
        const tx = `t${n}`;
        const local = NODES[at]!;
        const remote = NODES[1 - at]!;
        const write = `${local} ${bugs[0] === 0 ? 1 : n + 1}`;
        const operation = change > 0 ? 'deposit' : 'withdraw';
        const isApplied = end === 'applied' || end === 'info' ? bugs[1] !== 0 : bugs[1]! < 6;
        if (bugs[2] === 0) apply(remote, write, tx, change);
        const invokedAt = lines.length;
        const body = JSON.stringify({ do: operation, at: local, amount: Math.abs(change), tx });
        lines.push({ v: 'client', k: 'invoke', node: `c${n}`, tx, body });
        if (isApplied && bugs[3] !== 0) apply(local, write, tx, change);
        const result = end === 'applied' ? { result: end, write: [local, Number(write.slice(3))] } : { result: end };
        requests.push({ tx, at: local, change, end, write, invokedAt, endedAt: lines.length });
        const k = end === 'fail' || end === 'info' ? end : 'ok';
        lines.push({ v: 'client', k, node: `c${n}`, body: JSON.stringify(k === 'ok' ? result : {}) });
        if (isApplied && bugs[3] === 0) apply(local, write, tx, change);
        const altered = bugs[4] === 0 ? -change : change;
        if (isApplied && bugs[5]! > 1) apply(remote, bugs[6] === 0 ? `${remote} 9` : write, tx, altered);
        if (isApplied && bugs[7] === 0) apply(remote, write, tx, change);
      }
      lines.push({ v: 'run', k: 'settled' });
      const header = {
        spec: BRANCH_BANK_SPEC as never,
        accounts: { bank: 0 },
        nodes: NODES,
        clients: ['c0', 'c1', 'c2'],
      };
      const history = historyFromEvents(header, lines);
      const found = [exactlyOnce, replicaAgreement].flatMap((checker) => checker.check(history, {}).violations);
      const expected = expectedRules(requests, reports);
      for (const rule of expected) times[rule] = (times[rule] ?? 0) + 1;
      expect([...new Set(found.map(({ rule }) => rule))].sort()).toEqual(expected);
    }),
    { seed: 1, numRuns: runs },
  );
  expect(Object.values(times).filter((n) => n < runs * 0.02 || n > runs * 0.8)).toEqual([]);
  expect(Object.keys(times)).toHaveLength(7);
});
