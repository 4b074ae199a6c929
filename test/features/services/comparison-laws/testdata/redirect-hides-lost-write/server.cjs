// Bug: a failed INSERT is swallowed, and the user is sent to the page of success all the same.
// Fix: the user is then sent to an error page.
const { createServer } = require('node:http');
const { FIXED, query } = require('../../../../../../bench/comparing/kinds/framework.cjs');

createServer(async (_request, response) => {
  let page = '/saved';
  try {
    await query("INSERT INTO notes (text) VALUES ('hello')");
  } catch {
    if (FIXED) page = '/error';
  }
  response.writeHead(303, { Location: page }).end();
}).listen(process.env.PORT);
