import type { Obligation } from '../../../../checkers/base/obligation.js';
import { EXIT, EXIT_BY_SEARCH_OUTCOME } from '../../../app/exit-code.js';
import { describeEarlyStop } from '../../../app/run/early-stop-text.js';
import { locateObligations } from '../../../scenario/source-lines.js';
import { INTERRUPTED_REASON } from '../explore/collector.js';
import type { Exploration } from '../explore/exploration.js';
import type { ScenarioSource } from '../explore/scenario-source.js';
import { type ExplorationOutcome, evaluateExploration, SEEDS_RUN } from '../explore/search-obligations.js';
import type { ExplorationShard } from '../explore/seed-range.js';

const MAX_NAMED_REASONS = 5;

/** An exploration is never as expected if some of its seeds did not run. A failure that it found still counts. */
export function concludeExploration(
  scenario: ScenarioSource,
  exploration: Exploration,
  shard: ExplorationShard | undefined,
): ExplorationOutcome {
  const stop = explainMissingSeeds(exploration);
  const outcome = evaluateExploration(scenario.expect, exploration.tally, {
    isPart: (shard?.count ?? 1) > 1,
    isGenerated: scenario.generator !== undefined,
    stop,
  });
  return { ...outcome, obligations: locateObligations(outcome.obligations, scenario) };
}

function explainMissingSeeds({ stop, notRun, interrupted }: Exploration): Obligation | undefined {
  if (stop === undefined || stop.reason === 'failure') {
    // The run at which a search fails fast settles the outcome by itself.
    const isComplete = notRun.length === 0 && (stop !== undefined || !interrupted);
    return isComplete ? undefined : SEEDS_RUN.open(`not all seeds ran, because ${listReasons(notRun)}`);
  }
  const why = `stopped early, because ${describeEarlyStop(stop)}`;
  return { ...SEEDS_RUN.open(why), kind: 'completion' };
}

function listReasons(notRun: Exploration['notRun']): string {
  const reasons = [...new Set(notRun.map(({ reason }) => reason))];
  if (reasons.length === 0) return INTERRUPTED_REASON;
  const more = reasons.length > MAX_NAMED_REASONS ? [`and ${reasons.length - MAX_NAMED_REASONS} more`] : [];
  return [...reasons.slice(0, MAX_NAMED_REASONS), ...more].join('; ');
}

export function exitCodeOfExploration({ interrupted }: Exploration, { kind }: ExplorationOutcome): number {
  if (interrupted) return EXIT.interrupted;
  // A CI matrix must not fail because a bug needs a seed of another shard.
  return kind === 'deferred' ? EXIT.asExpected : EXIT_BY_SEARCH_OUTCOME[kind];
}
