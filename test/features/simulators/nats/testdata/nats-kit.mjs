// The parts of a node on NATS that its test is not about. The program's argument names the client's package.
import { answer } from '../../../../contracts/stdio/testdata/kit.cjs';

const { env } = process;
export const client = await import(process.argv[2]);
export const isVersion2 = process.argv[2] === 'nats';
export const { TOUCHSTONE_IN: IN, TOUCHSTONE_OUT: OUT, TOUCHSTONE_EVENTS: EVENTS } = env;
export const LOGIN = {
  servers: env.TOUCHSTONE_NATS_URL,
  user: env.TOUCHSTONE_NATS_USER,
  pass: env.TOUCHSTONE_NATS_PASSWORD,
};
export { answer };

export const connect = (options) => client.connect({ ...LOGIN, reconnect: false, ...options });

export const reply = (nc, message, options) =>
  nc.publish(`${OUT}.${message.json().src}`, answer(message.string()), options);

/** An exception in `handle` ends the process. */
export async function serve(nc, handle = (message) => reply(nc, message)) {
  for await (const message of nc.subscribe(IN)) await handle(message);
}
