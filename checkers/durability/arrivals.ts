import type { ConsensusSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../analysis/collections.js';
import { nodeAt } from '../analysis/incarnations.js';
import { type ObservedBallot, type PaxosInstance, parseBallot, parseInstances } from '../analysis/paxos-fields.js';

/**
 * Tracks the delivery at which each node first received each ballot and value, or Infinity if it has not. A value arrives
 * in a proposal or, once it is chosen, in a catch-up message or a checkpoint. A chosen value never changes, so a node
 * that has logged it has nothing more to write when a proposal for its slot follows, in whichever ballot.
 */
export function createArrivals(history: History, { messages }: ConsensusSpec) {
  /** Keyed by node and topic. */
  const arrivals = new Map<string, number>();
  /** For each node: the checkpoints that it received, in order. */
  const checkpoints = new Map<string, { executed: number; row: number }[]>();
  const firstArrival = (node: string, topic: string) => arrivals.get(`${node} ${topic}`) ?? Number.POSITIVE_INFINITY;

  function onDeliver(row: number): void {
    const node = nodeAt(history, row);
    const [type, body] = [history.types[history.type[history.ref[row]]] ?? '', history.body(history.ref[row])];
    const receive = (topic: string) => void getOrCreate(arrivals, `${node} ${topic}`, () => row);
    const ballot = parseBallot(body.ballot);
    if (ballot !== undefined) receive(`ballot ${ballot.key}`);
    else if (body.ballot !== undefined) receive('unreadable');

    if (messages.propose.includes(type)) {
      const instances = parseInstances(body.entries);
      if (ballot === undefined || instances === undefined) return receive('unreadable');
      for (const [{ key }] of instances) receive(`proposal ${ballot.key} ${key}`);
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
      getOrCreate(checkpoints, node, () => []).push({ executed: body.executed, row });
    }
  }

  return {
    onDeliver,
    ofBallot: (node: string, { key }: ObservedBallot) => firstArrival(node, `ballot ${key}`),
    ofValue: (node: string, ballot: ObservedBallot, { key, number }: PaxosInstance) =>
      Math.min(
        firstArrival(node, `proposal ${ballot.key} ${key}`),
        firstArrival(node, `chosen ${key}`),
        checkpoints.get(node)?.find(({ executed }) => executed >= number)?.row ?? Number.POSITIVE_INFINITY,
      ),
    /** A message that could not be parsed may have carried any ballot or value. */
    firstUnreadable: (node: string) => firstArrival(node, 'unreadable'),
  };
}
