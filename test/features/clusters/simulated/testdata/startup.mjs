// Node.js has threads, pipes and epoll instances long before its first socket.
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';

const [host, port, flag] = process.argv.slice(2);
const value = [process.pid, Math.floor(Math.random() * 1e9)];
createServer({ allowHalfOpen: true }, (socket) =>
  socket.once('data', () => setTimeout(() => socket.end(JSON.stringify({ value })), 5)),
).listen(Number(port), host, () => flag && writeFileSync(flag, ''));
