import { HARNESS } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { twoClusterHistory } from '../../support/run/two-cluster-bank.js';

/** Returns the clients' events: invocations, requests, replies and completions. */
function clientTrace(history: History): string[] {
  const lines: string[] = [];
  for (let row = 0; row < history.length; row++) {
    const { v, k } = history.kinds[history.kind[row]!]!;
    const { participant = '', life: incarnation = 0, role = 'node' } = history.processes[history.process[row]!] ?? {};
    if (role === 'node' || participant === HARNESS) continue;
    const who = `${participant}.${incarnation}`;
    const { do: what } = history.body(row);
    if (v === 'client') lines.push(`${who} ${k}${k === 'invoke' ? ` ${what}` : ''}${formatReason(history.why(row))}`);
    else if (v === 'run') lines.push(`${who} ${k}`);
    else if (k === 'send')
      lines.push(`${who} ${history.types[history.type[row]!]} to ${history.participants[history.to[row]!]}`);
    else if (k === 'deliver') lines.push(`${who} gets ${history.types[history.type[history.ref[row]!]!]}`);
  }
  return lines;
}

const formatReason = (why: string): string => (why === '' ? '' : ` (${why})`);

/** Returns the results of the harness's final operations of one kind. */
function finalReplies(history: History, what: string): { at: string; result: Record<string, unknown> }[] {
  const invoke = history.kindOf('client', 'invoke');
  const replies: { at: string; result: Record<string, unknown> }[] = [];
  for (let row = 0; row < history.length; row++) {
    const invokeRow = history.ref[row]!;
    if (invokeRow < 0 || history.kind[invokeRow] !== invoke || history.kinds[history.kind[row]!]!.k !== 'ok') continue;
    const { do: name, at } = history.body(invokeRow);
    if (name === what && history.processes[history.process[row]!]!.participant === HARNESS)
      replies.push({ at: String(at), result: history.body(row) });
  }
  return replies;
}

/** Returns the final balances that the two leaders returned, in account order. */
function balances(history: History): number[] {
  const dumps = finalReplies(history, 'dump').filter(({ at }) => at === 'n1' || at === 'n4');
  return dumps.flatMap(({ result }) => (result.accounts as { balance: number }[]).map(({ balance }) => balance));
}

const total = (history: History): number => balances(history).reduce((sum, balance) => sum + balance, 0);

const pay = (client: string, from: number, to: number) => ({ client, do: { pay: { from, to, amount: 5 } } });

