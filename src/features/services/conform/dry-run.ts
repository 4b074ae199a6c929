/**
 * `conform --dry-run` sends each operation of a service without faults and derives the suite, but runs none of its scenarios. It
 * shows whether the requests work and which data the comparison will leave out, and gives no verdict on the service.
 */

import { join } from 'node:path';
import type { AppContext } from '../../../app/context.js';
import { EXIT } from '../../../app/exit-code.js';
import type { RunRequest } from '../../../app/options/run-request.js';
import { hasDerivedSuite } from '../../../app/scenario-files.js';
import { resolveSystemArgument } from '../../../app/system-argument.js';
import { UsageError } from '../../../app/usage-error.js';
import type { PlannedSuite } from '../../../conform/plan-suite.js';
import { maskReportText } from '../../../history/output-masking.js';
import type { NodeOutput } from '../../../hosts/sim/simulator.js';
import { writeNodeOutput } from '../../../run/run.js';
import { trialsOf } from '../definition/trials.js';
import type { ComparisonPreview } from '../perform/rounds/preview.js';
import { createSessionPool, type SessionPool } from '../perform/sessions/session-pool.js';
import { type DerivationObserver, nameSuiteFile } from './derived-scenarios.js';
import type { ShownOperation } from './operation-table.js';
import { planDerivedSuite } from './plan-derived-suite.js';
import { estimateSuiteSeconds } from './suite-seconds.js';

export interface DryRunOutcome {
  system: string;
  operations: ShownOperation[];
  /** Why some operations could not be sent, as when the members did not start. */
  stopped?: string | undefined;
  /** Absent if no suite could be derived. */
  suite?: { scenarios: string[]; seconds: number } | undefined;
  /** What the comparison will leave out. Absent if no scenario has trials. */
  uncompared?: ComparisonPreview | undefined;
  /** The folder with what the members have printed. */
  logs?: string | undefined;
  code: number;
}

/** Throws UsageError or ScenarioError before anything starts. */
export async function performDryRun(
  nameOrPath: string,
  request: RunRequest,
  context: AppContext,
  onOperation: (row: ShownOperation) => void,
): Promise<DryRunOutcome> {
  const system = resolveSystemArgument(nameOrPath);
  if (!hasDerivedSuite(system))
    throw new UsageError(`--dry-run needs a system file with "members", but ${system.name} has none.`);
  const operations: ShownOperation[] = [];
  let failure: string | undefined;
  const printed = new Map<string, NodeOutput>();
  const observer: DerivationObserver = {
    isDryRun: true,
    onOperation(row) {
      operations.push(row);
      onOperation(row);
    },
    onFailedTrace: (why) => void (failure ??= why),
    onOutput(output) {
      for (const piece of output) {
        const earlierText = printed.get(piece.node)?.text ?? '';
        printed.set(piece.node, { ...piece, file: `${piece.node}.log`, text: earlierText + piece.text });
      }
    },
  };
  const sessions = createSessionPool();
  const { suite, uncompared, isInterrupted } = await context
    .interruptible(async (signal) => {
      const suite = await planDerivedSuite(system, request, context, {
        signal,
        sessions,
        isOnWorkers: false,
        observer,
      });
      const hasStopped = signal.aborted || failure !== undefined;
      const uncompared = hasStopped ? undefined : await findUncompared(suite, sessions, context, signal);
      return { suite, uncompared, isInterrupted: signal.aborted };
    })
    .finally(sessions.close);

  const logs = printed.size > 0 ? join(request.out, `${nameSuiteFile(system.name)}-dry-run`) : undefined;
  if (logs !== undefined) writeNodeOutput(logs, [...printed.values()]);
  const outcome = { system: system.name, operations, logs };
  if (isInterrupted) return { ...outcome, stopped: 'it was interrupted', code: EXIT.interrupted };
  const hasProblem = operations.some(({ problem }) => problem !== undefined);
  // A request of `given` that has failed is explained by its row.
  const hasGivenFailed = operations.some(({ kind, problem }) => kind === 'given' && problem !== undefined);
  if (failure !== undefined && !hasGivenFailed)
    return { ...outcome, stopped: maskReportText(failure), code: EXIT.broken };
  const { derived } = suite;
  // An operation's own problem says more than the fact that its steps are unknown.
  const stopped = hasProblem ? undefined : derived.whyUnknown;
  if (failure !== undefined || derived.isDiagnostic) return { ...outcome, stopped, code: EXIT.undecided };
  const scenarios = suite.selected.map(({ scenario }) => scenario.name);
  const seconds = estimateSuiteSeconds(suite, request);
  const code = hasProblem || stopped !== undefined ? EXIT.undecided : EXIT.asExpected;
  return { ...outcome, stopped, suite: { scenarios, seconds }, uncompared, code };
}

/** Performs serial runs on the members that have served the traces. The result has no secrets. */
async function findUncompared(
  { selected }: PlannedSuite,
  sessions: SessionPool,
  context: AppContext,
  signal: AbortSignal,
): Promise<ComparisonPreview | undefined> {
  const runs = selected.filter(({ scenario, isDerived }) => isDerived && trialsOf(scenario) !== undefined);
  if (runs.length === 0) return undefined;
  const progress = context.openProgress();
  progress.show('finding the noise', 'serial runs of each request');
  const scenarios = runs.map(({ scenario }) => scenario);
  const { paths, incomplete } = await sessions
    .preview(scenarios, { host: runs[0].hostChoice, signal })
    .finally(progress.clear);
  return {
    paths: paths.map((one) => ({ ...one, path: maskReportText(one.path) })),
    ...(incomplete !== undefined && { incomplete: maskReportText(incomplete) }),
  };
}
