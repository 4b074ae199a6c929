import {
  createLinKvService,
  createLwwKvService,
  createSeqKvService,
  type MaelstromService,
} from '../../features/maelstrom/key-value-services.js';
import { canonicalJson } from '../../history/json/exact-json.js';
import { decodeExactMessage, type Envelope } from '../../hosts/node-api/envelope.js';
import { keyedRandom, randomSequence } from '../../hosts/node-api/random.js';

const SERVICES: Readonly<Record<string, (random: () => number) => MaelstromService>> = {
  'lin-kv': createLinKvService,
  'seq-kv': createSeqKvService,
  'lww-kv': createLwwKvService,
  'lin-tso': createLinTsoService,
};

/** A linearizable timestamp oracle. */
export function createLinTsoService(): MaelstromService {
  let next = 0;
  return ({ type }) => (type === 'ts' ? { type: 'ts_ok', ts: next++ } : undefined);
}

/** Handles the messages that are delivered to one service. */
export type ServiceHandler = (payload: Uint8Array | Envelope) => void;

/** Starts a service. It replies to the `src` of a request, which is a client if a node has forwarded the request as is. */
export function startService(
  name: string,
  seed: number,
  publish: (to: string, payload: Uint8Array) => void,
): ServiceHandler {
  const service = SERVICES[name]!(randomSequence(keyedRandom(seed, 'service', name)));
  return (payload) => {
    const { src, body } = decodeExactMessage(payload);
    const reply = service(body, src);
    if (reply === undefined) return;
    const fields = canonicalJson({ ...reply, in_reply_to: body.msg_id });
    publish(src, Buffer.from(`{"src":"${name}","dest":"${src}","body":${fields}}`));
  };
}
