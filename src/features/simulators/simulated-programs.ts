import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { AppContext } from '../../app/context.js';
import type { HostChoice } from '../../app/run/host-choice.js';
import { UsageError } from '../../app/usage-error.js';
import type { Transport } from '../../hosts/node-api/transport.js';
import { escapeTerminal } from '../../report/escape.js';
import { scenarioProcesses } from '../../run/header.js';
import { isSystemCommand } from '../../run/open-system.js';
import { withSimulator } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { withActivity } from '../../support/activity.js';
import { addIfAbsent } from '../../support/collections.js';
import { isWasmFile } from '../../support/executable-check.js';
import { parseGoRunCommand } from '../../support/go-command.js';
import { inheritForMember } from '../../support/inherited-variables.js';
import { membersOf } from '../clusters/members/section.js';
import { adviseJvmFlags } from '../clusters/simulated/jvm-advice.js';
import { keptOf } from '../search/kept/section.js';
import { ensureLanguageSupported } from './lockstep/unsupported-languages.js';
import { rebuildGoModule } from './lockstep/wasi/go-modules.js';
import { findNativeLink } from './native/build.js';
import { runsNatively } from './native/native-nodes.js';
import { prepareNativeProgram } from './native/program.js';
import { takeStartupNotes } from './native/slow-startups.js';
import { ensureNativeFallback } from './native-fallback.js';

/**
 * Returns a function that prepares the user's programs for their host, before any run or worker starts. It builds Go and Rust
 * programs, and returns the scenario, with the native simulator if a program has no link. Throws NotSimulableError or UsageError.
 */
export function createProgramPreparer(
  onNotice: AppContext['onNotice'],
): (scenario: Scenario, host: HostChoice) => Scenario {
  const prepared = new Set<string>();
  /** A failing build is slow, so it is not repeated for each scenario. */
  const unlinked = new Set<string>();
  const advised = new Set<string>();

  return function prepare(scenario, host): Scenario {
    if (host.kind === 'sim' && membersOf(scenario) !== undefined) {
      prepareForMembers(scenario);
      // Other flags would change the schedule of a recorded or kept run.
      const isPinned = scenario.isRecorded || keptOf(scenario) !== undefined;
      const advice = isPinned
        ? undefined
        : adviseJvmFlags(
            membersOf(scenario)!,
            scenario.config,
            inheritForMember(membersOf(scenario)!.members.inheritEnv),
          );
      if (advice !== undefined && addIfAbsent(advised, advice)) onNotice(advice);
    }
    for (const { run } of scenarioProcesses(scenario)) {
      if (!('command' in run)) continue;
      const { command, transport = 'nats', inheritEnv } = run;
      const key = JSON.stringify([host.kind, scenario.simulator, command, transport]);
      try {
        if (!prepared.has(key)) {
          if (host.kind !== 'sim') rejectModule(command);
          else
            withActivity('preparing', `${basename(command[0]!)} for the simulator`, () =>
              runsNatively(scenario, run)
                ? prepareForNativeLink(command, inheritEnv)
                : prepareForSimulator(command, transport, inheritEnv, onNotice),
            );
        }
      } catch (error) {
        ensureNativeFallback(error, scenario);
        unlinked.add(key);
      }
      prepared.add(key);
      if (unlinked.has(key)) return prepare(withSimulator(scenario, 'native'), host);
    }
    return scenario;
  };
}

function prepareForMembers({ simulator, nodes, definition }: Scenario): void {
  if (simulator === 'portable')
    throw new UsageError(
      (nameOf) =>
        `only the native simulator can run members. Remove ${nameOf('--simulator')}, or "simulator" in the scenario.`,
    );
  if (!nodes.every(({ run }) => isSystemCommand(definition, run)))
    throw new UsageError(
      (nameOf) =>
        `simulated members are reached only through their adapter. Remove ${nameOf('--node')}, or "nodes.run" in the scenario.`,
    );
  findNativeLink();
}

function rejectModule([program]: readonly string[]): void {
  if (isWasmFile(program!))
    throw new UsageError(
      (nameOf) => `${program} is a WebAssembly module, which runs only in the simulator. Pass ${nameOf('--sim')}.`,
    );
}

function prepareForNativeLink(command: readonly string[], inheritEnv: readonly string[] | undefined): void {
  findNativeLink();
  prepareNativeProgram(command, inheritEnv);
}

function prepareForSimulator(
  command: readonly string[],
  transport: Transport,
  inheritEnv: readonly string[] | undefined,
  onNotice: AppContext['onNotice'],
): void {
  const go = parseGoRunCommand(command);
  if (go !== undefined) {
    if (transport === 'stdio')
      onNotice(
        `Building ${go.targets.join(' ')}${go.directory === '.' ? '' : ` in ${go.directory}`} for the simulator (about 30 s if nothing is cached).`,
      );
    rebuildGoModule(command, transport, inheritEnv);
  } else if (!isWasmFile(command[0]!)) ensureLanguageSupported({ command, transport });
  else if (isStockGoModule(readFileSync(command[0]!)))
    onNotice(
      `Warning: ${command[0]} was built by plain "go build", so the interleavings of its goroutines are not explored. Use "go run PACKAGE" as the command instead.`,
    );
}

/** Go's linker begins a module with a section of this name. */
function isStockGoModule(module: Buffer): boolean {
  return module.subarray(0, 64).includes('go:buildid');
}

/** Call this after runs in this process that may have recorded a snapshot. */
export function reportSlowStartups({ onNotice }: AppContext): void {
  for (const note of takeStartupNotes()) onNotice(escapeTerminal(note));
}
