import type { ConsensusSpec } from '../src/history/header.js';
import type { History } from '../src/history/history.js';
import { onLead, onProposals, onVotes } from './consensus/ballots.js';
import { judgeAgreement, judgeEffects, onCatchUp, onCommit, onExecute } from './consensus/chosen.js';
import { onPrepare, onPromise } from './consensus/promises.js';
import { createWatch, isChosen, type Told, type Watch } from './consensus/watch.js';
import { nodeAt } from './evidence/lives.js';
import { ballotOf, instancesOf } from './evidence/paxos-words.js';
import { type Checker, type Findings, safety } from './verdict/checker.js';
import { unsupported } from './verdict/findings.js';
import { firstForgetting } from './verdict/preconditions.js';

/**
 * Each cluster agrees by Paxos. What is chosen follows from the votes of acceptors alone, whatever anybody says of it: a
 * value for which a majority of the cluster has voted in one ballot. O(events + proposals).
 */
export const consensus: Checker = {
  name: 'consensus',
  says: 'the nodes of a cluster agree on one value for each instance, and carry out that one',
  rules: safety({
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
    return unsupported(consensus, `the spec of ${spec.name} does not say which of its messages are votes`);
  const forgetting = firstForgetting(history);
  const upTo = forgetting?.row ?? history.length;
  const watch = followPaxos(history, spec.consensus, upTo);
  judgeAgreement(watch);
  judgeEffects(watch, upTo);
  if (forgetting !== undefined) watch.unjudged(Object.keys(consensus.rules), 'precondition', forgetting.why);
  const chosen = [...watch.polls.values()].filter((polls) => polls.some(isChosen));
  const ballots = [...watch.rounds.values()].filter(
    ({ leader, promises }) => leader !== undefined || promises.size > 0,
  );
  return watch.done({ chosen: chosen.length, ballots: ballots.length });
}

/** All ballots and polls before a row. */
export function followPaxos(history: History, spec: ConsensusSpec, upTo: number): Watch {
  const watch = createWatch(history, spec);
  const take = createReader(watch, spec);
  for (let row = 0; row < upTo; row++) take(row);
  return watch;
}

type Rule = (watch: Watch, told: Told, to: string) => void;

/** Hands what a row tells to the rules that look at it. */
function createReader(watch: Watch, { messages, events }: ConsensusSpec): (row: number) => void {
  const { history } = watch;
  const [send, execute] = [history.kindOf('relay', 'send'), history.kindOf('node', events.execute)];
  const catchUp = history.typeOf(messages.catchUp ?? '');
  /** With the field that names instances, if there is one. */
  const byKind = new Map<number, [Rule, string?]>([
    [history.kindOf('node', events.lead), [onLead]],
    [history.kindOf('node', events.vote), [onVotes, 'accepted']],
  ]);
  const byType = new Map<number, [Rule, string?]>([
    ...messages.propose.map((type): [number, [Rule, string]] => [history.typeOf(type), [onProposals, 'entries']]),
    [history.typeOf(messages.prepare ?? ''), [onPrepare]],
    [history.typeOf(messages.promise), [onPromise, 'accepted']],
    [history.typeOf(messages.vote), [onVotes, 'accepted']],
    [history.typeOf(messages.commit), [onCommit, 'committed']],
  ]);
  // A message without a type is not of a type that nobody has sent.
  byType.delete(-1);

  return (row) => {
    if (history.kind[row] === execute) return onExecute(watch, row);
    const isSend = history.kind[row] === send && history.processes[history.process[row]].role === 'node';
    if (isSend && catchUp >= 0 && history.type[row] === catchUp) return onCatchUp(watch, row);
    const [rule, list] = (isSend ? byType.get(history.type[row]) : byKind.get(history.kind[row])) ?? [];
    if (rule === undefined) return;
    const body = history.body(row);
    const [ballot, instances] = [ballotOf(body.ballot), list === undefined ? [] : instancesOf(body[list])];
    if (ballot === undefined || instances === undefined) {
      const why = `event ${row} does not say which ballot and which numbers it is about`;
      return watch.unjudged(Object.keys(consensus.rules), 'unsupported', why);
    }
    const node = nodeAt(history, row);
    const told = { row, node, group: watch.groupOf(node), ballot, instances };
    rule(watch, told, history.participants[history.to[row]] ?? node);
  };
}
