import { type LazyJson, serializeToLazyJson } from '../../../history/json/lazy-json.js';
import { parseBrokerAddress } from '../../../nats/address.js';
import { connectNats } from '../../../nats/client.js';
import { parseWithExactNumbers } from '../../../support/exact-numbers.js';
import { decodeUtf8, type Envelope, payloadText } from '../../node-api/envelope.js';
import type { Message } from '../../node-api/message.js';
import { BATCH_DEST, createBatcher, EVENT_DEST, formatBatchLine, OVERSIZED_DEST } from '../batch.js';
import { readDeliveryHeader } from '../order-headers.js';

/** A node's own end of the node protocol. */
export interface ServedConnection {
  /** Captures a body or an event before the program can modify it. */
  capture(fields: Record<string, unknown>): LazyJson;
  /** Sends a message, or a local event if `dest` is EVENT_DEST, with its order evidence. */
  publish(dest: string, seq: number, seen: number | undefined, payload: Envelope | LazyJson): void;
  /** Starts to pass on the deliveries, in order. */
  listen(consume: (delivery: number, message: Message) => void): void;
  /** Resolves when everything that was published has left the process. */
  close(): Promise<void>;
}

/** What a connection needs from its process. */
export interface ServedProcess {
  /** Runs an action, unless the process is ending. An exception ends the process. */
  guard(action: () => void): void;
  end(code: number, why?: string): void;
}

/**
 * The portable simulator puts a function like `connectToBroker` on `process`, under this key. A node and the simulator may be of
 * different releases, so the key must change with ServedConnection.
 */
export const CONNECT_TO_SIMULATOR = Symbol.for('touchstone.connect.1');

/** Connects to the broker that the environment names. Publications leave in batches. */
export async function connectToBroker({ guard, end }: ServedProcess): Promise<ServedConnection> {
  const node = requireVariable('TOUCHSTONE_NODE');
  const inbox = requireVariable('TOUCHSTONE_IN');
  const batchSubject = `${requireVariable('TOUCHSTONE_OUT')}.${BATCH_DEST}`;
  const user = process.env.TOUCHSTONE_NATS_USER;
  const { servers, credentials } = parseBrokerAddress(requireVariable('TOUCHSTONE_NATS_URL'));
  const login = user === undefined ? credentials : { user, password: requireVariable('TOUCHSTONE_NATS_PASSWORD') };
  const client = await connectNats(servers[0]!, login, node);
  const batcher = createBatcher<string>(client.maxPayload(), (lines) => {
    try {
      client.publish(batchSubject, lines.join(''));
    } catch (error) {
      end(1, `${node} cannot publish: ${(error as Error).message}`);
    }
  });
  client.onEnd((why) => end(1, `${node} lost its connection to the broker: ${why}`));
  client.onServerError((error) => process.stderr.write(`${node}: broker error: ${error}\n`));
  return {
    capture: serializeToLazyJson,
    publish(dest, seq, seen, payload) {
      let line = formatBatchLine(dest, seq, seen, payloadText(payload));
      // The broker would refuse it, and the harness would see only that a publication is missing.
      if (3 * line.length > client.maxPayload() && Buffer.byteLength(line) > client.maxPayload())
        line = formatBatchLine(OVERSIZED_DEST, seq, seen, String(Buffer.byteLength(line)));
      // A UTF-16 code unit takes at most three bytes in UTF-8.
      batcher.add(line, 3 * line.length);
    },
    listen(consume) {
      client.subscribe(inbox, (message) => {
        guard(() => {
          const received: Message | Message[] = parseWithExactNumbers(decodeUtf8(message.data));
          let delivery = readDeliveryHeader(message);
          for (const one of Array.isArray(received) ? received : [received]) consume(delivery++, one);
        });
      });
    },
    close() {
      batcher.flush();
      return client.close();
    },
  };
}

function requireVariable(name: string): string {
  const value = process.env[name];
  if (value === undefined) throw new Error(`${name} is not set. A node on NATS must be started by Touchstone.`);
  return value;
}

const SAMPLE_INIT =
  '{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"],"config":{}}}';

function parseMessage(line: string): Message | undefined {
  try {
    const message = parseWithExactNumbers(line);
    return typeof message?.body?.type === 'string' ? message : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Exchanges lines on stdin and stdout. Without `sendsEvidence`, it leaves out local events and order evidence, which
 * only Touchstone understands.
 */
export function connectToStdio({ guard, end }: ServedProcess, sendsEvidence: boolean): ServedConnection {
  const { stdin, stdout } = process;
  return {
    capture: serializeToLazyJson,
    publish(dest, _seq, seen, payload) {
      if (dest === EVENT_DEST && !sendsEvidence) return;
      const json = payloadText(payload);
      stdout.write(sendsEvidence && seen !== undefined ? `${json.slice(0, -1)},"seen":${seen}}\n` : `${json}\n`);
    },
    listen(consume) {
      let deliveries = 0;
      let unfinished = '';
      // node:readline would also split at U+2028, which a JSON string may contain.
      function read(text: string): void {
        const lines = (unfinished + text).split('\n');
        unfinished = lines.pop()!;
        for (const line of lines) if (line.trim() !== '') guard(() => deliver(line));
      }
      function deliver(line: string): void {
        const message = parseMessage(line);
        if (message !== undefined) consume(++deliveries, message);
        else
          end(
            2,
            `This line on stdin is not a message: ${line.slice(0, 100)}\nA first message looks like this: ${SAMPLE_INIT}`,
          );
      }
      stdin.setEncoding('utf8');
      stdin.on('data', read);
      stdin.on('end', () => end(0));
    },
    close: () => new Promise((resolve) => stdout.write('', () => resolve())),
  };
}
