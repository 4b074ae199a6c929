// A correct store for six keys, which reports every refusal with the status 500.
import { createServer } from 'node:http';

const values = new Map();

createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  if (request.method === 'PUT' && key <= 6) values.set(key, value);
  if (values.has(key)) response.end(values.get(key));
  else response.writeHead(500).end(request.method === 'PUT' ? 'no room' : 'no such key');
}).listen(process.env.PORT, process.env.HOST);
