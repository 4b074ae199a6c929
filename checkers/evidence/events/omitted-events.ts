import type { History } from '../../../src/history/history.js';
import { oncePerHistory } from '../../base/once-per-history.js';

/** Message types that show that a node did something: it sent one of `sent` and received one of `received`. */
interface MessageEvidence {
  sent?: readonly string[];
  received?: readonly string[];
}

/**
 * Returns the nodes that never report local events of `kind`, although their messages show that they performed the
 * action. Each kind of local event is optional, so for these nodes a missing event proves nothing. For all other nodes,
 * a missing event means that the action did not happen.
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
 * Removes from `nodes` those that run the same program as some node that reports `kind`. Use this when messages show
 * only that an action was required, not that it happened: if the program reports the action, a missing event means it
 * was skipped.
 */
export function excludeIfPeersReport(history: History, kind: string, nodes: ReadonlySet<string>): Set<string> {
  return excludeSamePrograms(history, nodes, actorsByAction(history).get(`report ${kind}`) ?? []);
}

/** Removes from `nodes` those that run the same program as one of `peers`. */
export function excludeSamePrograms(
  history: History,
  nodes: ReadonlySet<string>,
  peers: Iterable<string>,
): Set<string> {
  const scenario = history.header.scenario as { nodes?: Record<string, { run?: unknown }> & { run?: unknown } } | null;
  // Without a scenario, the program of each node is unknown.
  if (scenario === null) return new Set(nodes);
  const programOf = (node: string) => JSON.stringify(scenario.nodes?.[node]?.run ?? scenario.nodes?.run ?? 'reference');
  const programs = Array.from(peers, programOf);
  return new Set([...nodes].filter((node) => !programs.includes(programOf(node))));
}

/** Returns the nodes whose program never reports local events of `kind`. It includes nodes without any event. */
export function nodesNeverReporting(history: History, kind = ''): Set<string> {
  const reporters = actorsByAction(history).get(`report ${kind}`);
  return excludeIfPeersReport(history, kind, new Set(history.header.nodes.filter((node) => !reporters?.has(node))));
}

/** Nodes that report at least one local event. For any other node, a missing event proves nothing. */
export const reportingNodes: (history: History) => ReadonlySet<string> = oncePerHistory(
  (history) =>
    new Set(
      [...actorsByAction(history)].flatMap(([action, actors]) => (action.startsWith('report ') ? [...actors] : [])),
    ),
);

/** Maps an action, such as `send PAY`, `deliver PAY` or `report debit`, to the participants that have such an event. */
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
    actors.getOrInsertComputed(action, () => new Set<string>()).add(processes[process[row]].participant);
  }
  return actors;
});
