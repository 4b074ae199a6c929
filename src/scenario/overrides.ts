import { redactUrls } from '../support/redact.js';
import type { Scenario } from './scenario.js';
import { ScenarioError } from './scenario-error.js';

/** Returns a copy of the scenario with a different seed. */
export function withSeed(scenario: Scenario, seed: number): Scenario {
  return { ...scenario, seed, source: { ...documentOf(scenario), seed } };
}

/** Returns a copy of the scenario in which every node runs `command`. Throws ScenarioError if it has `host: sim`. */
export function withNodeCommand(scenario: Scenario, command: readonly string[]): Scenario {
  refuseSimulated(scenario);
  const run = { command: [...command] };
  const { count } = (documentOf(scenario).nodes ?? {}) as { count?: number };
  return {
    ...scenario,
    nodes: scenario.nodes.map(({ id }) => ({ id, run })),
    // The source is recorded in the history.
    source: {
      ...documentOf(scenario),
      nodes: { ...(count !== undefined && { count }), run: { command: command.map(redactUrls) } },
    },
  };
}

/** Returns a copy of the scenario in which every client runs `command`. Throws ScenarioError if it has `host: sim`. */
export function withClientCommand(scenario: Scenario, command: readonly string[]): Scenario {
  refuseSimulated(scenario);
  return { ...scenario, client: { command: [...command] } };
}

function refuseSimulated({ host, file }: Scenario): void {
  if (host !== 'sim') return;
  const message = 'has "host: sim", but external programs cannot run in the simulator';
  throw new ScenarioError([{ file, line: 0, column: 0, message, expected: 'a scenario with host: any or host: nats' }]);
}

function documentOf(scenario: Scenario): Record<string, unknown> {
  return scenario.source as Record<string, unknown>;
}
