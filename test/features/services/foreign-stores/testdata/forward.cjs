// Usage: forward.cjs HOST:PORT TARGET. Passes each connection on to a port of 127.0.0.1, or to a Unix socket.
const net = require('node:net');
const [host, port] = process.argv[2].split(':');
const target = process.argv[3];

net
  .createServer((client) => {
    const server = /^\d+$/.test(target) ? net.connect(Number(target), '127.0.0.1') : net.connect(target);
    client.pipe(server).pipe(client);
    client.on('error', () => server.destroy());
    server.on('error', () => client.destroy());
  })
  .listen(Number(port), host);
