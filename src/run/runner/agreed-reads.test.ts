import { clientOperationsOf } from '../../../checkers/evidence/calls/operations.js';
import { finalReadsOf } from '../../../checkers/evidence/replicas/final-reads.js';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { type Gossip, simulateGossip } from '../../../test/support/run/gossip.js';

/** Returns the size of each node's last final read, and the number of rounds. */
function readFinally(gossip: Gossip, scenario?: string) {
  const result = simulateGossip(gossip, scenario);
  const operations = clientOperationsOf(result.log!);
  const last = finalReadsOf(result.log!).operations;
  const all = Array.from({ length: operations.count }, (_, i) => i).filter((i) => operations.isHarness(i));
  return {
    sizes: last.map((i) => (operations.result(i).value as unknown[] | undefined)?.length),
    rounds: all.length / last.length,
    violated: violatedRules(result.checks),
  };
}

test('reads once if the nodes agree, although their untyped gossip never stops', () => {
  expect(readFinally({})).toEqual({ sizes: [6, 6, 6], rounds: 1, violated: [] });
});

test.each([600, 8000, 30_000, 1e6])(
  'repeats the reads until nodes that gossip every %i ms have converged',
  (everyMs) => {
    expect(readFinally({ everyMs })).toMatchObject({ sizes: [6, 6, 6], violated: [] });
  },
);

test('gives up on nodes that never converge', () => {
  expect(readFinally({ everyMs: 1e9 }).sizes).toEqual([2, 2, 2]);
});

test('does not wait for timers beyond a limit that the scenario has set', () => {
  expect(readFinally({ everyMs: 1e6 }, 'limits: {settle: 30s}')).toMatchObject({ sizes: [2, 2, 2], rounds: 8 });
});

test('gives up sooner on a node that only returns errors', () => {
  expect(readFinally({ n2Reads: 'error' })).toEqual({ sizes: [6, undefined, 6], rounds: 3, violated: [] });
});

test('reports a node that ignores the final read', () => {
  expect(readFinally({ n2Reads: 'nothing' }).violated).toEqual(['progress/silent']);
});

test('accepts a reply from the node to which a request was forwarded', () => {
  expect(readFinally({ n2Reads: 'forwarded' })).toEqual({ sizes: [6, 6, 6], rounds: 1, violated: [] });
});

test.each([
  ['malformed', 'protocol/malformed'],
  ['unknown type', 'protocol/unknown-type'],
] as const)('still reports a reply to a client that is %s', (n2Reads, rule) => {
  expect(readFinally({ n2Reads }).violated).toEqual([rule]);
});

test('lets a fault name a message type that the spec does not define', () => {
  const faults = 'faults: [{loss: 1, at: 0ms, only: {message: untyped}}]\nlimits: {quiet: 1ms, settle: 1ms}';
  expect(readFinally({}, faults).sizes).toEqual([2, 2, 2]);
});
