import type { SystemSpec } from '../../history/header.js';
import { type SystemTraits, traitsOf } from '../../history/traits.js';
import type { Transport } from '../../hosts/node-api/transport.js';
import type { System } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';
import type { NodeRun, PlannedNode } from '../scenario.js';
import { MAX_SCENARIO_NODES } from '../schema/nodes.js';
import { unknownNameFields } from '../validate/unknown-name.js';

type RawNodes = { count?: number; run?: RawRun } & Record<string, { run: RawRun }>;
type RawRun =
  | 'reference'
  | { mutant: string }
  | { peer: string }
  | { command: string[]; transport?: Transport; inheritEnv?: string[] };

/** Returns the node IDs. If the count is invalid, returns every possible ID to avoid follow-up errors. */
export function resolveNodeIds(
  document: ScenarioDocument,
  traits: SystemTraits,
  members: SystemSpec['members'],
): string[] {
  const named = resolveNamedNodes(document, traits);
  const ids = named ?? resolveNumberedNodes(document, traits, members);
  const sharded = Object.values(members?.shards ?? {}).flat();
  const isChanged = ids.length !== members?.count || sharded.some((id) => !ids.includes(id));
  if (sharded.length > 0 && isChanged && document.isValid(['nodes']))
    document.report({
      path: ['nodes'],
      message: 'the shards of this system fix its members',
      expected: `a count of ${members!.count}`,
    });
  return ids;
}

function resolveNumberedNodes(
  document: ScenarioDocument,
  traits: SystemTraits,
  members: SystemSpec['members'],
): string[] {
  const { count = members?.count ?? 3 } = (document.value.nodes ?? {}) as { count?: number };
  // Copies of a single server would not share their data, and would be accused of losing it.
  if (members?.count === 1 && count !== 1 && document.isValid(['nodes']))
    document.report({ path: ['nodes', 'count'], message: 'this system is a single server', expected: '1' });
  const first = traits.firstNodeNumber;
  return Array.from({ length: document.isValid(['nodes']) ? count : MAX_SCENARIO_NODES }, (_, i) => `n${first + i}`);
}

/** Nodes that have no `run` get the system's own command, if it has one. */
export function resolveNodes(
  document: ScenarioDocument,
  ids: readonly string[],
  system: Pick<System, 'node' | 'spec' | 'peers' | 'mutants'> | undefined,
): PlannedNode[] {
  const defaultRun = system?.node;
  const defaults = traitsOf(system?.spec).defaultTransport === 'stdio' ? { transport: 'stdio' as const } : {};
  const inherited = defaultRun?.inheritEnv && { inheritEnv: defaultRun.inheritEnv };
  if (!document.isValid(['nodes'])) return ids.map((id) => ({ id, run: { reference: true } }));
  const raw = (document.value.nodes ?? {}) as RawNodes;
  for (const id of Object.keys(raw)) {
    if (id === 'count' || id === 'ids' || id === 'run' || ids.includes(id)) continue;
    document.report({ path: ['nodes', id], key: true, ...unknownNameFields('node', id, ids) });
  }
  const runs = [['run'], ...ids.map((id) => [id, 'run'])];
  for (const path of runs) checkCommand(document, ['nodes', ...path]);
  return ids.map((id) => {
    const own = raw[id]?.run;
    if (own === undefined && raw.run === undefined && defaultRun !== undefined) return { id, run: defaultRun };
    const run = own ?? raw.run ?? 'reference';
    if (run === 'reference') return { id, run: { reference: true } };
    const path = own === undefined ? ['nodes', 'run'] : ['nodes', id, 'run'];
    if ('mutant' in run) {
      if (own !== undefined && system?.mutants[run.mutant]?.config !== undefined)
        document.report({
          path: [...path, 'mutant'],
          message: `the mutant ${run.mutant} sets "config", which all nodes share`,
          expected: `nodes: {run: {mutant: ${run.mutant}}}`,
        });
      return { id, run: system === undefined ? run : resolveMutantRun(system, run.mutant) };
    }
    if ('peer' in run) {
      if (system !== undefined) checkPeer(document, run.peer, Object.keys(system.peers ?? {}), [...path, 'peer']);
      return { id, run: { reference: true, peer: run.peer } };
    }
    return { id, run: { ...defaults, ...inherited, ...run, where: document.where([...path, 'command']) } };
  });
}

/** Returns what the nodes of a mutant run. One from a system file is an ordinary command, or differs only in its settings. */
export function resolveMutantRun({ mutants, node }: Pick<System, 'mutants' | 'node'>, name: string): NodeRun {
  const mutant = mutants[name];
  return 'program' in mutant ? { mutant: name } : (mutant.node ?? node ?? { reference: true });
}

/** Returns the name in `nodes: {run: {mutant: NAME}}` of a scenario's document. */
export function mutantNameOf(document: unknown): string | undefined {
  return Object(Object(Object(document).nodes).run).mutant;
}

function checkPeer(document: ScenarioDocument, name: string, known: readonly string[], path: string[]): void {
  if (known.length === 0) document.report({ path, message: 'this system has no peers', expected: 'run: reference' });
  else if (!known.includes(name)) document.report({ path, ...unknownNameFields('peer', name, known) });
}

function checkCommand(document: ScenarioDocument, path: string[]): void {
  const run = path.reduce<unknown>(
    (value, key) => (value as Record<string, unknown> | undefined)?.[key],
    document.value,
  );
  const command = (run as { command?: string[] } | undefined)?.command;
  if (command === undefined) return;
  if (command[0] === '') document.report({ path: [...path, 'command', 0], message: 'the program name is empty' });
}

/** Returns the IDs that `nodes.ids` lists, or undefined if it is absent or invalid. */
function resolveNamedNodes(document: ScenarioDocument, traits: SystemTraits): string[] | undefined {
  if (!document.isValid(['nodes'])) return undefined;
  const { ids, count } = (document.value.nodes ?? {}) as { ids?: string[]; count?: number };
  if (ids === undefined) return undefined;
  const path = ['nodes', 'ids'];
  if (!traits.allowsNodeNames)
    document.report({ path, key: true, message: "only Maelstrom's workloads can name their nodes", expected: 'count' });
  else if (count !== undefined)
    document.report({ path, key: true, message: 'nodes has both count and ids', expected: 'one of the two' });
  for (const [index, id] of ids.entries()) {
    if (ids.indexOf(id) < index) document.report({ path: [...path, index], message: `"${id}" is listed twice` });
    if (/^c\d+$/.test(id) || traits.reservedNames.includes(id))
      document.report({ path: [...path, index], message: `"${id}" is reserved for a client or a service` });
  }
  return document.isValid(path) ? ids : undefined;
}
