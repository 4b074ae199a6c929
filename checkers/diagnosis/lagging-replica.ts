import type { History } from '../../src/history/history.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { nodeAt } from '../analysis/incarnations.js';
import { parseInstances, valuesDiffer } from '../analysis/paxos-fields.js';
import { accountActionsOf } from '../analysis/postings.js';
import { crossClusterTransactionsOf } from '../atomic-commit/two-phase-commit.js';
import { isChosen, type VoteTally } from '../consensus/state.js';
import { type Explanation, step } from '../core/findings.js';
import { type PaxosTrace, paxosTraceOf } from './paxos-trace.js';
import { explainStuckTransaction } from './stuck-transaction.js';

/** Why a node has not brought a transaction to its end: its cluster has not, or it was not told, or made nothing of that. */
export function explainLaggingReplica(history: History, node: string, tx: string): Explanation | undefined {
  const trace = paxosTraceOf(history);
  if (trace === undefined) return undefined;
  const group = trace.paxos.groupOf(node);
  const holdings = accountActionsOf(history).filter((one) => one.tx === tx && one.group === group);
  const own = holdings.findLast((one) => one.node === node);
  if (own?.action === 'release') return [`${node} gave it up`, step(`${node} frees account ${own.account}`, own.row)];
  const elsewhere = holdings.find((one) => one.action !== 'hold' && one.node !== node);
  const tally = trace.lastChosen(group, tx);
  const isUndecided = tally?.instance.phase === trace.paxos.ordered && crossClusterTransactionsOf(history).has(tx);
  if (tally === undefined || isUndecided) return explainStuckTransaction(history, tx);
  const conflicting = trace.paxos
    .talliesOf(group, tally.instance)
    .find((one) => isChosen(one) && valuesDiffer(one.value, tally.value));
  if (conflicting !== undefined)
    return [`something else was chosen as ${tally.instance.key} as well`, step('it is chosen', conflicting.chosen)];
  const executions = trace.executionsOf(group, tally.instance);
  if (executions.length === 0 && elsewhere === undefined) return explainStuckTransaction(history, tx);

  const { decision } = tally.value.fields ?? {};
  const slot = `${trace.paxos.formatSlot(group, tally.instance)}${typeof decision === 'string' ? `, to ${decision} it` : ''}`;
  const executed = executions.findLast((row) => nodeAt(history, row) === node);
  if (executed === undefined) return explainNotExecuted(trace, node, tally, slot);
  const isLeader = elsewhere !== undefined && trace.leaderAt(group, elsewhere.row)?.node === elsewhere.node;
  const others =
    elsewhere === undefined ? 'as on all others' : `unlike on ${elsewhere.node}${isLeader ? ', the leader' : ''}`;
  const ms = elsewhere === undefined ? 0 : Math.round((history.time[executed] - history.time[elsewhere.row]) / 1e6);
  return [
    `${node} did execute ${slot}, ${ms < LATE_MS ? '' : `${ms} ms late and `}without any effect, ${others}`,
    step(`it takes effect on ${elsewhere?.node}`, elsewhere?.row),
    step(`${node} executes it`, executed),
  ];
}

/** A node that is so much later than another one has been away. */
const LATE_MS = 200;

/** What a node that never executed an instance was told of it. */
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
      `${node} was given a ${checkpoint} that covers ${slot}, and its accounts do not show that`,
      step(`the ${checkpoint} comes`, checkpointRow),
    ];
  // A commit does not say what is chosen: it helps only who has voted for that.
  const [vote, committed] = [votes.get(node), find(commit, mentionsSlot('committed'))];
  const notified = find(catchUp, mentionsSlot('chosen')) ?? (committed! > vote! ? committed : undefined);
  if (notified !== undefined) {
    const hasRestarted = history.process[notified] !== history.process[deliveries.at(-1)!];
    const outcome = hasRestarted ? 'fell, and was never told again' : 'and never reports to have executed it';
    return [`${node} was told of the choice of ${slot}, ${outcome}`, step(`${node} is told`, notified)];
  }
  if (own?.node === node)
    return [`${node} had itself proposed ${slot}, and never reports to have executed it`, step('it is chosen', chosen)];
  const missed =
    vote === undefined ? `${node} missed the vote on ${slot}` : `${node} got no ${commit} after its vote on ${slot}`;
  // Of messages that a spec does not name nobody can say that none came.
  return [
    catchUp === undefined ? missed : `${missed}, and no ${catchUp} ever brought it`,
    step('it is chosen', chosen),
  ];
}
