import { parseScenario } from '../scenario/parse.js';
import { SCENARIO_CONTEXT } from './open-scenario.js';
import { checkInSimulation } from './simulate-in-memory.js';

function parse(entry: string, nodes = '{count: 2}') {
  const text = `
system: branch-bank
nodes: ${nodes}
steps:
  - {at: n1, deposit: {amount: 5, tx: a}}
  - {at: n1, deposit: {amount: 6, tx: b}}
emits: [${entry}]`;
  return parseScenario(text, 'x.yaml', SCENARIO_CONTEXT);
}

const listUnmet = (entry: string, nodes?: string) =>
  checkInSimulation(parse(entry, nodes)).unmet.map(({ summary }) => summary);

test.each([
  ['{message: propagate_deposit, from: n1, to: n2, having: {tx: b}, expect: {amount: 6, seen.n1: 1}, count: 1}', []],
  ['{event: apply, node: n2, count: 2}, {event: hold, count: 0}', []],
  [
    '{message: propagate_deposit, expect: {amount: 5}}',
    ["n1's propagate_deposit message has amount 6; expected amount: 5"],
  ],
  [
    '{event: apply, node: n2, having: {tx: a}, expect: {request: 1}}',
    ['n2\'s "apply" event (tx: a) has no request; expected request: 1'],
  ],
  [
    '{message: propagate_deposit, from: n2, to: n1}',
    ['n2 sent 0 propagate_deposit messages to n1; expected at least 1'],
  ],
  ['{event: apply, count: 3}', ['the nodes reported 4 "apply" events; expected 3']],
])('emits: %s', (entry, unmet) => expect(listUnmet(entry)).toEqual(unmet));

test('a clock must have the expected value only if it is present', () => {
  const entry = '{event: receive, node: n2, expect: {clock: 99}}';
  expect(listUnmet(entry)).toHaveLength(1);
  expect(listUnmet(entry, '{count: 2, n2: {run: {peer: sparse}}}')).toEqual([]);
});

test.each([
  ['{count: 1}', 'the entry selects nothing'],
  ['{message: propagate}', 'propagate'],
  ['{event: apply, requirement: nonsense}', 'nonsense'],
])('the entry %s is rejected', (entry, message) => expect(() => parse(entry)).toThrow(message));

const SENT = '{message: propagate_deposit}';
const APPLIED = '{event: apply, node: n2}';

test.each([
  [`[${SENT}, ${APPLIED}]`, []],
  [`[${SENT}, ${APPLIED}], per: tx`, []],
  [`[${SENT}, ${APPLIED}, ${SENT}]`, []],
  ['[{event: apply, having: {tx: a}}, {event: apply, having: {tx: b}}], per: node', []],
  [`[${APPLIED}, ${SENT}]`, ['the propagate_deposit message came too early; expected the "apply" event of n2 first']],
  [
    `[${SENT}, ${APPLIED}, ${SENT}], per: tx`,
    ['for tx "a", no propagate_deposit message followed the "apply" event of n2'],
  ],
  [`[${SENT}, ${APPLIED}], per: node`, ['at n1, no "apply" event of n2 followed the propagate_deposit message']],
  [`[${SENT}, ${APPLIED}], per: txx`, ['n1\'s propagate_deposit message has no txx, which "per" names']],
  ['[{event: hold}, {event: hold}], per: node', ['there was no "hold" event, nor anything else of "inOrder"']],
])('inOrder: %s', (entry, unmet) => expect(listUnmet(`{inOrder: ${entry}}`)).toEqual(unmet));

test.each([
  [`{inOrder: [${SENT}]}`, 'at least 2'],
  [`{inOrder: [${SENT}, {}]}`, 'selects nothing'],
  [`{inOrder: [${SENT}, ${SENT}], count: 1}`, 'cannot be combined'],
  ['{event: apply, per: node}', 'applies only to an order'],
])('the entry %s is rejected', (entry, message) => expect(() => parse(entry)).toThrow(message));
