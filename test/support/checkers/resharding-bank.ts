import type { Header } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';

/** A model bank of three two-node clusters whose accounts can move. The second node of each cluster reports late. */
const NODES = [
  ['n1', 'n2'],
  ['n3', 'n4'],
  ['n5', 'n6'],
];
export const RESHARDING_ACCOUNTS = ['a', 'b', 'c', 'd'];
const INITIAL_BALANCE = 20;

export type ReshardingAction =
  | { kind: 'transfer'; from: string; to: string; amount: number; getsReply: boolean }
  | { kind: 'read'; account: string }
  | { kind: 'move'; account: string; group: number }
  | { kind: 'catch up'; group: number };

/** A bug in the credit of the last transfer or, for `stale copy`, a move after which the old cluster keeps the account. */
export type ReshardingBug = 'lost' | 'doubled' | 'misrouted' | 'stale copy';

export interface ReshardingOptions {
  /** Whether nodes report balance changes. They always report moves. */
  posts: boolean;
  /** Whether the cluster that receives an account reports the account's earlier changes again. */
  replaysPosts: boolean;
  /** Whether results and dumps include versions. */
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
      { group: position % 3, balance: INITIAL_BALANCE, posts: [] },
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
  action: ReshardingAction & { kind: 'transfer' },
  bug: ReshardingBug | undefined,
): void {
  const { from, to, amount, getsReply } = action;
  bank.recordClient('c1', 'invoke', { do: 'transfer', at: NODES[bank.accountOf(from).group][0], from, to, amount, tx });
  if (bank.accountOf(from).balance < amount)
    return void bank.recordClient('c1', 'ok', { result: 'refused', tx, ...bank.stateOf(from) });
  bank.post(tx, from, -amount);
  const other = RESHARDING_ACCOUNTS.find((name) => name !== from && name !== to)!;
  const payees = { lost: [], doubled: [to, to], misrouted: [other], 'stale copy': [to] }[bug ?? 'stale copy'];
  for (const payee of payees) bank.post(tx, payee, amount);
  // A buggy transfer omits the credit from its reply, so the reply does not reveal the bug.
  const legs = bug === undefined ? [from, to].map(bank.stateOf) : [bank.stateOf(from)];
  if (getsReply || bug !== undefined) bank.recordClient('c1', 'ok', { result: 'applied', tx, legs });
  else bank.recordClient('c1', 'info', {});
}

/**
 * Builds the history of the actions. With a bug, appends a transfer of 1 from a to b, or a move of a, that has the bug.
 */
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
    if (action.kind === 'transfer') transfer(bank, `t${k}`, action, undefined);
    else if (action.kind === 'move') move(`m${k}`, action.account, action.group);
    else if (action.kind === 'catch up') bank.catchUp(action.group);
    else {
      bank.recordClient('c2', 'invoke', {
        do: 'balance',
        at: NODES[bank.accountOf(action.account).group][0],
        account: action.account,
      });
      bank.recordClient('c2', 'ok', { result: 'read', ...bank.stateOf(action.account) });
    }
  }
  const staleGroup = bug === 'stale copy' ? bank.accountOf('a').group : -1;
  if (bug === 'stale copy') move('last', 'a', (staleGroup + 1) % 3);
  else if (bug !== undefined)
    transfer(bank, 'last', { kind: 'transfer', from: 'a', to: 'b', amount: 1, getsReply: true }, bug);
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
    accounts: Object.fromEntries(RESHARDING_ACCOUNTS.map((name) => [name, INITIAL_BALANCE])),
    nodes: NODES.flat(),
    clients: ['c1', 'c2'],
  };
}
