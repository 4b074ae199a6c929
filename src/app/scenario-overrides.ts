import { withClientCommand, withNodeCommand, withSeed } from '../scenario/overrides.js';
import type { Scenario } from '../scenario/scenario.js';
import { splitCommand } from './split-command.js';

/** The settings that a user can override when running a scenario, from the CLI or the API. */
export interface RunOverrides {
  seed?: number | undefined;
  /** The command line that starts every node. */
  node?: string | undefined;
  /** The command line that starts every client. */
  client?: string | undefined;
}

/** Returns a function that applies the overrides to a scenario. Throws UsageError at once if a command is malformed. */
export function createScenarioOverride({ seed, node, client }: RunOverrides): (scenario: Scenario) => Scenario {
  const nodeCommand = node === undefined ? undefined : splitCommand(node);
  const clientCommand = client === undefined ? undefined : splitCommand(client, '--client');
  return (scenario) => {
    const seeded = seed === undefined ? scenario : withSeed(scenario, seed);
    const withNodes = nodeCommand === undefined ? seeded : withNodeCommand(seeded, nodeCommand);
    return clientCommand === undefined ? withNodes : withClientCommand(withNodes, clientCommand);
  };
}
