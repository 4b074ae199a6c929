import { formatRunProgress, type RunProgress } from './progress.js';

const progress: RunProgress = {
  phase: 'working',
  time: 0,
  completed: 122,
  open: 3,
  planned: 600,
  awaited: [],
  inFlight: 2,
};

test.each<[Partial<RunProgress>, string]>([
  [{ phase: 'starting', awaited: ['n1', 'n3'] }, 'waiting for n1, n3 to start'],
  [{}, '122 of 600 operations'],
  [{ awaited: ['n2'] }, '122 of 600 operations, waiting for n2'],
  [{ phase: 'settling' }, '122 of 600 operations, waiting for 3 open operations, 2 messages in flight'],
  [
    { phase: 'settling', completed: 600, open: 0, inFlight: 0 },
    '600 of 600 operations, waiting for the system to settle',
  ],
  [{ phase: 'final reads', awaited: ['n2'] }, 'reading the final state at n2'],
  [{ phase: 'stopping', awaited: ['n1'] }, 'waiting for n1 to exit'],
])('formats %j', (overrides, expected) => expect(formatRunProgress({ ...progress, ...overrides })).toBe(expected));
