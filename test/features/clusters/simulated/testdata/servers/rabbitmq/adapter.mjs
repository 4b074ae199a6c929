import { call, createSetAdapter, findNumbers } from '../http.mjs';

const headers = { authorization: `Basic ${btoa('guest:guest')}` };

/** Each element is a durable queue. */
export default createSetAdapter({
  add: (member, element) => call(member, 'PUT', `/api/queues/%2f/${element}`, { headers, body: '{"durable":true}' }),
  read: async (member) => findNumbers(await call(member, 'GET', '/api/queues', { headers }), /"name":"(\d+)"/g),
});
