// A correct service whose replies are as awkward as those of real APIs. It keeps its notes in memory.
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const { gzipSync } = require('node:zlib');

const ZOE = '{"name":"Zoë"}';
const notes = new Map();
let busySince;

const routes = {
  'POST /gzip': () => [200, gzipSync(ZOE), { 'content-encoding': 'gzip' }],
  'POST /bom': () => [200, `\ufeff${ZOE}`],
  'POST /latin': () => [200, Buffer.from(ZOE, 'latin1'), { 'content-type': 'application/json; charset=ISO-8859-1' }],
  'POST /tree': () => [200, '['.repeat(70) + ']'.repeat(70)],
  'POST /graphql': () => [200, '{"errors":[{"message":"no","extensions":{"code":"SOLD_OUT"}}]}'],
  'POST /warming-up'() {
    busySince ??= Date.now();
    return Date.now() < busySince + 1000 ? [503] : [200, ZOE];
  },
  async 'POST /notes'(request) {
    const path = `/notes/${notes.size + 1}`;
    notes.set(path, JSON.stringify(await json(request)));
    return [201, '', { location: `http://${request.headers.host}${path}`, authorization: 'a-secret-token' }];
  },
};

const readNote = ({ url }) => (notes.has(url) ? [200, notes.get(url)] : [404]);

createServer(async (request, response) => {
  const [status, body, headers] = await (routes[`${request.method} ${request.url}`] ?? readNote)(request);
  response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(body);
}).listen(process.env.PORT);
