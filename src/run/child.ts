import { SYSTEMS } from '../banks/registry.js';
import type { NodeProgram } from '../hosts/node-api/program.js';
import { serve } from '../hosts/process/serve/serve.js';
import type { System } from '../system/system.js';

/** Process entry point for one incarnation of a system's node program: `child.js SYSTEM|FILE reference|mutant:NAME|peer:NAME`. */

async function main(): Promise<void> {
  const [systemName, variant] = process.argv.slice(2) as [string, string];
  serve(await findProgram(systemName, variant));
}

async function findProgram(systemName: string, variant: string): Promise<NodeProgram<never>> {
  const system = Object.hasOwn(SYSTEMS, systemName) ? SYSTEMS[systemName] : await findOtherSystem(systemName);
  if (system === undefined) throw new Error(`unknown system "${systemName}"`);
  if (variant === 'reference') {
    if (system.program === undefined) throw new Error(`${systemName} has no reference implementation`);
    return system.program;
  }
  const [kind] = variant.split(':');
  const name = variant.slice(kind.length + 1);
  const program = kind === 'peer' ? system.peers?.[name] : system.mutants[name]?.program;
  if (program === undefined) throw new Error(`${systemName} has no ${kind} "${name}"`);
  return program;
}

/** Only the node of a bank does without the features and the loader of system files, which slow down its start. */
async function findOtherSystem(nameOrPath: string): Promise<System | undefined> {
  await import('../features/index.js');
  return (await import('./open-system.js')).findSystem(nameOrPath);
}

main().catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
