import { createLazyJson } from '../history/json/lazy-json.js';
import type { Body, Message } from '../hosts/node-api/message.js';
import type { SingleRequestOperation } from '../system/clients/operation.js';
import type { System } from '../system/system.js';
import type { Relay } from './relay/relay.js';

/** Sends a system's setup requests, one at a time, to each incarnation that has replied to `init`. */
export interface NodeSetup {
  /** Calls `done` once the node has replied to all requests. A repeated call for one incarnation is ignored. */
  begin(node: string, incarnation: number, done: () => void): void;
  /** Handles a reply to the harness. Returns false if it does not belong to a setup request. */
  receive(message: Message): boolean;
  /** Returns the type of the request that an incarnation has not replied to yet. */
  awaitedRequest(node: string, incarnation: number): string | undefined;
}

export interface NodeSetupPorts {
  /** The sender of the requests. */
  harness: string;
  /** The counter that also numbers the final reads, so that a reply belongs to only one request. */
  nextMsgId(): number;
  requestsFor(node: string): readonly Body[];
  publish: Relay['publish'];
  /** `why` completes a sentence whose subject is the node. */
  onRejected(node: string, incarnation: number, why: string): void;
}

interface Progress {
  incarnation: number;
  remaining: Body[];
  awaited: { type: string; msgId: number } | undefined;
  done(): void;
}

export function createNodeSetup(ports: NodeSetupPorts): NodeSetup {
  const { harness, requestsFor, publish, onRejected, nextMsgId } = ports;
  const byNode = new Map<string, Progress>();

  function sendNext(node: string, progress: Progress): void {
    const request = progress.remaining.shift();
    progress.awaited = request && { type: request.type, msgId: nextMsgId() };
    if (progress.awaited === undefined) return progress.done();
    const body = createLazyJson({ ...request, msg_id: progress.awaited.msgId });
    publish(harness, 1, node, { src: harness, dest: node, body }, {});
  }

  return {
    begin(node, incarnation, done) {
      if (byNode.get(node)?.incarnation === incarnation) return;
      const progress = { incarnation, remaining: [...requestsFor(node)], awaited: undefined, done };
      byNode.set(node, progress);
      sendNext(node, progress);
    },
    receive({ src, body }) {
      const progress = byNode.get(src);
      if (progress?.awaited === undefined || progress.awaited.msgId !== body.in_reply_to) return false;
      if (body.type !== 'error') sendNext(src, progress);
      else {
        const text = typeof body.text === 'string' ? ` (${body.text.slice(0, 200)})` : '';
        const why = `replied to the setup request "${progress.awaited.type}" with error ${body.code}${text}`;
        onRejected(src, progress.incarnation, why);
      }
      return true;
    },
    awaitedRequest(node, incarnation) {
      const progress = byNode.get(node);
      return progress?.incarnation === incarnation ? progress.awaited?.type : undefined;
    },
  };
}

/** Returns the bodies of the requests that prepare a node. */
export function setupRequestsOf(
  system: System,
  node: string,
  config: Record<string, unknown>,
  nodes: readonly string[],
): Body[] {
  return (system.setup?.(node, config, nodes) ?? []).map(({ operation, arguments: args }, index) =>
    (system.operations[operation] as SingleRequestOperation).request(args, `setup-${node}-${index + 1}`, {}),
  );
}
