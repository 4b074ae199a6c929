import type { EventFields, Message } from '../../../src/runtime/node-api/message.js';
import type { PaxosProposal } from '../../../src/systems/paxos/accept-log.js';
import type { PaxosBallot } from '../../../src/systems/paxos/ballot.js';
import type { TrialClusters } from './simulated-network.js';
import type { WriteResult } from './single-cluster-node.js';

/**
 * Checks a trial from its messages and events alone. It derives the chosen values from the votes, and it requires every
 * acknowledged write to be in the final state.
 */
export interface TrialChecker {
  onSend(message: Message): void;
  onLocalEvent(node: string, incarnation: number, event: EventFields): void;
  /** Records a client's request to write to some items. */
  onRequest(tx: string, items: readonly string[]): void;
  onReply(tx: string, written: WriteResult): void;
  /** Records a node's final state: the transactions of each item, and the number of open transactions. */
  onFinalState(node: string, state: [item: string, list: string[]][], open: number): void;
  /** Returns the first problem of each kind. */
  problems(): string[];
}

interface Votes {
  ballot: PaxosBallot;
  accepted: readonly PaxosProposal[];
}

export function createTrialChecker(clusters: TrialClusters): TrialChecker {
  const problemsByKind = new Map<string, string>();
  const clusterOf = (node: string) => Object.keys(clusters).find((name) => clusters[name]!.includes(node))!;
  /** The proposed value and the voters by instance and ballot, and the chosen value by instance. */
  const proposed = new Map<string, string>();
  const votes = new Map<string, Set<string>>();
  const chosen = new Map<string, string>();
  const executed = new Map<string, number>();
  const requests = new Map<string, readonly string[]>();
  const replies = new Map<string, string>();
  const finalStates = new Map<string, string>();

  function addProblem(kind: string, detail: string): void {
    if (!problemsByKind.has(kind)) problemsByKind.set(kind, `${kind}: ${detail}`);
  }

  const instanceOf = (node: string, { number, phase }: { number: number; phase: string }) =>
    `${clusterOf(node)} ${phase} ${number}`;

  function recordProposals(
    node: string,
    { ballot, entries }: { ballot: PaxosBallot; entries: readonly PaxosProposal[] },
  ): void {
    for (const proposal of entries) {
      const key = `${instanceOf(node, proposal)} in ${ballot}`;
      const value = JSON.stringify(proposal.value);
      const before = proposed.get(key) ?? value;
      if (before !== value) addProblem('two values in a ballot', `${key}: ${before}, ${value}`);
      proposed.set(key, value);
    }
  }

  function recordVotes(node: string, { ballot, accepted }: Votes): void {
    for (const proposal of accepted) {
      const instance = instanceOf(node, proposal);
      const key = `${instance} in ${ballot}`;
      const voters = votes.get(key) ?? new Set();
      votes.set(key, voters.add(node));
      if (voters.size * 2 <= clusters[clusterOf(node)]!.length) continue;
      const value = proposed.get(key)!;
      const before = chosen.get(instance) ?? value;
      if (before !== value) addProblem('two values chosen', `${instance}: ${before}, and ${value}`);
      chosen.set(instance, value);
    }
  }

  /**
   * Checks that every reply matches the final state, and that each transaction is in all of its items once, or in none.
   */
  function checkReplies(): void {
    const lists = new Map([...finalStates.values()].flatMap((state) => JSON.parse(state) as [string, string[]][]));
    for (const [tx, items] of requests) {
      const present = items.filter((item) => lists.get(item)?.includes(tx));
      if (present.length > 0 && present.length < items.length)
        addProblem('partially applied transaction', `${tx}: only in ${present}`);
      const { places, decided } = JSON.parse(replies.get(tx) ?? '{"places":{}}') as WriteResult;
      const entry = decided === undefined ? tx : `${tx} ${decided}`;
      for (const [item, place] of Object.entries(places))
        if (lists.get(item)?.[place] !== entry)
          addProblem('final state contradicts a reply', `${entry} is not in ${item}`);
      if (replies.has(tx) && Object.keys(places).length === 0 && present.length > 0)
        addProblem('final state contradicts a reply', `${tx} was aborted but is in ${present}`);
    }
    for (const [item, list] of lists)
      if (new Set(list).size < list.length) addProblem('executed twice', `${item}: ${list.join(', ')}`);
  }

  return {
    onSend({ src, body }) {
      if (body.type === 'ACCEPTED') recordVotes(src, body as never);
      else if (body.type === 'ACCEPT' || body.type === 'NEW-VIEW') recordProposals(src, body as never);
    },
    onLocalEvent(node, incarnation, event) {
      if (event.kind === 'accepted') recordVotes(node, event as never);
      if (event.kind === 'surprise') addProblem('executed on an unexpected state', `${node}: ${event.what}`);
      if (event.kind !== 'execute') return;
      const { number, phase, tx } = event as unknown as { number: number; phase: string; tx: string };
      const instance = instanceOf(node, { number, phase });
      const value = chosen.get(instance);
      if (value === undefined) addProblem('executed before it was chosen', `${node}: ${instance} ${tx}`);
      else if (JSON.parse(value)?.tx !== tx)
        addProblem('executed another value', `${node}: ${instance} ${tx}, not ${value}`);
      if (phase !== 'entry') return;
      const last = executed.get(`${node} ${incarnation}`) ?? 0;
      if (number <= last) addProblem('executed out of order', `${node}: ${number} after ${last}`);
      executed.set(`${node} ${incarnation}`, number);
    },
    onRequest: (tx, items) => void requests.set(tx, items),
    onReply(tx, written) {
      const reply = JSON.stringify(written);
      const before = replies.get(tx) ?? reply;
      if (before !== reply) addProblem('conflicting replies', `${tx}: ${before}, ${reply}`);
      replies.set(tx, reply);
    },
    onFinalState(node, state, open) {
      const cluster = clusterOf(node);
      const serialized = JSON.stringify(state);
      const before = finalStates.get(cluster) ?? serialized;
      if (before !== serialized) addProblem('replicas differ', `${before}, and ${node} ${serialized}`);
      finalStates.set(cluster, serialized);
      if (open > 0) addProblem('no progress', `${node} has ${open} open transactions`);
    },
    problems() {
      checkReplies();
      return [...problemsByKind.values()];
    },
  };
}
