import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Transport } from '../../../hosts/node-api/transport.js';
import { stdioVariables } from '../../../hosts/stdio/environment.js';
import { incarnationUser } from '../../../nats/broker.js';
import { eventSubject, inSubject, outSubject } from '../../../nats/subjects.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { inheritForNode, pickVariables } from '../../../support/processes/inherited-variables.js';
import { NODE_LINK_FLAGS } from '../../../support/processes/v8-flags.js';
import { RUNNER_VARIABLE } from '../../../support/typescript/runner-command.js';
import { findNativeLink } from '../native/build.js';
import { findTraceFile } from '../native/call-trace.js';
import { findNativeProgram, type NativeProgram, type NativeServer } from '../native/program.js';
import { SIMULATED_BROKER_PORT, SIMULATED_PASSWORD, SIMULATED_RUN } from '../simulated-broker.js';
import { findTypeScriptLaunch, type TypeScriptLaunch } from './typescript-launch.js';
import { findWasiLaunch, type WasiLaunch } from './wasi/wasi-launch.js';

/** How to start the user's program so that it loads a link. */
export interface LinkCommand {
  /** Program and arguments. */
  command: readonly string[];
  transport: Transport;
  cwd: string;
  environment: Record<string, string>;
  /** Set if the WASI link runs the program. It is what is started in place of `command`. */
  wasi?: WasiLaunch;
  /** Set if `command` names tsx or ts-node. It is what is started in place of `command`. */
  typescript?: TypeScriptLaunch;
  /** Set if the native link runs the program. Its `command` and `variables` start the link. */
  native?: { command: string[]; variables: Record<string, string>; program: NativeProgram };
  /** Set if the Node.js link runs a cluster's adapter. Its `command` starts the link. */
  adapter?: { command: string[]; program: NativeProgram };
  /** Set if the program is no node. Deliveries reach its stdin as they are. */
  server?: NativeServer;
  /** Identifies all of the above. A process can be reused only for the same key. */
  key: string;
}

type SharedSettings = Omit<LinkCommand, 'command' | 'transport'>;

const PYTHON_LINK = join(PACKAGE_ROOT, 'links', 'python');
const NODE_LINK = join(PACKAGE_ROOT, 'dist', 'links', 'node', 'preload.mjs');
const ADAPTER_LINK = join(PACKAGE_ROOT, 'dist', 'links', 'node', 'adapter', 'main.mjs');
/** The process takes turns with the members on one core, so V8's helper threads would only add switches. */
const ADAPTER_LINK_FLAGS = ['--trace-sigint', '--single-threaded', '--min-semi-space-size=16'];

/** Returns a function that prepares commands. It captures the environment once, because reading it is slow. */
export function createLinkCommandFactory(): (
  command: readonly string[],
  transport?: Transport,
  inheritEnv?: readonly string[],
) => LinkCommand {
  const captured = new Map<string, SharedSettings>();
  const typescriptLaunches = new Map<string, TypeScriptLaunch | undefined>();
  return (command, transport = 'nats', inheritEnv = []) => {
    const shared = captured.getOrInsertComputed(inheritEnv.join(), () => captureEnvironment(inheritEnv));
    const wasi = findWasiLaunch(command, transport);
    const key = JSON.stringify(wasi ? [command, wasi] : command) + transport + shared.key;
    const words = command.join('\0');
    if (!typescriptLaunches.has(words)) typescriptLaunches.set(words, findTypeScriptLaunch(command));
    const typescript = typescriptLaunches.get(words);
    if (typescript === undefined) return { ...shared, command, transport, ...(wasi && { wasi }), key };
    const environment = { ...shared.environment, [RUNNER_VARIABLE]: JSON.stringify(typescript.runner) };
    return { ...shared, command, transport, environment, typescript, key };
  };
}

/** Prepares a stdio program for the native link. One process of that link can serve any program. Throws NotSimulableError. */
export function createNativeLinkCommand(
  command: readonly string[],
  located = findNativeProgram(command),
  inheritEnv: readonly string[] = [],
  inherit = inheritForNode,
): LinkCommand {
  const environment = inherit(inheritEnv);
  // A variable that the user has listed arrives even if a machine would drop it, as it does CI.
  const program = { ...located, variables: { ...pickVariables(environment, inheritEnv), ...located.variables } };
  const trace = findTraceFile();
  const variables: Record<string, string> = trace ? { TOUCHSTONE_NATIVE_TRACE: trace } : {};
  const native = { command: [findNativeLink()], variables, program };
  const key = JSON.stringify([native.command, variables]);
  return { command, transport: 'stdio', cwd: process.cwd(), environment, native, key };
}

/** Prepares a cluster's adapter for the Node.js link. `program.argv` is a script and its arguments. One process can serve any cluster. */
export function createAdapterLinkCommand(
  command: readonly string[],
  program: NativeProgram,
  inherited: Record<string, string>,
): LinkCommand {
  const link = [process.execPath, ...NODE_LINK_FLAGS, ...ADAPTER_LINK_FLAGS, ADAPTER_LINK, ...program.argv];
  const environment = { ...inherited, TZ: 'UTC' };
  const key = JSON.stringify([link, environment]);
  return { command, transport: 'stdio', cwd: PACKAGE_ROOT, environment, adapter: { command: link, program }, key };
}

/** Returns the current directory and environment, with the variables that make Python and Node.js load our links. */
function captureEnvironment(inheritEnv: readonly string[]): SharedSettings {
  const inherited = inheritForNode(inheritEnv);
  const preload = `${NODE_LINK_FLAGS.join(' ')} --trace-sigint --import=${pathToFileURL(NODE_LINK)}`;
  const environment = {
    ...inherited,
    PYTHONPATH: [PYTHON_LINK, inherited.PYTHONPATH].filter(Boolean).join(delimiter),
    PYTHONHASHSEED: '0',
    // Otherwise Python would write __pycache__ into this package. The link keeps compiled code in memory.
    PYTHONDONTWRITEBYTECODE: '1',
    NODE_OPTIONS: [inherited.NODE_OPTIONS, preload].filter(Boolean).join(' '),
    TZ: 'UTC',
  };
  const cwd = process.cwd();
  return { cwd, environment, key: JSON.stringify([cwd, environment]) };
}

/** Returns the node protocol's variables that are the same for all incarnations that a process serves. */
export function processVariables(transport: Transport, dataFolder: string): Record<string, string> {
  if (transport === 'stdio') return stdioVariables(dataFolder);
  return {
    TOUCHSTONE_IN: inSubject(SIMULATED_RUN, 'self', 1),
    TOUCHSTONE_OUT: outSubject(SIMULATED_RUN, 'self', 1),
    TOUCHSTONE_EVENTS: eventSubject(SIMULATED_RUN, 'self', 1),
    TOUCHSTONE_DATA_DIR: dataFolder,
  };
}

/** Without a URL, a real NATS client would connect to its default broker. No client can parse this one. */
export const UNLINKED_NATS_URL = 'nats://[simulated';

/** Returns the variables that a link sets for an incarnation. Programs may parse the URL, but it names no real host. */
export function incarnationVariables(transport: Transport, node: string, dataFolder: string): Record<string, string> {
  return {
    ...processVariables(transport, dataFolder),
    TOUCHSTONE_NODE: node,
    ...(transport === 'nats' && {
      TOUCHSTONE_NATS_URL: `nats://simulated.invalid:${SIMULATED_BROKER_PORT}`,
      TOUCHSTONE_NATS_USER: incarnationUser('self', 1),
      TOUCHSTONE_NATS_PASSWORD: SIMULATED_PASSWORD,
    }),
  };
}
