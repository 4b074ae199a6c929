import { SYSTEMS } from '../../src/banks/registry.js';
import { editableEventsOf } from '../../src/features/selftest/editable-event.js';
import type { HistoryEditor } from '../../src/features/selftest/history-editor.js';
import type { History } from '../../src/history/history.js';
import { numberViolations } from '../../src/report/violations.js';
import {
  checkDamaged,
  editHistory,
  listDamage,
  simulateHistory,
} from '../../test/support/checkers/damaged-histories.js';
import { adaptCustomChecker, type CustomChecker } from './custom-checker.js';
import { violatedRules } from './expected-verdict.js';
import { concludeRun } from './obligations/conclude.js';
import { runChecker } from './run-checker.js';

const TWO_CLUSTERS = simulateHistory(`
scenario: transfers that commit and abort
system: shard-bank
nodes: {count: 4}
config: {items: 4, clusters: 2}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 3, amount: 3}}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 3, amount: 9}}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 3, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}`);

const rowsOf = (history: History, name: string) =>
  editableEventsOf(history).filter(({ v, k, type }) => (v === 'node' ? k : type) === name);

const misspell = (name: string, field: string) => (editor: HistoryEditor) => {
  for (const { id, body } of rowsOf(TWO_CLUSTERS, name)) editor.setBody(id, { [field]: undefined, typo: body[field] });
};

function reportOn(history: History, blackBox = false) {
  const { checks } = checkDamaged(history);
  const { promises } = SYSTEMS[history.header.system].spec;
  const unknown = checks.filter(({ reason }) => reason === 'bad-evidence').map(({ checker }) => checker);
  const verdict = concludeRun(checks, history.header.checks, history, { promises, blackBox });
  return { ...verdict, checks, unknown, violated: violatedRules(checks) };
}

test.each([
  ['post', 'account', 'lock-safety'],
  ['execute', 'tx', 'consensus'],
  ['ACCEPTED', 'accepted', 'consensus'],
])('a misspelled field %s.%s violates only protocol/malformed, and %s is not checked', (name, field, checker) => {
  const report = reportOn(editHistory(TWO_CLUSTERS, misspell(name, field)));
  expect(report.violated).toEqual(['protocol/malformed']);
  expect(report.unknown).toContain(checker);
  expect(report.notExercised).not.toContain(checker);
});

test('a checker that does not read the malformed events keeps its verdict', () => {
  const { checks } = reportOn(editHistory(TWO_CLUSTERS, misspell('execute', 'tx')));
  expect(checks.find(({ checker }) => checker === 'lock-safety')!.verdict).toBe('pass');
});

test('messages with the names of another protocol violate only protocol/unknown-type', () => {
  const names = { PREPARE: 'RequestVote', ACK: 'Vote', ACCEPT: 'AppendEntries', ACCEPTED: 'Appended' };
  const report = reportOn(
    editHistory(TWO_CLUSTERS, (editor) => {
      for (const [old, type] of Object.entries(names))
        for (const { id } of rowsOf(TWO_CLUSTERS, old)) editor.setBody(id, { type });
    }),
  );
  expect(report.violated).toEqual(['protocol/unknown-type']);
  expect(report.unknown).toContain('consensus');
});

describe.each(['post', 'hold', 'release'])('if every node omits its first "%s" event', (kind) => {
  const omitFirst = (editor: HistoryEditor) => {
    const firsts = new Map(
      rowsOf(TWO_CLUSTERS, kind)
        .reverse()
        .map(({ node, id }) => [node, id]),
    );
    for (const id of firsts.values()) editor.drop(id);
  };

  test('no rule is violated', () => {
    expect(reportOn(editHistory(TWO_CLUSTERS, omitFirst)).violated).toEqual([]);
  });

  if (kind !== 'release')
    test('the run is undecided because an event is missing, and passes as a black box', () => {
      const history = editHistory(TWO_CLUSTERS, omitFirst);
      const because = expect.stringMatching(`an event is missing: .* the "${kind}" event`);
      expect(reportOn(history)).toMatchObject({ verdict: 'unknown', because });
      expect(reportOn(history, true).verdict).toBe('pass');
    });
});

