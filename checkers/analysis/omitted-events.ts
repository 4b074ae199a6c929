import type { History } from '../../src/history/history.js';
import { getOrCreate } from './collections.js';
import { oncePerHistory } from './once-per-history.js';

/** Types of messages by which a node shows that it did something: that it sent one of these, and was given one of those. */
interface MessageEvidence {
  sent?: readonly string[];
  received?: readonly string[];
}

/**
 * Nodes that never once report a kind of local event, although their messages show that they did what it tells of. Local
 * events are optional, each kind by itself: of such nodes this silence says nothing. Who reports a kind at all is held to
 * it, and so is who never showed to have done it.
 */
export function nodesOmittingEvent(history: History, kind = '', { sent, received }: MessageEvidence = {}): Set<string> {
  const actors = actorsByAction(history);
  const hasDone = (node: string, verb: string, types: readonly string[] | undefined) =>
    types === undefined || types.some((type) => actors.get(`${verb} ${type}`)?.has(node));
  const nodes = history.processes.filter(({ role }) => role === 'node').map(({ participant }) => participant);
  return new Set(
    nodes.filter(
      (node) =>
        hasDone(node, 'send', sent) && hasDone(node, 'deliver', received) && !actors.get(`report ${kind}`)?.has(node),
    ),
  );
}

/**
 * Of nodes that do not report a kind, those whose whole program leaves it out. Where messages show only that something was
 * due, not that it was done, another node that runs the same and reports it tells that this one did not do it.
 */
export function excludeIfPeersReport(history: History, kind: string, nodes: ReadonlySet<string>): Set<string> {
  const scenario = history.header.scenario as { nodes?: Record<string, { run?: unknown }> & { run?: unknown } } | null;
  // Without a scenario nobody knows what runs where.
  if (scenario === null) return new Set(nodes);
  const programOf = (node: string) => JSON.stringify(scenario.nodes?.[node]?.run ?? scenario.nodes?.run ?? 'reference');
  const reported = Array.from(actorsByAction(history).get(`report ${kind}`) ?? [], programOf);
  return new Set([...nodes].filter((node) => !reported.includes(programOf(node))));
}

/** Nodes that report local events at all: only of them does silence say something. */
export const reportingNodes: (history: History) => ReadonlySet<string> = oncePerHistory(
  (history) =>
    new Set(
      [...actorsByAction(history)].flatMap(([action, actors]) => (action.startsWith('report ') ? [...actors] : [])),
    ),
);

/** By what is done, as in `send PAY`, `deliver PAY`, `report debit`: who has ever done it, or been given it. */
const actorsByAction: (history: History) => ReadonlyMap<string, ReadonlySet<string>> = oncePerHistory((history) => {
  const { kind, kinds, process, processes, ref, type, types } = history;
  const deliver = history.kindOf('relay', 'deliver');
  const isSeen = new Uint8Array(kinds.length * (types.length + 1) * processes.length);
  const actors = new Map<string, Set<string>>();
  for (let row = 0; row < history.length; row++) {
    if (process[row] < 0) continue;
    const message = type[kind[row] === deliver ? ref[row] : row];
    const index = (kind[row] * (types.length + 1) + message + 1) * processes.length + process[row];
    if (isSeen[index] === 1) continue;
    isSeen[index] = 1;
    const { v, k } = kinds[kind[row]];
    const action = v === 'node' ? `report ${k}` : `${k} ${types[message]}`;
    getOrCreate(actors, action, () => new Set<string>()).add(processes[process[row]].participant);
  }
  return actors;
});
