import { readFileSync } from 'node:fs';
import { scenarioProcesses } from '../../engine/run/header.js';
import { runsNatively } from '../../engine/run/native-nodes.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { isWasmFile } from '../../runtime/hosts/process/executable-check.js';
import { prepareNativeProgram } from '../../runtime/hosts/sim/lockstep/native/program.js';
import { ensureLanguageSupported } from '../../runtime/hosts/sim/lockstep/unsupported-languages.js';
import { parseGoRunCommand } from '../../runtime/hosts/sim/lockstep/wasi/go-command.js';
import { rebuildGoModule } from '../../runtime/hosts/sim/lockstep/wasi/go-modules.js';
import type { Transport } from '../../runtime/node-api/transport.js';
import type { AppContext } from '../context.js';
import { UsageError } from '../usage-error.js';
import type { HostChoice } from './host-choice.js';

/**
 * Prepares the user's programs for their hosts, before any run or worker starts: builds Go programs, and refuses those
 * that cannot run there. Throws NotSimulableError or UsageError.
 */
export function prepareUserPrograms(
  runs: readonly { scenario: Scenario; hostChoice: HostChoice }[],
  onNotice: AppContext['onNotice'],
): void {
  const prepared = new Set<string>();
  for (const { scenario, hostChoice } of runs) {
    for (const { run } of scenarioProcesses(scenario)) {
      if (!('command' in run)) continue;
      const { command, transport = 'nats' } = run;
      const key = JSON.stringify([hostChoice.kind, command, transport]);
      if (prepared.has(key)) continue;
      prepared.add(key);
      if (hostChoice.kind === 'sim' && runsNatively(scenario, run)) prepareNativeProgram(command);
      else if (hostChoice.kind === 'sim') prepareForSimulator(command, transport, onNotice);
      else if (isWasmFile(command[0]!))
        throw new UsageError(
          (nameOf) =>
            `${command[0]} is a WebAssembly module, which runs only in the simulator. Pass ${nameOf('--sim')}.`,
        );
    }
  }
}

function prepareForSimulator(command: readonly string[], transport: Transport, onNotice: AppContext['onNotice']): void {
  const go = parseGoRunCommand(command);
  if (go !== undefined) {
    if (transport === 'stdio')
      onNotice(
        `Building ${go.targets.join(' ')}${go.directory === '.' ? '' : ` in ${go.directory}`} for the simulator (about 30 s if nothing is cached).`,
      );
    rebuildGoModule(command, transport);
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