test.each([
  ['a malformed event', misspell('post', 'account'), 'protocol/malformed'],
  ['a malformed message', misspell('ACCEPT', 'entries'), 'protocol/malformed'],
  [
    'a missing event',
    (editor: HistoryEditor) => editor.drop(rowsOf(TWO_CLUSTERS, 'post')[0].id),
    'money-conservation/',
  ],
])('money that is missing from the final balances is still a violation next to %s', (_, damage, headline) => {
  const report = reportOn(
    editHistory(TWO_CLUSTERS, (editor) => {
      damage(editor);
      for (const { id, body } of editableEventsOf(TWO_CLUSTERS))
        if (Array.isArray(body.accounts))
          editor.setBody(id, {
            accounts: body.accounts.map((one) => (one.account === '3' ? { ...one, balance: 10 } : one)),
          });
    }),
  );
  expect(report.violated).toContain('money-conservation/balance');
  expect(report.because.startsWith(headline)).toBe(true);
  const [{ checker, violation }] = numberViolations(report.checks);
  expect(`${checker}/${violation.rule}`.startsWith(headline)).toBe(true);
});

test('a leader that omits one "lead" event leaves consensus unknown', () => {
  const { checks, violated } = reportOn(
    editHistory(TWO_CLUSTERS, (editor) => editor.drop(rowsOf(TWO_CLUSTERS, 'lead')[0].id)),
  );
  expect(violated).toEqual([]);
  expect(checks[0]).toMatchObject({
    reason: 'bad-evidence',
    why: expect.stringMatching(/^an event is missing: .* "lead"/),
  });
});

test('a node that omits one "channel" event of a snapshot that nobody collects leaves the run undecided', () => {
  const history = simulateHistory(`
scenario: two snapshots
system: snapshot-bank
nodes: {count: 2}
steps:
  - {client: c1, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c1, at: n1, do: {snapshot: {snapshot: s2}}}`);
  const report = reportOn(editHistory(history, (editor) => editor.drop(rowsOf(history, 'channel')[0].id)));
  expect(report).toMatchObject({ verdict: 'unknown', violated: [] });
  expect(report.because).toMatch(/an event is missing: .* the "channel" event/);
});

test('a missing event leaves the run undecided even if every guarantee was checked without it', () => {
  const history = simulateHistory(`
scenario: two transfers
system: snapshot-bank
nodes: {count: 2}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 3}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 1}}}`);
  const edited = editHistory(history, (editor) => editor.drop(rowsOf(history, 'credit')[0].id));
  const { checks } = checkDamaged(edited);
  const { verdict, because } = concludeRun(
    checks,
    checks.map(({ checker }) => ({ ...history.header.checks.find(({ name }) => name === checker)!, named: false })),
    edited,
  );
  expect(verdict).toBe('unknown');
  expect(because).toMatch(/an event is missing/);
});

describe('if every dump lacks account 2', () => {
  const shorten = (fields: object) => (editor: HistoryEditor) => {
    for (const { id, type, body } of editableEventsOf(TWO_CLUSTERS))
      if (Array.isArray(body.accounts))
        editor.setBody(id, {
          accounts: body.accounts.filter(({ account }) => account !== '2'),
          ...(type === 'dump_ok' && fields),
        });
  };

  test('a malformed dump violates only protocol/malformed', () => {
    const { violated, unknown } = reportOn(editHistory(TWO_CLUSTERS, shorten({ more: undefined, has_more: true })));
    expect(violated).toEqual(['protocol/malformed']);
    expect(unknown).toContain('money-conservation');
  });

  test('a dump that claims to be complete has lost the account', () => {
    expect(reportOn(editHistory(TWO_CLUSTERS, shorten({}))).violated).toContain('money-conservation/grand-total');
  });
});

