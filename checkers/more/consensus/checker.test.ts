import * as fc from 'fast-check';
import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { consensus } from './checker.js';

const NODES = ['n1', 'n2', 'n3'];

/** One step in a cluster whose acceptors vote arbitrarily. Ballot `b` is led by node `b`. */
interface Action {
  kind: 'propose' | 'vote' | 'commit' | 'execute';
  node: number;
  ballot: number;
  number: number;
  tx: string;
}

/** Drops votes and commits for slots without a proposal, and gives each ballot one value per slot. */
function makeWellFormed(actions: readonly Action[]): Action[] {
  const values = new Map<string, string>();
  return actions.flatMap((action) => {
    const key = `${action.ballot} ${action.number}`;
    if (action.kind === 'propose' && !values.has(key)) values.set(key, action.tx);
    if (action.kind === 'execute') return [action];
    const tx = values.get(key);
    return tx === undefined ? [] : [{ ...action, tx, node: action.kind === 'vote' ? action.node : action.ballot }];
  });
}

function lineOf({ kind, node, ballot, number, tx }: Action): EventLine {
  const name = NODES[node]!;
  const leader = NODES[ballot]!;
  const common = { ballot: [ballot, leader] };
  const event = (k: string, fields: object): EventLine => ({ v: 'node', k, node: name, body: JSON.stringify(fields) });
  const send = (type: string, to: string, fields: object): EventLine => ({
    v: 'relay',
    k: 'send',
    node: name,
    to,
    type,
    body: JSON.stringify(fields),
  });
  const other = NODES[(node + 1) % 3]!;
  if (kind === 'propose') return send('ACCEPT', other, { ...common, entries: [{ number, value: { tx } }] });
  if (kind === 'commit') return send('COMMIT', other, { ...common, committed: [{ number }] });
  if (kind === 'execute') return event('execute', { number, tx });
  const vote = { ...common, accepted: [{ number, tx }] };
  return node === ballot ? event('accepted', vote) : send('ACCEPTED', leader, vote);
}

/** The definition of "chosen": every node of some majority voted for the slot in that ballot. */
function isChosen(actions: readonly Action[], ballot: number, number: number): boolean {
  const hasVoted = (node: number) =>
    actions.some(
      (action) =>
        action.kind === 'vote' && action.node === node && action.ballot === ballot && action.number === number,
    );
  const sets = Array.from({ length: 8 }, (_, set) => [0, 1, 2].filter((node) => (set & (1 << node)) !== 0));
  return sets.some((set) => set.length > 1 && set.every(hasVoted));
}

function expectedRules(actions: readonly Action[]): string[] {
  const violated = new Set<string>();
  const proposals = actions.filter(({ kind }) => kind === 'propose');
  const chosenBy = (before: readonly Action[], number: number) =>
    proposals.filter((one) => one.number === number && isChosen(before, one.ballot, number));
  for (const number of [1, 2]) {
    const chosen = chosenBy(actions, number);
    const isOverruled = chosen.some((one) =>
      proposals.some((later) => later.number === number && later.ballot > one.ballot && later.tx !== one.tx),
    );
    if (isOverruled) violated.add('agreement');
  }
  for (const [position, { kind, number, tx }] of actions.entries()) {
    const chosen = chosenBy(actions.slice(0, position), number);
    if (kind === 'commit' && chosen.length === 0) violated.add('unchosen');
    if (kind === 'execute' && !chosen.some((one) => one.tx === tx)) violated.add('unchosen');
  }
  return [...violated].sort();
}

test('agrees with the definitions of agreement and chosen values on random runs of a small cluster', async () => {
  const action = fc.record({
    kind: fc.constantFrom<Action['kind'][]>(
      'propose',
      'propose',
      'vote',
      'vote',
      'vote',
      'vote',
      'vote',
      'commit',
      'execute',
    ),
    node: fc.nat(2),
    ballot: fc.nat(1),
    number: fc.constantFrom(1, 1, 1, 2),
    tx: fc.constantFrom('a', 'b'),
  });
  const spec = {
    ...minimalHeader().spec,
    consensus: {
      messages: { promise: 'ACK', propose: ['ACCEPT'], vote: 'ACCEPTED', commit: 'COMMIT' },
      events: { lead: 'lead', vote: 'accepted', execute: 'execute' },
    },
  };
  const seen = new Set<string>();
  await fc.assert(
    fc.property(fc.array(action, { minLength: 8, maxLength: 24, size: 'max' }), (script) => {
      const actions = makeWellFormed(script);
      // Every node first emits a vote event, so that the checker treats a missing vote as a vote not cast.
      const body = '{"ballot":[9,"x"],"accepted":[]}';
      const first = NODES.map((node): EventLine => ({ v: 'node', k: 'accepted', node, body }));
      const history = historyFromEvents({ spec, nodes: NODES }, [...first, ...actions.map(lineOf)]);
      const rules = ['agreement', 'unchosen'];
      const found = consensus.check(history, {}).violations.map(({ rule }) => rule);
      const expected = expectedRules(actions);
      expect([...new Set(found)].filter((rule) => rules.includes(rule)).sort()).toEqual(expected);
      seen.add(expected.join(' '));
    }),
    { seed: 1, numRuns: 500 },
  );
  expect([...seen].sort()).toEqual(['', 'agreement', 'agreement unchosen', 'unchosen']);
});
