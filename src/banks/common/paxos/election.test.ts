import type { Acceptor } from './acceptor.js';
import { NO_BALLOT } from './ballot.js';
import { createLeaderElection } from './election.js';
import type { PaxosIo } from './io.js';

test('a leader steps down for a NACK with a higher ballot, but not for a late one with its own ballot', () => {
  const election = createLeaderElection({
    io: { id: 'n1', members: ['n1', 'n2', 'n3'], whenDurable() {} } as unknown as PaxosIo,
    acceptor: { promised: NO_BALLOT, raisePromise() {} } as unknown as Acceptor,
    timeoutMs: 100,
    preemptive: true,
    progress: () => ({ executed: 0, open: [] }),
    admitCandidate: () => true,
    onElected() {},
    onStepDown() {},
  });
  election.campaign();
  for (const src of ['n1', 'n2']) election.onAck(src, { ballot: [1, 'n1'], accepted: [] });
  election.onNack([1, 'n1']);
  expect(election.leader).toBe('n1');
  election.onNack([1, 'n2']);
  expect(election.leader).toBeUndefined();
});
