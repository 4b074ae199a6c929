// A correct register. n1 serves, and n2 is a standby that says so.
import { createServer } from 'node:http';

let value = null;
createServer((request, response) => {
  if (process.env.NAME !== 'n1') {
    response.statusCode = 405;
    return response.end('this instance is read-only');
  }
  if (request.method === 'PUT') value = Number(request.url.slice(1));
  response.end(JSON.stringify({ value }));
}).listen(process.env.PORT, process.env.HOST);
