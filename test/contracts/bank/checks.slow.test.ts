import { join } from 'node:path';
import { violationsInReportOrder } from '../../../checkers/base/violation-order.js';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import type { RunResult } from '../../../src/run/result.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { expectGolden } from '../../support/golden.js';
import { createPrimaryBank, gossipBank, withReplies } from '../../support/open-bank/programs.js';
import { bankScenario, ROUGH_BANK_RUN, runBank } from '../../support/open-bank/run-bank.js';
import { TRANSFER_BUGS } from '../../support/open-bank/server.js';

const SHORT = { workload: { operations: 120 } };

const verdictOf = ({ verdict }: RunResult) =>
  verdict.verdict === 'pass' ? 'pass' : `${verdict.verdict}: ${verdict.because}`;
const countsOf = ({ checks }: RunResult) =>
  checks.find(({ checker }) => checker === 'linearizability')!.coverage.counts;

describe('the default checks', () => {
  test('a correct bank passes, also with the checks that a user may add', () => {
    const result = runBank(createPrimaryBank(), {
      checks: [
        ...['default', 'recency', 'serializability', 'snapshot-consistency'],
        // The clients never switch nodes, so these are not exercised.
        ...['read-your-writes', 'monotonic-reads'].map((name) => ({ [name]: { optional: true } })),
      ],
    });
    expect(verdictOf(result)).toBe('pass');
    const { counts } = result.checks.find(({ checker }) => checker === 'money-conservation')!.coverage;
    expect(Math.min(counts.transfers!, counts.refusals!)).toBeGreaterThan(0);
    expect(result.log!.types).not.toContain('journal');
  });

  test('every planted bug fails with an explanation', () => {
    const special = {
      'retry-twice': { network: { loss: 0.1 } },
      'no-sync': { workload: { operations: 400 }, faults: [{ at: '380ms', for: '20ms', crash: 'n1' }] },
      'stale-read': SHORT,
      'split-brain': SHORT,
    };
    const bugs = [...TRANSFER_BUGS, 'stale-read', 'split-brain', 'no-sync'] as const;
    const entries = bugs.map((bug) => {
      const { checks, verdict } = runBank(createPrimaryBank({ bug }), special[bug as keyof typeof special] ?? {});
      expect([bug, verdict.verdict]).toEqual([bug, 'fail']);
      const [{ violation }] = violationsInReportOrder(checks);
      const steps = violation.steps.map(({ why }) => `    ${why}\n`).join('');
      return `${bug}: ${violatedRules(checks).join(', ')}\n  ${violation.summary}\n${steps}`;
    });
    expectGolden(join(PACKAGE_ROOT, 'test/contracts/bank/checks.golden.txt'), entries.join('\n'));
  });

  test('a bank with stale reads is serializable, and its reads are snapshots', () => {
    const checks = ['linearizability', 'serializability', 'snapshot-consistency'];
    const result = runBank(createPrimaryBank({ bug: 'stale-read' }), { checks });
    expect(result.checks.slice(0, 3).map(({ verdict }) => verdict)).toEqual(['fail', 'pass', 'pass']);
  });

  test('a torn read is reported as such, before the wrong total that it causes', () => {
    const program = withReplies(createPrimaryBank(), (reply, client) =>
      client === 'c1' && reply.type === 'read_ok'
        ? { ...reply, balances: { ...Object(reply.balances), a1: 20 } }
        : reply,
    );
    const { checks } = runBank(program, { ...SHORT, checks: ['default', 'serializability', 'snapshot-consistency'] });
    expect(violationsInReportOrder(checks)[0].name).toBe('snapshot-consistency/torn-read');
  });

  test('a bank whose reads all fail is unknown', () => {
    expect(verdictOf(runBank(createPrimaryBank({ bug: 'reads-fail' }), SHORT))).toMatch(/^unknown: /);
  });

  test.each([['default'], ['linearizability']])('without a final read, %s is unknown', (check) => {
    const program = withReplies(createPrimaryBank(), (reply, client) =>
      client.startsWith('c') ? reply : { type: 'error', code: 10 },
    );
    const result = runBank(program, { ...SHORT, checks: [check] });
    expect(verdictOf(result)).toMatch(/^unknown: .*no node returned its balances at the end/);
  });

  test('a bank that moves nothing fails even if clients only transfer', () => {
    const result = runBank(createPrimaryBank({ bug: 'do-nothing' }), {
      workload: { operations: 5, mix: { transfer: 1 } },
    });
    expect(violatedRules(result.checks)).toContain('money-conservation/balance');
  });

  test('a repeated transaction counts once', () => {
    const transfer = { client: 'c1', at: 'n1', do: { transfer: { from: 'a1', to: 'a2', amount: 15, tx: 't' } } };
    const steps = [transfer, transfer, { client: 'c1', at: 'n1', do: 'read' }];
    expect(verdictOf(runBank(createPrimaryBank(), { workload: undefined, steps }))).toBe('pass');
  });

  test('a transaction that is applied for each of its requests is named as the cause', () => {
    const transfer = { client: 'c1', at: 'n1', do: { transfer: { from: 'a1', to: 'a2', amount: 2, tx: 't' } } };
    const steps = [transfer, transfer, transfer, { client: 'c1', at: 'n1', do: 'read' }];
    const result = runBank(createPrimaryBank({ bug: 'retry-twice' }), { workload: undefined, steps });
    expect(verdictOf(result)).toContain('transfer t (amount 2, a1 → a2) was requested 3 times and applied each time');
  });

  test('clients follow an error that names the leader', () => {
    const result = runBank(createPrimaryBank({ backups: 'redirect' }), SHORT);
    expect([verdictOf(result), countsOf(result).operations]).toEqual(['pass', 123]);
  });
});

