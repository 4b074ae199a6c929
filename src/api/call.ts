import type { AppContext } from '../app/context.js';
import { createSilentContext } from '../app/context.js';
import type { EdgeRequest } from '../app/edge-files.js';
import { describeInstalledExamples } from '../app/installed-examples.js';
import { listOptionNames, type OptionName, PROGRAM_OPTIONS, VERDICT_OPTIONS } from '../app/options/option-table.js';
import { parseOptions, type RunRequest } from '../app/options/run-request.js';
import { resolveScenarioFiles } from '../app/scenario-files.js';
import { UsageError } from '../app/usage-error.js';
import type { History } from '../history/history.js';
import type { Report } from '../report/report.js';
import { discardLaunchedProcesses } from '../run/launcher.js';
import { openCombinations, SCENARIO_CONTEXT } from '../run/open-scenario.js';
import { isBuiltInSystem, openSystemFile } from '../run/open-system.js';
import { parseScenarios } from '../scenario/parse.js';
import type { Scenario } from '../scenario/scenario.js';
import { withCommandCache } from '../support/files/command-cache.js';
import { realDelay } from '../support/real-timers.js';
import { addCallerSecrets, withholdDeclaredSecrets } from '../support/secrets/redact.js';
import type { System } from '../system/system.js';
import { describeArgument, optionTypesOf, toOptionFlags, validateOptions } from './arguments.js';
import { DEFAULT_INVOCATION, resolveCheckerOption } from './check.js';
import { rememberSourceFile } from './histories.js';
import type { CommonOptions, RunOptions } from './option-types.js';
import { createApiResult, type Result } from './result.js';
import { resolveSystemOption, type SystemOption } from './system-option.js';
import { trimUserErrorStack } from './trim-stack.js';

/** A call of a library function that runs scenarios. */
export interface ApiCall<Options, Name extends OptionName> {
  /** The public function, where the stack trace of a user error is cut. */
  apiFunction: (...given: never[]) => unknown;
  name: string;
  /** The scenario or system. */
  subject: unknown;
  options: Options;
  /** The options from the table that the function takes, besides those of `CommonOptions`. */
  names: readonly Name[];
}

const COMMON_OPTIONS = [
  ...PROGRAM_OPTIONS,
  'nats',
  'out',
  ...VERDICT_OPTIONS,
] as const satisfies (keyof CommonOptions)[];

let runningCalls = 0;

/** Validates the options of a call, and runs its work. A user error names options, and its stack starts at the caller. */
export async function performCall<Options extends CommonOptions, T>(
  { apiFunction, name, subject, options, names }: ApiCall<Options, OptionName & keyof Options>,
  work: (request: RunRequest, context: AppContext) => Promise<T>,
): Promise<T> {
  // Another system's secret must neither refuse this call's runs nor garble their histories. Calls that overlap share their secrets.
  if (runningCalls++ === 0) withholdDeclaredSecrets();
  addCallerSecrets();
  try {
    const all = [...COMMON_OPTIONS, ...names];
    const system = all.includes('system' as never) && { system: 'string or object' };
    validateOptions(options, name, { ...optionTypesOf(all), ...system, signal: 'object', onProgress: 'function' });
    return await withCommandCache(() => work(toRequest(options, all), toContext(options)));
  } catch (error) {
    const given = [subject, ...Object.values(options ?? {})].filter((value) => typeof value === 'string');
    throw trimUserErrorStack(error, apiFunction, describeInstalledExamples(given));
  } finally {
    runningCalls--;
    // Processes are not kept for the next call, because the caller may change the node's code before then.
    discardLaunchedProcesses();
  }
}

function toRequest(options: Pick<RunOptions, 'out' | 'checkers'>, names: readonly OptionName[]): RunRequest {
  const flags = toOptionFlags(options, names);
  const { out, ...parsed } = parseOptions(flags, listOptionNames());
  return { ...parsed, out: out!, checkers: resolveCheckerOption(options.checkers ?? []), flags };
}

function toContext({ signal, onProgress }: CommonOptions): AppContext {
  const given = signal ?? new AbortController().signal;
  if (typeof given.aborted !== 'boolean')
    throw new UsageError(`the signal option must be an AbortSignal, but got ${describeArgument(signal)}.`);
  return {
    ...createSilentContext({ program: DEFAULT_INVOCATION, env: process.env, interruptible: (work) => work(given) }),
    openProgress: () => ({ show: (task, text) => onProgress?.({ task, text }), clear() {} }),
  };
}

/** Opens the scenario that a function was given: a path, the name of a bundled scenario, or an object. A matrix gives several. */
export function openScenarioArgument(
  given: string | object,
  functionName: string,
  replacement?: System,
  config?: Scenario['config'],
  request?: EdgeRequest,
): Scenario[] {
  if (typeof given !== 'string') {
    if (typeof given !== 'object' || given === null || Array.isArray(given))
      throw new UsageError(
        `${functionName} expects the path of a scenario, its name or a scenario object, but got ${describeArgument(given)}.`,
      );
    const { system: named } = given as { system?: unknown };
    const system =
      replacement ??
      (typeof named === 'object' && named !== null ? resolveSystemOption(named as SystemOption) : undefined);
    const text = JSON.stringify(system === undefined ? given : { ...given, system: system.name }, undefined, 2);
    return parseScenarios(text, `the scenario passed to ${functionName}`, SCENARIO_CONTEXT, system ?? openSystemFile, {
      config,
    });
  }
  const files = resolveScenarioFiles([given], { system: replacement, request });
  if (files.length !== 1)
    throw new UsageError(`${functionName} expects one scenario, but ${given} matches ${files.length}.`);
  return openCombinations(files[0]!, replacement, config);
}

/** Returns the result of a run. Throws UsageError if it has no history, because no node could start. */
export function createRunResult(report: Report, history: History | undefined, { name, definition }: Scenario): Result {
  if (history === undefined) throw new UsageError(`${name} could not be run: ${report.broken}`);
  if (report.history !== undefined) rememberSourceFile(history, report.history);
  return createApiResult(report, history, isBuiltInSystem(definition) ? undefined : definition);
}

/** Whether another process can load a system. One that was passed as an object has no file. */
export function isLoadableSystem(system: System): boolean {
  return system.file !== undefined || isBuiltInSystem(system);
}

/** Throws UsageError unless `system` is a name or a path. */
export function ensureSystemName(system: unknown, functionName: string): void {
  if (typeof system !== 'string')
    throw new UsageError(
      `${functionName} expects the name of a system or the path of a system file, but got ${describeArgument(system)}.`,
    );
}

/** Fake timers that advance by themselves do so every 20 ms by default, which is well within these 25 polls. */
const POLL_MS = 10;
const MAX_POLLS = 25;

/**
 * Throws UsageError if the global timers do not fire, as under `jest.useFakeTimers()`. Real timers fire in order of
 * expiry, so load on the machine cannot cause a false alarm.
 */
export async function ensureTimersAdvance(): Promise<void> {
  const fired = new Set<string>();
  const timeout = setTimeout(() => fired.add('timeout'), 0);
  const interval = setInterval(() => fired.add('interval'), 1);
  const immediate = setImmediate(() => fired.add('immediate'));
  for (let poll = 0; poll < MAX_POLLS && fired.size < 3; poll++) await realDelay(POLL_MS);
  clearTimeout(timeout);
  clearInterval(interval);
  clearImmediate(immediate);
  if (fired.size < 3)
    throw new UsageError(
      'a run on a broker needs real timers, but fake timers are installed. Call jest.useRealTimers() or vi.useRealTimers() first, or run in the simulator.',
    );
}
