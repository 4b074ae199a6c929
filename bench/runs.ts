import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findChecker } from '../checkers/verdict/run-checkers.js';
import { RECORDED_SCENARIO_CONTEXT } from '../src/run/open-scenario.js';
import { runScenario } from '../src/run/run.js';
import { parseScenario } from '../src/scenario/parse.js';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { benchChecking } from './checking.js';

/** For each system: the number of operations that produces about 700,000 events. */
const OPERATIONS = { 'mutex-ledger': 20_000, 'snapshot-bank': 40_000, 'branch-bank': 30_000 };

/** Times all of a system's checkers on a long simulated run of its reference implementation over unreliable links. */
export async function benchRuns(beside?: string): Promise<void> {
  for (const [system, operations] of Object.entries(OPERATIONS)) {
    const file = join(PACKAGE_ROOT, 'scenarios', system, 'reference-rough-links.yaml');
    const text = readFileSync(file, 'utf8').replace(/operations: \d+/, `operations: ${operations}`);
    const { log, bytes } = await inTempDir(async (out) => {
      const scenario = parseScenario(text, system, RECORDED_SCENARIO_CONTEXT);
      const { log, history } = await runScenario(scenario, { host: { kind: 'sim' }, out });
      return { log: log!, bytes: readFileSync(history!) };
    });
    console.log(`  ${system}`);
    const checkers = log.header.checks.map((request) => findChecker(request)!);
    await benchChecking({ bytes, events: log.length, checkers, beside });
  }
}