describe('evidence', () => {
  test.each(['positions', 'journal', 'versions'] as const)('%s decide a run with transfers in doubt', (evidence) => {
    const result = runBank(createPrimaryBank({ evidence }), ROUGH_BANK_RUN);
    const counts = countsOf(result);
    expect([verdictOf(result), counts['with evidence']]).toEqual(['pass', counts.operations]);
    expect(counts['in doubt']).toBeGreaterThan(0);
  });

  test('the journal decides a run in which most transfers are in doubt', () => {
    let replies = 0;
    const program = withReplies(createPrimaryBank({ evidence: 'journal' }), (reply) =>
      reply.type === 'transfer_ok' && replies++ % 4 > 0 ? { type: 'error', code: 0 } : reply,
    );
    // The node's last transfers fail too, which would otherwise leave open whether it still serves.
    const checks = ['linearizability', { progress: { everyNode: false } }];
    const result = runBank(program, { workload: { clients: 40, operations: 600 }, checks });
    expect(verdictOf(result)).toBe('pass');
    expect(countsOf(result)['in doubt']).toBeGreaterThan(100);
  });

  test('wrong positions are a violation of their own', () => {
    const program = withReplies(createPrimaryBank(), (reply) => ({ ...reply, position: 1 }));
    expect(violatedRules(runBank(program, SHORT).checks)).toEqual(['linearizability/reported-order']);
  });

  test('positions in only some replies are not used, and hide no bug', () => {
    const program = withReplies(createPrimaryBank({ bug: 'stale-read', evidence: 'positions' }), (reply) =>
      reply.type === 'transfer_ok' ? reply : { ...reply, position: undefined },
    );
    const { checks } = runBank(program);
    expect(violatedRules(checks)).toEqual(['linearizability/no-order']);
    expect(checks[0]!.coverage.warnings).toEqual([expect.stringMatching(/^only \d+ of \d+ results have a position/)]);
  });

  test.each([{ position: 'one' }, { position: -1 }, { versions: [] }])('%j is reported as malformed', (evidence) => {
    const program = withReplies(createPrimaryBank(), (reply) => ({ ...reply, ...evidence }));
    expect(violatedRules(runBank(program, SHORT).checks)).toEqual(['protocol/malformed']);
  });
});

