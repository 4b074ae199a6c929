import { call, createSetAdapter, findNumbers } from '../http.mjs';

export default createSetAdapter({
  create: (member) => call(member, 'PUT', '/v1/kv/set/'),
  add: (member, element) => call(member, 'PUT', `/v1/kv/set/${element}`),
  read: async (member) => findNumbers(await call(member, 'GET', '/v1/kv/set/?keys&consistent'), /set\/(\d+)/g),
});
