import { createTestPlacement } from '../../../test/support/run/placement.js';
import type { Body } from '../../hosts/node-api/message.js';
import { requestWithRetries } from './request-routing.js';

const OK = { type: 'balance_ok' };
const redirect = (owners: unknown): Body => ({ type: 'error', code: 11, owners });

/** Requests account 1, starting at n1. `respond` returns a node's reply, or undefined if it is silent. */
function request(
  respond: (node: string, nth: number) => Body | undefined,
  follow: { follow?: string } = { follow: '1' },
) {
  const maps = createTestPlacement(
    { nodes: ['n1', 'n2'], accounts: ['1..2'] },
    { nodes: ['n3', 'n4'], accounts: ['3'] },
    { nodes: ['n5', 'n6'], accounts: ['4'] },
  );
  const context = { at: 'n1', tx: 'c1-1', memory: {}, placement: maps.of('c1') };
  const coroutine = requestWithRetries(context, { accounts: ['1'], ...follow }, { type: 'balance' });
  const contacted: string[] = [];
  let waits = 0;
  for (let step = coroutine.next(); ;) {
    if (step.done) return { reply: step.value, contacted, waits, maps };
    const [sent] = step.value.ask ?? [];
    const body = sent && respond(sent.to, contacted.push(sent.to));
    if (body === undefined) waits++;
    step = coroutine.next(body && { request: sent!, body });
  }
}

test('follows a chain of redirects without waiting, and only this client learns the owner', () => {
  const { reply, contacted, waits, maps } = request(
    (node) => ({ n1: redirect({ 1: 'g2' }), n3: redirect({ 1: 'g3' }) })[node] ?? OK,
  );
  expect({ reply, contacted, waits }).toEqual({ reply: OK, contacted: ['n1', 'n3', 'n5'], waits: 0 });
  expect([maps.of('c1'), maps.of('c2'), maps.latest].map(({ ownerOf }) => ownerOf('1'))).toEqual(['g3', 'g1', 'g3']);
});

test('backs off in a circle of redirects, tries other nodes, and gives up', () => {
  const { reply, contacted, waits } = request((node) => redirect({ 1: node < 'n3' ? 'g2' : 'g1' }));
  expect(contacted.slice(0, 5)).toEqual(['n1', 'n3', 'n2', 'n4', 'n1']);
  expect({ reply, requests: contacted.length, waits }).toEqual({ reply: undefined, requests: 16, waits: 15 });
});

test.each([[{ 1: 'g9' }], [{ 1: '__proto__' }], [{ 1: 2 }], [{ 1: ['g2'] }], [{ 2: 'g2' }], ['xg'], [null], [7]])(
  'treats the owners %j as a plain transient error',
  (owners) => {
    const { reply, contacted, maps } = request((_, nth) => (nth === 1 ? redirect(owners) : OK));
    expect({ reply, contacted }).toEqual({ reply: OK, contacted: ['n1', 'n2'] });
    expect(['1', '2'].map(maps.latest.ownerOf)).toEqual(['g1', 'g1']);
  },
);

test('a request that follows no account stays in its cluster, but learns from the replies', () => {
  const refusal = { type: 'error', code: 14, owners: { 1: 'g3' } };
  const { reply, contacted, maps } = request((_, nth) => (nth === 1 ? redirect({ 1: 'g2' }) : refusal), {});
  expect({ reply, contacted }).toEqual({ reply: refusal, contacted: ['n1', 'n2'] });
  expect(maps.of('c1').ownerOf('1')).toBe('g3');
});

test('an announcement replaces what a client has learned, until it learns something newer', () => {
  const { maps } = request((node) => (node === 'n1' ? redirect({ 1: 'g2' }) : OK));
  maps.announce('1', 'g3');
  expect(['c1', 'c2'].map((client) => maps.of(client).ownerOf('1'))).toEqual(['g3', 'g3']);
  maps.of('c1').learn('1', 'g1');
  expect(['c1', 'c2'].map((client) => maps.of(client).ownerOf('1'))).toEqual(['g1', 'g3']);
});
