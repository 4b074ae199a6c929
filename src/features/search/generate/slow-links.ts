/**
 * A write reaches one node late, while a write that depends on it gets there by way of a third. Storms rarely show that: their load is
 * light, and concurrent writes of a key excuse a stale read. In this run, clients are busy, each key has one writer, and one link after
 * the other is slow.
 */

import { SESSION_CHECKS } from '../../../history/meaning.js';
import { hasOverwrites } from '../../../history/overwrites.js';
import { traitsOf } from '../../../history/traits.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { createDraws, toDuration } from './draws.js';
import { listDependencies } from './fault-entries.js';
import { drawRunBasis, type GeneratedScenario, generateIncident, type RunBasis } from './generate.js';
import type { FaultContext } from './ingredient.js';
import { restrictSerialOperations, spreadOperations } from './load.js';

/** These need a chain: a write, a later write that depends on it, and a reader who sees only the second. */
const CHAIN_CHECKS: readonly string[] = ['monotonic-writes', 'writes-follow-reads', 'causal-order'];
/** A chain needs three nodes, and they have this many links. */
const MAX_LINKS = 6;
const OPERATIONS_PER_LINK = 80;
const MIN_WRITERS = 3;

export function generateSlowLinks(drawn: RunBasis): GeneratedScenario | undefined {
  const { pilot, seed } = drawn;
  // Further nodes would only take operations away from the chain.
  const setups = drawn.setups.filter(({ nodes }) => nodes === pilot.nodes.length);
  if (setups.length === 0 || !checksChains(pilot)) return undefined;
  const run = drawRunBasis({ ...drawn, setups }, seed);
  const { setup, length } = run;
  const links = createDraws(seed, 'slow links').sample(listLinks(run.context), MAX_LINKS);
  if (links.length === 0) return undefined;

  const isStore = hasOverwrites(pilot.definition);
  // An update of a ledger often waits for the slow link, so each node also has a client that only reads.
  const readers = isStore || setup.clients !== undefined ? 0 : setup.nodes;
  const clients = setup.clients ?? readers + Math.max(setup.nodes, MIN_WRITERS);
  const workload = {
    ...restrictSerialOperations({ ...run.workload, clients }, setup, true),
    ...(isStore && { singleWriterKeys: 1 }),
  };
  const context = { ...run.context, clients: Array.from({ length: workload.clients }, (_, i) => `c${i + 1}`) };
  const turn = length / links.length;
  const faults = links.map(([from, to], i) => ({
    at: toDuration(context.start + i * turn),
    for: toDuration(turn),
    delay: toDuration(Math.min(turn / 2, 2 * context.scale)),
    only: { from, to },
  }));
  const load = spreadOperations(context, context.start, length, OPERATIONS_PER_LINK * links.length);
  const periods = [{ ...load, ...(readers > 0 && { readers }) }];
  return generateIncident(
    { ...run, workload, context, meanDelay: Math.min(run.meanDelay, 1) },
    { name: 'slow links in turn', end: context.end, faults, periods, isAlone: true },
  );
}

/** With a prescribed protocol or a section `delivery`, the checks read what the nodes report, and need no such run. */
function checksChains({ definition, checks }: Scenario): boolean {
  if (traitsOf(definition.spec).prescribesProtocol || definition.spec.delivery !== undefined) return false;
  const relevant = hasOverwrites(definition) ? SESSION_CHECKS : CHAIN_CHECKS;
  return checks.some(({ name }) => relevant.includes(name));
}

/** Returns both directions of the members' connections. If those are unknown, it takes the nodes of the first writers. */
function listLinks(context: FaultContext): [from: string, to: string][] {
  const dependencies = listDependencies(context);
  const nodes = dependencies.length > 0 ? context.nodes : context.nodes.slice(0, 3);
  const isUsed = (pair: string[]) =>
    dependencies.length === 0 || dependencies.some((ends) => pair.every((node) => ends.includes(node)));
  return nodes.flatMap((from) =>
    nodes.filter((to) => to !== from && isUsed([from, to])).map((to): [string, string] => [from, to]),
  );
}
