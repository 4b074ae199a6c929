import type { Explanation } from '../../../checkers/base/findings.js';
import { nodeAt } from '../../../checkers/evidence/events/incarnations.js';
import type { Header } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];

const HEADER: Partial<Header> = {
  format: 2,
  nodes: NODES,
  accounts: { a: 10, b: 10, c: 10, x: 10 },
  groups: {
    g1: { nodes: NODES.slice(0, 3), accounts: ['a', 'b', 'c'] },
    g2: { nodes: NODES.slice(3), accounts: ['x'] },
  },
  spec: {
    ...minimalHeader().spec,
    postings: { post: 'post', hold: 'hold', release: 'release' },
    atomicCommit: { prepare: '2PC-PREPARE', vote: '2PC-PREPARED', commit: '2PC-COMMIT', abort: '2PC-ABORT' },
    consensus: {
      messages: {
        promise: 'ACK',
        propose: ['ACCEPT'],
        vote: 'ACCEPTED',
        commit: 'COMMIT',
        catchUp: 'CATCH-UP',
        checkpoint: 'CHECKPOINT',
      },
      events: { lead: 'lead', vote: 'accepted', execute: 'execute' },
      ordered: 'entry',
    },
  },
};

/**
 * Builds a history of two Paxos clusters from a script such as `n1 leads; n1 proposes entry 1 t`. Each statement is an
 * actor, one of the verbs below, and the verb's arguments.
 */
export function historyFromPaxosScript(script: string): History {
  const { lines, send, event } = createEventList();
  const ballots = new Map<string, [number, string]>();
  const at = (phase: string, number: string) => ({ phase, number: Number(number) });
  const client = (k: string, node: string, body: object) =>
    lines.push({ v: 'client', k, node, body: JSON.stringify(body) });
  const verbs: Record<string, (actor: string, ...args: string[]) => void> = {
    leads(actor, mode) {
      const ballot = ballots.set(actor, [ballots.size + 1, actor]).get(actor);
      event(actor, 'lead', { ballot });
      if (mode !== 'silently') event(actor, 'accepted', { ballot, accepted: [] });
    },
    proposes(actor, phase, number, tx, decision) {
      const ballot = ballots.get(actor);
      send(actor, nextInCluster(actor), 'ACCEPT', {
        ballot,
        entries: [{ ...at(phase, number), value: { tx, decision } }],
      });
      event(actor, 'accepted', { ballot, accepted: [{ ...at(phase, number), tx }] });
    },
    chooses(actor, phase, number, tx, decision) {
      verbs.proposes(actor, phase, number, tx, decision);
      send(nextInCluster(actor), actor, 'ACCEPTED', {
        ballot: ballots.get(actor),
        accepted: [{ ...at(phase, number), tx }],
      });
    },
    executes: (actor, phase, number, tx) => event(actor, 'execute', { ...at(phase, number), tx }),
    locks: (actor, account, tx) => event(actor, 'hold', { account, tx }),
    unlocks: (actor, account, tx) => event(actor, 'release', { account, tx }),
    posts: (actor, account, tx) => event(actor, 'post', { account, tx, change: 1, version: 1, balance: 11 }),
    sends: (actor, to, type, tx, outcome) => send(actor, to, type, { command: { tx } }, outcome === 'lost'),
    notifies(actor, to, type, number) {
      const list = [at('entry', number)];
      send(actor, to, type, { ballot: ballots.get(actor), committed: list, chosen: list, executed: Number(number) });
    },
    pays(actor, from, to, tx, node = 'n1') {
      client('invoke', actor, { do: 'transfer', at: node, tx, from, to, amount: 1 });
      send(actor, node, 'transfer', { tx });
    },
    reads(actor, account, node = 'n1') {
      client('invoke', actor, { do: 'balance', at: node, account });
      send(actor, node, 'balance', { account });
    },
    replies(actor, to, result, version) {
      const reply = { result, account: 'a', version: Number(version), balance: 10 };
      send(actor, to, 'ok', reply);
      client('ok', to, reply);
    },
  };
  for (const [actor, verb, ...args] of script.split('; ').map((line) => line.split(' '))) verbs[verb](actor, ...args);
  return historyFromEvents(
    HEADER,
    lines.map((line, row) => ({ ...line, t: row * 100e6 })),
  );
}

function createEventList() {
  const lines: HandWrittenEvent[] = [];
  return {
    lines,
    event: (node: string, k: string, fields: object) =>
      lines.push({ v: 'node', k, node, body: JSON.stringify(fields) }),
    send(node: string, to: string, type: string, fields: object, isLost = false): void {
      const fromSeq = lines.filter((line) => line.node === node && (line.v === 'node' || line.k === 'send')).length + 1;
      // Each client sends only one request, so its msg_id is always 1.
      const reply = to.startsWith('c') ? { inReplyTo: 1 } : {};
      lines.push({ v: 'relay', k: 'send', node, to, type, msgId: fromSeq, ...reply, body: JSON.stringify(fields) });
      if (!isLost) lines.push({ v: 'relay', k: 'deliver', node: to, from: node, fromSeq });
    },
  };
}

function nextInCluster(node: string): string {
  const position = NODES.indexOf(node);
  return NODES[position - (position % 3) + ((position + 1) % 3)];
}

/** Formats a cause as lines: the clause, followed by each step with its events. */
export function formatCause(history: History, cause: Explanation | undefined): string[] {
  const [clause, ...steps] = cause ?? ['(no cause found)'];
  const name = (row: number) =>
    `${row} ${nodeAt(history, row)} ${history.types[history.type[row]] ?? history.kinds[history.kind[row]].k}`;
  return [
    clause,
    ...steps.filter(({ why }) => why !== '').map(({ why, events }) => `  ${why} [${events.map(name).join(', ')}]`),
  ];
}
