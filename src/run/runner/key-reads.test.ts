import type { OperationCompletion } from '../../system/clients/session.js';
import { readEveryKey } from './key-reads.js';
import type { RoundReader } from './read-in-rounds.js';

const NODES = ['n1', 'n2', 'n3'];

function readerOf(keys: number): RoundReader {
  const requests = Array.from({ length: keys }, (_, key) => ({ operation: 'read', arguments: { key } }));
  return readEveryKey(requests, NODES, { quiet: 5, settle: 100 }, 50);
}

/** Performs one round, and returns its requests as `key@node`. */
function performRound(reader: RoundReader, reply: (node: string) => Partial<OperationCompletion>): string[] {
  const round = reader.round(0);
  const requests = [] as string[];
  for (let step = round.next(); !step.done; step = round.next(reply(step.value.node) as OperationCompletion))
    requests.push(`${step.value.arguments.key}@${step.value.node}`);
  return requests;
}

test('reads a few keys at every node, and many keys at one node each', () => {
  const reader = readerOf(2);
  expect(performRound(reader, () => ({ kind: 'ok' })).join(' ')).toBe('0@n1 0@n2 0@n3 1@n2 1@n3 1@n1');
  expect(reader.pauseAfterRound(0)).toBeUndefined();
  expect(performRound(readerOf(300), () => ({ kind: 'ok' }))).toHaveLength(300);
});

test('one node that serves a key suffices, and one that times out is skipped', () => {
  const reader = readerOf(2);
  const replies = { n1: { kind: 'info', timedOut: true }, n2: { kind: 'fail' }, n3: { kind: 'ok' } } as const;
  expect(performRound(reader, (node) => replies[node as 'n1']).join(' ')).toBe('0@n1 0@n2 0@n3 1@n2 1@n3');
  expect(reader.pauseAfterRound(0)).toBeUndefined();
});

test('repeats a read that no node served, until nothing has changed for too long', () => {
  const reader = readerOf(1);
  performRound(reader, () => ({ kind: 'fail' }));
  expect([reader.pauseAfterRound(49), reader.pauseAfterRound(50)]).toEqual([5, undefined]);
  expect(performRound(reader, () => ({ kind: 'ok' }))).toHaveLength(3);
});
