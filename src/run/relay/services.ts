import { canonicalJson } from '../../history/json/exact-json.js';
import { decodeMessage, type Envelope } from '../../hosts/node-api/envelope.js';
import { keyedRandom, randomSequence } from '../../hosts/node-api/random.js';

/** The body of a request to a service, or of its reply. */
export type ServiceBody = Readonly<Record<string, unknown>>;

/** A deterministic state machine. Returns the reply without `in_reply_to`, or undefined if it does not know the request's type. */
export type ServiceMachine = (request: ServiceBody, sender: string) => ServiceBody | undefined;

/** A participant that the harness provides to nodes, such as a key-value store. A system's traits list the ones that it has. */
export interface HarnessService {
  name: string;
  create(random: () => number): ServiceMachine;
}

/** The core has no services of its own. */
export const HARNESS_SERVICES: Readonly<Record<string, HarnessService>> = {};

/** Handles the messages that are delivered to one service. */
export type ServiceHandler = (payload: Uint8Array | Envelope) => void;

/** Starts a service. It replies to the `src` of a request, which is a client if a node has forwarded the request as is. */
export function startService(
  name: string,
  seed: number,
  publish: (to: string, payload: Uint8Array) => void,
): ServiceHandler {
  const service = HARNESS_SERVICES[name]!.create(randomSequence(keyedRandom(seed, 'service', name)));
  return (payload) => {
    const { src, body } = decodeMessage(payload);
    const reply = service(body, src);
    if (reply === undefined) return;
    const fields = canonicalJson({ ...reply, in_reply_to: body.msg_id });
    publish(src, Buffer.from(`{"src":"${name}","dest":"${src}","body":${fields}}`));
  };
}
