/**
 * Tests the conformance suite of a system file. The suite is sound if the reference passes it, and it is complete as far as the
 * author can know if it fails each mutant, and if each `must` has a mutant and a run that tests it.
 */

import type { AppContext } from '../../../app/context.js';
import { EXIT, worstExitCode } from '../../../app/exit-code.js';
import { asPathArgument, formatCommandLine } from '../../../app/options/command-line.js';
import { formatOptions, parseRunRequest } from '../../../app/options/run-request.js';
import { UnsupportedHostError } from '../../../app/run/host-choice.js';
import { resolveSystemArgument } from '../../../app/system-argument.js';
import { UsageError } from '../../../app/usage-error.js';
import { SYSTEMS } from '../../../banks/registry.js';
import { type ConformanceOutcome, testConformance } from '../../../conform/test-conformance.js';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { addIfAbsent } from '../../../support/collections.js';
import { splitMessageLines } from '../../../support/text/plain-text.js';
import type { Mutant, System } from '../../../system/system.js';
import { listRequirementGaps, type RequirementGap } from './gaps.js';
import { assessMutant, type MutantOutcome } from './mutant-outcome.js';

/** The flags that `conform` gets, as the user wrote them. */
export interface SuiteFlags {
  seeds: string | undefined;
  out: string | undefined;
  blackBox: boolean | undefined;
}

export interface SuiteTest {
  system: System;
  reference: ConformanceOutcome;
  /** Empty unless the reference has passed. */
  mutants: MutantOutcome[];
  gaps: RequirementGap[];
  code: number;
  /** Returns the `conform` command that repeats the test of a mutant, or by default of the reference. */
  formatCommand(mutant?: string): string;
}

type Conform = (label: string, flags: object) => Promise<ConformanceOutcome>;

/** Throws UsageError or ScenarioError. */
export async function testSuite(file: string, given: SuiteFlags, context: AppContext): Promise<SuiteTest> {
  const system = resolveSystemArgument(file);
  const planted = listOwnMutants(system);
  if (planted.length === 0 && system.ownRequirements === undefined)
    throw new UsageError(
      `${system.name} has neither mutants nor a specification, so there is nothing to test. Add "mutants: {NAME: {config: {bug: NAME}}}" to ${file}, and let its node read that setting.`,
    );
  const shown = new Set<string>();
  const conform: Conform = async (label, flags) => {
    const request = await parseRunRequest({ ...given, shrink: false, ...flags });
    return testConformance(file, request, withLabel(context, label, shown));
  };
  const reference = await testReference(system, conform, context);
  const host = reference.summary.host === 'sim' ? { sim: true } : {};
  const formatCommand = (mutant?: string) => {
    const flags = formatOptions({ ...given, ...host, mutant }, ['mutant', 'sim', 'seeds', 'blackBox']);
    return formatCommandLine(context.program, ['conform', asPathArgument(file), ...flags]);
  };
  const test = { system, reference, formatCommand };
  if (reference.code !== EXIT.asExpected) return { ...test, mutants: [], gaps: [], code: reference.code };

  const mutants: MutantOutcome[] = [];
  for (const [name, mutant] of planted) {
    const label = `mutant ${mutants.length + 1} of ${planted.length}, ${name}`;
    const run = (flags: object) => conform(label, { ...host, mutant: name, failFast: true, ...flags });
    const outcome = await testMutant(name, mutant, reference, run);
    if (outcome === undefined) return { ...test, mutants, gaps: [], code: EXIT.interrupted };
    mutants.push(outcome);
  }
  const gaps = listRequirementGaps(system, reference.summary.requirements ?? []);
  const code = worstExitCode([
    ...mutants.map(({ status }) => EXIT_BY_STATUS[status]),
    gaps.some(({ isFailure }) => isFailure) ? EXIT.notAsExpected : EXIT.asExpected,
  ]);
  return { ...test, mutants, gaps, code };
}

const EXIT_BY_STATUS = { killed: EXIT.asExpected, survived: EXIT.notAsExpected, undecided: EXIT.undecided };

/** The mutants that a file inherits from a bank test that bank's suite, and `selftest BANK` runs them. */
function listOwnMutants({ mutants }: System): [string, Mutant][] {
  const builtIn = Object.values(SYSTEMS).flatMap((system) => Object.values(system.mutants));
  return Object.entries(mutants).filter(([, mutant]) => !builtIn.includes(mutant));
}

/** Runs the suite in the simulator, or in real time if the simulator refuses the reference. */
async function testReference({ outside }: System, conform: Conform, context: AppContext): Promise<ConformanceOutcome> {
  const inRealTime = (why: string) => {
    context.onNotice(
      `Note: the suite runs in real time, because the simulator refused the reference: ${splitMessageLines(why)[0]}`,
    );
    return conform('reference', { failFast: true });
  };
  if (outside !== undefined) return conform('reference', { failFast: true });
  let outcome: ConformanceOutcome;
  try {
    outcome = await conform('reference', { failFast: true, sim: true });
  } catch (error) {
    const isRefusal =
      error instanceof UnsupportedHostError || (error instanceof NotSimulableError && error.runsInRealTime);
    if (!isRefusal) throw error;
    return inRealTime(error.message);
  }
  const refusal = outcome.stopReason === 'not-simulable' && outcome.runs.find(({ report }) => report.broken);
  return refusal ? inRealTime(refusal.report.broken!) : outcome;
}

/** The scenarios of the mutant's requirement are the likeliest to kill it, so they run first. Returns undefined after an interrupt. */
async function testMutant(
  name: string,
  mutant: Mutant,
  reference: ConformanceOutcome,
  run: (flags: object) => Promise<ConformanceOutcome>,
): Promise<MutantOutcome | undefined> {
  const requirement = reference.summary.requirements?.find((one) => one.name === mutant.breaks);
  const hasOwnScenarios = requirement?.status === 'passed' && requirement.scenarios.length > 0;
  const names = { name, ...(mutant.breaks !== undefined && { breaks: mutant.breaks }) };
  async function tryScenarios(flags: object): Promise<MutantOutcome | undefined> {
    const outcome = await run(flags);
    return outcome.code === EXIT.interrupted ? undefined : { ...names, ...assessMutant(requirement, outcome) };
  }
  try {
    if (!hasOwnScenarios) return await tryScenarios({});
    const first = await tryScenarios({ only: [requirement.name] });
    return first === undefined || first.status === 'killed' ? first : await tryScenarios({});
  } catch (error) {
    // The same request has worked for the reference, so the mutant's program is at fault.
    if (!(error instanceof UsageError || error instanceof NotSimulableError)) throw error;
    return { ...names, status: 'undecided', why: error.message };
  }
}

/** Names the tested program in each line of progress, and shows a notice only if `shown` does not have it yet. */
function withLabel(context: AppContext, label: string, shown: Set<string>): AppContext {
  return {
    ...context,
    openProgress(options) {
      const line = context.openProgress(options);
      return { show: (task, text) => line.show(label, `${task}: ${text}`), clear: () => line.clear() };
    },
    onNotice(notice) {
      if (addIfAbsent(shown, notice)) context.onNotice(notice);
    },
  };
}
