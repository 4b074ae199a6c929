import { call, createSetAdapter, findNumbers } from '../http.mjs';

/** Each element is a file in WebDAV. */
export default createSetAdapter({
  add: (member, element) => call(member, 'PUT', `/${element}`),
  read: async (member) => findNumbers(await call(member, 'PROPFIND', '/', { headers: { depth: 1 } }), /href>\/(\d+)</g),
});
