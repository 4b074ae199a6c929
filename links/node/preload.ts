/**
 * The Node.js link. The simulator has Node.js import this file before the user's program. In a simulation the import
 * never completes, so Node.js does not run the program itself: the link runs it, once per incarnation.
 */

import { resolve } from 'node:path';
import type { ProgramLaunch } from '../../src/features/simulators/lockstep/hosted/link-api.js';
import { parseRunnerCommand, RUNNER_VARIABLE } from '../../src/support/typescript/runner-command.js';
import { PROCESS_LAUNCH } from './incarnation.js';
import { serveSimulator } from './serve.js';

/** Package managers only start the node, as a child process that inherits the link. */
const LAUNCHER = /\/(npm|npx|yarn|yarnpkg|pnpm|pnpx|corepack|cross-env)(-cli|-[\d.]+)?(\.[cm]?js)?$/;

const { TOUCHSTONE_SIM_IN: input, TOUCHSTONE_SIM_OUT: output } = process.env;
const script = process.argv[1];

if (input !== undefined && output !== undefined && script !== undefined && !LAUNCHER.test(script)) {
  serveSimulator(input, output, withoutRunner(PROCESS_LAUNCH));
  await new Promise(() => {});
}

/** The simulator removes tsx and ts-node from a command, but does not see them in a package's script or a shell script. */
function withoutRunner(launch: ProgramLaunch): ProgramLaunch {
  const parsed = parseRunnerCommand(['node', ...launch.execArgv, ...launch.argv.slice(1)]);
  // It is too late for flags that the runner would pass on to Node.js.
  const isInEffect = (flag: string) => launch.execArgv.includes(flag) || launch.execArgv.includes(flag.split('=')[0]);
  if (parsed === undefined || !parsed.nodeFlags.every(isInEffect)) return launch;
  const [file, ...args] = parsed.args;
  return {
    argv: [launch.argv[0], resolve(file), ...args],
    execArgv: parsed.nodeFlags,
    env: { ...launch.env, [RUNNER_VARIABLE]: JSON.stringify(parsed.runner) },
  };
}
