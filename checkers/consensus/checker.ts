import type { ConsensusSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { nodeAt } from '../analysis/incarnations.js';
import { parseBallot, parseInstances } from '../analysis/paxos-fields.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { unsupportedFindings } from '../core/findings.js';
import { firstStateLoss } from '../core/preconditions.js';
import { onLead, onProposals, onVotes } from './ballots.js';
import { checkChosenEffects, checkPaxosAgreement, onCatchUp, onCommit, onExecute } from './chosen.js';
import { onPrepare, onPromise } from './promises.js';
import { createPaxosState, isChosen, type PaxosEvent, type PaxosState } from './state.js';

/**
 * Each cluster agrees by Paxos. What is chosen follows from the votes of acceptors alone, whatever anybody says of it: a
 * value for which a majority of the cluster has voted in one ballot. O(events + proposals).
 */
export const consensus: Checker = {
  name: 'consensus',
  says: 'the nodes of a cluster agree on one value for each instance, and carry out that one',
  rules: safetyRules({
    agreement: 'what a majority has voted for stays: no higher ballot proposes anything else',
    leader: 'a ballot has one leader, whom a majority of its cluster has promised it',
    value: 'a ballot has one value for each instance, and only that is voted for',
    promise:
      'who promises a ballot tells truly and fully how it has voted, and votes in no lower one, not even in a later life',
    'new-view': 'a new leader proposes again what the promises of its majority tell as accepted in the highest ballot',
    unchosen: 'nothing is declared chosen or carried out but what a majority of its own cluster has voted for',
    order: 'entries are carried out in the order of their numbers, without gaps',
  }),
  needs: { chosen: 'a value for which a majority of a cluster has voted' },
  evidence: 'every node tells by local events that it leads, what it votes for as a leader, and what it carries out',
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.consensus === undefined)
    return unsupportedFindings(consensus, `the spec of ${spec.name} does not say which of its messages are votes`);
  const stateLoss = firstStateLoss(history);
  const upTo = stateLoss?.row ?? history.length;
  const state = readPaxosState(history, spec.consensus, upTo);
  checkPaxosAgreement(state);
  checkChosenEffects(state, upTo);
  if (stateLoss !== undefined) state.unjudged(Object.keys(consensus.rules), 'precondition', stateLoss.why);
  const chosen = [...state.tallies.values()].filter((tallies) => tallies.some(isChosen));
  const ballots = [...state.ballots.values()].filter(
    ({ leader, promises }) => leader !== undefined || promises.size > 0,
  );
  return state.done({ chosen: chosen.length, ballots: ballots.length });
}

/** All ballots and polls before a row. */
export function readPaxosState(history: History, spec: ConsensusSpec, upTo: number): PaxosState {
  const state = createPaxosState(history, spec);
  const handle = createReader(state, spec);
  for (let row = 0; row < upTo; row++) handle(row);
  return state;
}

type Handler = (state: PaxosState, event: PaxosEvent, to: string) => void;

/** Hands what a row tells to the rules that look at it. */
function createReader(state: PaxosState, { messages, events }: ConsensusSpec): (row: number) => void {
  const { history } = state;
  const [send, execute] = [history.kindOf('relay', 'send'), history.kindOf('node', events.execute)];
  const catchUp = history.typeOf(messages.catchUp ?? '');
  /** With the field that names instances, if there is one. */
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
  // A message without a type is not of a type that nobody has sent.
  byType.delete(-1);

  return (row) => {
    if (history.kind[row] === execute) return onExecute(state, row);
    const isSend = history.kind[row] === send && history.processes[history.process[row]].role === 'node';
    if (isSend && catchUp >= 0 && history.type[row] === catchUp) return onCatchUp(state, row);
    const [handler, list] = (isSend ? byType.get(history.type[row]) : byKind.get(history.kind[row])) ?? [];
    if (handler === undefined) return;
    const body = history.body(row);
    const [ballot, instances] = [parseBallot(body.ballot), list === undefined ? [] : parseInstances(body[list])];
    if (ballot === undefined || instances === undefined) {
      const why = `event ${row} does not say which ballot and which numbers it is about`;
      return state.unjudged(Object.keys(consensus.rules), 'unsupported', why);
    }
    const node = nodeAt(history, row);
    const event = { row, node, group: state.groupOf(node), ballot, instances };
    handler(state, event, history.participants[history.to[row]] ?? node);
  };
}
