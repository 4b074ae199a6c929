import { join } from 'node:path';
import { PLAIN_LAYOUT } from '../../../report/terminal/layout.js';
import { openScenario } from '../../../run/open-scenario.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { createExplorationCollector } from '../explore/collector.js';
import { evaluateExploration } from '../explore/search-obligations.js';
import { createSeedTally, mergeTally } from '../explore/tally.js';
import { validateSeedBatch } from '../explore/validate-batch.js';
import { type ExploreReport, explorationToJson, formatExploreProgress } from './explore-report.js';
import { formatExploration } from './explore-text.js';

const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml'));

/** Collects one violation for each seed from 1, in batches of `size` seeds. */
function explore(violations: readonly [rule: string, summary: string][], size = 1) {
  const collector = createExplorationCollector({ firstSeed: 1, seeds: violations.length } as never);
  for (let start = 0; start < violations.length; start += size) {
    const batch = { first: start + 1, tally: createSeedTally(), orders: [] };
    for (const [i, [rule, summary]] of violations.slice(start, start + size).entries()) {
      const rules = { [rule]: { runs: 1, seeds: [batch.first + i], summary } };
      mergeTally(batch.tally, { ...createSeedTally(), runs: 1, rules });
    }
    expect(validateSeedBatch(batch, { first: batch.first, count: batch.tally.runs })).toEqual({ batch });
    collector.add(batch);
  }
  return collector.finish();
}

const died = (summary: string): [string, string] => ['protocol/died', summary];

test('the progress line names the newest finding', () => {
  const exploration = explore([died('a'), ['progress/unrecovered', 'b'], died('a')]);
  expect(formatExploreProgress(scenario, exploration)).toMatch(/2 rules violated \(progress\/unrecovered on seed 2\)$/);
});

test('the progress line counts the undecided runs', () => {
  const exploration = { ...explore([died('a')]), tally: { ...createSeedTally(), runs: 20, unknown: 17 } };
  expect(formatExploreProgress(scenario, exploration)).toMatch(/, 17 undecided, nothing failed$/);
});

test('a report points to the seeds on which a node died with another message', () => {
  const exploration = explore(
    [
      'n1 exited (no entry 7 at log.go:12)',
      'n2 exited (no entry 0x1f at log.go:12)',
      'n3 exited (no entry 1,024 at log.go:12)',
      'n1 exited (no entry 7 at log.go:80)',
      'n1 exited (bad snapshot)',
      'n2 exited (bad snapshot)',
    ].map(died),
  );
  const report: ExploreReport = {
    ...{ scenario, exploration, outcome: evaluateExploration(scenario.expect, exploration.tally) },
    ...{ hostChoice: { kind: 'sim' }, flags: {}, program: ['touchstone'], shrunk: [] },
    ...{ histories: new Map(), scenarioFiles: new Map(), savedRuns: new Map(), hasRemoteHistories: false },
  };
  expect(formatExploration(report, PLAIN_LAYOUT)).toContain(
    'also     protocol/died with other messages on seeds 4 and 5 (try --first-seed 4 --seeds 1)\n',
  );
  expect(formatExploration(report, { ...PLAIN_LAYOUT, isVerbose: true })).toMatch(
    /also {5}on seed 5: n1 exited \(bad snapshot\)\n {2}rerun .* --seed 5\n/,
  );
  expect(explorationToJson(report)).toMatchObject({
    violated: [
      { seeds: [1, 2, 3], otherMessages: [{ seed: 4 }, { seed: 5, again: expect.stringMatching(/seed 5$/) }] },
    ],
  });
});

test.each([1, 4, 12])('the other messages are the first five, in batches of %i seeds', (size) => {
  const { otherMessages } = explore([...'abacbdeafghb'].map(died), size).tally.rules['protocol/died']!;
  expect(otherMessages!.map(({ seed }) => seed)).toEqual([2, 4, 6, 7, 9]);
});
