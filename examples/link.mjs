// Connects a node to Touchstone: sends messages and local events over NATS. Copy this file next to your own node.
import { connect, headers } from 'nats';

const { TOUCHSTONE_OUT: out, TOUCHSTONE_EVENTS: events, TOUCHSTONE_IN: inbox } = process.env;
const { TOUCHSTONE_NATS_URL: servers, TOUCHSTONE_NATS_USER: user, TOUCHSTONE_NATS_PASSWORD: pass } = process.env;
// The nats package reads neither a token nor the host for the certificate check from the URL.
const { protocol, hostname, username } = new URL(servers);
const token = decodeURIComponent(username) || undefined;
/** @type {object | undefined} */
const tls = protocol === 'tls:' ? { host: hostname.replace(/^\[|\]$/g, '') } : undefined;
const broker = await connect({ servers: servers.replace(/\/\/.*@/, '//'), user, pass, token, tls, reconnect: false });

export const id = process.env.TOUCHSTONE_NODE;

/**
 * `upTo` is the number of the last delivery consumed, and is sent as Ts-Seen. A node that consumes deliveries out of
 * order sets it to undefined and reports each one with a `recv` event instead.
 */
export const consumed = { upTo: 0 };

// Outgoing messages and events share one sequence number, Ts-Seq.
let published = 0;
let msgId = 0;
function publish(subject, content) {
  const orderHeaders = headers();
  orderHeaders.set('Ts-Seq', String(++published));
  if (consumed.upTo !== undefined) orderHeaders.set('Ts-Seen', String(consumed.upTo));
  broker.publish(subject, JSON.stringify(content), { headers: orderHeaders });
}

/** Reports a local event: something that the harness cannot see in the node's messages. */
export const event = (kind, fields = {}) => publish(events, { kind, ...fields });

export function send(dest, body) {
  publish(`${out}.${dest}`, { src: id, dest, body: { ...body, msg_id: ++msgId } });
  return msgId;
}

export const reply = (src, request, body) => send(src, { ...body, in_reply_to: request.msg_id });

/** Passes each delivery to `handle`, in order, until SIGTERM or a lost connection. An exception ends the process. */
export async function serve(handle) {
  process.once('SIGTERM', () => broker.close());
  for await (const delivery of broker.subscribe(inbox)) {
    consumed.upTo = Number(delivery.headers.get('Ts-Delivery'));
    const { src, body } = JSON.parse(delivery.string());
    handle(src, body);
  }
  process.exit(); // a timer may still be pending
}
