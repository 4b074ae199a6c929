import type { Host } from '../../../hosts/host.js';
import { addIfAbsent } from '../../../support/collections.js';
import { type AdapterCall, type AdapterReply, parseAdapterOutput } from '../adapter/api/adapter-protocol.js';

/** The run's side of the conversation with the adapter. */
export interface AdapterCalls {
  /** Calls `then` once, with an error if there is no reply within `timeout` ns. */
  call(call: AdapterCall, timeout: number, then: (reply: AdapterReply) => void): void;
  receive(line: string): void;
  isWaiting(): boolean;
  /** Returns a likely programming error that occurred without a fault, in a type of request that has never worked. */
  findPersistentError(): string | undefined;
}

export interface AdapterCallPorts extends Pick<Host, 'now' | 'schedule'> {
  send(line: string): void;
  isDisturbed(): boolean;
  onMistake(text: string): void;
  giveUp(why: string): void;
  notify(text: string): void;
}

export function createAdapterCalls(ports: AdapterCallPorts): AdapterCalls {
  const pending = new Map<number, (reply: AdapterReply) => void>();
  const suspects = new Map<string, string>();
  const served = new Set<string>();
  const notes = new Set<string>();
  let lastId = 0;

  return {
    call(call, timeout, then) {
      const id = ++lastId;
      const what =
        call.hook === 'load' ? 'loading the adapter' : `in "${('name' in call && call.name) || call.hook}": the call`;
      const timer = ports.schedule(ports.now() + timeout, () => finish({ error: `${what} timed out` }));
      function finish(reply: AdapterReply): void {
        timer.cancel();
        pending.delete(id);
        then(reply);
      }
      pending.set(id, finish);
      ports.send(JSON.stringify({ id, ...call }));
    },
    receive(line) {
      const output = parseAdapterOutput(line);
      if (output?.adapter === 'reply') pending.get(output.id)?.(output);
      else if (output?.adapter === 'mistake') ports.onMistake(output.text);
      else if (output?.adapter === 'limit')
        ports.giveUp(`Touchstone cannot read a reply to "${output.type}": ${output.text}`);
      else if (output?.adapter === 'note' && addIfAbsent(notes, output.text)) ports.notify(`Note: ${output.text}`);
      else if (output?.adapter === 'served') served.add(output.type);
      else if (output?.adapter === 'suspect' && !ports.isDisturbed()) suspects.set(output.type, output.text);
    },
    isWaiting: () => pending.size > 0,
    findPersistentError() {
      const [type, text] = [...suspects].find(([one]) => !served.has(one)) ?? [];
      return type && `no ${type} has worked: ${text}`;
    },
  };
}