type Body = Record<string, unknown>;
/** The client itself assembles the legs of a cross-cluster transfer, so only the last transfer has a reply with legs. */
const isLocalResult = ({ legs }: Body) => Array.isArray(legs) && legs[1].account === '2';
/** Edits every event or message of one name, and the results that clients copied from those messages. */
const rewrite = (name: string, edit: (body: Body) => Body) => (editor: HistoryEditor) => {
  for (const { id, v, k, type, body } of editableEventsOf(TWO_CLUSTERS))
    if (name === 'legs' ? isLocalResult(body) : (v === 'node' ? k : type) === name) editor.setBody(id, edit(body));
};
const leg = ({ legs }: Body, i: number) => (legs as Body[])[i];

test.each<[string, string, (body: Body) => Body, string, RegExp]>([
  ['slots from 0', 'execute', ({ number }) => ({ number: Number(number) - 1 }), 'consensus', /number must be >= 1/],
  ['versions from 0', 'post', ({ version }) => ({ version: Number(version) - 1 }), 'exactly-once', /must be >= 1/],
  ['a repeated leg', 'legs', (body) => ({ legs: [leg(body, 0), leg(body, 0)] }), 'serializability', /1 and 1, but/],
  [
    'a leg of another account',
    'legs',
    (body) => ({ legs: [leg(body, 0), { ...leg(body, 1), account: '4' }] }),
    'serializability',
    /1 and 4, but/,
  ],
  ['an unknown account', 'post', () => ({ account: 'x' }), 'lock-safety', /account "x" does not exist/],
  ['a hold of another amount', 'hold', () => ({ change: 999 }), 'lock-safety', /a change of 999/],
  ['a hold of the wrong sign', 'hold', ({ change }) => ({ change: -Number(change) }), 'lock-safety', /changes it by/],
])('%s: only protocol/malformed is violated', (_, name, edit, checker, text) => {
  const { violated, because, unknown } = reportOn(editHistory(TWO_CLUSTERS, rewrite(name, edit)));
  expect(violated).toEqual(['protocol/malformed']);
  expect(because).toMatch(text);
  expect(unknown).toContain(checker);
});

test('a dump with unknown account names violates only protocol/malformed', () => {
  const edited = editHistory(TWO_CLUSTERS, (editor) => {
    for (const { id, body } of editableEventsOf(TWO_CLUSTERS))
      if (Array.isArray(body.accounts))
        editor.setBody(id, { accounts: body.accounts.map((one) => ({ ...one, account: `#${one.account}` })) });
  });
  expect(reportOn(edited).violated).toEqual(['protocol/malformed']);
});

test('a negative balance remains evidence, and leads the report', () => {
  const edit = rewrite('legs', (body) => ({ legs: [{ ...leg(body, 0), balance: -1 }, leg(body, 1)] }));
  const { violated, because, unknown } = reportOn(editHistory(TWO_CLUSTERS, edit));
  expect(because).toMatch(
    /^money-conservation\/balance: .* returned balance -1 .* failed: money-conservation, protocol/,
  );
  expect(violated.some((rule) => rule.startsWith('money-conservation/'))).toBe(true);
  expect(unknown).toEqual([]);
});

test.each([
  ['the first slot', ({ number }: Body) => number === 1],
  ['every decision', ({ phase }: Body) => phase === 'decision'],
])('if no node reports that it executed %s, the run is undecided', (_, isOmitted) => {
  const edited = editHistory(TWO_CLUSTERS, (editor) => {
    for (const { id, body } of rowsOf(TWO_CLUSTERS, 'execute')) if (isOmitted(body)) editor.drop(id);
  });
  const because = expect.stringMatching(/an event is missing: .* the "execute" event/);
  expect(reportOn(edited)).toMatchObject({ verdict: 'unknown', because });
});

test('a lock that a dump lists after the node applied the transfer is not blamed on the execution', () => {
  const { checks } = reportOn(
    editHistory(TWO_CLUSTERS, (editor) => {
      for (const { id, body } of editableEventsOf(TWO_CLUSTERS))
        if (Array.isArray(body.accounts) && body.accounts[0].account === '1')
          editor.setBody(id, { held: [{ tx: 'c1-1', account: '1', change: -3 }] });
    }),
  );
  const { violations } = checks.find(({ checker }) => checker === 'lock-safety')!;
  expect(violations[0].summary).toMatch(/for c1-1 after the system settled\.$/);
});

