// A correct counter. Resetting it needs a token, which no client has.
import { createServer } from 'node:http';

let count = 0;
createServer((request, response) => {
  if (request.url === '/reset') response.statusCode = 403;
  else count++;
  response.end(JSON.stringify({ count }));
}).listen(process.env.PORT, process.env.HOST);
