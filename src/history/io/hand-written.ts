import { type EventLine, HARNESS } from '../event.js';
import { type Header, HISTORY_FORMAT, type SystemSpec } from '../header.js';
import type { History } from '../history.js';
import { parseHistory } from './read.js';

/** An event as a test writes it. It may omit the same fields as an unsealed history. `t` is in nanoseconds. */
export type HandWrittenEvent = EventLine & { i?: number; t?: number };

/**
 * Builds an unsealed history from hand-written events, for tests. It goes through the normal parser, so it throws
 * HistoryError with line numbers, where the header is line 1.
 *
 * Missing header fields get defaults. The default clients are the names in client events and all names like `c1`. The
 * default nodes are all other names that appear in `node` or `from`.
 */
export function historyFromEvents(header: Partial<Header>, events: readonly HandWrittenEvent[]): History {
  const clients = header.clients ?? clientsOf(events);
  const nodes = header.nodes ?? nodesOf(events, clients);
  const text = [
    JSON.stringify({ ...minimalHeader(), ...header, nodes, clients, sealed: false }),
    ...events.map(formatLine),
  ];
  return parseHistory(Buffer.from(text.join('\n')), 'history');
}

/** Returns a valid header for a system with an empty spec. */
export function minimalHeader(): Header {
  const spec: SystemSpec = {
    name: 'test',
    observation: 'chain',
    messages: {},
    events: {},
    background: [],
    tolerates: { loss: false, duplication: false, reordering: false, crashes: false },
    checks: [],
  };
  return {
    touchstone: 'history',
    format: HISTORY_FORMAT,
    tool: '0.0.0',
    run: 'test',
    sealed: false,
    host: 'import',
    system: 'test',
    spec,
    config: {},
    accounts: {},
    nodes: [],
    clients: [],
    seed: 0,
    checks: [],
    conditions: { loss: false, duplication: false, reordering: false, crashes: false },
    scenario: null,
    identities: 'enforced',
  };
}

/** Formats an event as one line. The body is inserted verbatim. */
function formatLine({ body, ...rest }: HandWrittenEvent): string {
  const line = JSON.stringify(rest);
  return body === undefined ? line : `${line.slice(0, -1)},"body":${Buffer.from(body as string).toString()}}`;
}

function clientsOf(events: readonly HandWrittenEvent[]): string[] {
  const names = new Set<string>();
  for (const { v, node, from, to } of events) {
    if (v === 'client' && node !== undefined) names.add(node);
    for (const name of [node, from, to]) if (name !== undefined && /^c\d+$/.test(name)) names.add(name);
  }
  return [...names];
}

function nodesOf(events: readonly HandWrittenEvent[], clients: readonly string[]): string[] {
  const names = new Set(events.flatMap(({ node, from }) => [node, from]));
  return [...names].filter((name) => name !== undefined && name !== HARNESS && !clients.includes(name)) as string[];
}