describe('a bank with two clusters', () => {
  test('records the clusters in the header, and starts each operation at a holder of its account', () => {
    const history = twoClusterHistory(undefined, true, 1);
    expect(history.header).toMatchObject({
      format: 2,
      groups: { g1: { nodes: ['n1', 'n2', 'n3'], accounts: ['1..10'] }, g2: { nodes: ['n4', 'n5', 'n6'] } },
    });
    const contacted = new Set<string>();
    for (let row = 0; row < history.length; row++) {
      const { do: what, at, from, account = from } = history.body(row);
      if (what === 'pay' || what === 'balance') contacted.add(`${at} ${Number(account) > 10 ? 'g2' : 'g1'}`);
    }
    expect([...contacted].sort()).toEqual(['n1 g1', 'n2 g1', 'n3 g1', 'n4 g2', 'n5 g2', 'n6 g2']);
    expect(total(history)).toBe(2000);
  });

  test('returns all accounts in pages, in numeric order', () => {
    const dumps = finalReplies(twoClusterHistory(undefined, false, 1), 'dump').filter(({ at }) => at === 'n2');
    expect(dumps.map(({ result }) => (result.accounts as { account: string }[]).map(({ account }) => account))).toEqual(
      [
        ['1', '2', '3', '4'],
        ['5', '6', '7', '8'],
        ['9', '10'],
      ],
    );
  });

  test('continues a timed-out transfer in its old incarnation while the client moves on', () => {
    const history = twoClusterHistory(undefined, true, 1, {
      steps: [pay('c1', 1, 11), pay('c1', 12, 3)],
      limits: { timeout: '40ms' },
      faults: [{ when: { message: 'take_ok', to: 'c1', nth: 1 }, delay: '60ms' }],
    });
    expect(clientTrace(history)).toEqual([
      'c1.1 invoke pay',
      'c1.1 take to n1',
      'c1.1 info (timeout)',
      'c1.2 invoke pay',
      'c1.2 take to n4',
      'c1.2 gets take_ok',
      'c1.2 bring to n1',
      'c1.1 take to n1',
      'c1.1 gets take_ok',
      'c1.1 bring to n4',
      'c1.2 gets bring_ok',
      'c1.2 ok',
      'c1.1 gets take_ok',
      'c1.1 gets bring_ok',
    ]);
    expect(total(history)).toBe(2000);
  });

  test('does not settle while a retry is pending, and then queries only the cluster involved', () => {
    const history = twoClusterHistory(undefined, true, 1, {
      steps: [pay('c1', 1, 2)],
      limits: { timeout: '20ms', quiet: '10ms' },
      faults: [{ when: { message: 'bring', from: 'c1', nth: 1 }, loss: 1 }],
    });
    expect(clientTrace(history).slice(-3)).toEqual(['c1.1 info (timeout)', 'c1.1 bring to n1', 'c1.1 gets bring_ok']);
    expect(total(history)).toBe(2000);
    expect(finalReplies(history, 'outcome')).toEqual(
      ['n1', 'n2', 'n3'].map((at) => ({ at, result: { tx: 'c1-1', outcome: 'applied' } })),
    );
  });

  test('loses the money in transit when a client crashes, and the client continues with its next operation', () => {
    const history = twoClusterHistory(undefined, true, 1, {
      steps: [pay('c1', 1, 11), pay('c1', 12, 3)],
      faults: [{ when: { message: 'take', from: 'c1', nth: 1 }, crash: 'c1', for: '10ms' }],
    });
    expect(clientTrace(history)).toEqual([
      'c1.1 invoke pay',
      'c1.1 take to n1',
      'c1.1 info (crash)',
      'c1.1 crash',
      'c1.2 invoke pay',
      'c1.2 take to n4',
      'c1.2 gets take_ok',
      'c1.2 bring to n1',
      'c1.2 gets bring_ok',
      'c1.2 ok',
    ]);
    expect(total(history)).toBe(1995);
  });

  test('skips the remaining operations of a client that stays down', () => {
    const faults = [{ when: { message: 'take', from: 'c1', nth: 3 }, crash: 'c1' }];
    const lines = clientTrace(twoClusterHistory(undefined, true, 1, { faults }));
    const invokes = ['c1', 'c2', 'c3'].map((client) => lines.filter((line) => line.startsWith(`${client}.1 invoke`)));
    expect(invokes.map(({ length }) => length)).toEqual([expect.any(Number), 20, 20]);
    expect(invokes[0]!.length).toBeLessThan(20);
    expect(lines.filter((line) => line.endsWith('crash'))).toEqual(['c1.1 crash']);
  });

  test('lets a fault name the leader of each cluster', () => {
    const history = twoClusterHistory(undefined, true, 1, {
      faults: [{ at: '1ms', for: '5ms', pause: 'leader of g2' }],
    });
    const row = history.kind.indexOf(history.kindOf('fault', 'begin'));
    expect(history.body(row)).toMatchObject({ name: 'pause', options: { nodes: ['n4'] } });
  });

  test.each([
    ['crash', 'c33', 'unknown node or client "c33"; nodes are n1'],
    ['crash', 'leader', 'roles are leader of g1, leader of g2, busiest; clients are c1, c2, c3'],
    ['pause', 'leadr of g2', 'did you mean leader of g2?'],
  ])('rejects {%s: %s} and shows the valid names', (fault, name, message) => {
    expect(() => twoClusterHistory(undefined, true, 1, { faults: [{ at: '1ms', [fault]: name }] })).toThrow(message);
  });

  test('validates accounts and roles, but not roles that depend on an invalid config', () => {
    const withOverrides = (overrides: object) => () => twoClusterHistory(undefined, true, 1, { ...overrides });
    expect(withOverrides({ steps: [pay('c1', 1, 21)] })).toThrow('there is no account "21"');
    const elsewhere = { ...pay('c1', 11, 1), at: 'n3' };
    expect(withOverrides({ steps: [elsewhere] })).toThrow(/n3 does not hold account 11.*expected n4, n5 or n6/s);
    const faults = [{ at: '1ms', pause: 'leader of g3' }];
    expect(withOverrides({ faults })).toThrow('unknown node "leader of g3"');
    const only = { problems: [expect.objectContaining({ message: 'balance cannot be -1' })] };
    expect(withOverrides({ faults, config: { balance: -1 } })).toThrow(expect.objectContaining(only));
  });

  test.each([
    ['lost', [-4]],
    ['twice', [4]],
    ['elsewhere', [-4, 4]],
  ] as const)('the planted bug "%s" changes the final balances', (bug, changes) => {
    const [right, wrong] = [undefined, bug].map((one) => balances(twoClusterHistory(one, false, 1)));
    expect(wrong!.map((balance, i) => balance - right![i]!).filter((change) => change !== 0)).toEqual(changes);
  });
});
