import { traitsOf } from '../history/traits.js';
import { type Transport, usesStdio } from '../hosts/node-api/transport.js';
import { redactUrls } from '../support/secrets/redact.js';
import { resolveMutantRun } from './resolve/nodes.js';
import { isPeer, type Scenario } from './scenario.js';
import type { SimulatorChoice } from './simulator-choice.js';

/** Returns a copy of the scenario with a different seed. */
export function withSeed(scenario: Scenario, seed: number): Scenario {
  return { ...scenario, seed, source: { ...documentOf(scenario), seed } };
}

/**
 * Returns a copy of the scenario in which the nodes `ids`, by default all but the peers, run `command`. By default, the transport is
 * stdio if one of the replaced programs uses it, or if the system is one of Maelstrom's.
 */
export function withNodeCommand(
  scenario: Scenario,
  command: readonly string[],
  ids?: readonly string[],
  transport?: Transport,
): Scenario {
  const replaced = ids ?? scenario.nodes.flatMap(({ id, run }) => (isPeer(run) ? [] : id));
  const isReplaced = (id: string): boolean => replaced.includes(id);
  const inheritsStdio = scenario.nodes.some((node) => isReplaced(node.id) && usesStdio(node.run));
  const { defaultTransport } = traitsOf(scenario.definition.spec);
  const chosen = transport ?? (inheritsStdio ? 'stdio' : defaultTransport);
  const inheritEnv = listInheritedNames(scenario, replaced);
  const run = {
    command: [...command],
    ...(inheritEnv.length > 0 && { inheritEnv }),
    ...((chosen === 'stdio' || defaultTransport === 'stdio') && { transport: chosen }),
  };
  // The source is recorded in the history.
  const recorded = { run: { ...run, command: command.map(redactUrls) } };
  const declared = (documentOf(scenario).nodes ?? {}) as { count?: number; ids?: string[] };
  const nodes = scenario.nodes.every(({ id }) => isReplaced(id))
    ? {
        ...(declared.count !== undefined && { count: declared.count }),
        ...(declared.ids && { ids: declared.ids }),
        ...recorded,
      }
    : { ...declared, ...Object.fromEntries(replaced.map((id) => [id, recorded])) };
  return {
    ...scenario,
    nodes: scenario.nodes.map((node) => (isReplaced(node.id) ? { id: node.id, run } : node)),
    source: { ...documentOf(scenario), nodes },
  };
}

/** Returns what the files list under `inheritEnv` for these nodes. A command that replaces or accompanies theirs gets the same. */
export function listInheritedNames(
  { nodes, definition }: Scenario,
  ids: readonly string[] = nodes.map(({ id }) => id),
): string[] {
  const listed = nodes.flatMap(({ id, run }) => (ids.includes(id) && 'command' in run && run.inheritEnv) || []);
  return [...new Set([...(definition.inheritEnv ?? definition.node?.inheritEnv ?? []), ...listed])];
}

/** Returns a copy of the scenario in which every node but the peers runs a mutant of the reference implementation. */
export function withMutant(scenario: Scenario, mutant: string): Scenario {
  const run = resolveMutantRun(scenario.definition, mutant);
  const { config } = scenario.definition.mutants[mutant];
  const { ids } = (documentOf(scenario).nodes ?? {}) as { ids?: string[] };
  const declared = ids === undefined ? { count: scenario.nodes.length } : { ids };
  const peers = scenario.nodes.flatMap((node) =>
    isPeer(node.run) ? [[node.id, { run: { peer: node.run.peer } }]] : [],
  );
  return {
    ...scenario,
    nodes: scenario.nodes.map((node) => (isPeer(node.run) ? node : { id: node.id, run })),
    config: { ...scenario.config, ...config },
    source: {
      ...documentOf(scenario),
      nodes: { ...declared, run: { mutant }, ...Object.fromEntries(peers) },
      ...(config && { config: { ...Object(documentOf(scenario).config), ...config } }),
    },
  };
}

/** Returns a copy of the scenario in which every client runs `command`. */
export function withClientCommand(scenario: Scenario, command: readonly string[]): Scenario {
  const inheritEnv = listInheritedNames(scenario);
  return { ...scenario, client: { command: [...command], ...(inheritEnv.length > 0 && { inheritEnv }) } };
}

/** Returns a copy of the scenario for another simulator. */
export function withSimulator(scenario: Scenario, simulator: SimulatorChoice): Scenario {
  return { ...scenario, simulator, source: { ...documentOf(scenario), simulator } };
}

export function documentOf(scenario: Scenario): Record<string, unknown> {
  return scenario.source as Record<string, unknown>;
}

/** Whether the scenario or its system has chosen a limit, which Touchstone must then not extend. */
export function isLimitSet({ source, definition }: Scenario, limit: 'start' | 'settle'): boolean {
  return (Object(Object(source).limits)[limit] ?? definition.limits?.[limit]) !== undefined;
}
