import { type HandWritten, historyFrom, minimalHeader } from '../src/history/files/from-lines.js';
import type { Header } from '../src/history/header.js';
import type { History } from '../src/history/history.js';

/** A bank of three groups of two nodes, whose accounts move. The second node of each group reports late. */
const NODES = [
  ['n1', 'n2'],
  ['n3', 'n4'],
  ['n5', 'n6'],
];
export const ACCOUNTS = ['a', 'b', 'c', 'd'];
const START = 20;

export type Deed =
  | { does: 'pay'; from: string; to: string; amount: number; isAnswered: boolean }
  | { does: 'read'; account: string }
  | { does: 'move'; account: string; group: number }
  | { does: 'catch up'; group: number };

/** What goes wrong with the last payment that is carried out; or, with the last move, that the old group keeps its copy. */
export type Mistake = 'lost' | 'doubled' | 'misrouted' | 'kept';

export interface Manner {
  /** Whether nodes report what they post, or moves alone. */
  posts: boolean;
  /** Whether who takes an account over reports how it came to be as it is. */
  retells: boolean;
  /** Whether results and dumps tell versions. */
  versions: boolean;
  mistake?: Mistake;
}

interface Account {
  group: number;
  balance: number;
  posts: { tx: string; account: string; change: number; version: number; balance: number }[];
}

function createBank(manner: Manner) {
  const accounts = new Map(
    ACCOUNTS.map((name, place): [string, Account] => [name, { group: place % 3, balance: START, posts: [] }]),
  );
  const events: HandWritten[] = [];
  const late = NODES.map((): HandWritten[] => []);
  const of = (name: string) => accounts.get(name)!;

  function report(group: number, k: string, fields: object): void {
    const [early, later] = NODES[group].map(
      (node): HandWritten => ({ v: 'node', k, node, body: JSON.stringify(fields) }),
    );
    events.push(early);
    late[group].push(later);
  }

  function told(account: string) {
    const { balance, posts } = of(account);
    return { account, balance, ...(manner.versions && { version: posts.length }) };
  }

  return {
    events,
    of,
    report,
    told,
    say: (node: string, k: string, fields: object) =>
      events.push({ v: 'client', k, node, body: JSON.stringify(fields) }),
    catchUp: (group: number) => events.push(...late[group].splice(0)),
    post(tx: string, account: string, change: number): void {
      const held = of(account);
      held.balance += change;
      held.posts.push({ tx, account, change, version: held.posts.length + 1, balance: held.balance });
      if (manner.posts) report(held.group, 'post', held.posts.at(-1)!);
    },
  };
}

type Bank = ReturnType<typeof createBank>;

function pay(bank: Bank, tx: string, deed: Deed & { does: 'pay' }, mistake: Mistake | undefined): void {
  const { from, to, amount, isAnswered } = deed;
  bank.say('c1', 'invoke', { do: 'transfer', at: NODES[bank.of(from).group][0], from, to, amount, tx });
  if (bank.of(from).balance < amount) return void bank.say('c1', 'ok', { result: 'refused', tx, ...bank.told(from) });
  bank.post(tx, from, -amount);
  const other = ACCOUNTS.find((name) => name !== from && name !== to)!;
  const payees = { lost: [], doubled: [to, to], misrouted: [other], kept: [to] }[mistake ?? 'kept'];
  for (const payee of payees) bank.post(tx, payee, amount);
  // Who makes a mistake does not give it away in its answer.
  const legs = mistake === undefined ? [from, to].map(bank.told) : [bank.told(from)];
  if (isAnswered || mistake !== undefined) bank.say('c1', 'ok', { result: 'applied', tx, legs });
  else bank.say('c1', 'info', {});
}

/** The history of these deeds. With a mistake, a payment of 1 from a to b, or a move of a, is added in which it is made. */
export function groupsDoing(deeds: readonly Deed[], manner: Manner): History {
  const { mistake, posts, retells, versions } = manner;
  const bank = createBank(manner);
  const move = (tx: string, account: string, group: number) => {
    const held = bank.of(account);
    if (held.group === group) return;
    for (const teller of [held.group, group]) bank.report(teller, 'move', { tx, account, to: `g${group + 1}` });
    for (const post of posts && retells ? held.posts : []) bank.report(group, 'post', post);
    held.group = group;
  };
  for (const [k, deed] of deeds.entries()) {
    if (deed.does === 'pay') pay(bank, `t${k}`, deed, undefined);
    else if (deed.does === 'move') move(`m${k}`, deed.account, deed.group);
    else if (deed.does === 'catch up') bank.catchUp(deed.group);
    else {
      bank.say('c2', 'invoke', { do: 'balance', at: NODES[bank.of(deed.account).group][0], account: deed.account });
      bank.say('c2', 'ok', { result: 'read', ...bank.told(deed.account) });
    }
  }
  const keeper = mistake === 'kept' ? bank.of('a').group : -1;
  if (mistake === 'kept') move('last', 'a', (keeper + 1) % 3);
  else if (mistake !== undefined)
    pay(bank, 'last', { does: 'pay', from: 'a', to: 'b', amount: 1, isAnswered: true }, mistake);
  for (const group of NODES.keys()) bank.catchUp(group);
  bank.events.push({ v: 'run', k: 'settled' });
  for (const [group, nodes] of NODES.entries()) {
    const held = ACCOUNTS.filter((name) => bank.of(name).group === group || (name === 'a' && group === keeper));
    for (const at of nodes) {
      bank.say('harness', 'invoke', { do: 'dump', at });
      bank.say('harness', 'ok', { accounts: held.map(bank.told), more: false });
    }
  }
  return historyFrom(headerOf(versions), [...bank.events, { v: 'run', k: 'done' }]);
}

function headerOf(versions: boolean): Partial<Header> {
  const groups = NODES.map((nodes, group) => [
    `g${group + 1}`,
    { nodes, accounts: ACCOUNTS.filter((_, place) => place % 3 === group) },
  ]);
  const observation = versions ? 'chain' : 'balance-only';
  return {
    format: 2,
    spec: { ...minimalHeader().spec, observation, postings: { post: 'post', move: 'move' } },
    groups: Object.fromEntries(groups),
    accounts: Object.fromEntries(ACCOUNTS.map((name) => [name, START])),
    nodes: NODES.flat(),
    clients: ['c1', 'c2'],
  };
}
