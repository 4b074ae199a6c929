import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { createPilotScenario } from '../../engine/explore/generate/setups.js';
import { createPilotRuns } from '../../engine/explore/pilot-runs.js';
import { allowSnapshots } from '../../engine/explore/snapshot-runs.js';
import { recordInterruptibly } from '../../engine/run/simulate.js';
import type { InterruptedRun } from '../../engine/run/simulation-watch.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { chooseComparisonUse } from '../../engine/service/suite/comparison.js';
import { deriveSuite } from '../../engine/service/suite/derive-suite.js';
import type { DerivedSuite, ScriptTracer } from '../../engine/service/suite/suite.js';
import { DERIVED_PREFIX } from '../../report/conformance/conformance-run.js';
import { escapeTerminal } from '../../report/escape.js';
import { slugify } from '../../support/slug.js';
import type { System } from '../../systems/api/system.js';
import type { AppContext } from '../context.js';
import { isSingleMachine, restrictSetups } from '../explore/explore-system.js';
import { calibrateProfile, readDeclaredProfile } from '../explore/pilots.js';
import type { RunRequest } from '../options/run-request.js';
import { createOutputDirectory, writeOutputFile } from '../reports/output-paths.js';
import { saveInterruptedRun } from '../run/interrupted-run.js';
import { planRuns } from '../run/plan-runs.js';
import { reportSlowStartups } from '../run/simulated-programs.js';
import { formatScenarioFor } from '../scenario-files.js';
import { countRealTimeJobs, createRealTimeTracer } from './real-time-traces.js';

const MAX_NAME_LENGTH = 100;
/** The steps of the simulator after which a trace is cut. */
const MAX_TRACE_STEPS = 200_000;

/**
 * Derives the suite of a system with members, and saves its scenarios in the output directory, so that printed commands can
 * name them. Throws UsageError, ScenarioError or NotSimulableError.
 */
export async function saveDerivedSuite(
  system: System,
  request: RunRequest,
  context: AppContext,
  signal: AbortSignal,
): Promise<DerivedSuite> {
  const [setup] = restrictSetups(system, request);
  const [{ scenario: pilot, hostChoice: host }] = planRuns(
    [createPilotScenario(system, setup, {}, request.sim)],
    request,
    context,
  );
  const hasAddedCheckers = request.checkers.length > 0;
  // The comparison needs neither, so the user need not hear that this machine lacks them.
  const faults =
    host.kind !== 'sim' && chooseComparisonUse(pilot, hasAddedCheckers) === 'alone'
      ? { partition: false, 'power-loss': false }
      : {};
  const declared = await readDeclaredProfile(pilot, { faults, isAlone: isSingleMachine(system, [setup]) }, context);
  const onInterrupted = (run: InterruptedRun) => saveInterruptedRun(run, request.out, context);
  const runs = createPilotRuns(signal, onInterrupted);
  const profile = pilot.host === 'sim' ? (await calibrateProfile(pilot, declared, context, runs)).profile : declared;
  const progress = context.openProgress();
  const showProgress = ({ name }: Scenario) => progress.show('finding the steps', name);
  const jobs = request.jobs ?? countRealTimeJobs(pilot);
  const real = createRealTimeTracer({ host, out: request.out, signal }, jobs, showProgress, (text) =>
    context.onNotice(escapeTerminal(text)),
  );
  const simulate: ScriptTracer = async (scenario) => {
    showProgress(scenario);
    const snapshots = allowSnapshots(scenario, 'dated');
    const options = { capturesTraffic: true, skipsSettling: true, cutAt: { steps: MAX_TRACE_STEPS }, snapshots };
    const recording = await recordInterruptibly(signal, scenario, Infinity, { ...options, onInterrupted });
    reportSlowStartups(context);
    return recording?.stepRows?.length === scenario.steps!.length ? recording : undefined;
  };
  const { maxSteps, maxPairs } = request;
  const inputs = { pilot, setup, profile, maxSteps, maxPairs, hasAddedCheckers };
  const deriving =
    host.kind === 'sim' ? deriveSuite(inputs, simulate) : deriveSuite(inputs, real.trace).then(real.explain);
  const suite = await deriving.finally(progress.clear);

  // Each configuration gets a folder. Its values may be secret, and a file name cannot be masked.
  const variant =
    request.config === undefined
      ? ''
      : `-${createHash('sha256').update(request.config.join('\n')).digest('hex').slice(0, 8)}`;
  const folder = join(request.out, `${slugify(system.name, MAX_NAME_LENGTH)}-suite${variant}`);
  createOutputDirectory(folder);
  const taken = new Set<string>();
  const scenarios = suite.scenarios.map((derived) => {
    const stem = DERIVED_PREFIX + slugify(derived.name, MAX_NAME_LENGTH);
    let name = stem;
    for (let count = 2; taken.has(name); count++) name = `${stem}_${count}`;
    taken.add(name);
    const scenario = { ...derived.scenario, file: join(folder, `${name}.yaml`) };
    writeOutputFile('--out', scenario.file, formatScenarioFor(scenario, folder));
    return { ...derived, name, scenario };
  });
  return { ...suite, scenarios };
}
