import { StringDecoder } from 'node:string_decoder';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { Host, HostListener } from '../../../hosts/host.js';
import { payloadBytes } from '../../../hosts/node-api/envelope.js';
import { formatInputLine } from '../../../hosts/stdio/input-line.js';
import { parseOutputLine } from '../../../hosts/stdio/output-line.js';

/** To the run, each member's adapter is a node. Here one process plays them all, and answers the calls of the run too. */
export interface AdapterNodes extends Pick<Host, 'start' | 'end' | 'deliver'> {
  send(line: Uint8Array): void;
  readStdout(bytes: Buffer): void;
}

/** Participants other than `nodes`, which are the user's client programs, are left to the simulator. */
export function createAdapterNodes(
  nodes: readonly string[],
  simulator: () => Host,
  listener: HostListener,
  onOtherLine: (line: string) => void,
): AdapterNodes {
  const running = new Map<string, number>();
  const decoder = new StringDecoder();
  let unfinished = '';
  let inputCount = 0;
  const soon = (action: () => void) => simulator().schedule(simulator().now(), action);
  const send = (line: Uint8Array) => simulator().deliver(ADAPTER_NAME, 1, ++inputCount, line);

  function readLine(line: string): void {
    const [, node = ''] = /^\{"src":"([^"]+)"/.exec(line) ?? [];
    const incarnation = running.get(node);
    if (incarnation === undefined) return onOtherLine(line);
    const { to, payload, order } = parseOutputLine(node, Buffer.from(line));
    if (to !== undefined) listener.published(node, incarnation, to, payload, order);
  }

  return {
    send,
    start(node, incarnation) {
      if (!nodes.includes(node)) return simulator().start(node, incarnation);
      running.set(node, incarnation);
      soon(() => listener.started(node, incarnation));
    },
    end(node, incarnation, how) {
      if (!nodes.includes(node)) simulator().end(node, incarnation, how);
      else if (running.delete(node))
        soon(() => listener.exited(node, incarnation, { code: null, signal: 'SIGTERM', planned: true }));
    },
    deliver(node, incarnation, delivery, payload) {
      if (nodes.includes(node)) send(formatInputLine(delivery, payloadBytes(payload)));
      else simulator().deliver(node, incarnation, delivery, payload);
    },
    readStdout(bytes) {
      const lines = (unfinished + decoder.write(bytes)).split('\n');
      unfinished = lines.pop()!;
      // The run must not react in the middle of the adapter's step, where an error would count as the adapter's.
      for (const line of lines) soon(() => readLine(line));
    },
  };
}
