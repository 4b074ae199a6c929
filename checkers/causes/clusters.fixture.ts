import { type HandWritten, historyFrom, minimalHeader } from '../../src/history/files/from-lines.js';
import type { Header } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { nodeAt } from '../evidence/lives.js';
import type { Argument } from '../verdict/findings.js';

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

/** A run of two clusters from a script, `n1 leads; n1 proposes entry 1 t`: who, one of these verbs, and its arguments. */
export function played(script: string): History {
  const { lines, send, event } = createStage();
  const ballots = new Map<string, [number, string]>();
  const at = (phase: string, number: string) => ({ phase, number: Number(number) });
  const client = (k: string, node: string, body: object) =>
    lines.push({ v: 'client', k, node, body: JSON.stringify(body) });
  const verbs: Record<string, (who: string, ...words: string[]) => void> = {
    leads(who, manner) {
      const ballot = ballots.set(who, [ballots.size + 1, who]).get(who);
      event(who, 'lead', { ballot });
      if (manner !== 'silently') event(who, 'accepted', { ballot, accepted: [] });
    },
    proposes(who, phase, number, tx, decision) {
      const ballot = ballots.get(who);
      send(who, neighbourOf(who), 'ACCEPT', { ballot, entries: [{ ...at(phase, number), value: { tx, decision } }] });
      event(who, 'accepted', { ballot, accepted: [{ ...at(phase, number), tx }] });
    },
    chooses(who, phase, number, tx, decision) {
      verbs.proposes(who, phase, number, tx, decision);
      send(neighbourOf(who), who, 'ACCEPTED', { ballot: ballots.get(who), accepted: [{ ...at(phase, number), tx }] });
    },
    executes: (who, phase, number, tx) => event(who, 'execute', { ...at(phase, number), tx }),
    holds: (who, account, tx) => event(who, 'hold', { account, tx }),
    frees: (who, account, tx) => event(who, 'release', { account, tx }),
    posts: (who, account, tx) => event(who, 'post', { account, tx, change: 1, version: 1, balance: 11 }),
    sends: (who, to, type, tx, fate) => send(who, to, type, { command: { tx } }, fate === 'in-vain'),
    tells(who, to, type, number) {
      const list = [at('entry', number)];
      send(who, to, type, { ballot: ballots.get(who), committed: list, chosen: list, executed: Number(number) });
    },
    pays(who, from, to, tx, node = 'n1') {
      client('invoke', who, { do: 'transfer', at: node, tx, from, to, amount: 1 });
      send(who, node, 'transfer', { tx });
    },
    reads(who, account, node = 'n1') {
      client('invoke', who, { do: 'balance', at: node, account });
      send(who, node, 'balance', { account });
    },
    answers(who, to, result, version) {
      const told = { result, account: 'a', version: Number(version), balance: 10 };
      send(who, to, 'ok', told);
      client('ok', to, told);
    },
  };
  for (const [who, verb, ...words] of script.split('; ').map((line) => line.split(' '))) verbs[verb](who, ...words);
  return historyFrom(
    HEADER,
    lines.map((line, row) => ({ ...line, t: row * 100e6 })),
  );
}

function createStage() {
  const lines: HandWritten[] = [];
  return {
    lines,
    event: (node: string, k: string, fields: object) =>
      lines.push({ v: 'node', k, node, body: JSON.stringify(fields) }),
    send(node: string, to: string, type: string, fields: object, isLost = false): void {
      const fromSeq = lines.filter((line) => line.node === node && (line.v === 'node' || line.k === 'send')).length + 1;
      // A client asks one question.
      const reply = to.startsWith('c') ? { inReplyTo: 1 } : {};
      lines.push({ v: 'relay', k: 'send', node, to, type, msgId: fromSeq, ...reply, body: JSON.stringify(fields) });
      if (!isLost) lines.push({ v: 'relay', k: 'deliver', node: to, from: node, fromSeq });
    },
  };
}

function neighbourOf(node: string): string {
  const place = NODES.indexOf(node);
  return NODES[place - (place % 3) + ((place + 1) % 3)];
}

/** A cause in lines, each step with the events that it points at. */
export function spelt(history: History, cause: Argument | undefined): string[] {
  const [clause, ...steps] = cause ?? ['(nothing)'];
  const name = (row: number) =>
    `${row} ${nodeAt(history, row)} ${history.types[history.type[row]] ?? history.kinds[history.kind[row]].k}`;
  return [
    clause,
    ...steps.filter(({ why }) => why !== '').map(({ why, events }) => `  ${why} [${events.map(name).join(', ')}]`),
  ];
}