describe('a custom checker that requires a post event for account 1', () => {
  const custom: CustomChecker = {
    name: 'posts',
    says: 'account 1 is changed',
    rules: { none: { says: 'account 1 has a post event', kind: 'safety' } },
    needs: { events: 'an event' },
    check(history) {
      const isPost = (kind: number, row: number) =>
        history.kinds[kind].k === 'post' && history.body(row).account === '1';
      const violations = history.kind.some(isPost) ? [] : [{ rule: 'none', summary: 'no post.', events: [0] }];
      return { violations, counts: { events: history.length } };
    },
  };
  const rename = (editor: HistoryEditor) => {
    for (const { id } of rowsOf(TWO_CLUSTERS, 'post')) editor.set(id, { k: 'posted' });
  };

  test.each([
    ['misspelled', misspell('post', 'account')],
    ['renamed', rename],
  ])('is not checked if those events are %s', (_, damage) => {
    const verdict = runChecker(adaptCustomChecker(custom, 'posts'), editHistory(TWO_CLUSTERS, damage));
    expect(verdict).toMatchObject({ verdict: 'unknown', reason: 'bad-evidence' });
  });
});

/** For each system: a small scenario, and for each kind of event or message a checker that certainly rests on it. */
const SYSTEM_CASES: Record<string, [scenario: string, dependents: Record<string, string>]> = {
  'mutex-ledger': [
    'nodes: {count: 2}\nworkload: {clients: 2, operations: 3, mix: {transfer: 1}}',
    {
      request: 'mutual-exclusion',
      enter: 'mutual-exclusion',
      leave: 'mutual-exclusion',
      block: 'hash-chain',
      REQUEST: 'mutual-exclusion',
      transfer_ok: 'exactly-once',
      dump_ok: 'replica-agreement',
    },
  ],
  'snapshot-bank': [
    `nodes: {count: 2}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 3}}}
  - {client: c1, at: n1, do: {snapshot: {snapshot: s}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 1}}}
  - {until: settled}
  - {client: c1, at: n1, do: {collect: {snapshot: s}}}
  - {client: c1, at: n2, do: {collect: {snapshot: s}}}`,
    {
      join: 'snapshot-consistency',
      debit: 'money-conservation',
      credit: 'money-conservation',
      record: 'snapshot-consistency',
      channel: 'snapshot-consistency',
      Transfer: 'money-conservation',
      SnapshotToken: 'snapshot-consistency',
    },
  ],
  'branch-bank': [
    'nodes: {count: 2}\nworkload: {clients: 2, operations: 4, mix: {deposit: 1, withdraw: 1}, amount: [1, 2]}',
    { apply: 'exactly-once', propagate_deposit: 'causal-delivery', deposit_ok: 'read-your-writes' },
  ],
  'paxos-bank': [
    'nodes: {count: 3}\nconfig: {items: 4}\nworkload: {clients: 1, operations: 2, mix: {transfer: 1}, amount: [1, 2]}',
    {
      lead: 'consensus',
      accepted: 'consensus',
      execute: 'consensus',
      post: 'exactly-once',
      ACCEPT: 'consensus',
      ACCEPTED: 'consensus',
    },
  ],
};

test.each(Object.entries(SYSTEM_CASES))(
  'no damage to a history of %s causes an accusation or a pass',
  (system, [text, dependents]) => {
    const history = simulateHistory(`scenario: a correct run\nsystem: ${system}\n${text}`);
    const problems = listDamage(history, ([first]) => [first])
      .filter(({ name, subject }) => subject in dependents && name.endsWith('(all)') !== name.startsWith('omit'))
      .flatMap(({ name, subject, apply }) => {
        const { checks, accusations } = checkDamaged(editHistory(history, apply));
        const passed = checks.filter(({ checker, verdict }) => checker === dependents[subject] && verdict === 'pass');
        // A leader's own vote is not needed if the votes of its followers make a majority.
        if (name.startsWith('omit accepted')) passed.length = 0;
        return [...accusations, ...passed.map(({ checker }) => `${checker} passes`)].map((what) => `${name}: ${what}`);
      });
    expect(problems).toEqual([]);
  },
);
