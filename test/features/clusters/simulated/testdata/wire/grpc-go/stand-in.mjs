// Answers like main.go, without a build. Like gRPC for Go, it sends a PING frame between a request and its reply.
import http2 from 'node:http2';
import { text } from 'node:stream/consumers';

const ids = [];
async function answer(stream) {
  const id = await text(stream);
  ids.push(id);
  await new Promise((resolve) => stream.session.ping(resolve));
  stream.respond({ ':status': 200 });
  stream.end(`\0\0\0\0\0${'x'.repeat(ids.filter((one) => one === id).length)}`);
}

http2
  .createServer()
  .on('stream', (stream) => answer(stream.on('error', () => {})).catch(() => {}))
  .listen(7003);
