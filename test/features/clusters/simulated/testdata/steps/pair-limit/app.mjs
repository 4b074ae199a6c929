// Six updates of a document. "publish" and "retract" of the same document must not overlap, but nothing prevents it.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const running = new Set();

async function handle({ type, doc }) {
  const rival = { publish: 'retract', retract: 'publish' }[type];
  const overlapped = running.has(`${rival} ${doc}`);
  running.add(`${type} ${doc}`);
  await sleep(10);
  running.delete(`${type} ${doc}`);
  return { overlapped };
}

createServer(async (request, response) => {
  json(request)
    .then(handle)
    .then(
      (result) => response.end(JSON.stringify(result)),
      () => response.destroy(),
    );
}).listen(process.env.PORT);
