import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { violatedRules } from '../../checkers/verdict/expected-verdict.js';
import type { SeedTally } from '../../src/features/search/explore/tally.js';
import { replayRecordedRun as replayHistory } from '../../src/features/search/replay/replay.js';
import { parseHistory } from '../../src/history/io/read.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { runScenario } from '../../src/run/run.js';
import { withSeed } from '../../src/scenario/overrides.js';
import type { Scenario } from '../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import type { Campaign, CampaignAnalysis } from './campaign.js';
import { withMutantNodes } from './mutant-catalog.js';
import { inTempDir } from './temp-dir.js';

const SCENARIO = 'mutex-ledger/reference-slow-replies.yaml';
/** Mutants that fail under random delay. Each is used for several histories, with different seeds. */
const MUTANTS = ['own-clock-queued', 'stale-replies', 'tie-by-arrival', 'queue-ignored', 'early-block-fatal'];
const HISTORIES = 20;
/** The maximum number of broker runs to try for one failing history. */
const MAX_ATTEMPTS = 8;

/**
 * Records failing runs on the embedded broker under random delay, then replays them by feeding each node its recorded
 * inputs. The replay must reproduce every message and event, and therefore the same violations.
 */
export const replayCampaign: Campaign = {
  description: `${HISTORIES} failing histories, recorded on the embedded broker, replay to the same violations`,
  seeds: 1,
  shortCase: { name: 'own-clock-queued 1', seeds: 1 },
  cases: () => Array.from({ length: HISTORIES }, (_, n) => `${MUTANTS[n % MUTANTS.length]} ${n + 1}`),
  scenario: (name) => (seed) => scenarioOf(name, seed),
  findProblems: () => [],
  analyze: recordAndReplay,
};

function scenarioOf(name: string, seed: number): Scenario {
  const [mutant, number] = name.split(' ') as [string, string];
  const scenario = withMutantNodes(openScenario(join(PACKAGE_ROOT, 'scenarios', SCENARIO)), `mutex-ledger/${mutant}`);
  const limits = { ...scenario.limits, timeout: 1e9, settle: 3e9 };
  return withSeed({ ...scenario, limits }, seed * 1000 + Number(number) * 10);
}

/** The case's simulated run serves only to choose the first seed. */
async function recordAndReplay(name: string, tally: SeedTally): Promise<CampaignAnalysis> {
  const first = tally.firstNonPass?.seed ?? scenarioOf(name, 0).seed;
  return inTempDir(async (out) => {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const scenario = withSeed(scenarioOf(name, 0), first + attempt);
      const { checks, history: file } = await runScenario(scenario, {
        host: { kind: 'nats', broker: 'embedded' },
        out,
      });
      const rules = violatedRules(checks);
      if (rules.length === 0 || file === undefined) continue;
      const bytes = readFileSync(file);
      const { compared, difference } = replayHistory(parseHistory(bytes, file), bytes, file);
      const problems =
        difference === undefined ? [] : [`${name}, seed ${scenario.seed}: diverged at event ${difference.row}`];
      return {
        problems,
        figures: { seed: scenario.seed, rules: rules.join(' '), compared, exact: difference === undefined },
      };
    }
    return { problems: [`${name}: none of ${MAX_ATTEMPTS} runs failed`], figures: {} };
  });
}
