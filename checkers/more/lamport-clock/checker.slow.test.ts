import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { causalPastsOf, playTinyRun, type TinyRun, tinyRunChoices } from '../../../test/support/checkers/tiny-runs.js';
import { lamportClock } from './checker.js';

const SPEC = {
  ...minimalHeader().spec,
  lamportClock: { ticks: ['tick'] },
} as const;

/** The definition: some event happens before another but does not have a lower clock. */
function violatesClockCondition(run: TinyRun): boolean {
  const past = causalPastsOf(run);
  return run.own.some((events, node) =>
    events.some(({ clock }, position) =>
      [...past[node]![position]!].some((event) => {
        const [n, p] = event.split(':').map(Number) as [number, number];
        return !(n === node && p === position) && run.own[n]![p]!.clock >= clock;
      }),
    ),
  );
}

test('agrees with the clock condition evaluated on every happens-before pair', async () => {
  let violated = 0;
  await fc.assert(
    fc.property(tinyRunChoices(14), (script) => {
      // Clocks usually increase, so that valid and invalid runs are about equally common.
      const next = [0, 0, 0];
      const run = playTinyRun(script, {
        evidence: true,
        kindOf: () => 'tick',
        clockOf: (node, pick) => (next[node] = Math.max(0, next[node]! + (pick === 9 ? -1 : 1 + 3 * (pick % 3)))),
      });
      const expected = violatesClockCondition(run);
      violated += Number(expected);
      const history = historyFromEvents(
        { spec: { ...SPEC, lamportClock: { ticks: ['tick'] } } as never, nodes: run.nodes, clients: [] },
        run.lines,
      );
      const { violations, unjudged } = lamportClock.check(history, {});
      expect({ violated: violations.length > 0, unjudged }).toEqual({ violated: expected, unjudged: [] });
    }),
    { seed: 1, numRuns: 1500 },
  );
  expect(violated > 200 && violated < 1300).toBe(true);
});

test('warns when a receive event advances the clock more than necessary', () => {
  const name = 'pass-clock-jumps.jsonl';
  const file = join(PACKAGE_ROOT, 'checkers/more/lamport-clock/testdata', name);
  expect(lamportClock.check(parseHistory(readFileSync(file), name), {})).toEqual({
    violations: [],
    counts: { steps: 1, receives: 1, clocks: 3, violations: 0 },
    warnings: ['the clock advances beyond max(local, received) + 1 at one receive, first at event 2'],
    unjudged: [],
  });
});
