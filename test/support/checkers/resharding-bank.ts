import type { Header } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';

/** A bank of three groups of two nodes, whose accounts move. The second node of each group reports late. */
const NODES = [
  ['n1', 'n2'],
  ['n3', 'n4'],
  ['n5', 'n6'],
];
export const RESHARDING_ACCOUNTS = ['a', 'b', 'c', 'd'];
const START = 20;

export type ReshardingAction =
  | { does: 'pay'; from: string; to: string; amount: number; getsReply: boolean }
  | { does: 'read'; account: string }
  | { does: 'move'; account: string; group: number }
  | { does: 'catch up'; group: number };

/** What goes wrong with the last payment that is carried out; or, with the last move, that the old group keeps its copy. */
export type ReshardingBug = 'lost' | 'doubled' | 'misrouted' | 'kept';

export interface ReshardingOptions {
  /** Whether nodes report what they post, or moves alone. */
  posts: boolean;
  /** Whether who takes an account over reports how it came to be as it is. */
  replaysPosts: boolean;
  /** Whether results and dumps tell versions. */
  versions: boolean;
  bug?: ReshardingBug;
}

interface Account {
  group: number;
  balance: number;
  posts: { tx: string; account: string; change: number; version: number; balance: number }[];
}

function createBank(options: ReshardingOptions) {
  const accounts = new Map(
    RESHARDING_ACCOUNTS.map((name, position): [string, Account] => [
      name,
      { group: position % 3, balance: START, posts: [] },
    ]),
  );
  const events: HandWrittenEvent[] = [];
  const late = NODES.map((): HandWrittenEvent[] => []);
  const accountOf = (name: string) => accounts.get(name)!;

  function report(group: number, k: string, fields: object): void {
    const [early, later] = NODES[group].map(
      (node): HandWrittenEvent => ({ v: 'node', k, node, body: JSON.stringify(fields) }),
    );
    events.push(early);
    late[group].push(later);
  }

  function stateOf(account: string) {
    const { balance, posts } = accountOf(account);
    return { account, balance, ...(options.versions && { version: posts.length }) };
  }

  return {
    events,
    accountOf,
    report,
    stateOf,
    recordClient: (node: string, k: string, fields: object) =>
      events.push({ v: 'client', k, node, body: JSON.stringify(fields) }),
    catchUp: (group: number) => events.push(...late[group].splice(0)),
    post(tx: string, account: string, change: number): void {
      const held = accountOf(account);
      held.balance += change;
      held.posts.push({ tx, account, change, version: held.posts.length + 1, balance: held.balance });
      if (options.posts) report(held.group, 'post', held.posts.at(-1)!);
    },
  };
}

type Bank = ReturnType<typeof createBank>;

function transfer(
  bank: Bank,
  tx: string,
  action: ReshardingAction & { does: 'pay' },
  bug: ReshardingBug | undefined,
): void {
  const { from, to, amount, getsReply } = action;
  bank.recordClient('c1', 'invoke', { do: 'transfer', at: NODES[bank.accountOf(from).group][0], from, to, amount, tx });
  if (bank.accountOf(from).balance < amount)
    return void bank.recordClient('c1', 'ok', { result: 'refused', tx, ...bank.stateOf(from) });
  bank.post(tx, from, -amount);
  const other = RESHARDING_ACCOUNTS.find((name) => name !== from && name !== to)!;
  const payees = { lost: [], doubled: [to, to], misrouted: [other], kept: [to] }[bug ?? 'kept'];
  for (const payee of payees) bank.post(tx, payee, amount);
  // Who makes a mistake does not give it away in its answer.
  const legs = bug === undefined ? [from, to].map(bank.stateOf) : [bank.stateOf(from)];
  if (getsReply || bug !== undefined) bank.recordClient('c1', 'ok', { result: 'applied', tx, legs });
  else bank.recordClient('c1', 'info', {});
}

/** The history of these deeds. With a mistake, a payment of 1 from a to b, or a move of a, is added in which it is made. */
export function reshardingHistory(actions: readonly ReshardingAction[], options: ReshardingOptions): History {
  const { bug, posts, replaysPosts, versions } = options;
  const bank = createBank(options);
  const move = (tx: string, account: string, group: number) => {
    const held = bank.accountOf(account);
    if (held.group === group) return;
    for (const reporter of [held.group, group]) bank.report(reporter, 'move', { tx, account, to: `g${group + 1}` });
    for (const post of posts && replaysPosts ? held.posts : []) bank.report(group, 'post', post);
    held.group = group;
  };
  for (const [k, action] of actions.entries()) {
    if (action.does === 'pay') transfer(bank, `t${k}`, action, undefined);
    else if (action.does === 'move') move(`m${k}`, action.account, action.group);
    else if (action.does === 'catch up') bank.catchUp(action.group);
    else {
      bank.recordClient('c2', 'invoke', {
        do: 'balance',
        at: NODES[bank.accountOf(action.account).group][0],
        account: action.account,
      });
      bank.recordClient('c2', 'ok', { result: 'read', ...bank.stateOf(action.account) });
    }
  }
  const staleGroup = bug === 'kept' ? bank.accountOf('a').group : -1;
  if (bug === 'kept') move('last', 'a', (staleGroup + 1) % 3);
  else if (bug !== undefined)
    transfer(bank, 'last', { does: 'pay', from: 'a', to: 'b', amount: 1, getsReply: true }, bug);
  for (const group of NODES.keys()) bank.catchUp(group);
  bank.events.push({ v: 'run', k: 'settled' });
  for (const [group, nodes] of NODES.entries()) {
    const held = RESHARDING_ACCOUNTS.filter(
      (name) => bank.accountOf(name).group === group || (name === 'a' && group === staleGroup),
    );
    for (const at of nodes) {
      bank.recordClient('harness', 'invoke', { do: 'dump', at });
      bank.recordClient('harness', 'ok', { accounts: held.map(bank.stateOf), more: false });
    }
  }
  return historyFromEvents(headerOf(versions), [...bank.events, { v: 'run', k: 'done' }]);
}

function headerOf(versions: boolean): Partial<Header> {
  const groups = NODES.map((nodes, group) => [
    `g${group + 1}`,
    { nodes, accounts: RESHARDING_ACCOUNTS.filter((_, position) => position % 3 === group) },
  ]);
  const observation = versions ? 'chain' : 'balance-only';
  return {
    format: 2,
    spec: { ...minimalHeader().spec, observation, postings: { post: 'post', move: 'move' } },
    groups: Object.fromEntries(groups),
    accounts: Object.fromEntries(RESHARDING_ACCOUNTS.map((name) => [name, START])),
    nodes: NODES.flat(),
    clients: ['c1', 'c2'],
  };
}
