import { mayHaveMovedAccounts } from '../../evidence/bank/transfer-groups.js';
import { transferRequestsOf } from '../../evidence/bank/transfer-requests.js';
import { txAt } from '../../evidence/events/event-index.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { migrationRequestsOf } from '../../evidence/replicas/migration-requests.js';
import { ownershipTimelineOf } from '../../evidence/replicas/ownership.js';
import { checkChosenClaim } from './quorum.js';
import { isChosen, type PaxosState, type VoteTally } from './state.js';

/**
 * Checks a message that is not part of Paxos. A node that reports a transaction as applied, or as prepared in two-phase
 * commit, claims that its cluster has chosen it. This needs no local events. Refusals are not checked, because a node
 * may refuse a transfer without logging it.
 */
export function onOutcome(state: PaxosState, row: number): void {
  const { history } = state;
  const { atomicCommit } = history.header.spec;
  const body = history.body(row);
  // A leader's reply to a forwarded request, and a command of two-phase commit, are nested in the body.
  const parts = [body, ...Object.values(body)] as (Record<string, unknown> | null)[];
  const isVote = atomicCommit !== undefined && history.types[history.type[row]] === atomicCommit.vote;
  // If the node reports its executions and holds, atomic-commit checks the vote against those.
  const node = nodeAt(history, row);
  if (isVote && !state.withoutExecutions.has(node) && !state.withoutHolds.has(node)) return;
  const outcome = parts.find((part) =>
    isVote ? typeof part?.tx === 'string' : part?.result === 'applied' || part?.result === 'moved',
  );
  if (!outcome) return;
  const tx = outcome.tx ?? (history.ref[row] < 0 ? undefined : txAt(history, history.ref[row]));
  if (typeof tx !== 'string') return state.unjudged('unchosen', 'unsupported', `event ${row} names no transaction`);
  checkOutcome(state, row, tx, isVote, (subject) => {
    const claim = `${subject} to ${history.participants[history.to[row]]} as ${isVote ? 'prepared' : 'applied'}`;
    return { past: `${node} reported ${claim}`, present: `${node} reports ${claim}` };
  });
}

/** Checks a balance change. It stands in for the execution, if the node does not report those. */
export function onPost(state: PaxosState, row: number): void {
  const node = nodeAt(state.history, row);
  const tx = txAt(state.history, row);
  if (typeof tx !== 'string') return state.unjudged('unchosen', 'unsupported', `event ${row} names no transaction`);
  checkOutcome(state, row, tx, false, (subject) => ({
    past: `${node} applied ${subject}`,
    present: `${node} applies ${subject}`,
  }));
}

/**
 * Returns the cluster whose log must contain a transaction that a node treats as applied. That is the node's own, unless
 * the outcome came to it with an account that moved.
 */
function decidingGroupOf(state: PaxosState, row: number, tx: string): number {
  const { history } = state;
  const own = state.groupOf(nodeAt(history, row));
  const request = migrationRequestsOf(history).size === 0 ? undefined : transferRequestsOf(history).get(tx);
  if (request === undefined || !mayHaveMovedAccounts(history, request, row)) return own;
  const groups = [own, ...ownershipTimelineOf(history).names.keys()];
  const finalTallies = (group: number) => state.talliesOfTx(group, tx).filter(isFinal);
  return (
    groups.find((group) => finalTallies(group).some(isChosen)) ??
    groups.find((group) => state.findSilentVoter(group, finalTallies(group)) !== undefined) ??
    own
  );
}

/** A transaction's last value: its decision, or its only entry if it needs no decision. */
function isFinal({ value }: VoteTally): boolean {
  return value.fields?.prepares !== true;
}

/** A prepared transaction needs its entry to be chosen. An applied one also needs its decision, if it has one. */
function checkOutcome(
  state: PaxosState,
  row: number,
  tx: string,
  isVote: boolean,
  describe: (subject: string) => { past: string; present: string },
): void {
  const { history } = state;
  const { consensus } = history.header.spec;
  const group = isVote ? state.groupOf(nodeAt(history, row)) : decidingGroupOf(state, row, tx);
  // Nodes that never send a vote replicate in some other way, which the checker cannot follow.
  if (history.typeOf(consensus!.messages.vote) < 0 && !state.isMajority(1, group))
    return state.unjudged('unchosen', 'vacuous', `no node sent a vote (${consensus!.messages.vote})`);

  const all = state.talliesOfTx(group, tx);
  const tallies = isVote ? all : all.filter(isFinal);
  const instance = tallies.at(-1)?.instance;
  checkChosenClaim(state, {
    row,
    group,
    subject: instance?.key ?? `tx ${tx}`,
    tallies,
    describe: () =>
      instance === undefined
        ? { ...describe(tx), missing: `${all.length > 0 ? 'its decision' : 'it'} had not been proposed` }
        : describe(`${tx} (${state.formatSlot(group, instance)})`),
  });
}
