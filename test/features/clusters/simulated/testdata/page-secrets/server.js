// A login hands out a token and a cookie. The server logs each request, and so the secrets in its path.
import { createServer } from 'node:http';

createServer((request, response) => {
  console.log(request.method, request.url);
  response.writeHead(200, { 'content-type': 'application/json', 'set-cookie': 'sid=made-up-cookie; Path=/' });
  response.end(JSON.stringify(request.url === '/login' ? { token: 'made-up-token' } : { orders: [] }));
}).listen(process.env.PORT);
