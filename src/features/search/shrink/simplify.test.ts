import type { ShrinkCandidate } from './candidate.js';
import type { CandidateTester } from './candidate-tester.js';
import { foldOntoFewerNodes, removeUnusedNodes } from './simplify.js';

const candidate = {
  nodes: ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => ({ id, run: { reference: true } })),
  operations: [{ client: 'c1', at: 'n1', operation: 'read', arguments: {} }],
  faults: [],
} as unknown as ShrinkCandidate;

test.each([
  [undefined, 1, 1],
  [[5], undefined, undefined],
  [[3, 5], 3, undefined],
  [[2, 5], 2, 2],
])('with the nodeCounts %j, removing nodes leaves %s and folding them %s', async (nodeCounts, removed, folded) => {
  const alwaysFails = { nodeCounts, search: async (smaller: ShrinkCandidate) => smaller } as unknown as CandidateTester;
  expect((await removeUnusedNodes(candidate, alwaysFails))?.nodes.length).toBe(removed);
  expect((await foldOntoFewerNodes(candidate, alwaysFails, 1))?.nodes.length).toBe(folded);
});
