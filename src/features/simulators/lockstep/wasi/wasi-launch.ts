import { join, resolve } from 'node:path';
import type { Transport } from '../../../../hosts/node-api/transport.js';
import { PACKAGE_ROOT } from '../../../../support/package-root.js';
import { isWasmFile } from '../../../../support/processes/executable-check.js';
import { parseGoRunCommand } from '../../../../support/processes/go-command.js';
import { findGoModule, refuseNats } from './go-modules.js';

/** How to start the WASI link in place of the user's command. */
export interface WasiLaunch {
  command: string[];
  cwd: string;
  variables: Record<string, string>;
  /** Whether the module was built from a `go run` command. */
  hasGoroutines: boolean;
}

const WASI_LINK = [
  // Optimizing Go's huge functions costs more than it saves in a short exploration, so only the hottest ones qualify.
  '--wasm-tiering-budget=200000000',
  // In KiB. It is half of the usual limit for a process.
  '--stack-size=4000',
  '--single-threaded-gc',
  '--trace-sigint',
  join(PACKAGE_ROOT, 'dist', 'links', 'wasi', 'main.mjs'),
];

/** Returns undefined unless the command is a module, or a Go program without its own link. Throws NotSimulableError. */
export function findWasiLaunch(command: readonly string[], transport: Transport): WasiLaunch | undefined {
  const go = parseGoRunCommand(command);
  const module = isWasmFile(command[0]!) ? resolve(command[0]!) : go && findGoModule(command, transport)?.path;
  if (module === undefined) return undefined;
  if (transport !== 'stdio') throw refuseNats(command);
  return {
    command: [process.execPath, ...WASI_LINK, module, ...(go?.args ?? command.slice(1))],
    cwd: resolve(go?.directory ?? '.'),
    // The options would preload the Node.js link.
    variables: { ...go?.variables, NODE_OPTIONS: '' },
    hasGoroutines: go !== undefined,
  };
}
