import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';

/** Returns the body of the response, and throws unless its status is one of success. */
export async function call({ host, ports }, method, path, { body, headers } = {}) {
  const options = { method, headers, agent: false, signal: AbortSignal.timeout(5000) };
  const [response] = await once(request(`http://${host}:${ports.client}${path}`, options).end(body), 'response');
  const reply = await text(response);
  if (response.statusCode >= 300) throw new Error(`${response.statusCode} ${reply}`);
  return reply;
}

export const findNumbers = (reply, pattern) => Array.from(reply.matchAll(pattern), ([, number]) => Number(number));

/** Returns an adapter for a set. `read` returns the elements. `create` is repeated until it succeeds. */
export function createSetAdapter({ add, read, create }) {
  const readAll = ({ members }) => Promise.all(members.map(read));
  return {
    open: (member) => member,
    invoke: async (member, { type, element }) =>
      type === 'add' ? void (await add(member, element)) : { value: await read(member) },
    recovered: readAll,
    ...(create && { prepare: ({ members }) => create(members[0]) }),
  };
}

/** For the services that are written for these tests. */
export default createSetAdapter({
  add: (member, element) => call(member, 'POST', `/${element}`),
  read: async (member) => JSON.parse(await call(member, 'GET', '/')),
});
