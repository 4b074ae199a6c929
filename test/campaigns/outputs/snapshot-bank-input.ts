import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';

/**
 * Generates a snapshot-bank script for two or three nodes, small enough to try every delivery order that ReceiveAll allows.
 * Receive is used only when a message is certainly in flight, and sometimes names the sender.
 */
export function randomSnapshotInput(seed: number): string {
  const random = randomSequence(keyedRandom(seed, 'script', 'outputs'));
  const upTo = (max: number) => integerIn(random(), 0, max);
  const nodes = [upTo(2), 7, ...(upTo(2) > 0 ? [10] : [])];
  /** A lower bound on each node's balance, and the senders of the messages that are certainly in flight to it. */
  const minBalances = new Map(nodes.map((node) => [node, 10 + upTo(5)]));
  const inFlight = new Map(nodes.map((node) => [node, [] as number[]]));
  const lines = ['StartMaster', ...nodes.map((node) => `CreateNode ${node} ${minBalances.get(node)}`)];
  const oneOf = <T>(list: readonly T[]) => list[upTo(list.length - 1)]!;

  function act(): void {
    const from = oneOf(nodes);
    const waiting = inFlight.get(from)!;
    if (waiting.length > 0 && upTo(2) === 0) {
      const isNamed = upTo(2) === 0;
      const source = isNamed ? waiting[0]! : undefined;
      // A Receive without a sender may take any of the messages, so none remains certain.
      if (isNamed) waiting.shift();
      else waiting.length = 0;
      lines.push(`Receive ${from}${source === undefined ? '' : ` ${source}`}`);
      return;
    }
    const to = oneOf(nodes.filter((node) => node !== from));
    const amount = upTo(4) === 0 ? 50 : 1 + upTo(6);
    lines.push(`Send ${from} ${to} ${amount}`);
    if (amount > minBalances.get(from)!) return;
    minBalances.set(from, minBalances.get(from)! - amount);
    inFlight.get(to)!.push(from);
  }

  for (let count = 2 + upTo(4); count > 0; count--) act();
  function drain(): void {
    lines.push('ReceiveAll');
    for (const waiting of inFlight.values()) waiting.length = 0;
  }

  if (upTo(3) === 0) drain();
  lines.push(`BeginSnapshot ${oneOf(nodes)}`);
  for (let count = upTo(3); count > 0; count--) act();
  drain();
  if (upTo(2) === 0) {
    act();
    drain();
  }
  lines.push('CollectState');
  if (upTo(3) === 0) lines.push('CreateNode 8 5', 'Send 8 7 6');
  return `${[...lines, 'PrintSnapshot', 'KillAll'].join('\n')}\n`;
}
