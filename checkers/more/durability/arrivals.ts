import type { ConsensusSpec } from '../../../src/history/consensus-spec.js';
import type { History } from '../../../src/history/history.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import {
  type ObservedBallot,
  type PaxosInstance,
  type PaxosValue,
  parseBallot,
  parseInstances,
  parseVotedValue,
} from '../../evidence/protocols/paxos-fields.js';

/**
 * Tracks the delivery at which each node first received each ballot and value, or Infinity if it has not. A value arrives
 * in a proposal or, once it is chosen, in a catch-up message or a checkpoint. A chosen value never changes, so a node
 * that has logged it has nothing more to write when a proposal for its slot follows, in whichever ballot. The same holds
 * for a value that the node logged as a proposal and then learned to be chosen.
 */
export function createArrivals(history: History, { messages }: ConsensusSpec) {
  /** Keyed by node and topic. */
  const arrivals = new Map<string, number>();
  /** For each node: the checkpoints that it received, in order. */
  const checkpoints = new Map<string, { executed: number; row: number }[]>();
  const firstArrival = (node: string, topic: string) => arrivals.get(`${node} ${topic}`) ?? Number.POSITIVE_INFINITY;

  function onDeliver(row: number): void {
    const node = nodeAt(history, row);
    const type = history.types[history.type[history.ref[row]]] ?? '';
    const body = history.body(history.ref[row]);
    const receive = (topic: string) => void arrivals.getOrInsertComputed(`${node} ${topic}`, () => row);
    const ballot = parseBallot(body.ballot);
    if (ballot !== undefined) receive(`ballot ${ballot.key}`);
    else if (body.ballot !== undefined) receive('unreadable');

    if (messages.propose.includes(type)) {
      const instances = parseInstances(body.entries);
      if (ballot === undefined || instances === undefined) return receive('unreadable');
      for (const [{ key }, { value }] of instances) {
        receive(`proposal ${ballot.key} ${key}`);
        receive(`value ${key} ${parseVotedValue((value as { tx?: unknown } | null)?.tx).tx}`);
      }
    } else if (type === messages.commit) {
      for (const [{ key }] of parseInstances(body.committed) ?? []) receive(`committed ${key}`);
    } else if (type === messages.catchUp) {
      const instances = parseInstances(body.chosen);
      if (instances === undefined) return receive('unreadable');
      for (const [{ key }, entry] of instances) {
        receive(`chosen ${key}`);
        const chosenIn = parseBallot(entry.ballot);
        if (chosenIn !== undefined) receive(`ballot ${chosenIn.key}`);
      }
    } else if (type === messages.checkpoint) {
      if (typeof body.executed !== 'number') return receive('unreadable');
      checkpoints.getOrInsertComputed(node, () => []).push({ executed: body.executed, row });
    }
  }

  /** A leader may log its own proposal at any time before it announces that the value is chosen. */
  function onSend(row: number): void {
    if (history.types[history.type[row]] !== messages.commit) return;
    for (const [{ key }] of parseInstances(history.body(row).committed) ?? [])
      arrivals.set(`${nodeAt(history, row)} chosen ${key}`, -1);
  }

  return {
    onDeliver,
    onSend,
    ofBallot: (node: string, { key }: ObservedBallot) => firstArrival(node, `ballot ${key}`),
    ofValue: (node: string, ballot: ObservedBallot, { key, number }: PaxosInstance, { tx }: PaxosValue) =>
      Math.min(
        firstArrival(node, `proposal ${ballot.key} ${key}`),
        firstArrival(node, `chosen ${key}`),
        arrivals.has(`${node} committed ${key}`) ? firstArrival(node, `value ${key} ${tx}`) : Number.POSITIVE_INFINITY,
        checkpoints.get(node)?.find(({ executed }) => executed >= number)?.row ?? Number.POSITIVE_INFINITY,
      ),
    /** A message that could not be parsed may have carried any ballot or value. */
    firstUnreadable: (node: string) => firstArrival(node, 'unreadable'),
  };
}
