/**
 * The Paxos engine replays the messages and local events of a run, and keeps what no single node knows: every promise, and a tally
 * of the votes for each slot in each ballot (state.ts). A value is chosen once its tally has a quorum. Each event is checked
 * against the state before it. With three nodes:
 *
 *     n1 proposes x for slot 1 in ballot 1     a new tally
 *     n1 votes for x                           1 of 3 votes
 *     n1 replies that x was applied            a violation, because x is not chosen yet
 *     n2 votes for x                           2 of 3 votes: x is chosen
 *
 * This file hands each event to its rules: promises.ts, ballots.ts with new-view.ts, chosen.ts and outcomes.ts. Other checks use
 * the same state through trace.ts, to say how far a transaction got.
 */

import type { ConsensusSpec } from '../../../src/history/consensus-spec.js';
import type { History } from '../../../src/history/history.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { parseBallot, parseInstances } from '../../evidence/protocols/paxos-fields.js';
import { onLead, onProposals, onVotes } from './ballots.js';
import { onCatchUp, onCommit, onExecute } from './chosen.js';
import { onOutcome, onPost } from './outcomes.js';
import { onPrepare, onPromise } from './promises.js';
import { createPaxosState, type PaxosEvent, type PaxosState } from './state.js';

/** Reads all ballots and votes before the event `upTo`, checking the per-event rules on the way. */
export function readPaxosState(history: History, spec: ConsensusSpec, upTo: number): PaxosState {
  const state = createPaxosState(history, spec);
  const handle = createPaxosReader(state, spec);
  for (let row = 0; row < upTo; row++) handle(row);
  return state;
}

type Handler = (state: PaxosState, event: PaxosEvent, to: string) => void;

/** Returns a function that dispatches each Paxos message or local event to its handler. */
export function createPaxosReader(state: PaxosState, { messages, events }: ConsensusSpec): (row: number) => void {
  const { history } = state;
  const send = history.kindOf('relay', 'send');
  const execute = history.kindOf('node', events.execute);
  const catchUp = history.typeOf(messages.catchUp ?? '');
  const post = history.kindOf('node', history.header.spec.postings?.post ?? '');
  const background = new Set(history.header.spec.background.map(history.typeOf));
  /** Each handler comes with the name of the body field that lists its slots, if there is one. */
  const byKind = new Map<number, [Handler, string?]>([
    [history.kindOf('node', events.lead), [onLead]],
    [history.kindOf('node', events.vote), [onVotes, 'accepted']],
  ]);
  const byType = new Map<number, [Handler, string?]>([
    ...messages.propose.map((type): [number, [Handler, string]] => [history.typeOf(type), [onProposals, 'entries']]),
    [history.typeOf(messages.prepare ?? ''), [onPrepare]],
    [history.typeOf(messages.promise), [onPromise, 'accepted']],
    [history.typeOf(messages.vote), [onVotes, 'accepted']],
    [history.typeOf(messages.commit), [onCommit, 'committed']],
  ]);
  // -1 means both "this type never occurs" and "this message has no type". The two must not match.
  byType.delete(-1);

  return (row) => {
    if (history.kind[row] === execute) return onExecute(state, row);
    if (history.kind[row] === post && state.withoutExecutions.has(nodeAt(history, row))) return onPost(state, row);
    const isSend = history.kind[row] === send && history.processes[history.process[row]].role === 'node';
    if (isSend && catchUp >= 0 && history.type[row] === catchUp) return onCatchUp(state, row);
    const [handler, list] = (isSend ? byType.get(history.type[row]) : byKind.get(history.kind[row])) ?? [];
    if (handler === undefined) return isSend && !background.has(history.type[row]) ? onOutcome(state, row) : undefined;
    const body = history.body(row);
    const ballot = parseBallot(body.ballot);
    const instances = list === undefined ? [] : parseInstances(body[list]);
    if (ballot === undefined || instances === undefined) return state.markUnreadable(row);
    const node = nodeAt(history, row);
    const event = { row, node, group: state.groupOf(node), ballot, instances };
    handler(state, event, history.participants[history.to[row]] ?? node);
  };
}
