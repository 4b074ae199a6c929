import { call, createSetAdapter, findNumbers } from '../http.mjs';

const query = (member, text) => call(member, 'POST', `/query?db=elements&q=${encodeURIComponent(text)}`);

/** Each element is also its point's time. */
export default createSetAdapter({
  create: (member) => query(member, 'CREATE DATABASE elements'),
  add: (member, element) => call(member, 'POST', '/write?db=elements', { body: `points n=${element}i ${element}` }),
  read: async (member) => findNumbers(await query(member, 'SELECT n FROM points'), /",(\d+)\]/g),
});
