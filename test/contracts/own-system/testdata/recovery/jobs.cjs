// n1 leases jobs to the other nodes. Usage: jobs.cjs LEASE_MS
const leaseMs = Number(process.argv[2]);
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
      if (me !== 'n1') setInterval(() => send('n1', { type: 'poll' }), 100);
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
      job.until = Date.now() + leaseMs;
      return send(src, { type: 'lease', job: job.id, token: ++job.token });
    }
    case 'lease':
      return setTimeout(() => send('n1', { ...body, type: 'finish' }), 30);
    case 'finish': {
      const job = jobs.get(body.job);
      if (job.token !== body.token) return;
      job.isDone = true;
    }
  }
}
require('node:readline')
  .createInterface({ input: process.stdin })
  .on('line', (line) => {
    const { src, body } = JSON.parse(line);
    handle(src, body);
  });
