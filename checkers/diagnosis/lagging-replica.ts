/**
 * Follows a transaction from its cluster's Paxos log to one replica, and names the first step that is missing: the slot was chosen,
 * the replica was notified, it executed the slot, and its accounts changed. A tally holds the votes for one value in one slot and
 * ballot. A transaction between clusters needs two values, its entry (the phase `ordered`) and then its commit or abort decision.
 * The actions on an account are `hold` (lock it), `post` (apply the change) and `release` (abort).
 */

import { formatAccount } from '../../src/history/account-names.js';
import type { History } from '../../src/history/history.js';
import { type Explanation, step } from '../base/findings.js';
import { isChosen, type VoteTally, voteRowOf } from '../engines/paxos/state.js';
import { type PaxosTrace, paxosTraceOf } from '../engines/paxos/trace.js';
import { accountActionsOf } from '../evidence/bank/postings.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt } from '../evidence/events/incarnations.js';
import { parseInstances, valuesDiffer } from '../evidence/protocols/paxos-fields.js';
import { crossClusterTransactionsOf } from '../evidence/protocols/two-phase-commit.js';
import { explainStuckTransaction } from './stuck-transaction.js';

/**
 * Explains why a node has not finished a transaction: its cluster has not finished it, the node never learned the chosen
 * value, or the node executed it without effect.
 */
export function explainLaggingReplica(history: History, node: string, tx: string): Explanation | undefined {
  const trace = paxosTraceOf(history);
  if (trace === undefined) return undefined;
  const group = trace.paxos.groupOf(node);
  const accountActions = accountActionsOf(history).filter((one) => one.tx === tx && one.group === group);
  const own = accountActions.findLast((one) => one.node === node);
  if (own?.action === 'release')
    return [`${node} aborted ${tx}`, step(`${node} unlocks account ${formatAccount(history, own.account)}`, own.row)];
  const elsewhere = accountActions.find((one) => one.action !== 'hold' && one.node !== node);
  const tally = trace.lastChosen(group, tx);
  const lacksDecision = tally?.instance.phase === trace.paxos.ordered && crossClusterTransactionsOf(history).has(tx);
  if (tally === undefined || lacksDecision) return explainStuckTransaction(history, tx);
  const conflicting = trace.paxos
    .talliesOf(group, tally.instance)
    .find((one) => isChosen(one) && valuesDiffer(one.value, tally.value));
  const slotName = trace.paxos.formatSlot(group, tally.instance);
  if (conflicting !== undefined)
    return [
      `a second value was also chosen for ${slotName}`,
      step(`a quorum chooses a second value for ${slotName}`, conflicting.chosen),
    ];
  const executions = trace.executionsOf(group, tally.instance);
  if (executions.length === 0 && elsewhere === undefined) return explainStuckTransaction(history, tx);

  const { decision } = tally.value.fields ?? {};
  const slot = typeof decision === 'string' ? `${slotName} (${decision} ${tx})` : slotName;
  const executed = executions.findLast((row) => nodeAt(history, row) === node);
  if (executed === undefined) return explainNotExecuted(trace, node, tally, slot);
  // The node applied the transaction, so the execution did have an effect.
  if (own?.action === 'post') return undefined;
  const isLeader = elsewhere !== undefined && trace.leaderAt(group, elsewhere.row)?.node === elsewhere.node;
  const others =
    elsewhere === undefined
      ? 'there or on any other node'
      : `there, unlike on ${isLeader ? 'leader ' : ''}${elsewhere.node}`;
  const ms = elsewhere === undefined ? 0 : Math.round((history.time[executed] - history.time[elsewhere.row]) / 1e6);
  return [
    `${node} executed ${slot}${ms < LATE_MS ? '' : ` after a delay of ${ms} ms`}, but it had no effect ${others}`,
    step(`${elsewhere?.node} ${elsewhere?.action === 'post' ? 'applies' : 'aborts'} ${tx}`, elsewhere?.row),
    step(`${node} executes ${slotName}`, executed),
  ];
}

/** A delay this long suggests that the node was down or partitioned, so it is worth mentioning. */
const LATE_MS = 200;

/** Explains what a node that never executed a slot had received about it. */
function explainNotExecuted(
  { history, spec }: PaxosTrace,
  node: string,
  { instance, chosen, votes, proposal: own }: VoteTally,
  slot: string,
): Explanation {
  const { commit, catchUp, checkpoint } = spec.messages;
  const deliveries = rowsOfKind(history, 'relay', 'deliver').filter((row) => nodeAt(history, row) === node);
  const find = (type: string | undefined, matches: (body: Record<string, unknown>) => boolean) =>
    deliveries.findLast(
      (row) =>
        type === (history.types[history.type[history.ref[row]]] ?? '') && matches(history.body(history.ref[row])),
    );
  const mentionsSlot = (list: string) => (body: Record<string, unknown>) =>
    (parseInstances(body[list]) ?? []).some(([{ key }]) => key === instance.key);

  const checkpointRow = find(checkpoint, ({ executed }) => Number(executed) >= instance.number);
  if (checkpointRow !== undefined && checkpointRow > chosen!)
    return [
      `${node} received a ${checkpoint} that covers ${slot}, but its accounts do not reflect that slot`,
      step(`${node} receives the ${checkpoint}`, checkpointRow),
    ];
  // A commit message does not carry the value, so it only helps a node that voted for it.
  const vote = voteRowOf(history, { votes }, node);
  const committed = find(commit, mentionsSlot('committed'));
  const notified = find(catchUp, mentionsSlot('chosen')) ?? (committed! > vote! ? committed : undefined);
  if (notified !== undefined) {
    const hasRestarted = history.process[notified] !== history.process[deliveries.at(-1)!];
    const outcome = hasRestarted ? 'then crashed and was never notified again' : 'but never reported executing it';
    return [
      `${node} was notified that ${slot} was chosen, ${outcome}`,
      step(`${node} receives the notification`, notified),
    ];
  }
  const chosenStep = step(`a quorum chooses ${slot}`, chosen);
  if (own?.node === node) return [`${node} proposed ${slot} itself but never reported executing it`, chosenStep];
  const missed =
    vote === undefined ? `${node} missed the vote on ${slot}` : `${node} received no ${commit} after voting on ${slot}`;
  // If the spec names no catch-up message, the history cannot show that none arrived.
  return [catchUp === undefined ? missed : `${missed}, and no ${catchUp} ever delivered the value`, chosenStep];
}
