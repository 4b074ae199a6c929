import { createServer } from 'node:http';

const tickets = [];

createServer((request, response) => {
  if (request.method === 'GET') return response.end(JSON.stringify({ tickets }));
  const sold = tickets.length < 10;
  if (sold) tickets.push(Number(request.url.slice(1)));
  response.writeHead(sold ? 201 : 409).end(JSON.stringify({ sold }));
}).listen(process.env.PORT, process.env.HOST);
