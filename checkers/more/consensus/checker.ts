import type { ConsensusSpec } from '../../../src/history/consensus-spec.js';
import type { History } from '../../../src/history/history.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import { unsupportedFindings } from '../../base/findings.js';
import { checkChosenEffects, checkPaxosAgreement } from '../../engines/paxos/chosen.js';
import { createPaxosReader } from '../../engines/paxos/replay.js';
import { createPaxosState, isChosen, type PaxosState, type VoteTally } from '../../engines/paxos/state.js';
import { nodesOmittingEvent } from '../../evidence/events/omitted-events.js';
import { firstStateLoss } from '../../evidence/faults/preconditions.js';

/**
 * Checks Paxos within each cluster. A value is chosen when a majority of the cluster votes for it in one ballot. The
 * checker derives this from the acceptors' votes alone and does not trust commit messages. O(events + proposals).
 */
export const consensus: Checker = {
  name: 'consensus',
  assumesStableStorage: true,
  says: 'the nodes of a cluster agree on one value for each log slot and execute that value',
  rules: safetyRules({
    agreement: 'once a value is chosen for a slot, no higher ballot proposes a different value',
    leader: 'a ballot has at most one leader, and that leader has promises from a quorum',
    value: 'a ballot proposes at most one value per slot, and acceptors vote only for that value',
    promise:
      "a promise reports the acceptor's votes accurately and completely, and the acceptor never votes in a lower ballot, even after a restart",
    'new-view': 'for each slot, a new leader proposes the highest-ballot value reported in the promises of its quorum',
    unchosen:
      'a value is declared chosen, executed or acknowledged only after the votes of a quorum of its own cluster have arrived',
    order: 'slots are executed in order, without gaps',
  }),
  needs: { chosen: 'a value that a quorum of a cluster voted for' },
  evidence: 'every node reports local events for becoming leader, voting as leader, and executing a slot',
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  if (spec.consensus === undefined)
    return unsupportedFindings(consensus, `the spec of ${spec.name} does not name its Paxos messages`);
  const stateLoss = firstStateLoss(history);
  const state = createPaxosState(history, spec.consensus);
  const handle = createPaxosReader(state, spec.consensus);
  // Stop at an unreadable event. It may be the very vote or promise that justifies what follows.
  let upTo = 0;
  while (upTo < (stateLoss?.row ?? history.length) && state.unreadable.length === 0) handle(upTo++);
  checkPaxosAgreement(state);
  checkChosenEffects(state, upTo);
  for (const row of state.unreadable)
    state.unjudged(Object.keys(consensus.rules), 'unsupported', `event ${row} has no valid ballot or slot list`);
  if (stateLoss !== undefined) state.unjudged(Object.keys(consensus.rules), 'precondition', stateLoss.why);
  checkExecutionsReported(state, spec.consensus);
  checkLeadersReported(state, spec.consensus);
  const chosen = state.slots.filter((tallies) => tallies.some(isChosen));
  const ballots = [...state.ballots.values()].filter(
    ({ leader, promises }) => leader !== undefined || promises.size > 0,
  );
  return state.done({ chosen: chosen.length, ballots: ballots.length });
}

/** Only `execute` events show the order of execution. A cluster that chose a transaction and reports none is not checked. */
function checkExecutionsReported(state: PaxosState, { events: { execute } }: ConsensusSpec): void {
  const { history } = state;
  if (!Object.hasOwn(history.header.spec.events, execute)) return;
  for (const node of state.withoutExecutions) {
    const hasChosen = (tally: VoteTally) =>
      tally.group === state.groupOf(node) && isChosen(tally) && tally.value.tx !== null;
    if (state.slots.some((tallies) => tallies.some(hasChosen)))
      return state.lacksEvent('order', execute, `${node} does not report the slots that it executes`);
  }
}

/** Proposals show that a node leads, but only `lead` events show when it began to act as leader. */
function checkLeadersReported(state: PaxosState, { events: { lead } }: ConsensusSpec): void {
  const { history } = state;
  if (!Object.hasOwn(history.header.spec.events, lead)) return;
  const omitting = nodesOmittingEvent(history, lead);
  const silent = [...state.ballots.values()].find(({ leader }) => leader !== undefined && omitting.has(leader.node));
  if (silent !== undefined)
    state.lacksEvent('leader', lead, `${silent.leader!.node} never reported the local event "${lead}"`);
}
