// Bug: it checks that the avatar is missing, and then creates it. In turn, two requests get 200. At once, one gets 500.
// Fix: it is no error if another request has just created the avatar.
const { createServer } = require('node:http');
const { connect } = require('node:net');
const { FIXED } = require('../framework.cjs');

const { hostname, port } = new URL(process.env.REDIS_URL);

/** Sends one command to Redis on a connection of its own, and returns its integer reply. */
function send(...words) {
  return new Promise((resolve, reject) => {
    const socket = connect(port, hostname).on('error', reject);
    socket.write(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`);
    socket.once('data', (data) => {
      socket.end();
      resolve(Number(String(data).slice(1)));
    });
  });
}

async function upload() {
  if (await send('EXISTS', 'avatar')) return;
  const isCreated = await send('SETNX', 'avatar', 'cat');
  if (!isCreated && !FIXED) throw new Error('duplicate key avatar');
}

createServer(async (request, response) => {
  try {
    if (request.method === 'PUT') await upload();
    response.end();
  } catch (error) {
    console.error(error);
    response.writeHead(500).end('Internal server error');
  }
}).listen(process.env.PORT);
