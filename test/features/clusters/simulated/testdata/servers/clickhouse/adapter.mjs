import { call, createSetAdapter, findNumbers } from '../http.mjs';

const query = (member, body) => call(member, 'POST', '/', { body });

export default createSetAdapter({
  create: (member) => query(member, 'CREATE TABLE IF NOT EXISTS elements (n UInt64) ENGINE = MergeTree ORDER BY n'),
  add: (member, element) => query(member, `INSERT INTO elements VALUES (${element})`),
  read: async (member) => findNumbers(await query(member, 'SELECT n FROM elements'), /(\d+)/g),
});
