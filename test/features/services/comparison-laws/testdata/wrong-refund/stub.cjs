// A payment provider that accepts every call.
require('node:http')
  .createServer((request, response) => request.resume().on('end', () => response.writeHead(201).end('{}')))
  .listen(process.argv[2]);
