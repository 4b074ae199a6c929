// A store that keeps everything in memory and never replicates. config.bug selects a further mistake.
import { createInterface } from 'node:readline';

const print = (line) => console.log(JSON.stringify(line));
const elements = [];
let [bug, value, stock, count, received] = ['none', null, 5, 0, 0];

const handlers = {
  put: (body) => void (value = bug === 'forget' ? null : body.value),
  get: () => ({ value }),
  cas: ({ from, to }) => (value === from ? void (value = to) : { ok: false }),
  add: ({ element }) => void (bug === 'lag' ? setTimeout(() => elements.push(element), 2000) : elements.push(element)),
  read: () => ({ value: elements }),
  generate: (_, node) => ({ id: `${node}-${count}` }),
  buy: () => (bug === 'refuse' ? { sold: false, left: stock } : { sold: true, left: --stock }),
  stock: () => ({ left: stock }),
};

function handle(body, node) {
  if (body.type === 'init') return void (bug = body.config?.bug ?? bug);
  // As in "n2 generate 13 disk broken", where * stands for every request.
  const [broken, type, code, ...words] = bug.split(' ');
  if (node === broken && ['*', body.type].includes(type))
    return { type: 'error', code: Number(code), text: words.join(' ') };
  count++;
  if (bug === 'exit' && count === 15) process.exit(1);
  if (bug === 'resign' && count <= 2) print({ kind: count === 1 ? 'lead' : 'resign' });
  if (bug === 'asert') print({ kind: 'asert', name: 'the log is sorted', ok: false });
  if (bug === `no-${body.type}` || (bug === 'give-up' && count > 2)) return { type: 'error', code: 10 };
  if (bug.endsWith('assert')) print({ kind: 'assert', name: 'the log is sorted', ok: bug === 'true-assert' });
  if (bug === 'throw' && count % 3 === 0) return { type: 'error', code: 13, text: 'KeyError: 3' };
  if (bug === 'closed' && count > 10) return { ok: false, error: 'database is closed' };
  if (bug === 'mismatch' && body.type === 'cas') return { type: 'error', code: 22 };
  if (!Object.hasOwn(handlers, body.type)) return { type: 'error', code: 10 };
  if (body.type === 'put' && body.value === undefined) return { type: 'error', code: 12 };
  return handlers[body.type](body, node);
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  // As in "hang n2 generate", from the fourth request on.
  const [verb, node, type] = bug.split(' ');
  if (verb === 'hang' && node === dest && ['*', body.type].includes(type) && count >= 3) return;
  // As in "skip n2 5", which loses every fifth request, or "lose n2 5", which loses only the fifth.
  if (node === dest && verb === 'skip' && ++received % Number(type) === 0) return;
  if (node === dest && verb === 'lose' && ++received === Number(type)) return;
  const reply = {
    src: dest,
    dest: src,
    body: { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...handle(body, dest) },
  };
  if (bug === 'long-ids') console.log(JSON.stringify(reply).replace(/"n1-\d+"/, 2n ** 60n + BigInt(count)));
  else if (bug !== 'ignore' || count % 3 !== 2) print(reply);
  if (bug === 'reply-twice' && count === 5) print(reply);
  if (bug === 'two-results' && body.type !== 'init')
    print({ ...reply, body: { ...reply.body, id: 'other', value: -1 } });
  if (bug === 'exit-last' && body.type === 'read') process.exit(1);
});
