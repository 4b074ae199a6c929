import type { Acceptor } from './acceptor.js';
import { NO_BALLOT } from './ballot.js';
import type { Edge } from './edge.js';
import { createElection } from './election.js';

test('a leader makes way for a higher ballot, and not for a late NACK that names its own', () => {
  const election = createElection({
    edge: { id: 'n1', members: ['n1', 'n2', 'n3'], whenSafe() {} } as unknown as Edge,
    acceptor: { promised: NO_BALLOT, raise() {} } as unknown as Acceptor,
    patience: 100,
    yields: true,
    progress: () => ({ executed: 0, open: [] }),
    mayLead: () => true,
    lead() {},
    deposed() {},
  });
  election.stand();
  for (const src of ['n1', 'n2']) election.onAck(src, { ballot: [1, 'n1'], accepted: [] });
  election.onNack([1, 'n1']);
  expect(election.leader).toBe('n1');
  election.onNack([1, 'n2']);
  expect(election.leader).toBeUndefined();
});