describe('consistency levels', () => {
  const ONE_CLIENT = { workload: { clients: 1, operations: 30, route: 'any' } };
  const ANY_NODE = { workload: { operations: 300, route: 'any', mix: { transfer: 1, read: 2 } } };

  test.each([
    ['sequential', createPrimaryBank({ backups: 'session' })],
    ['sequential', createPrimaryBank({ backups: 'session', evidence: 'versions' })],
    ['serializable', createPrimaryBank({ backups: 'stale' })],
    ['read-your-writes', createPrimaryBank({ backups: 'session' })],
    ['read-your-writes', gossipBank],
    ['eventual', gossipBank],
  ])('%s spares a bank that is not linearizable', (consistency, program) => {
    expect(verdictOf(runBank(program, { consistency }))).toBe('pass');
    expect(runBank(program).verdict.verdict).toBe('fail');
  });

  test.each([
    ['sequential', 'read-your-writes/stale-read', createPrimaryBank({ backups: 'stale' }), SHORT],
    ['sequential', 'monotonic-reads/went-back', createPrimaryBank({ backups: 'stale' }), ANY_NODE],
    ['serializable', 'money-conservation/read-total', createPrimaryBank({ bug: 'torn' }), SHORT],
    ['serializable', 'money-conservation/balance', gossipBank, SHORT],
    ['read-your-writes', 'read-your-writes/stale-read', gossipBank, ONE_CLIENT],
    [
      'read-your-writes',
      'read-your-writes/stale-read',
      createPrimaryBank({ backups: 'stale', evidence: 'positions' }),
      SHORT,
    ],
    [
      'eventual',
      'replica-agreement/final-balances',
      createPrimaryBank({ backups: 'stale', bug: 'frozen-backup' }),
      SHORT,
    ],
    ['eventual', 'money-conservation/balance', createPrimaryBank({ bug: 'lost-ack' }), {}],
    ['eventual', 'money-conservation/refusal', createPrimaryBank({ bug: 'refuse-all' }), SHORT],
  ])('%s reports %s', (consistency, rule, program, fields) => {
    expect(violatedRules(runBank(program, { ...fields, config: { consistency } }).checks)).toContain(rule);
  });

  test('a stale read that balances cannot prove is unknown at read-your-writes', () => {
    const result = runBank(createPrimaryBank({ backups: 'stale' }), { consistency: 'read-your-writes' });
    expect(result.verdict.verdict).not.toBe('pass');
  });

  test('positions that claim a fresh state do not hide a stale read', () => {
    let position = 0;
    const program = withReplies(createPrimaryBank({ backups: 'stale' }), (reply) => ({
      ...reply,
      position: ++position,
    }));
    const { checks } = runBank(program, { ...SHORT, consistency: 'sequential' });
    expect(violatedRules(checks)).toContain('read-your-writes/stale-read');
  });

  test('recency finds a stale read without versions', () => {
    const { checks } = runBank(createPrimaryBank({ backups: 'stale' }), { ...SHORT, checks: ['recency'] });
    expect(violatedRules(checks)).toEqual(['recency/latest']);
  });

  test('a scenario without a title is named after its file', () => {
    expect(bankScenario(gossipBank).name).toBe('bank.yaml');
  });

  test('an alias selects its level, and the level may be set only once', () => {
    expect(bankScenario(gossipBank, { consistency: 'snapshot-isolation' }).config.consistency).toBe('serializable');
    const twice = { consistency: 'eventual', config: { consistency: 'eventual' } };
    expect(() => bankScenario(gossipBank, twice)).toThrow('consistency is also set in config');
  });
});

test("a read that reflects only one of two equal transfers is unknown, because it may be the client's own", () => {
  let firstBalances: unknown;
  const program = withReplies(createPrimaryBank(), (reply, client) => {
    if (reply.type !== 'read_ok' || !client.startsWith('c')) return reply;
    firstBalances ??= structuredClone(reply.balances);
    return { ...reply, balances: firstBalances };
  });
  const steps = ['c2', 'c1'].flatMap((client) => [
    { client, at: 'n1', do: { transfer: { from: 'a1', to: 'a2', amount: 1 } } },
    { client, at: 'n1', do: 'read' },
  ]);
  const result = runBank(program, { workload: undefined, steps, consistency: 'read-your-writes' });
  expect(verdictOf(result)).toMatch(/^unknown: .*seems older than/);
});
