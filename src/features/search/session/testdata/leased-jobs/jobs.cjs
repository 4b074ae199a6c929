// n1 leases jobs to the other nodes. Without fencing, it accepts the result of an expired lease.
const LEASE_MS = 250;
const POLL_MS = 100;
const IS_FENCED = false;
const me = process.env.TOUCHSTONE_NODE;
const print = (line) => console.log(JSON.stringify(line));
const send = (dest, body) => print({ src: me, dest, body });
const jobs = new Map();
function handle(src, body) {
  const reply = (fields) => send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields });
  if (me !== 'n1' && ['add', 'read'].includes(body.type))
    return send('n1', { type: 'forward', client: src, request: body });
  switch (body.type) {
    case 'init':
      if (me !== 'n1') setInterval(() => send('n1', { type: 'poll' }), POLL_MS);
      return reply();
    case 'forward':
      return handle(body.client, body.request);
    case 'add':
      jobs.set(body.element, { id: body.element, token: 0, until: 0 });
      return reply();
    case 'read':
      return reply({ value: [...jobs.values()].filter((job) => job.isDone).map((job) => job.id) });
    case 'poll': {
      const job = [...jobs.values()].find(({ isDone, until }) => !isDone && until < Date.now());
      if (job === undefined) return;
      job.until = Date.now() + LEASE_MS;
      return send(src, { type: 'lease', job: job.id, token: ++job.token });
    }
    case 'lease':
      return setTimeout(() => send('n1', { ...body, type: 'finish' }), 30);
    case 'finish': {
      const job = jobs.get(body.job);
      if (IS_FENCED && job.token !== body.token) return;
      job.isDone = true;
      print({ kind: 'agree', key: `winner/${job.id}`, value: body.token });
    }
  }
}
require('node:readline')
  .createInterface({ input: process.stdin })
  .on('line', (line) => {
    const { src, body } = JSON.parse(line);
    handle(src, body);
  });
