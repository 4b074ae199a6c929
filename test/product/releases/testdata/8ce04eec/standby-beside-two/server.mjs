// n1 and n2 both hand out IDs. n3 is a standby, and says so with a server error.
import { createServer } from 'node:http';

const { NAME, PORT, HOST } = process.env;
let count = 0;

createServer((_, response) => {
  if (NAME === 'n3') response.writeHead(500).end('cannot execute INSERT in a read-only transaction');
  else response.end(`${NAME}-${count++}`);
}).listen(PORT, HOST);
