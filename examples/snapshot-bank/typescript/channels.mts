// Manual mode: transfers and markers wait in their channels until a client asks for them.
// `receive` consumes one message, and `receiveAll` consumes all messages until a client sends `keep`.
import type { BodyOf, Message, NodeContext, SnapshotBankProtocol as Protocol } from 'touchstone/node';

export type ChannelMessage = Message<BodyOf<Protocol, 'Transfer' | 'SnapshotToken'>>;
type DrainRequest = Message<BodyOf<Protocol, 'receiveAll' | 'keep'>>;

const MAX_DELAY_MS = 2;

/** `consume` processes a message, and returns false if it is a duplicate. */
export function createChannels(node: NodeContext<Protocol>, consume: (message: ChannelMessage) => boolean) {
  const reportConsumed = node.keep(['Transfer', 'SnapshotToken']);
  /** The unconsumed messages, by sender. */
  const channels = new Map(node.peers.map((peer): [string, ChannelMessage[]] => [peer, []]));
  /** The requests that wait for the channels to be empty. */
  const drainRequests: DrainRequest[] = [];
  let isDraining = false;

  const countWaiting = () => [...channels.values()].flat().length;

  function enqueue(message: ChannelMessage): void {
    channels.get(message.src)!.push(message);
    if (isDraining) receiveSoon();
  }

  /** Consumes the next message from a node, or from a random one. Skips duplicates. */
  function receive(from?: string): ChannelMessage | undefined {
    const senders = node.peers.filter((peer) => peer === (from ?? peer) && channels.get(peer)!.length > 0);
    if (senders.length === 0) return undefined;
    const sender = senders[Math.floor(node.random() * senders.length)];
    const message = channels.get(sender)!.shift()!;
    reportConsumed(message);
    const isNew = consume(message);
    replyToDrains();
    return isNew ? message : receive(from);
  }

  function receiveSoon(): void {
    node.after(MAX_DELAY_MS * node.random(), () => receive());
  }

  function drain(request: DrainRequest): void {
    drainRequests.push(request);
    if (request.body.type === 'receiveAll' && !isDraining) {
      isDraining = true;
      for (let left = countWaiting(); left > 0; left--) receiveSoon();
    }
    replyToDrains();
  }

  function replyToDrains(): void {
    if (countWaiting() > 0) return;
    for (const request of drainRequests.splice(0)) {
      isDraining = request.body.type === 'receiveAll';
      if (isDraining) node.reply(request, { type: 'receiveAll_ok', result: 'received' });
      else node.reply(request, { type: 'keep_ok', result: 'kept' });
    }
  }

  return { enqueue, receive, drain };
}
