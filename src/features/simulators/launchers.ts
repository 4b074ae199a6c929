import { readFileSync } from 'node:fs';
import type { AppContext } from '../../app/context.js';
import type { Transport } from '../../hosts/node-api/transport.js';
import { NotSimulableError } from '../../hosts/sim/not-simulable-error.js';
import { builtInLauncher, type CommandRun, type Launch, type Launcher } from '../../run/launcher.js';
import { builtInProgram, userCommandsOf } from '../../run/user-programs.js';
import { udpGuaranteesOf } from '../../scenario/conditions.js';
import type { PlannedNode, Scenario } from '../../scenario/scenario.js';
import { isWasmFile } from '../../support/processes/executable-check.js';
import { parseGoRunCommand } from '../../support/processes/go-command.js';
import { createLinkCommandFactory, createNativeLinkCommand } from './lockstep/environment.js';
import { performHosted } from './lockstep/hosted/hosted-work.js';
import { withHostedNodes } from './lockstep/hosted/hosting.js';
import { nodeArgvOf } from './lockstep/hosted/node-script.js';
import { discardPooledProcesses } from './lockstep/pool.js';
import { ensureLanguageSupported } from './lockstep/unsupported-languages.js';
import { rebuildGoModule } from './lockstep/wasi/go-modules.js';
import { connectMachines, linkProgram } from './machine-simulator.js';
import { findNativeLink, whyNativeLinkUnavailable } from './native/build.js';
import { describeNativeInputs, findNodeInputs } from './native/native-inputs.js';
import { hasNativeNodes, hidesHandlers, listNativeCommands, runsNatively } from './native/native-nodes.js';
import { prepareNativeProgram } from './native/program.js';
import { formatCallDifference, traceSystemCalls } from './native/traced-runs.js';
import { planStalls } from './stalls/plan.js';
import { guessLanguage, USUAL_CAUSES } from './usual-causes.js';

/** Runs a program with the link of its language, which replaces the clock, the sockets and the files of the runtime. */
export const portableLauncher: Launcher = {
  ...builtInLauncher,
  name: 'portable',
  accepts: (scenario) => !hasNativeNodes(scenario),
  prepare,
  launch,
  discardProcesses: discardPooledProcesses,
  explainDivergence: (scenario, divergence) => ({
    ...builtInLauncher.explainDivergence(scenario, divergence),
    causes: USUAL_CAUSES[guessLanguage(scenario, divergence.node)],
  }),
  hosting: {
    accepts: (scenario) => userCommandsOf(scenario).some(nodeArgvOf),
    perform: (openKnown, digest, simulate) => performHosted(openKnown, digest, () => withHostedNodes(simulate)),
  },
};

/** Supervises the system calls of any Linux program. WebAssembly modules in the same scenario keep their own link. */
export const nativeLauncher: Launcher = {
  name: 'native',
  accepts: hasNativeNodes,
  where: 'in native simulation',
  // Only a cluster's adapter can still be refused.
  fallsBackPerRun: true,
  whyUnavailable: whyNativeLinkUnavailable,
  prepare,
  launch,
  // The native link never reuses a program's process.
  reusesProcesses: ({ client }) => client !== undefined,
  discardProcesses: discardPooledProcesses,
  traceDivergence: traceSystemCalls,
  explainDivergence: (_scenario, divergence) => ({
    details: formatCallDifference(divergence),
    causes: USUAL_CAUSES.native,
    advice: 'A run without --sim needs no determinism.',
  }),
};

function launch(scenario: Scenario, processes: readonly PlannedNode[]): Launch {
  const unsupported = findHiddenHandler(scenario);
  if (unsupported !== undefined) throw new NotSimulableError(`${scenario.file}: ${unsupported}`);
  const toPortableCommand = createLinkCommandFactory();
  const toCommand = (run: CommandRun) =>
    runsNatively(scenario, run)
      ? { ...createNativeLinkCommand(run.command, undefined, run.inheritEnv), transport: run.transport ?? 'nats' }
      : toPortableCommand(run.command, run.transport, run.inheritEnv);
  const programs = processes.map(({ id, run }) => [
    id,
    'command' in run ? linkProgram(toCommand(run)) : builtInProgram(scenario.definition, id, run),
  ]);
  const native = listNativeCommands(scenario, processes);
  return {
    options: {
      programs: Object.fromEntries(programs),
      stalls: planStalls(scenario),
      connect: (ports) => connectMachines({ seed: scenario.seed, udp: udpGuaranteesOf(scenario) }, ports),
    },
    header: native.length === 0 ? {} : { native: describeNativeInputs(findNodeInputs(scenario, native), native) },
  };
}

/** Returns an error message if a fault waits for a handler that the simulator cannot see. */
function findHiddenHandler(scenario: Pick<Scenario, 'faults' | 'nodes' | 'simulator'>): string | undefined {
  const plan = scenario.faults.find(({ trigger }) => 'when' in trigger && 'handling' in (trigger.when ?? {}));
  if (plan === undefined || !hidesHandlers(scenario)) return undefined;
  return `fault ${plan.number} (${plan.fault}) has "handling", but the native simulator cannot see which message a node on NATS is handling. Use when: {message: TYPE, arrived: true, after: DURATION} instead.`;
}

function prepare(scenario: Scenario, run: CommandRun, onNotice: AppContext['onNotice']): void {
  const { command, transport = 'nats', inheritEnv } = run;
  if (runsNatively(scenario, run)) {
    findNativeLink();
    prepareNativeProgram(command, inheritEnv);
  } else prepareForLanguageLink(command, transport, inheritEnv, onNotice);
}

function prepareForLanguageLink(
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
