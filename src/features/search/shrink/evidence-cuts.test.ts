import type { ShrinkCandidate } from './candidate.js';
import { type FailureEvidence, listEvidenceCuts } from './evidence-cuts.js';
import { timeFault } from './pinned-faults.js';

const write = (seconds: number, key: string, isWitness = false) => ({
  planned: { client: 'c1', at: 'n2', operation: 'write', arguments: { key }, after: seconds * 1e9 },
  isWitness,
});

const evidence: FailureEvidence = {
  candidate: { seed: 7 } as ShrinkCandidate,
  spec: {},
  operations: [write(1, 'a'), write(2, 'b'), write(11, 'a', true)],
  faults: [
    timeFault({ crash: ['n0'] }, 3e9, 4e9),
    timeFault({ when: { event: 'lead' }, partition: { isolate: 'n2' } }, 10e9, 13e9),
  ],
  moments: [11e9],
  endedBy: 'settling',
  prefix: { seed: 7 } as ShrinkCandidate,
  episodeStarts: [],
  losses: [],
  leaders: [
    { node: 'n0', since: 0 },
    { node: 'n2', since: 4e9 },
  ],
};
const cuts = [...listEvidenceCuts(evidence)];

test('the first cut has only the cited operations', () => {
  expect(cuts[0]).toMatchObject({ seed: 7, operations: [{ after: 200e6 }], faults: [], tailNs: 0 });
});

test('the nearest fault moves to the start, and onto the first leader', () => {
  expect(cuts).toContainEqual({
    seed: 7,
    operations: [{ ...write(1.2, 'a').planned, at: 'n0' }],
    faults: [{ at: '200ms', for: '3000ms', partition: { isolate: 'n0' } }],
    tailNs: 2e9,
  });
});

test('the last cut has all faults, and the operations on the cited key', () => {
  const onKey = { at: 'n2', arguments: { key: 'a' } };
  expect(cuts.at(-1)).toMatchObject({ operations: [onKey, onKey], faults: [{ at: '2200ms' }, { at: '9200ms' }] });
});

test('if no operation is cited, a fault keeps the load around it, and the run lasts until the violation', () => {
  const operations = [write(1, 'a'), write(9.5, 'b'), write(11, 'c')];
  expect([...listEvidenceCuts({ ...evidence, operations, moments: [15e9], endedBy: 'event' })]).toContainEqual({
    seed: 7,
    operations: [write(0.2, 'b'), write(1.7, 'c')].map(({ planned }) => ({ ...planned, at: 'n0' })),
    faults: [{ at: '700ms', for: '3000ms', partition: { isolate: 'n0' } }],
    tailNs: 4e9,
  });
});

test('one cut starts the last updates at once, each from its own client', () => {
  const operations = ['c1', 'c2', 'c3'].map((client) => expect.objectContaining({ client, after: 200e6 }));
  expect(cuts).toContainEqual(expect.objectContaining({ operations, faults: [] }));
});
