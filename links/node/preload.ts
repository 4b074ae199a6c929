/**
 * The Node.js link. The simulator has Node.js import this file before the user's program. In a simulation the import
 * never completes, so Node.js does not run the program itself: the link runs it, once per incarnation.
 */
import { serveSimulator } from './serve.js';

/** Package managers only start the node, as a child process that inherits the link. */
const LAUNCHER = /\/(npm|npx|yarn|yarnpkg|pnpm|pnpx|corepack|cross-env)(-cli|-[\d.]+)?(\.[cm]?js)?$/;

const { TOUCHSTONE_SIM_IN: input, TOUCHSTONE_SIM_OUT: output } = process.env;
const script = process.argv[1];

if (input !== undefined && output !== undefined && script !== undefined && !LAUNCHER.test(script)) {
  serveSimulator(input, output);
  await new Promise(() => {});
}
