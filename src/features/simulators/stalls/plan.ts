import { traitsOf } from '../../../history/traits.js';
import type { LinkStalls } from '../../../hosts/node-api/stalls.js';
import { usesStdio } from '../../../hosts/node-api/transport.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { parseGoRunCommand } from '../../../support/processes/go-command.js';
import { hasNativeNodes } from '../native/native-nodes.js';
import { listedStallsOf, longStallsOf } from './section.js';

/** A busy operating system can deschedule a thread for about this long, and the usual timeouts of nodes are far longer. */
const LONGEST_STALL = 20e6;
/** A stall is at most this share of each of the harness's timeouts, so that stalls alone never make one expire. */
const SHARE_OF_TIMEOUT = 1 / 25;

export function planStalls(scenario: Scenario): LinkStalls {
  const { limits, definition, source } = scenario;
  const isOff = !traitsOf(definition.spec).stallsByDefault && (source as { stalls?: unknown }).stalls === undefined;
  const stalls = isOff ? [] : listedStallsOf(scenario);
  const shortestTimeout = Math.min(limits.quiet, limits.settle, limits.timeout, limits.start);
  return {
    longest: Math.min(LONGEST_STALL, shortestTimeout * SHARE_OF_TIMEOUT),
    ...(stalls ? { listed: stalls } : longStallsOf(scenario) && { long: longStallsOf(scenario) }),
  };
}

/** Returns whether a node has threads or goroutines that the simulator can stall. */
export function hasStallableNodes(scenario: Pick<Scenario, 'nodes' | 'simulator'>): boolean {
  return (
    hasNativeNodes(scenario) ||
    scenario.nodes.some(({ run }) => 'command' in run && usesStdio(run) && parseGoRunCommand(run.command) !== undefined)
  );
}
