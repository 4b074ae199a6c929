import { canonicalJson } from '../../history/json/exact-json.js';
import { decodeMessage, type Envelope } from '../../hosts/node-api/envelope.js';
import { keyedRandom, randomSequence } from '../../hosts/node-api/random.js';
import { KEY_VALUE_SERVICES } from './key-value-services.js';

/** Handles the messages that are delivered to one service. */
export type ServiceHandler = (payload: Uint8Array | Envelope) => void;

/** Starts a service. It replies to the `src` of a request, which is a client if a node has forwarded the request as is. */
export function startService(
  name: string,
  seed: number,
  publish: (to: string, payload: Uint8Array) => void,
): ServiceHandler {
  const service = KEY_VALUE_SERVICES[name]!(randomSequence(keyedRandom(seed, 'service', name)));
  return (payload) => {
    const { src, body } = decodeMessage(payload);
    const reply = service(body, src);
    if (reply === undefined) return;
    const fields = canonicalJson({ ...reply, in_reply_to: body.msg_id });
    publish(src, Buffer.from(`{"src":"${name}","dest":"${src}","body":${fields}}`));
  };
}
