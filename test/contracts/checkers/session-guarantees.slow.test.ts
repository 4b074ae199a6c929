import * as fc from 'fast-check';
import type { Checker } from '../../../checkers/base/checker.js';
import { monotonicReads } from '../../../checkers/more/monotonic-reads/checker.js';
import { monotonicWrites } from '../../../checkers/more/monotonic-writes/checker.js';
import { writesFollowReads } from '../../../checkers/more/writes-follow-reads/checker.js';
import { readYourWrites } from '../../../checkers/read-your-writes/checker.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import type { EventLine } from '../../../src/history/event.js';
import type { SystemSpec } from '../../../src/history/header.js';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import {
  brokenGuarantees,
  playBalances,
  playVersions,
  playWriteSets,
  type SessionChoice,
  type SessionModelRun,
} from '../../support/checkers/session-model.js';

const choice: fc.Arbitrary<SessionChoice> = fc.record({
  client: fc.nat(2),
  action: fc.nat(9),
  at: fc.nat(2),
  pick: fc.nat(9),
  lag: fc.nat(29),
});

const CLIENTS = ['c1', 'c2', 'c3'];

function checkRun(run: SessionModelRun, observation: SystemSpec['observation']) {
  const spec = { ...minimalHeader().spec, observation, writeSets: { apply: 'apply' } };
  const accounts: Record<string, number> = observation === 'chain' ? { a: 9, b: 9, d: 9 } : { bank: 100 };
  const history = historyFromEvents({ spec, accounts, nodes: ['n1', 'n2', 'n3'], clients: CLIENTS }, run.lines);
  const found = (checker: Checker) => checker.check(history, {});
  const rules = (checker: Checker) => new Set(found(checker).violations.map(({ rule }) => rule));
  const mw = rules(monotonicWrites);
  const wfr = rules(writesFollowReads);
  return {
    broken: {
      ryw: rules(readYourWrites).size > 0,
      mr: rules(monotonicReads).size > 0,
      mwOrder: mw.has('order'),
      mw: mw.size > 0,
      wfrOrder: wfr.has('order'),
      wfr: wfr.size > 0,
    },
    isUnclear: (found(readYourWrites).unjudged ?? []).length > 0,
  };
}

function expected(run: SessionModelRun) {
  const { ryw, mr, mwOrder, mwElsewhere, wfrOrder, wfrElsewhere } = brokenGuarantees(run.operations, run.writes);
  return { ryw, mr, mwOrder, mw: mwOrder || mwElsewhere, wfrOrder, wfr: wfrOrder || wfrElsewhere };
}

function onlyElsewhere(run: SessionModelRun) {
  const { mwOrder, mw, wfrOrder, wfr } = expected(run);
  return { mwOnlyElsewhere: mw && !mwOrder, wfrOnlyElsewhere: wfr && !wfrOrder };
}

const RUNS = 700;

/**
 * Counts how often each guarantee is violated. The comparison is worthless if that happens almost never or almost
 * always.
 */
function tally() {
  const times: Record<string, number> = {};
  return {
    note(broken: Record<string, boolean>) {
      for (const [name, is] of Object.entries(broken)) times[name] = (times[name] ?? 0) + Number(is);
    },
    rare: (): string[] =>
      Object.entries(times).flatMap(([name, n]) => (n < RUNS * 0.01 || n > RUNS * 0.9 ? [`${name}: ${n}`] : [])),
  };
}

test('with write sets, the checkers agree with the definitions of the four guarantees', async () => {
  const { note, rare } = tally();
  await fc.assert(
    fc.property(fc.array(choice, { minLength: 2, maxLength: 9 }), (choices) => {
      const run = playWriteSets(choices);
      note({ ...expected(run), ...onlyElsewhere(run) });
      expect(checkRun(run, 'set').broken).toEqual(expected(run));
    }),
    { seed: 1, numRuns: RUNS },
  );
  expect(rare()).toEqual([]);
});

test('with versions, the checkers agree with the definitions of the four guarantees', async () => {
  const { note, rare } = tally();
  await fc.assert(
    fc.property(fc.array(choice, { minLength: 2, maxLength: 9 }), (choices) => {
      const run = playVersions(choices);
      note({ ...expected(run), ...onlyElsewhere(run) });
      expect(checkRun(run, 'chain').broken).toEqual(expected(run));
    }),
    { seed: 1, numRuns: RUNS },
  );
  expect(rare()).toEqual([]);
});

test('with balances only, the checkers fail if no subset of writes keeps a guarantee, and are unsure if one may', async () => {
  const { note, rare } = tally();
  const oneWriter = fc
    .array(choice, { maxLength: 9 })
    .map((all) => all.map((one, n) => ({ ...one, client: one.action < 5 && n % 8 !== 7 ? 0 : one.client })));
  await fc.assert(
    fc.property(oneWriter, (choices) => {
      const run = playBalances(choices);
      const { ryw, ...others } = expected(run);
      note({ ryw: run.lacksOwnWrites, ...others, ...onlyElsewhere(run), unclear: run.unclearReads });
      expect(ryw && !run.lacksOwnWrites).toBe(false);
      expect(checkRun(run, 'balance-only')).toEqual({
        broken: { ryw: run.lacksOwnWrites, ...others },
        isUnclear: run.unclearReads,
      });
    }),
    { seed: 1, numRuns: RUNS },
  );
  expect(rare()).toEqual([]);
});

test('a write that names no account makes the verdict unknown instead of fail', () => {
  const operation = (args: object, result: object): EventLine[] => [
    { v: 'client', k: 'invoke', node: 'c1', body: JSON.stringify({ at: 'n1', ...args }) },
    { v: 'client', k: 'ok', node: 'c1', body: JSON.stringify(result) },
  ];
  const verdictWith = (named: object) => {
    const spec = { ...minimalHeader().spec, observation: 'balance-only' as const };
    const history = historyFromEvents({ spec, accounts: { a: 100, b: 100 }, nodes: ['n1'], clients: ['c1'] }, [
      ...operation({ do: 'pay-in', change: 5, tx: 't1', ...named }, { result: 'applied' }),
      ...operation({ do: 'balance', account: 'a' }, { result: 'read', balance: 100 }),
    ]);
    return runChecker(readYourWrites, history);
  };
  expect(verdictWith({ account: 'a' })).toMatchObject({ verdict: 'fail' });
  expect(verdictWith({})).toMatchObject({ verdict: 'unknown', reason: 'ambiguous' });
});
