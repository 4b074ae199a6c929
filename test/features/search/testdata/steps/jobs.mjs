// Jobs that finish in the background, between 1 and 9 s after they were submitted.
import { createInterface } from 'node:readline';

let self;
const jobs = {};
const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  const reply = (more) => send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...more });
  if (body.type === 'init') {
    self = body.node_id;
    reply();
  }
  if (body.type === 'submit') {
    const id = `job-${Math.floor(Math.random() * 1e6)}`;
    jobs[id] = 'running';
    setTimeout(() => (jobs[id] = 'done'), 1000 + Math.random() * 8000);
    reply({ id });
  }
  if (body.type === 'status') reply({ id: body.query?.job ?? null, state: jobs[body.query?.job] ?? 'no such job' });
});
